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

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/base/roundtrip"
	"reprise.dev/reprise/batch/base/schedule"
	"reprise.dev/reprise/batch/judge/internal/rotation"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/logrange"
	"reprise.dev/reprise/batch/record/timetable"
	"reprise.dev/reprise/ledger/canonical"
)

// Queue carries out what a [Watcher] decides about checks, and about the simulation of a repair.
type Queue interface {
	rotation.CheckQueue
	QueueIn(ctx context.Context, tx pgx.Tx, request record.Request) (record.Replay, error)
	Cancel(ctx context.Context, id string) (record.Replay, error)
	Delete(ctx context.Context, id string, progress func(rows int64)) (int64, error)
	Redeploy(ctx context.Context, handler string, before time.Time) (changed bool, err error)
	RecheckUnder(ctx context.Context, id string, tolerance *record.Tolerance) (queued bool, err error)
}

// Watcher detects when a handler's code changes, and compares the new code's results with the ledger and the state. It
// watches only handlers that have a scheduled check.
type Watcher struct {
	Pool   *pgxpool.Pool
	Reader *query.Reader
	Queue  Queue
	Rules  map[string]record.Rule
	Log    *slog.Logger
	// Machine is the name of this host.
	Machine string
	// Loaded is when this process read its code, by the database's clock.
	Loaded time.Time

	handlers []*watchedHandler
	// tolerances says, by the name of each schedule, which faults its checks allow without opening a finding.
	tolerances map[string]*record.Tolerance
}

// watchedHandler is a handler with all schedules that check it. The first schedule's time zone defines its days.
type watchedHandler struct {
	timetable.Watch
	zone      *time.Location
	schedules []string
	// checkDay queues the check of one day. It may be nil.
	checkDay timetable.DayCheck

	missedDeploy        atomic.Bool
	rotationPostponedAt time.Time
}

// Watch registers every handler that one of the given schedules checks.
func (w *Watcher) Watch(schedules []timetable.Schedule) {
	of := map[string]*watchedHandler{}
	w.tolerances = map[string]*record.Tolerance{}
	for _, s := range schedules {
		w.tolerances[s.Name] = s.Tolerance
		for _, one := range s.Watches {
			watched := of[one.Handler]
			if watched == nil {
				watched = &watchedHandler{Watch: one, zone: s.Zone, checkDay: s.CheckDay}
				of[one.Handler] = watched
				w.handlers = append(w.handlers, watched)
			}
			watched.Days = max(watched.Days, one.Days)
			watched.schedules = append(watched.schedules, s.Name)
		}
	}
}

// Watches reports whether any schedule checks a handler.
func (w *Watcher) Watches() bool { return len(w.handlers) > 0 }

const (
	// lockHandlerSQL serializes the runners that work on one handler. It is an advisory lock, because a new handler has
	// no row to lock.
	lockHandlerSQL        = `select pg_advisory_xact_lock(hashtext('mudanca'), hashtext($1))`
	nowAfterLockSQL       = `select clock_timestamp() from (` + lockHandlerSQL + ` offset 0) turn`
	lockCurrentVersionSQL = `
		select numero as number, codigo as code, erro is not null as broken, vista_em as seen_at, ultima_em as last_at,
			maquinas as machines
		from mudanca where manipulador = $1 and substituida_em is null for no key update`
	// confirmVersionSQL records that a host still runs the current version. It also stores the handler's event types if
	// the version's row lacks them.
	confirmVersionSQL = `
		update mudanca set ultima_em = clock_timestamp(), tipos = coalesce(tipos, @types::text[]),
			maquinas = case when @machine = any(maquinas) then maquinas
				else (array[@machine::text] || maquinas)[:100] end
		where numero = @change`
	lastCodeOfHostSQL = `
		select codigo from mudanca where manipulador = $1 and $2 = any(maquinas) order by numero desc limit 1`
	// retireVersionSQL marks a version of the code as replaced.
	//
	// It removes the examples of differing values. The examples hold personal data, and a purge does not search
	// replaced versions.
	//
	// It also reduces each day's result to a [past.Waiver], which keeps later versions from reporting acknowledged
	// differences again.
	retireVersionSQL = `
		with acknowledged as (
			select day.dia, case when version.estado = 'reconhecida' then day.resultado end as result
			from mudanca version join mudanca_dia day on day.mudanca = version.numero
			where version.numero = @change
		), days as (
			update mudanca_dia day set resultado = jsonb_build_object(
				'Waived', coalesce((day.resultado->>'Waived')::bigint, 0) + (
					select coalesce(sum(counted.value::bigint), 0)
					from unnest('{Values,Presence}'::text[]) tally, jsonb_each(acknowledged.result->tally) counted
					where jsonb_typeof(counted.value) = 'number'),
				'WaivedMembers', coalesce(day.resultado->'WaivedMembers', '[]')
					|| coalesce(acknowledged.result#>'{Values,Members}', '[]'),
				'WaivedRows', coalesce(day.resultado->'WaivedRows', '[]')
					|| coalesce(acknowledged.result->'DeployRows', '[]'))
			from acknowledged where day.mudanca = @change and day.dia = acknowledged.dia)
		update mudanca set substituida_em = clock_timestamp(), restante = restante - 'Examples' where numero = @change`
	insertVersionSQL = `
		insert into mudanca (manipulador, codigo, desde, posicao, janela_de, janela_ate, dias, erro, estado, duvidosa,
			dados, tipos, maquinas, versao)
		select @handler, @code, @since::timestamptz,
			coalesce((select max(posicao) from` + logrange.View + `), 0),
			@from, @to, @days, nullif(@error, ''), case when @error = '' then 'comparando' else 'falhou' end,
			@since::timestamptz is not null, @data, @types::text[], @machines::text[], nullif(@stated, '')`
)

