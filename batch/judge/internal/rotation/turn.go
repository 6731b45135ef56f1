package rotation

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/base/roundtrip"
	"reprise.dev/reprise/batch/base/schedule"
	"reprise.dev/reprise/batch/events/archive"
	"reprise.dev/reprise/batch/judge/past"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/logrange"
	"reprise.dev/reprise/batch/record/scopesql"
	"reprise.dev/reprise/batch/record/timetable"
	"reprise.dev/reprise/batch/rows/repaired"
	"reprise.dev/reprise/schema/failpoint"
)

const (
	// leastBudget is the default budget of a night whose day had few events.
	leastBudget = 10_000
	// eventsAtOnce is how many events the keys of one comparison have.
	eventsAtOnce = 20_000
	// mostCountedRows is the size of a table beyond which its rows are estimated, so that a lap begins at a fixed cost.
	mostCountedRows = 100_000
)

// CheckQueue queues the checks that the rotation asks for.
type CheckQueue interface {
	CheckEach(checks timetable.Checks, requests func(slot time.Time) []record.Request) timetable.Task
}

// Rotation is the rotation of one handler with a state.
type Rotation struct {
	timetable.Watch
	Pool   *pgxpool.Pool
	Reader *query.Reader
	Queue  CheckQueue
	// Schedules are those that check the handler. The first gives its name, Zone and Tolerance to the rotation.
	Schedules []string
	Zone      *time.Location
	Tolerance record.Tolerance
	// PostponedAt is when this process last found that a check could not be renewed yet. It then rests for a minute.
	PostponedAt *time.Time
	// NewComparer is called only if there is work.
	NewComparer func() (*past.Comparer, error)
}

// lapProgress is the stored state of a rotation.
type lapProgress struct {
	Lap int64
	// AfterKey is the last key that this lap has compared. It is nil until the lap begins.
	AfterKey *string
	// CoveredPosition is the end of the archive when the last whole lap began. It is nil during the first lap.
	CoveredPosition *int64
	SpentEvents     int64
	SpentSince      time.Time
	Now             time.Time
	// CheckedEvents is the size of the largest check that has been judged since the last turn.
	CheckedEvents int64
	IsDue         bool
	// OutdatedChecks are the open checks of the rotation whose expected values may have changed.
	OutdatedChecks []string
	OpenChecks     []string
	// HasRepairedRows says that repair files have written rows, and IsRejecting that a source may hide events of any
	// key.
	HasRepairedRows, IsRejecting bool
}

