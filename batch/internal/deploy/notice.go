// Package deploy notices when the code of a checked handler changes, and compares each new version with the past, day
// by day. All of its progress is in the database, so any runner with the same code continues it.
package deploy

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/internal/check"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/schedule"
	"reprise.dev/reprise/batch/store"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/ledger/canonical"
)

// Watcher looks after the handlers that some schedules check.
type Watcher struct {
	Pool   *pgxpool.Pool
	Store  *store.Store
	Rules  map[string]replay.Rule
	Log    *slog.Logger
	Loaded time.Time // when this process read its code, by the database's clock

	handlers []*watched
}

// watched is a handler with all of its checks. Its days are those of the first.
type watched struct {
	store.Watch
	zone      *time.Location
	schedules []string
}

// Watch adds the handlers that schedules check.
func (w *Watcher) Watch(schedules []store.Schedule) {
	of := map[string]*watched{}
	for _, s := range schedules {
		for _, one := range s.Watches {
			h := of[one.Handler]
			if h == nil {
				h = &watched{Watch: one, zone: s.Zone}
				of[one.Handler], w.handlers = h, append(w.handlers, h)
			}
			h.Days, h.schedules = max(h.Days, one.Days), append(h.schedules, s.Name)
		}
	}
}

// Watches reports whether any schedule checks a handler.
func (w *Watcher) Watches() bool { return len(w.handlers) > 0 }

const (
	// Concurrent runners take turns, also before a handler has a row.
	turnSQL    = `select pg_advisory_xact_lock(hashtext('mudanca'), hashtext($1))`
	currentSQL = `
		select numero as number, codigo as code, erro is not null as broken, vista_em as seen_at, ultima_em as last_at
		from mudanca where manipulador = $1 and substituida_em is null for no key update`
	stillSQL = `update mudanca set ultima_em = clock_timestamp() where numero = $1`
	// Examples hold personal data, which a purge does not look for here.
	replaceSQL = `
		with days as (update mudanca_dia set resultado = '{}' where mudanca = $1)
		update mudanca set substituida_em = clock_timestamp(), restante = restante - 'Examples' where numero = $1`
	insertSQL = `
		insert into mudanca (manipulador, codigo, desde, posicao, janela_de, janela_ate, dias, erro, estado, duvidosa)
		select @handler, @code, @since::timestamptz, coalesce((select max(posicao) from evento_arquivado), 0),
			@from, @to, @days, nullif(@error, ''), case when @error = '' then 'comparando' else 'falhou' end,
			@since::timestamptz is not null`
)

type current struct {
	Number         int64
	Code           string
	Broken         bool
	SeenAt, LastAt time.Time
}

// Notice records each version of this process that is new. broken has the handlers that do not start, with the reason.
func (w *Watcher) Notice(ctx context.Context, broken map[string]error) (err error) {
	for _, h := range w.handlers {
		failed := db.InTx(ctx, w.Pool, func(tx pgx.Tx) error { return w.notice(ctx, tx, h, broken[h.Handler]) })
		if failed != nil {
			err = errors.Join(err, fmt.Errorf("note the code of %s: %w", h.Handler, failed))
		}
	}
	return err
}

func (w *Watcher) notice(ctx context.Context, tx pgx.Tx, h *watched, broken error) error {
	if _, err := tx.Exec(ctx, turnSQL, h.Handler); err != nil {
		return err
	}
	var now time.Time
	if err := tx.QueryRow(ctx, `select clock_timestamp()`).Scan(&now); err != nil {
		return err
	}
	var since *time.Time
	switch was, err := db.One[current](ctx, tx, currentSQL, h.Handler); {
	case db.IsNoRows(err):
		if broken != nil {
			return nil //nolint:nilerr // no deploy is known to have broken it
		}
	case err != nil:
		return err
	case was.Code == h.Code && (!was.Broken || broken != nil):
		_, err := tx.Exec(ctx, stillSQL, was.Number)
		return err
	case was.SeenAt.After(w.Loaded) && !was.SeenAt.After(now): // this process is the one that lags behind
		return nil
	default:
		since = &was.LastAt
		if _, err := tx.Exec(ctx, replaceSQL, was.Number); err != nil {
			return err
		}
		w.Log.Info("the code of a handler has changed: comparing it with the past", "handler", h.Handler, "days", h.Days)
	}
	today, why := schedule.DayOf(now, h.zone), ""
	if broken != nil {
		why = canonical.Shorten(canonical.Text(broken.Error()), 2000)
	}
	_, err := tx.Exec(ctx, insertSQL, pgx.NamedArgs{
		"handler": h.Handler, "code": h.Code, "since": since, "from": today.Add(-h.Days).Start(),
		"to": today.Add(1).Start(), "days": h.Days + 1, "error": why,
	})
	return err
}

// Round is one look at all that may be due.
type Round struct {
	Since time.Time                  // what was compared or counted after this is recent enough
	Yield func(context.Context) bool // before each day: false ends the round. It may be nil.
}

// Tend compares the days that are due, concludes, and renews the checks that are outdated. It reports whether it has
// changed something that may give the queue work.
func (w *Watcher) Tend(ctx context.Context, r Round) (moved bool, err error) {
	if !w.Watches() {
		return false, nil
	}
	effects := ledger.New(w.Pool, ledger.Options{Logger: w.Log})
	defer effects.Close()
	for _, h := range w.handlers {
		did, failed := w.tend(ctx, r, h, effects)
		moved = moved || did
		if failed != nil {
			err = errors.Join(err, fmt.Errorf("compare the code of %s: %w", h.Handler, failed))
		}
	}
	return moved, err
}

func (w *Watcher) tend(ctx context.Context, r Round, h *watched, effects *ledger.Ledger) (moved bool, err error) {
	v, err := w.read(ctx, w.Pool, h)
	if db.IsNoRows(err) { // other runners have newer code
		return false, nil
	}
	if err != nil {
		return false, err
	}
	moved, err = w.Store.Redeploy(ctx, h.Handler, w.Loaded)
	if err != nil || moved {
		return moved, err // the night's check goes first
	}
	done, err := w.compareDays(ctx, r, v, effects)
	if err != nil || !done {
		return false, err
	}
	moved, err = w.conclude(ctx, h)
	if err != nil {
		return false, err
	}
	for _, name := range h.schedules {
		outdated, err := check.Outdated(ctx, w.Pool, name, h.Handler, h.Days, r.Since)
		if err != nil {
			return moved, err
		}
		for _, id := range outdated {
			queued, err := w.Store.Recheck(ctx, id)
			if err != nil {
				return moved, err
			}
			moved = moved || queued
		}
	}
	return moved, w.tidy(ctx, h)
}