// versionInUseFor is how long a version of the code is assumed to be still deployed after a runner last reported using
// it.
const versionInUseFor = 26 * time.Hour

type currentVersion struct {
	Number         int64
	Code           string
	Broken         bool
	SeenAt, LastAt time.Time
	Machines       []string
}

// Notice compares each handler's code in this process with the recorded version, and records a new version if they
// differ. For each handler that fails to start, the caller passes the error in the broken map.
func (w *Watcher) Notice(ctx context.Context, broken map[string]error) (err error) {
	for _, watched := range w.handlers {
		failed := db.InTx(ctx, w.Pool, func(tx pgx.Tx) error {
			return w.noticeVersion(ctx, tx, watched, broken[watched.Handler])
		})
		if failed != nil {
			err = errors.Join(err, fmt.Errorf("note the code of %s: %w", watched.Handler, failed))
		}
	}
	return err
}

func (w *Watcher) noticeVersion(ctx context.Context, tx pgx.Tx, watched *watchedHandler, broken error) error {
	var now time.Time
	if err := roundtrip.Unprepared(tx).QueryRow(ctx, nowAfterLockSQL, watched.Handler).Scan(&now); err != nil {
		return err
	}
	watched.missedDeploy.Store(false)
	next := newVersion{machines: []string{w.Machine}}
	if broken != nil {
		next.failure = canonical.Shorten(canonical.Text(broken.Error()), 2000)
	}
	current, err := db.One[currentVersion](ctx, roundtrip.Unprepared(tx), lockCurrentVersionSQL, watched.Handler)
	loadedOlderCode := current.SeenAt.After(w.Loaded) && !current.SeenAt.After(now)
	switch {
	case db.IsNoRows(err) && broken != nil:
		return nil //nolint:nilerr // The handler has never started, so no deploy has broken it.
	case db.IsNoRows(err):
		return w.insertVersion(ctx, tx, watched, now, next)
	case err != nil:
		return err
	case current.Code == watched.Code && (!current.Broken || broken != nil):
		_, err := tx.Exec(ctx, confirmVersionSQL, pgx.QueryExecModeExec,
			pgx.StrictNamedArgs{"change": current.Number, "machine": w.Machine, "types": w.typesOf(watched)})
		return err
	case loadedOlderCode:
		return nil
	}
	missed, err := w.hasMissedDeploy(ctx, tx, watched, current, now)
	if err != nil || missed {
		watched.missedDeploy.Store(missed && !current.Broken)
		return err
	}
	w.Log.Info("the code of a handler has changed: comparing it with the past", "handler", watched.Handler, "days", watched.Days)
	next.since = &current.LastAt
	next.replaces = current.Number
	return w.insertVersion(ctx, tx, watched, now, next)
}

// hasMissedDeploy reports whether a deploy has failed to reach this host. Older code alone does not prove that, because
// there may have been a rollback. So two things must be true: this host's code is unchanged, and other hosts run a
// newer version that this host never had.
func (w *Watcher) hasMissedDeploy(ctx context.Context, tx pgx.Tx, watched *watchedHandler, current currentVersion,
	now time.Time,
) (bool, error) {
	if slices.Contains(current.Machines, w.Machine) || now.Sub(current.LastAt) > versionInUseFor {
		return false, nil
	}
	codes, err := db.Collect(ctx, tx, pgx.RowTo[string], lastCodeOfHostSQL, watched.Handler, w.Machine)
	if err != nil || !slices.Contains(codes, watched.Code) {
		return false, err
	}
	w.Log.Warn("this host has missed a deploy: it begins no scheduled replay of the handler", "handler", watched.Handler,
		"deployed_on", current.Machines)
	return true, nil
}