const (
	// progressSQL returns no row while the rotation has to wait.
	progressSQL = `
		select coalesce(rotation.volta, 1) as lap, rotation.chave as after_key, rotation.coberta as covered_position,
			coalesce(rotation.gasto, 0) as spent_events, coalesce(rotation.vez_em, 'epoch') as spent_since,
			clock_timestamp() as now, coalesce(checked.events, 0) as checked_events,
			rotation.vez_em is null or checked.events is not null as is_due, own.*,
			exists (select from reparo_escrita) as has_repaired_rows, ` + archive.RejectingSourceSQL + ` <> '' as is_rejecting
		from mudanca version left join rodizio rotation using (manipulador)
		cross join lateral (
			select max(verdict.eventos) as events from unnest(@schedules::text[]) schedule, lateral (
				select * from verificacao where agenda = schedule order by dia desc, numero desc limit 100) verdict
			where verdict.julgada_em > coalesce(rotation.vez_em, '-infinity') or rotation.vez_em > clock_timestamp()
		) checked
		cross join lateral (
			select array_agg(simulation.id) as open_checks,
				array_agg(simulation.id) filter (where verdict.refazer or verdict.achado ? 'Unexplained'
					or (verdict.restante ? 'Unfinished' and checked.events is not null)
					or greatest(version.vista_em, (
						select max(greatest(vigente_em, suspensa_em)) from excecao where manipulador = @handler
					)) between simulation.criado_em and clock_timestamp()) as outdated_checks
			from (
				select * from verificacao where vigiada and estado = 'aberta'
				union all
				-- A row whose event has arrived has yet to be compared in its values.
				select * from verificacao
				where agenda = (@schedules::text[])[1] || @suffix and estado = 'reparada' and achado ? 'Unexplained'
					and removida_em is null) verdict
			join reprocessamento simulation on simulation.id = verdict.execucao_id
			where simulation.manipulador = @handler and ` + scopesql.IsOfRotation + `
				and not exists (select from reprocessamento where simulacao_id = simulation.id and terminado_em is null)
		) own
		where version.manipulador = @handler and version.substituida_em is null and version.codigo = @code
			-- Code that is undecided would report its own differences as rows that have gone wrong.
			and version.estado not in ('comparando', 'aberta', 'falhou') and not version.duvidosa
			-- A check that is under way may be about to report the same rows.
			and not exists (
				select from verificacao verdict join reprocessamento simulation on simulation.id = verdict.execucao_id
				where verdict.vigiada and verdict.estado = 'pendente' and simulation.manipulador = @handler
					and simulation.estado <> 'pausado')`
	// The transaction waits while a comparison runs on another connection, and a slow handler may take minutes.
	lockRotationSQL = `
		select pg_try_advisory_xact_lock(hashtext('rodizio'), hashtext($1)),
			set_config('idle_in_transaction_session_timeout', '30min', true)`
	beginLapSQL = `
		insert into rodizio (manipulador, iniciada_em, posicao, linhas, estimada)
		select @handler, clock_timestamp(), coalesce(max(posicao), 0), @rows, @is_estimate from` + logrange.View + `
		on conflict (manipulador) do update set comparadas = 0, diferentes = 0,
			(iniciada_em, posicao, linhas, estimada)
				= (excluded.iniciada_em, excluded.posicao, excluded.linhas, excluded.estimada)`
	nextKeysSQL = `
		select coalesce(array_agg(pedido_id), '{}'), coalesce(sum(events), 0)::bigint from (
			select pedido_id, count(*) as events
			from (select pedido_id from` + logrange.View + `where pedido_id > @after order by pedido_id limit @most) page
			group by 1 order by 1) keys`
	storeTurnSQL = `
		update rodizio set chave = @key, gasto = @spent, vez_em = @now, comparadas = comparadas + @compared,
			diferentes = diferentes + @unreported
		where manipulador = @handler`
	endLapSQL = `
		with mended as (delete from rodizio_linha where manipulador = @handler and volta < @lap)
		update rodizio set volta = volta + 1, chave = null, coberta = posicao, coberta_em = iniciada_em,
			sem_vez = greatest(linhas - comparadas, 0), sem_achado = greatest(diferentes - @reported, 0)
		where manipulador = @handler`
	endRotationSQL = `
		with remembered as (delete from rodizio_linha where manipulador = $1) delete from rodizio where manipulador = $1`
)

// Tend takes a turn if one is due, and renews the rotation's outdated checks. It reports whether it queued a check.
func (r *Rotation) Tend(ctx context.Context) (queued bool, err error) {
	if r.RotateEvents < 0 {
		_, err := r.Pool.Exec(ctx, endRotationSQL, r.Handler)
		return false, err
	}
	before, hasWork, err := r.readProgress(ctx, roundtrip.Unprepared(r.Pool))
	if err != nil || !hasWork {
		return false, err
	}
	comparer, err := r.NewComparer()
	if err != nil || (before.IsRejecting && comparer.Table.Folds()) { // No history is known to be whole then.
		return false, err
	}
	// The progress is stored together with the check, so a runner that is killed loses no finding.
	err = db.LongTx(ctx, r.Pool, func(tx pgx.Tx) error {
		var isLocked bool
		if err := tx.QueryRow(ctx, lockRotationSQL, r.Handler).Scan(&isLocked, nil); err != nil || !isLocked {
			return err
		}
		progress, hasWork, err := r.readProgress(ctx, tx)
		if err != nil || !hasWork {
			return err
		}
		turn := nightTurn{Rotation: r, lapProgress: progress, tx: tx, comparer: comparer, spoiled: map[string]int64{}}
		if err := turn.compareNextKeys(ctx); err != nil {
			return err
		}
		if err := turn.renewChecks(ctx); err != nil {
			return err
		}
		failpoint.Hit(failpoint.MidTurn)
		queued = len(turn.spoiled) > 0
		return turn.queueCheck(ctx)
	})
	if err != nil {
		return false, fmt.Errorf("compare rows in rotation: %w", err)
	}
	return queued, nil
}

func (r *Rotation) readProgress(ctx context.Context, q db.Querier) (progress lapProgress, hasWork bool, err error) {
	progress, err = db.One[lapProgress](ctx, q, progressSQL, pgx.StrictNamedArgs{
		"handler": r.Handler, "code": r.Code, "schedules": r.Schedules, "suffix": record.RotationSuffix,
	})
	if db.IsNoRows(err) {
		return progress, false, nil
	}
	hasRested := time.Since(*r.PostponedAt) > time.Minute
	mayRenew := len(progress.OutdatedChecks) > 0 && hasRested
	return progress, progress.IsDue || mayRenew, err
}

