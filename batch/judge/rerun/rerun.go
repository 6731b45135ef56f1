// Package rerun finds out whether a handler's present code gives the very results of a stored simulation, so that the
// simulation can be approved after a deploy. It only reads.
package rerun

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/accepted"
	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/judge/past"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/scopesql"
	"reprise.dev/reprise/batch/record/sifted"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/rows/teamrows"
	"reprise.dev/reprise/ledger/canonical"
)

// readAtOnce is the number of events that are in memory at a time.
const readAtOnce = 10_000

const (
	lastSimulatedSQL = `select upper(faixa) - 1 from reprocessamento where id = $1`
	// listedEffectsSQL reads the effects that a simulation has stored for the events at the given positions. The
	// positions must be ascending.
	listedEffectsSQL = `
		select effect.posicao as position, list.tipo_efeito as kind, coalesce(effect.parte, '') as part,
			effect.conteudo as content
		from reprocessamento_efeito list,
			unnest(list.posicoes, list.partes, list.conteudos) effect(posicao, parte, conteudo)
		where list.execucao_id = @simulation
			-- Each row stores a list of effects as arrays. These two conditions select the rows whose range of
			-- positions overlaps the requested range. They can use an index on the first and last elements of posicoes.
			and list.posicoes[1] <= (@positions::bigint[])[cardinality(@positions::bigint[])]
			and list.posicoes[cardinality(list.posicoes)] >= (@positions::bigint[])[1]
			-- An entry without a content is not a result of the handler, but a retraction or an unwanted effect.
			and effect.conteudo <> ''
			and effect.posicao in (select unnest(@positions::bigint[]))`
	failedEventsSQL = `select posicao, true from reprocessamento_falha where execucao_id = $1 and posicao = any($2::bigint[])`
	diffRowsSQL     = `
		select pedido_id as order_id, depois as after, ` + teamrows.ComparedVersionSQL + ` as after_version,
			depois_estado as after_state
		from reprocessamento_diff diff where execucao_id = $1 and pedido_id = any($2::text[])`
)

// mismatchError stops a [simulationRerun] at the first result that differs from the simulation. It names the event or
// key that differs. If only the totals differ, it holds the simulation's id.
type mismatchError string

func (u mismatchError) Error() string { return string(u) }

// simulationRerun compares a handler with the stored results of a simulation.
type simulationRerun struct {
	*past.Comparer
	scope      record.Scope
	events     *projection.Reader
	rows       teamrows.Rows
	watch      func(events int64)
	simulation record.Replay
	// matchedRows counts the rows of the simulation's diff for which the rerun has produced a state with the same key
	// and version.
	matchedRows int64
}

// Unlike runs the handler over the events of a simulation, and returns the first event or key whose result differs from
// the simulated one. If only the totals differ, it returns the simulation's id. It returns "" if all results are the
// same.
func Unlike(ctx context.Context, c *past.Comparer, simulation record.Replay, watch func(int64)) (string, error) {
	err := db.Snapshot(ctx, c.Pool, func(tx pgx.Tx) (err error) {
		if err := errors.Join(db.RaiseLimits(ctx, tx), db.DisableSeqScan(ctx, tx)); err != nil {
			return err
		}
		a := simulationRerun{
			Comparer: c, simulation: simulation, scope: simulation.Scope, watch: watch,
			events: projection.NewReader(c.Handler, c.Table),
		}
		a.rows.Events = a.events
		a.events.Accepted, err = accepted.OfReplay(ctx, tx, simulation.ID)
		if err != nil {
			return err
		}
		return a.compareAll(ctx, tx)
	})
	if other := mismatchError(""); errors.As(err, &other) {
		return string(other), nil
	}
	return "", err
}

