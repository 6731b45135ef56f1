package source

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/internal/feed"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/process"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/ledger/sleep"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/schema/failpoint"
)

const (
	renewEvery   = 10 * time.Second // of a lease of a minute
	longestPause = 30 * time.Second // after errors
)

const (
	// $4 is a holder that has died. A lease that ends too late was written while the clock was ahead.
	claimSQL = `
		insert into fonte as f (nome, lugar, dono, ocupada_ate, epoca)
		values ($1, $2, $3, clock_timestamp() + interval '1 minute', 1)
		on conflict (nome) do update set epoca = f.epoca + 1, dono = $3, ocupada_ate = excluded.ocupada_ate
		where f.dono is null or f.dono = $4
			or f.ocupada_ate not between clock_timestamp() and clock_timestamp() + interval '30 minutes'
		returning ` + stateColumns

	releaseSQL = `
		update fonte set dono = null, ocupada_ate = null, erro = coalesce($4, erro), perda = $5,
			retomada = nullif($6::text, '')::jsonb
		where nome = $1 and epoca = $2 and dono = $3`
)

// setCursor stores a cursor. A table's gaps are long, so they have a column that is written only when they change.
func setCursor(parameter string) string {
	return strings.ReplaceAll(`marca = CURSOR - 'gaps',
		lacunas = case when lacunas = CURSOR ->> 'gaps' then lacunas else CURSOR ->> 'gaps' end`,
		"CURSOR", "nullif("+parameter+"::text, '')::jsonb")
}

var advanceSQL = `
	update fonte set ` + setCursor("$4") + `, lugar = $5, ajustes = $6, mais_recente = $7,
		importados = importados + $8, faltam = $9, espera = $10, carregada = $11,
		em_dia_em = case when $12 then clock_timestamp() else em_dia_em end,
		erro = null, visto_em = clock_timestamp(), ocupada_ate = clock_timestamp() + interval '1 minute'
	where nome = $1 and epoca = $2 and dono = $3`

var errFenced = bilingual.New("another process or a person has taken it over",
	"outro processo ou uma pessoa a assumiu").Because(replay.ErrHeld)

const fourEyesCode = "RP001"

var errFourEyes = bilingual.New(
	"what is sent needs two people here, and feed_live has effects sent: leave this source to a runner",
	"aqui o que é enviado precisa de duas pessoas, e feed_live faz enviar efeitos: deixe esta fonte para um executor",
).Because(replay.ErrNotAllowed)

// Pull archives what the source has now, up to a transaction that it must wait for. watch, unless nil, sees the
// report after each batch. The error is a [replay.ErrHeld] while another process pulls; others are kept for the status.
func (s *Source) Pull(ctx context.Context, watch func(Report)) (Report, error) {
	return s.pull(ctx, true, watch)
}

// Follow pulls until ctx ends. It stands by while another process does, and tries again after errors.
func (s *Source) Follow(ctx context.Context) {
	pause, said, progress := pollEvery, "", s.LogProgress()
	for {
		_, err := s.pull(ctx, false, func(r Report) { pause, said = pollEvery, ""; progress(r) })
		if ctx.Err() != nil {
			return
		}
		if pause = min(2*pause, longestPause); errors.Is(err, replay.ErrHeld) {
			pause = 5 * pollEvery
		} else if said != err.Error() {
			said = err.Error()
			s.log.Error("pull", "error", err)
		}
		sleep.For(ctx, pause)
	}
}

// LogProgress returns a watcher that logs now and then while the source is behind.
func (s *Source) LogProgress() func(Report) {
	logged := time.Now()
	return func(r Report) {
		if r.Behind == 0 {
			logged = time.Now()
		} else if time.Since(logged) > renewEvery {
			logged = time.Now()
			s.log.Info("pulling", "imported", r.Imported, "left", r.Behind, "waiting", r.Waiting)
		}
	}
}

func (s *Source) pull(ctx context.Context, once bool, watch func(Report)) (Report, error) {
	defer s.turn.Leave()
	st, err := s.claim(ctx)
	if err != nil {
		return Report{Source: s.Name}, err
	}
	n, err := s.session(st)
	if err == nil && st.Loss == nil {
		err = n.run(ctx, once, watch)
	}
	return n.report, n.release(ctx, err)
}

func (s *Source) claim(ctx context.Context) (state, error) {
	before, err := s.state(ctx)
	if err != nil {
		return before, err
	}
	dead := ""
	if process.IsDead(before.Holder) {
		dead = before.Holder
	}
	st, err := db.One[state](ctx, s.pool, claimSQL, s.Name, s.config.place(), s.host, dead)
	if db.IsNoRows(err) {
		err = bilingual.Errorf("another process pulls it: %s", "outro processo a está lendo: %s",
			before.Holder).Because(replay.ErrHeld)
	}
	return st, err
}

