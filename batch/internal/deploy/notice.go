// Package deploy notices when the code of a checked handler changes, and compares each new version with the past, day
// by day. All of its progress is in the database, so any runner with the same code continues it.
//
// A version is first being compared, and then harmless or open. An open one becomes repaired when its differences are
// gone, or accepted or acknowledged by a person; see nextState. Whether its code is in doubt is a question of its own;
// see isDoubted. Code that contradicts its own digests becomes a new version too, because its data has changed.
//
// An example: support edits a total on Monday, and Tuesday's deploy changes a text. The digests of Monday differ in the
// text alone, so the finding of the change has the texts, and Monday is checked again for the total.
package deploy

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/internal/roundtrip"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/schedule"
	"reprise.dev/reprise/batch/store"
	"reprise.dev/reprise/ledger/canonical"
)

// Watcher looks after the handlers that some schedules check.
type Watcher struct {
	Pool    *pgxpool.Pool
	Store   *store.Store
	Rules   map[string]replay.Rule
	Log     *slog.Logger
	Machine string    // the name of this host
	Loaded  time.Time // when this process read its code, by the database's clock

	handlers   []*watchedHandler
	tolerances map[string]*replay.Tolerance // by schedule
}

// watchedHandler is a handler with all of its checks. Its days are those of the first.
type watchedHandler struct {
	store.Watch
	zone      *time.Location
	schedules []string
	checkDay  store.DayCheck // may be nil

	missedDeploy atomic.Bool // see [Watcher.MissedDeploy]
}