func (a *simulationRerun) compareAll(ctx context.Context, tx pgx.Tx) error {
	// The last position is nil if the simulation had no events.
	var last *int64
	if err := tx.QueryRow(ctx, lastSimulatedSQL, a.simulation.ID).Scan(&last); err != nil || last == nil {
		return err
	}
	// An apply neither writes nor sends for the keys that a check has left out, whatever the code gives for them.
	day, err := sifted.Read(ctx, tx, a.simulation.ID)
	var hasKeys bool
	a.scope, hasKeys = day.Narrow(a.scope)
	if err != nil || !hasKeys {
		return err
	}
	var read int64
	if day != nil {
		read = day.Agreed.Counters.Read
		a.matchedRows = day.Agreed.Orders
	}
	first, _ := scopesql.Bounds(a.scope)
	a.scope.FirstPos = &first
	a.scope.LastPos = last
	for after := first - 1; after < *last; {
		chunk, _, _, err := a.events.Read(ctx, tx, a.scope, after, *last, readAtOnce, func(int) bool { return false })
		if err != nil {
			return err
		}
		if len(chunk) == 0 {
			break
		}
		after = chunk[len(chunk)-1].Position
		read += int64(len(chunk))
		if a.watch != nil {
			a.watch(read)
		}
		if err := a.compareChunk(ctx, tx, chunk); err != nil {
			return err
		}
	}
	if a.matchedRows != a.simulation.Summary.Orders || read != a.simulation.Summary.Events {
		return mismatchError(a.simulation.ID)
	}
	return nil
}

func (a *simulationRerun) compareChunk(ctx context.Context, tx pgx.Tx, chunk []projection.Event) error {
	if a.Table == nil || !a.Table.Folds() {
		if err := a.requireSameEffects(ctx, tx, chunk); err != nil || a.Table == nil {
			return err
		}
		if err := a.rows.CarryStates(ctx, tx, a.scope, chunk); err != nil {
			return err
		}
		for i := range chunk {
			chunk[i].Version = chunk[i].StateVersion()
		}
		return a.requireSameStates(ctx, tx, chunk)
	}
	threads, err := a.keysToFold(ctx, tx, chunk)
	if err != nil {
		return err
	}
	f := a.events.NewFolder(a.scope, readAtOnce,
		func(ctx context.Context, scoped []projection.Event) error {
			return a.requireSameEffects(ctx, tx, scoped)
		})
	if err := f.Fold(ctx, tx, threads); err != nil {
		return err
	}
	ended := projection.Ended(threads)
	then, err := a.readDiffRows(ctx, tx, ended)
	if err != nil {
		return err
	}
	// A key may have gained events since the simulation. So each key is folded again, only up to the version that was
	// simulated, and that state is compared.
	for i, t := range threads {
		threads[i] = projection.NewThread(t.Order)
		if row, found := then[t.Order]; found {
			threads[i].Until = *row.AfterVersion
		}
	}
	if err := f.Retrace(nil).Fold(ctx, tx, threads); err != nil {
		return err
	}
	return a.requireSameStates(ctx, tx, projection.Ended(threads))
}

func (a *simulationRerun) requireSameEffects(ctx context.Context, tx pgx.Tx, chunk []projection.Event) error {
	if len(chunk) == 0 {
		return nil
	}
	if err := a.events.ExpectEffects(ctx, tx, a.Ledger, a.Rules, chunk); err != nil {
		return err
	}
	type listedEffect struct {
		Position            int64
		Kind, Part, Content string
	}
	at := make(map[int64]*projection.Event, len(chunk))
	for i := range chunk {
		at[chunk[i].Position] = &chunk[i]
	}
	positions := slices.Sorted(maps.Keys(at))
	failed, err := db.Pairs[int64, bool](ctx, tx, failedEventsSQL, a.simulation.ID, positions)
	if err != nil {
		return err
	}
	listed, err := db.Collect(ctx, tx, pgx.RowToStructByName[listedEffect], listedEffectsSQL,
		pgx.StrictNamedArgs{"simulation": a.simulation.ID, "positions": positions})
	if err != nil {
		return err
	}
	met := map[int64]int{}
	corrects := record.Corrections(a.Rules)
	for _, then := range listed {
		if corrects[then.Kind] != "" {
			continue
		}
		if !slices.ContainsFunc(at[then.Position].Effects, func(effect replay.Wanted) bool {
			return record.StoredKind(a.Rules, effect.Kind) == record.StoredKind(a.Rules, then.Kind) &&
				effect.Part == then.Part &&
				canonical.Equal(effect.Content, []byte(then.Content))
		}) {
			return mismatchError(at[then.Position].ID)
		}
		met[then.Position]++
	}
	// An event is a mismatch if the handler now fails on it, or wants more effects than the simulation listed.
	//
	// Events that failed in the simulation are skipped. The simulation's list omits their barred effects, so the counts
	// may differ even if the handler's result is the same.
	for i := range chunk {
		event := &chunk[i]
		if !failed[event.Position] && (event.Fate == projection.Poison || met[event.Position] != len(event.Effects)) {
			return mismatchError(event.ID)
		}
	}
	return nil
}