// MissedDeploy reports whether other hosts run newer code of a handler than this one. A nil Watcher returns false.
func (w *Watcher) MissedDeploy(handler string) bool {
	return w != nil && slices.ContainsFunc(w.handlers, func(watched *watchedHandler) bool {
		return watched.Handler == handler && watched.missedDeploy.Load()
	})
}

// noticeChangedData records that data read by the handler has changed since the given time. The change is stored as a
// new version of the code, although the code itself is the same.
func (w *Watcher) noticeChangedData(ctx context.Context, v codeVersion, since time.Time) error {
	return db.InTx(ctx, w.Pool, func(tx pgx.Tx) error {
		if _, err := tx.Exec(ctx, lockHandlerSQL, v.Change.Handler); err != nil {
			return err
		}
		current, err := db.One[currentVersion](ctx, tx, lockCurrentVersionSQL, v.Change.Handler)
		// If the current version has another number, another runner has replaced it already.
		if err != nil || current.Number != v.Number {
			return err
		}
		w.Log.Warn("unchanged code gives other results than before: comparing it with the past",
			"handler", v.Change.Handler)
		next := newVersion{replaces: v.Number, since: &since, ofData: true, machines: current.Machines}
		return w.insertVersion(ctx, tx, v.watchedHandler, v.Now, next)
	})
}

// newVersion is what is known of a version when it is first seen.
type newVersion struct {
	// replaces is the previous version, and since is when it was last seen. A handler's first version has neither.
	replaces int64
	since    *time.Time
	// failure says why the code does not start. It is empty if it starts.
	failure  string
	ofData   bool
	machines []string
}

func (w *Watcher) insertVersion(ctx context.Context, tx pgx.Tx, watched *watchedHandler, now time.Time,
	v newVersion,
) error {
	if _, err := tx.Exec(ctx, retireVersionSQL, pgx.StrictNamedArgs{"change": v.replaces}); err != nil {
		return err
	}
	today := schedule.DayOf(now, watched.zone)
	stated := ""
	// If the new code has failed to start, a daemon is still running the previous code. Asking the handler for its
	// version label, such as a git commit, would then give the label of the previous code. So the handler is asked only
	// if the new code has started.
	if stating, ok := w.Reader.Handlers()[watched.Handler].(interface{ StatedVersion() string }); ok && v.failure == "" {
		stated = stating.StatedVersion()
	}
	earlierDays, err := countDaysToCompare(ctx, tx, watched, today)
	if err != nil {
		return err
	}
	_, err = tx.Exec(ctx, insertVersionSQL, pgx.StrictNamedArgs{
		"handler": watched.Handler, "code": watched.Code, "since": v.since, "from": today.Add(-earlierDays).Start(),
		"to": today.Add(1).Start(), "days": earlierDays + 1, "error": v.failure, "data": v.ofData, "types": w.typesOf(watched),
		"machines": v.machines, "stated": stated,
	})
	return err
}

// unsettledSinceSQL returns the time of the oldest event in the last version's open finding, if it has one.
const unsettledSinceSQL = `
	select (
		select case when estado = 'aberta' then (restante->>'First')::timestamptz
			-- The version has taken over a finding, and is replaced before it has compared those days.
			when estado in ('comparando', 'falhou') and dias > @days + 1 then janela_de end
		from mudanca where manipulador = @handler order by numero desc limit 1)`

// countDaysToCompare returns how many days before today a new version is compared with. The version takes the place of
// the last one's open finding, so it is compared with all days of that finding, however old they have become.
func countDaysToCompare(ctx context.Context, tx pgx.Tx, watched *watchedHandler, today schedule.Day) (int, error) {
	var oldest *time.Time
	args := pgx.StrictNamedArgs{"handler": watched.Handler, "days": watched.Days}
	err := tx.QueryRow(ctx, unsettledSinceSQL, args).Scan(&oldest)
	days := watched.Days
	for oldest != nil && today.Add(-days).Start().After(*oldest) {
		days++
	}
	return days, err
}

func (w *Watcher) typesOf(watched *watchedHandler) []string {
	handler, err := w.Reader.Handlers().Get(watched.Handler)
	if err != nil {
		return nil
	}
	return handler.Types()
}
