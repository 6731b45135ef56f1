package source

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/base/process"
	"reprise.dev/reprise/batch/events/archive"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/logrange"
	"reprise.dev/reprise/schema/bilingual"
)

// Resetting has the options of [Source.Reset].
type Resetting struct {
	Note string
	// Force removes the events even if the source no longer has all their messages.
	Force bool
	// Results is called to delete whatever was computed from the events that are being removed. It receives their
	// types, and their positions as an int8multirange. Reset may also call it in a dry run, whose transaction is rolled
	// back.
	Results func(ctx context.Context, tx pgx.Tx, positions string, types []string) error
	// Watch sees the progress of counting the source's messages. It may be nil.
	Watch func(read, left int64)
}

// Reset removes the events that the source has archived, and returns their number. It also forgets the source, so that
// the next pull starts anew. It refuses if an effect, an apply or a decision refers to one of the events.
func (s *Source) Reset(ctx context.Context, how Resetting) (removed int64, err error) {
	var rereadable int64
	if !how.Force {
		rereadable, err = s.countRereadable(ctx, how)
		if err != nil {
			return 0, err
		}
	}
	err = s.recordDecision(ctx, "reiniciar", how.Note, func(tx pgx.Tx) (string, error) {
		events, err := s.lockOwnEvents(ctx, tx)
		if err != nil {
			return "", err
		}
		removed = events.Events
		if !how.Force && rereadable < removed {
			return "", bilingual.Errorf(
				"it has archived %d events, and has only %d messages left to read again; --force gives up the others",
				"ela arquivou %d eventos, e só tem %d mensagens para ler de novo; --force abre mão dos outros",
				removed, rereadable).Because(record.ErrState)
		}
		if err := how.Results(ctx, tx, events.Positions, events.Types); err != nil {
			return "", err
		}
		if err := events.Remove(ctx, tx); err != nil {
			return "", err
		}
		var about string
		err = tx.QueryRow(ctx, forgetSourceSQL, s.Name).Scan(&about)
		return fmt.Sprintf("%s: %d", about, removed), err
	})
	return removed, err
}

var errRehearsed = errors.New("the reset was only rehearsed")

// rehearseReset returns the error with which the database would refuse a reset, and changes nothing.
func (s *Source) rehearseReset(ctx context.Context, how Resetting) error {
	err := s.recordDecision(ctx, "reiniciar", how.Note, func(tx pgx.Tx) (string, error) {
		events, err := s.lockOwnEvents(ctx, tx)
		if err != nil {
			return "", err
		}
		if err := how.Results(ctx, tx, events.Positions, events.Types); err != nil {
			return "", err
		}
		return "", errRehearsed
	})
	if errors.Is(err, errRehearsed) {
		return nil
	}
	return err
}

// ownPositionsSQL returns the positions of a source's events, the holder of the source's lease, and whether the lease
// is still valid. The positions are null if they are unknown.
const ownPositionsSQL = `
	select case
		when source.importados <= recorded.events then recorded.positions
		-- The recorded ranges lack some of the source's events. The positions are still known if every event in the
		-- archive came from this source.
		when source.importados = (select count(*) from` + logrange.View + `)
			then (select int8multirange(int8range(min(posicao), max(posicao), '[]')) from` + logrange.View + `)
		end::text, coalesce(source.dono, ''),
		(source.dono is not null and source.ocupada_ate > clock_timestamp()) is true
	from fonte source, lateral (
		select coalesce(range_agg(int8range(de, ate, '[]')), '{}') as positions, coalesce(sum(ate - de + 1), 0) as events
		from fonte_trecho where fonte = source.nome) recorded
	where source.nome = @source for update of source`

// lockOwnEvents locks the archive and returns the source's events. It fails if they must not be removed.
func (s *Source) lockOwnEvents(ctx context.Context, tx pgx.Tx) (archive.Removal, error) {
	var none archive.Removal
	var isOwner bool
	if err := tx.QueryRow(ctx, `select has_table_privilege('evento_arquivado', 'delete')`).Scan(&isOwner); err != nil {
		return none, err
	}
	if !isOwner {
		return none, bilingual.New("only the owner of the tables may remove events",
			"só o dono das tabelas pode remover eventos").Because(record.ErrNotAllowed)
	}
	if err := archive.Freeze(ctx, tx); err != nil {
		return none, err
	}
	var positions *string
	var holder string
	var isLeased bool
	err := tx.QueryRow(ctx, ownPositionsSQL, pgx.StrictNamedArgs{"source": s.Name}).Scan(&positions, &holder, &isLeased)
	switch {
	case err != nil:
		return none, err
	case isLeased && !process.IsDead(holder):
		return none, bilingual.Errorf("%s is pulling it, and would do so again with the same settings: stop that first",
			"%s a está lendo, e leria de novo com os mesmos ajustes: pare-o antes", holder).Because(record.ErrHeld)
	case positions == nil:
		return none, bilingual.New("an earlier release pulled it, and its events cannot be told from the archive's others",
			"uma versão anterior a leu, e não há como distinguir os eventos dela dos outros").Because(record.ErrState)
	}
	return archive.Removable(ctx, tx, *positions)
}

// countRereadable counts the messages up to the cursor that could be pulled again after a reset. They may be fewer than
// were archived, because old messages may have been deleted from the table or topic.
func (s *Source) countRereadable(ctx context.Context, how Resetting) (int64, error) {
	row, err := db.One[sourceRow](ctx, s.pool, sourceRowSQL, s.Name)
	switch {
	case db.IsNoRows(err):
		return 0, errNeverPulled
	case err != nil || row.Cursor == nil:
		return 0, err
	case row.Origin != s.config.origin():
		return 0, bilingual.Errorf("its events came from %s, so nothing shows that %s has them too; --force removes them anyway",
			"os eventos dela vieram de %s, e nada mostra que %s também os tem; --force os remove mesmo assim",
			row.Origin, s.config.origin()).Because(record.ErrState)
	}
	// Counting the messages may take hours, so a dry run first checks whether the reset would be refused anyway. The
	// dry run has its own transaction, so the archive does not stay locked during the count.
	if err := s.rehearseReset(ctx, how); err != nil {
		return 0, err
	}
	reader, err := s.config.messageLog(s.pool).Reread(ctx, row.Cursor)
	if err != nil {
		return 0, err
	}
	defer reader.Close()
	var count int64
	for {
		batch, err := reader.Read(ctx)
		if err != nil {
			return 0, err
		}
		count += int64(len(batch.Messages))
		if how.Watch != nil {
			how.Watch(count, batch.Behind)
		}
		if batch.CaughtUp || batch.Waiting != nil {
			return count, batch.Waiting
		}
	}
}
