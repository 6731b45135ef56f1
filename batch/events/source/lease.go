package source

import (
	"context"
	"errors"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/base/process"
	"reprise.dev/reprise/batch/events/feed"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/schema/failpoint"
)

// renewLeaseEvery is how often an idle source renews its lease, which lasts a minute.
const renewLeaseEvery = 10 * time.Second

const (
	takeLeaseSQL = `
		insert into fonte as source (nome, lugar, dono, ocupada_ate, epoca)
		values (@source, @origin, @host, clock_timestamp() + interval '1 minute', 1)
		on conflict (nome) do update set epoca = source.epoca + 1, dono = @host, ocupada_ate = excluded.ocupada_ate
		-- Nobody has the lease, or its holder is known to have died.
		where source.dono is null or source.dono = @dead_holder
			-- The lease has expired, or it ends implausibly far in the future. The latter means that the database's
			-- clock was ahead when the lease was taken.
			or source.ocupada_ate not between clock_timestamp() and clock_timestamp() + interval '30 minutes'
		returning ` + sourceColumnsSQL

	// holdsLeaseSQL selects the source's row as long as no other process or person has taken it over.
	holdsLeaseSQL = ` nome = @source and epoca = @epoch and dono = @host`

	releaseLeaseSQL = `
		update fonte set dono = null, ocupada_ate = null, erro = coalesce(@failure, erro), perda = @loss,
			retomada = nullif(@cursor_after_loss::text, '')::jsonb
		where` + holdsLeaseSQL

	advanceCursorSQL = `
		update fonte set` + setCursorSQL + `, lugar = @origin, ajustes = @settings, mais_recente = @latest_time,
			importados = importados + @imported, faltam = @behind, espera = @waiting, carregada = @backfilled,
			em_dia_em = case when @up_to_date then clock_timestamp() else em_dia_em end,
			erro = null, visto_em = clock_timestamp(), ocupada_ate = clock_timestamp() + interval '1 minute'
		where` + holdsLeaseSQL
)

var errFenced = bilingual.New("another process or a person has taken it over",
	"outro processo ou uma pessoa a assumiu").Because(record.ErrHeld)

const fourEyesCode = "RP001"

var errFourEyes = bilingual.New(
	"what is sent needs two people here, and feed_live has effects sent: leave this source to a runner",
	"aqui o que é enviado precisa de duas pessoas, e feed_live faz enviar efeitos: deixe esta fonte para um executor",
).Because(record.ErrNotAllowed)

func (s *Source) takeLease(ctx context.Context) (sourceRow, error) {
	before, err := s.readRow(ctx)
	if err != nil {
		return before, err
	}
	deadHolder := ""
	if process.IsDead(before.LeaseHolder) {
		deadHolder = before.LeaseHolder
	}
	row, err := db.One[sourceRow](ctx, s.pool, takeLeaseSQL,
		pgx.StrictNamedArgs{"source": s.Name, "origin": s.config.origin(), "host": s.host, "dead_holder": deadHolder})
	if db.IsNoRows(err) {
		err = bilingual.Errorf("another process pulls it: %s", "outro processo a está lendo: %s",
			before.LeaseHolder).Because(record.ErrHeld)
	}
	return row, err
}

// releaseLease ends the lease, and stores the pull's error so that the source's status can show it. It returns that
// error, with advice added if messages may be lost or the caller lacks permission.
func (s *readSession) releaseLease(ctx context.Context, pullErr error) error {
	var failure []string
	var loss *feed.LossError
	var refusal *pgconn.PgError
	switch {
	case errors.As(pullErr, &loss):
		s.Loss = inBothLanguages(loss.Reason)
		s.CursorAfterLoss = loss.Resume
	case errors.As(pullErr, &refusal) && refusal.Code == fourEyesCode:
		// This database requires two people to send effects. Feeding events to the live consumer would send effects, so
		// the database has refused the events from the caller's role. The source itself is fine, so the error is not
		// stored in the source's status.
		pullErr = errFourEyes
	case ctx.Err() == nil:
		failure = inBothLanguages(pullErr)
	}
	if s.Loss != nil {
		pullErr = bilingual.Errorf("messages may be lost: %w. To go on, run \"reprise source accept %s --note TEXT\"",
			"mensagens podem ter se perdido: %w. Para continuar, execute \"reprise source accept %s --note TEXTO\"",
			bilingual.New(s.Loss[0], s.Loss[1]), s.Name).Because(ErrStopped)
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 10*time.Second)
	defer cancel()
	_, err := s.pool.Exec(ctx, releaseLeaseSQL, pgx.StrictNamedArgs{
		"source": s.Name, "epoch": s.Epoch, "host": s.host,
		"failure": failure, "loss": s.Loss, "cursor_after_loss": string(s.CursorAfterLoss),
	})
	return errors.Join(pullErr, err)
}

// advanceCursor moves the cursor and renews the lease. It fails if the session has lost the lease.
func (s *readSession) advanceCursor(ctx context.Context, tx pgx.Tx, batch messageBatch, imported int64) error {
	tag, err := tx.Exec(ctx, advanceCursorSQL, pgx.StrictNamedArgs{
		"source": s.Name, "epoch": s.Epoch, "host": s.host,
		"cursor": string(batch.Cursor), "origin": s.config.origin(), "settings": db.JSON(s.settings),
		"latest_time": s.latestTime, "imported": imported, "behind": batch.Behind,
		"waiting": inBothLanguages(batch.Waiting), "backfilled": s.Backfilled || batch.CaughtUp,
		"up_to_date": batch.CaughtUp && batch.Waiting == nil,
	})
	if err == nil && tag.RowsAffected() == 0 {
		return errFenced
	}
	if err == nil {
		err = s.noteMissed(ctx, tx, batch)
	}
	failpoint.Hit(failpoint.BeforeCursor)
	return err
}
