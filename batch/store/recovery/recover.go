package recovery

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/base/roundtrip"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/scopesql"
	"reprise.dev/reprise/schema/bilingual"
)

// ContinuitySQL reads whether the database is on the server that the ledger knows, and when a runner last sent a
// heartbeat on a known server.
const ContinuitySQL = `
	select (c.sistema, c.linha) = (s.sistema, s.linha), c.vista_em from efeito_continuidade c, efeito_servidor() s`

// Continuity reports whether the ledger knows all effects that were sent. If not, everything after seen is uncertain.
func (s Recoverer) Continuity(ctx context.Context) (known bool, seen time.Time, err error) {
	err = roundtrip.Unprepared(s.Pool).QueryRow(ctx, ContinuitySQL).Scan(&known, &seen)
	if err != nil {
		return false, seen, fmt.Errorf("continuity of the ledger: %w", err)
	}
	return known, seen, nil
}

// Interrupt records that an earlier snapshot of the same disk came back, which the database cannot detect. Nothing is
// sent until [Recoverer.Recover].
func (s Recoverer) Interrupt(ctx context.Context) error {
	if _, err := s.Pool.Exec(ctx, `select efeito_interrompe()`); err != nil {
		return fmt.Errorf("interrupt the ledger: %w", err)
	}
	return nil
}

// Recovery is a person's statement after a restore or a fail-over. Without Since and Backup nothing was lost.
type Recovery struct {
	// Since puts the effects of all events from this time on in doubt.
	Since *time.Time
	Note  string
	// Backup is the time up to which the database knows everything. The effects that may have left since are in doubt:
	// those of later events, and of earlier ones that a live consumer had not read.
	Backup *time.Time
	// Replayed are the scopes of applies that were queued in the lost time, of which the database knows nothing. A
	// pointer keeps the type comparable.
	Replayed *[]record.Scope
}

// Scopes returns the scopes of Replayed, or nil if there are none.
func (r Recovery) Scopes() []record.Scope {
	if r.Replayed == nil {
		return nil
	}
	return *r.Replayed
}

const (
	recoverSQL = `select efeito_recupera($1, $2, $3)`
	inDoubtSQL = `select count(*) from efeito_aplicado where estado = 'incerto' and motivo = 'restaurado'`
	// The ledger also lacks effects that an unfinished apply may have sent since.
	firstUnfinishedSQL = `select min(event.ocorrido_em)` + scopesql.FromScope
	unfinishedSQL      = `
		select id from reprocessamento where modo = 'aplicar' and estado in ('enfileirado', 'executando', 'pausado') order by id`
	knownServerCode = "RP003"
)

// Recover allows effects to be sent again. First it puts the effects into review that may have left without a record:
// those that the statement names, those that waited, were refused or were uncertain, and those of open applies. watch
// receives their number so far. An interrupted call may be repeated.
//
// It fails with [record.ErrState] if nothing is in doubt, or if Since alone is given
// and a running apply covers earlier events.
func (s Recoverer) Recover(ctx context.Context, loss Recovery, watch func(marked int64)) (marked int64, err error) {
	from := cmp.Or(loss.Backup, loss.Since)
	if from == nil && len(loss.Scopes()) > 0 {
		return 0, bilingual.Errorf("recover: replays in the lost time need the time of the backup: %w",
			"recuperar: replays no tempo perdido pedem a hora do backup: %w", record.ErrUsage)
	}
	if loss.Backup == nil && loss.Since != nil {
		if err := s.coversUnfinished(ctx, *loss.Since); err != nil {
			return 0, err
		}
	}
	if from != nil {
		err = s.markDoubts(ctx, loss, watch)
	}
	if err == nil {
		err = db.LongTx(ctx, s.Pool, func(tx pgx.Tx) error {
			if _, err := tx.Exec(ctx, recoverSQL, from, loss.Note, s.Origin); err != nil || from == nil {
				return err
			}
			// What an earlier restore has put in doubt counts too, because it may have been resent in this lost time.
			return tx.QueryRow(ctx, inDoubtSQL).Scan(&marked)
		})
	}
	return marked, refusedRecovery(err)
}

// coversUnfinished refuses an instant after the first event of an unfinished apply: that apply may have continued in
// the lost time, and would send again.
func (s Recoverer) coversUnfinished(ctx context.Context, since time.Time) error {
	ids, err := db.Collect(ctx, s.Pool, pgx.RowTo[string], unfinishedSQL)
	if err != nil {
		return fmt.Errorf("unfinished applies: %w", err)
	}
	for _, id := range slices.Sorted(slices.Values(ids)) {
		run, err := s.Replay(ctx, id)
		if err != nil {
			return err
		}
		var earliest *time.Time
		err = db.LongTx(ctx, s.Pool, func(tx pgx.Tx) error {
			return tx.QueryRow(ctx, firstUnfinishedSQL, scopesql.Args(run.Scope, nil)).Scan(&earliest)
		})
		if err != nil {
			return fmt.Errorf("first event of %s: %w", id, err)
		}
		if earliest != nil && earliest.Before(since) {
			return message.Refuse(message.UnfinishedApply(id, *earliest), record.ErrState)
		}
	}
	return nil
}

// refusedRecovery explains the database's refusal to recover a ledger that is not in doubt.
func refusedRecovery(err error) error {
	var said *pgconn.PgError
	if errors.As(err, &said) && said.Code == knownServerCode {
		return message.Refuse(message.NothingInDoubt(), record.ErrState)
	}
	if err != nil {
		return fmt.Errorf("recover: %w", err)
	}
	return nil
}