// nightTurn is the work of one call of [Rotation.Tend].
type nightTurn struct {
	*Rotation
	lapProgress
	tx       pgx.Tx
	comparer *past.Comparer
	// spoiled has the keys of the check that the turn will queue, each with the position of its newest event.
	spoiled map[string]int64
}

// compareNextKeys compares keys until the night's budget is spent, or the lap ends.
func (t *nightTurn) compareNextKeys(ctx context.Context) error {
	if !t.IsDue {
		return nil
	}
	if !schedule.DayOf(t.SpentSince, t.Zone).Start().Equal(schedule.DayOf(t.Now, t.Zone).Start()) {
		t.SpentEvents = 0
	}
	budget := cmp.Or(t.RotateEvents, max(leastBudget, t.CheckedEvents/2))
	if t.SpentEvents >= budget {
		return t.storeTurn(ctx, 0, 0)
	}
	if t.AfterKey == nil {
		if err := t.beginLap(ctx); err != nil {
			return err
		}
	}
	for t.SpentEvents < budget {
		endsLap, err := t.comparePage(ctx, min(eventsAtOnce, budget-t.SpentEvents))
		if err != nil {
			return err
		}
		if endsLap {
			reported, err := t.takeAwaiting(ctx)
			if err == nil {
				_, err = t.tx.Exec(ctx, endLapSQL, pgx.StrictNamedArgs{"handler": t.Handler, "lap": t.Lap, "reported": reported})
			}
			return err
		}
	}
	return nil
}

func (t *nightTurn) comparePage(ctx context.Context, mostEvents int64) (endsLap bool, err error) {
	var keys []string
	var events int64
	page := pgx.StrictNamedArgs{"after": t.AfterKey, "most": mostEvents}
	if err := t.tx.QueryRow(ctx, nextKeysSQL, page).Scan(&keys, &events); err != nil {
		return false, err
	}
	if len(keys) == 0 {
		return true, t.storeTurn(ctx, 0, 0)
	}
	differing, compared, err := t.comparer.CompareRows(ctx, keys, t.Lag)
	if err != nil {
		return false, err
	}
	unreported, err := t.sortOut(ctx, differing)
	if err != nil {
		return false, err
	}
	if err := t.forgetRightRepairs(ctx, keys); err != nil {
		return false, err
	}
	t.AfterKey = &keys[len(keys)-1]
	t.SpentEvents += events
	next := pgx.StrictNamedArgs{"after": t.AfterKey, "most": 1}
	if err := t.tx.QueryRow(ctx, nextKeysSQL, next).Scan(nil, &events); err != nil {
		return false, err
	}
	return events == 0, t.storeTurn(ctx, compared, unreported)
}

// forgetRightRepairs keeps a later fault in a row from being taken for the work of a repair file.
func (t *nightTurn) forgetRightRepairs(ctx context.Context, keys []string) error {
	if !t.HasRepairedRows {
		return nil
	}
	written, err := repaired.Among(ctx, t.tx, t.Handler, keys)
	if err != nil || len(written) == 0 {
		return err
	}
	right, err := t.comparer.RightRows(ctx, slices.Collect(maps.Keys(written)))
	if err != nil {
		return err
	}
	return repaired.ForgetKeys(ctx, t.tx, t.Handler, right, t.Now)
}

func (t *nightTurn) storeTurn(ctx context.Context, compared, unreported int64) error {
	_, err := t.tx.Exec(ctx, storeTurnSQL, pgx.StrictNamedArgs{
		"handler": t.Handler, "key": t.AfterKey, "spent": t.SpentEvents, "now": t.Now, "compared": compared,
		"unreported": unreported,
	})
	return err
}

// beginLap notes the size of the table, which shows how many of its rows a lap does not reach. It asks outside the
// turn's transaction, which would otherwise hold a lock on the team's table.
func (t *nightTurn) beginLap(ctx context.Context) error {
	allRows := "select from " + t.comparer.Table.Name
	var rows int64
	err := t.Pool.QueryRow(ctx, "select count(*) from ("+allRows+" limit $1) counted", mostCountedRows+1).Scan(&rows)
	isEstimate := rows > mostCountedRows
	if isEstimate {
		var plan string
		err = t.Pool.QueryRow(ctx, "explain (format json) "+allRows).Scan(&plan)
		rows = max(rows, gjson.Get(plan, "0.Plan.Plan Rows").Int())
	}
	if err != nil {
		return err
	}
	t.AfterKey = new("")
	_, err = t.tx.Exec(ctx, beginLapSQL, pgx.StrictNamedArgs{"handler": t.Handler, "rows": rows, "is_estimate": isEstimate})
	return err
}