// Watch adds the handlers that schedules check.
func (w *Watcher) Watch(schedules []store.Schedule) {
	of := map[string]*watchedHandler{}
	w.tolerances = map[string]*replay.Tolerance{}
	for _, s := range schedules {
		w.tolerances[s.Name] = s.Tolerance
		for _, one := range s.Watches {
			h := of[one.Handler]
			if h == nil {
				h = &watchedHandler{Watch: one, zone: s.Zone, checkDay: s.CheckDay}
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
	turnSQL      = `select pg_advisory_xact_lock(hashtext('mudanca'), hashtext($1))`
	nowInTurnSQL = `select clock_timestamp() from (` + turnSQL + ` offset 0) turn`
	currentSQL   = `
		select numero as number, codigo as code, erro is not null as broken, vista_em as seen_at, ultima_em as last_at,
			maquinas as machines
		from mudanca where manipulador = $1 and substituida_em is null for no key update`
	// $2: this host; $3: the handler's types, which an earlier release has not noted.
	stillSQL = `
		update mudanca set ultima_em = clock_timestamp(), tipos = coalesce(tipos, $3::text[]),
			maquinas = case when $2 = any(maquinas) then maquinas else (array[$2::text] || maquinas)[:100] end
		where numero = $1`
	lastCodeOfHostSQL = `
		select codigo from mudanca where manipulador = $1 and $2 = any(maquinas) order by numero desc limit 1`
	// Examples hold personal data, which a purge does not look for here. A day only keeps how many of its differences
	// people have acknowledged, so that no later version has them checked again.
	replaceSQL = `
		with days as (
			update mudanca_dia day set resultado = jsonb_build_object('Waived', coalesce((resultado->>'Waived')::bigint, 0) + (
				select coalesce(sum(counted.value::bigint), 0)
				from mudanca version, unnest('{Values,Presence}'::text[]) tally, jsonb_each(day.resultado->tally) counted
				where version.numero = $1 and version.estado = 'reconhecida' and jsonb_typeof(counted.value) = 'number'))
			where mudanca = $1)
		update mudanca set substituida_em = clock_timestamp(), restante = restante - 'Examples' where numero = $1`
	insertSQL = `
		insert into mudanca (manipulador, codigo, desde, posicao, janela_de, janela_ate, dias, erro, estado, duvidosa,
			dados, tipos, maquinas, versao)
		select @handler, @code, @since::timestamptz, coalesce((select max(posicao) from evento_arquivado), 0),
			@from, @to, @days, nullif(@error, ''), case when @error = '' then 'comparando' else 'falhou' end,
			@since::timestamptz is not null, @data, @types::text[], @machines::text[], nullif(@stated, '')`
)

// hostsAtWork is for how long after their last pass the hosts of a version are taken to be running it.
const hostsAtWork = 26 * time.Hour

type currentVersion struct {
	Number         int64
	Code           string
	Broken         bool
	SeenAt, LastAt time.Time
	Machines       []string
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

func (w *Watcher) notice(ctx context.Context, tx pgx.Tx, h *watchedHandler, broken error) error {
	var now time.Time
	if err := roundtrip.Unprepared(tx).QueryRow(ctx, nowInTurnSQL, h.Handler).Scan(&now); err != nil {
		return err
	}
	h.missedDeploy.Store(false)
	next := newVersion{machines: []string{w.Machine}}
	if broken != nil {
		next.failure = canonical.Shorten(canonical.Text(broken.Error()), 2000)
	}
	was, err := db.One[currentVersion](ctx, roundtrip.Unprepared(tx), currentSQL, h.Handler)
	loadedOlderCode := was.SeenAt.After(w.Loaded) && !was.SeenAt.After(now)
	switch {
	case db.IsNoRows(err) && broken != nil:
		return nil //nolint:nilerr // no deploy is known to have broken it
	case db.IsNoRows(err):
		return w.insert(ctx, tx, h, now, next)
	case err != nil:
		return err
	case was.Code == h.Code && (!was.Broken || broken != nil):
		_, err := tx.Exec(ctx, stillSQL, pgx.QueryExecModeExec, was.Number, w.Machine, w.typesOf(h))
		return err
	case loadedOlderCode:
		return nil
	}
	missed, err := w.hasMissed(ctx, tx, h, was, now)
	if err != nil || missed {
		h.missedDeploy.Store(missed && !was.Broken)
		return err
	}
	if _, err := tx.Exec(ctx, replaceSQL, was.Number); err != nil {
		return err
	}
	w.Log.Info("the code of a handler has changed: comparing it with the past", "handler", h.Handler, "days", h.Days)
	next.since = &was.LastAt
	return w.insert(ctx, tx, h, now, next)
}

// hasMissed tells a host that missed a deploy from a rollback: it has never had the current version, which other hosts
// still run, and its own code is what it was.
func (w *Watcher) hasMissed(ctx context.Context, tx pgx.Tx, h *watchedHandler, current currentVersion, now time.Time) (
	bool, error,
) {
	if slices.Contains(current.Machines, w.Machine) || now.Sub(current.LastAt) > hostsAtWork {
		return false, nil
	}
	codes, err := db.Collect(ctx, tx, pgx.RowTo[string], lastCodeOfHostSQL, h.Handler, w.Machine)
	if err != nil || !slices.Contains(codes, h.Code) {
		return false, err
	}
	w.Log.Warn("this host has missed a deploy: it begins no scheduled replay of the handler", "handler", h.Handler,
		"deployed_on", current.Machines)
	return true, nil
}

// MissedDeploy reports whether other hosts run newer code of a handler than this one. w may be nil.
func (w *Watcher) MissedDeploy(handler string) bool {
	return w != nil && slices.ContainsFunc(w.handlers, func(h *watchedHandler) bool {
		return h.Handler == handler && h.missedDeploy.Load()
	})
}

// noticeData replaces a version by one with the same code, whose data has changed after an instant.
func (w *Watcher) noticeData(ctx context.Context, v codeVersion, since time.Time) error {
	return db.InTx(ctx, w.Pool, func(tx pgx.Tx) error {
		if _, err := tx.Exec(ctx, turnSQL, v.Change.Handler); err != nil {
			return err
		}
		was, err := db.One[currentVersion](ctx, tx, currentSQL, v.Change.Handler)
		if err != nil || was.Number != v.Number { // another runner was first
			return err
		}
		if _, err := tx.Exec(ctx, replaceSQL, was.Number); err != nil {
			return err
		}
		w.Log.Warn("unchanged code gives other results than before: comparing it with the past",
			"handler", v.Change.Handler)
		next := newVersion{since: &since, ofData: true, machines: was.Machines}
		return w.insert(ctx, tx, v.watchedHandler, v.Now, next)
	})
}

// newVersion is what is known of a version when it is first seen.
type newVersion struct {
	since    *time.Time // when the version before was last seen; nil for the first
	failure  string     // why it does not start
	ofData   bool
	machines []string
}

func (w *Watcher) insert(ctx context.Context, tx pgx.Tx, h *watchedHandler, now time.Time, v newVersion) error {
	today := schedule.DayOf(now, h.zone)
	stated := ""
	if v.failure == "" { // a daemon that notes a broken deploy still has the code from before
		stated = w.statedVersionOf(h)
	}
	_, err := tx.Exec(ctx, insertSQL, pgx.NamedArgs{
		"handler": h.Handler, "code": h.Code, "since": v.since, "from": today.Add(-h.Days).Start(),
		"to": today.Add(1).Start(), "days": h.Days + 1, "error": v.failure, "data": v.ofData, "types": w.typesOf(h),
		"machines": v.machines, "stated": stated,
	})
	return err
}

// statedVersionOf returns what a handler calls its version, or "".
func (w *Watcher) statedVersionOf(h *watchedHandler) string {
	if stating, ok := w.Store.Handlers()[h.Handler].(interface{ StatedVersion() string }); ok {
		return stating.StatedVersion()
	}
	return ""
}

func (w *Watcher) typesOf(h *watchedHandler) []string {
	handler, err := w.Store.Handlers().Get(h.Handler)
	if err != nil {
		return nil
	}
	return handler.Types()
}