// release ends the lease, records why, and returns that.
func (n *session) release(ctx context.Context, why error) error {
	var failure []string
	var loss *feed.LossError
	var said *pgconn.PgError
	switch {
	case errors.As(why, &loss):
		n.Loss, n.Resume = both(loss.Reason), loss.Resume
	case errors.As(why, &said) && said.Code == fourEyesCode: // a fault of the caller's role, not of the source
		why = errFourEyes
	case ctx.Err() == nil:
		failure = both(why)
	}
	if n.Loss != nil {
		why = bilingual.Errorf("messages may be lost: %w. To go on, run \"reprise source accept %s\"",
			"mensagens podem ter se perdido: %w. Para continuar, execute \"reprise source accept %s\"",
			bilingual.New(n.Loss[0], n.Loss[1]), n.Name).Because(ErrStopped)
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 10*time.Second)
	defer cancel()
	_, err := n.pool.Exec(ctx, releaseSQL, n.Name, n.Epoch, n.host, failure, n.Loss, string(n.Resume))
	return errors.Join(why, err)
}

func (n *session) run(ctx context.Context, once bool, watch func(Report)) error {
	if err := n.unchanged(); err != nil {
		return err
	}
	n.passed, n.previous = n.Latest, n.Latest
	// Sources that are pulled together go on until each has reached its end: one may hold what another waits for.
	reading, stop := n.turn.Join(ctx, once, n.Backfilled)
	defer stop()
	err := n.read(reading, n.config.log(n.pool).Follow, once && n.turn == nil, func(b batch) error {
		return n.take(ctx, b, once, watch)
	})
	if ctx.Err() == nil && errors.Is(err, context.Canceled) {
		return nil
	}
	return err
}

// take archives a batch: at once, or in parts between those of other sources.
func (n *session) take(ctx context.Context, b batch, once bool, watch func(Report)) error {
	waiting := message.Of(b.Waiting)
	warning := message.Of(cmp.Or(b.Batch.Warning, b.contradiction(), b.Decoded.Warning))
	if !warning.IsZero() && !warning.Equal(n.report.Warning) {
		n.report.Warning = warning
		n.log.Warn("pull", "warning", warning)
	}
	n.warnOfTies(b.ties())
	// A single pull has no later batch in which to record that it has caught up.
	idle := !once && len(b.Messages) == 0 && bytes.Equal(b.Cursor, n.Cursor) && waiting.Equal(n.report.Waiting) &&
		time.Since(n.written) < renewEvery && !n.isAwaited(ctx)
	n.report.Behind, n.report.Waiting = b.Behind, waiting
	n.place(&b)
	muted := n.report.Muted
	err := n.inTurn(ctx, b, func(part batch) error {
		if idle {
			return nil
		}
		before := n.report.Imported
		return n.store(ctx, part, n.config.FeedLive, func(tx pgx.Tx, r Report) error {
			return n.advance(ctx, tx, part, r.Imported-before)
		})
	})
	if err != nil || idle {
		return err
	}
	failpoint.Hit(failpoint.MidImport)
	n.Cursor, n.Backfilled, n.written = b.Cursor, n.Backfilled || b.CaughtUp, time.Now()
	if r := n.report; !once && r.Muted > muted {
		n.log.Warn("new events are archived as history, and need a replay", "events", r.Muted, "command", r.Replay())
	}
	if watch != nil {
		watch(n.report)
	}
	return nil
}

const replayAtWorkSQL = `select exists (select from reprocessamento where estado in ('enfileirado', 'executando'))`

// isAwaited reports whether a replay may wait for the record that the source has nothing left. A role that cannot read
// replays leaves that record to the next renewal of its lease.
func (n *session) isAwaited(ctx context.Context) (awaited bool) {
	return n.pool.QueryRow(ctx, replayAtWorkSQL).Scan(&awaited) == nil && awaited
}

// advance moves the cursor, if the lease is still this session's.
func (n *session) advance(ctx context.Context, tx pgx.Tx, b batch, imported int64) error {
	tag, err := tx.Exec(ctx, advanceSQL, n.Name, n.Epoch, n.host, string(b.Cursor), n.config.place(), db.JSON(n.pins),
		n.passed, imported, b.Behind, both(b.Waiting), n.Backfilled || b.CaughtUp, b.CaughtUp && b.Waiting == nil)
	if err == nil && tag.RowsAffected() == 0 {
		return errFenced
	}
	failpoint.Hit(failpoint.BeforeCursor)
	return err
}