func (a *simulationRerun) readDiffRows(ctx context.Context, tx pgx.Tx, events []projection.Event) (
	map[string]record.DiffRow, error,
) {
	keys := make([]string, len(events))
	for i := range events {
		keys[i] = events[i].Order
	}
	rows, err := db.Collect(ctx, tx, pgx.RowToStructByNameLax[record.DiffRow], diffRowsSQL, a.simulation.ID, keys)
	then := make(map[string]record.DiffRow, len(rows))
	for _, row := range rows {
		then[row.OrderID] = row
	}
	return then, err
}

// requireSameStates returns a mismatchError if a state that the handler computes now differs from the one in the
// simulation's diff. The diff omits a key if its row in the state table was newer than the simulated events. Such a key
// is compared with the state table instead.
func (a *simulationRerun) requireSameStates(ctx context.Context, tx pgx.Tx, chunk []projection.Event) error {
	chunk = slices.DeleteFunc(chunk, func(event projection.Event) bool { return !event.Leads() })
	then, err := a.readDiffRows(ctx, tx, chunk)
	if err != nil {
		return err
	}
	var same []*projection.Event
	unlisted := map[string]*projection.Event{}
	for i := range chunk {
		event := &chunk[i]
		switch row, found := then[event.Order]; {
		case !found:
			if other := unlisted[event.Order]; other == nil || other.Version < event.Version {
				unlisted[event.Order] = event
			}
		case event.Version > *row.AfterVersion, event.Version == *row.AfterVersion && event.Delete != row.Deleted():
			return mismatchError(event.Order)
		case event.Version == *row.AfterVersion:
			a.matchedRows++
			if !event.Delete {
				same = append(same, event)
			}
		}
	}
	_, given := projection.Given(a.Table, same)
	other, err := db.Collect(ctx, tx, pgx.RowTo[string], a.Table.Unlike, append(given, a.simulation.ID)...)
	if err != nil {
		return err
	}
	if len(other) > 0 {
		return mismatchError(other[0])
	}
	_, given = projection.GivenBy(a.Table, unlisted)
	wrong, err := db.Collect(ctx, tx, pgx.RowToStructByName[record.DiffRow], a.Table.Wrong, given...)
	// These keys are not in the simulation's diff. If the handler now wants to change the row of one of them, an apply
	// would write a value that nobody has approved.
	if err == nil && len(wrong) > 0 {
		return mismatchError(wrong[0].OrderID)
	}
	return err
}

// keysToFold returns a thread for each key whose newest event in scope is in the chunk, so that it is folded once.
func (a *simulationRerun) keysToFold(ctx context.Context, tx pgx.Tx, chunk []projection.Event) (
	[]*projection.Thread, error,
) {
	here := map[string]int64{}
	for i := range chunk {
		if event := &chunk[i]; event.Fate != projection.Passed {
			here[event.Order] = max(here[event.Order], event.Version)
		}
	}
	newest, err := db.Pairs[string, int64](ctx, tx, projection.NewestSQL,
		scopesql.Args(a.scope, pgx.StrictNamedArgs{"keys": slices.Collect(maps.Keys(here)), "types": a.events.Types}))
	maps.DeleteFunc(newest, func(key string, version int64) bool { return version != here[key] })
	return projection.NewThreads(slices.Sorted(maps.Keys(newest))), err
}
