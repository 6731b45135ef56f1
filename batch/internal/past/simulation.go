package past

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/internal/accepted"
	"reprise.dev/reprise/batch/projection"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/ledger/canonical"
)

const (
	lastSimulatedSQL = `select upper(faixa) - 1 from reprocessamento where id = $1`
	// $2: positions, ascending.
	listedSQL = `
		select u.posicao as position, e.tipo_efeito as kind, coalesce(u.parte, '') as part, u.conteudo as content
		from reprocessamento_efeito e, unnest(e.posicoes, e.partes, e.conteudos) u(posicao, parte, conteudo)
		where e.execucao_id = $1 and e.posicoes[1] <= ($2::bigint[])[cardinality($2::bigint[])]
			and e.posicoes[cardinality(e.posicoes)] >= ($2::bigint[])[1] and u.conteudo <> ''
			and u.posicao in (select unnest($2::bigint[]))`
	failedSQL    = `select posicao, true from reprocessamento_falha where execucao_id = $1 and posicao = any($2::bigint[])`
	simulatedSQL = `
		select pedido_id as order_id, depois as after, depois_versao as after_version, depois_estado as after_state
		from reprocessamento_diff where execucao_id = $1 and pedido_id = any($2::text[])`
)

// unlike ends the comparison with a simulation at the first event or key that differs.
type unlike string

func (u unlike) Error() string { return string(u) }

// simulationRerun compares a handler with the stored results of a simulation.
type simulationRerun struct {
	*rangeWork
	simulation replay.Replay
	rows       int64 // of its diff that were met
}

// Unlike returns an event or a key for which the handler's result is not that of a simulation, or the simulation's id
// if it cannot name one. It returns "" only if all results are the same.
func (c *Comparer) Unlike(ctx context.Context, simulation replay.Replay, watch func(int64)) (string, error) {
	err := db.Snapshot(ctx, c.Pool, func(tx pgx.Tx) (err error) {
		if err := errors.Join(db.RaiseLimits(ctx, tx), db.DisableSeqScan(ctx, tx)); err != nil {
			return err
		}
		a := simulationRerun{simulation: simulation, rangeWork: &rangeWork{
			Comparer: c, Query: Query{Scope: simulation.Scope, Watch: watch},
			events: projection.NewReader(c.Handler, c.Table),
		}}
		a.events.Accepted, err = accepted.OfReplay(ctx, tx, simulation.ID)
		if err != nil {
			return err
		}
		return a.compare(ctx, tx)
	})
	if other := unlike(""); errors.As(err, &other) {
		return string(other), nil
	}
	return "", err
}

func (a *simulationRerun) compare(ctx context.Context, tx pgx.Tx) error {
	var last *int64 // nil: it had no events
	if err := tx.QueryRow(ctx, lastSimulatedSQL, a.simulation.ID).Scan(&last); err != nil || last == nil {
		return err
	}
	first, _ := query.Bounds(a.Scope)
	a.Scope.FirstPos, a.Scope.LastPos = &first, last
	var read int64
	for after := first - 1; after < *last; {
		chunk, _, _, err := a.events.Read(ctx, tx, a.Scope, after, *last, readAtOnce, func(int) bool { return false })
		if err != nil {
			return err
		}
		if len(chunk) == 0 {
			break
		}
		after, read = chunk[len(chunk)-1].Position, read+int64(len(chunk))
		if a.Watch != nil {
			a.Watch(read)
		}
		if err := a.chunk(ctx, tx, chunk); err != nil {
			return err
		}
	}
	if a.rows != a.simulation.Summary.Orders || read != a.simulation.Summary.Events {
		return unlike(a.simulation.ID)
	}
	return nil
}

func (a *simulationRerun) chunk(ctx context.Context, tx pgx.Tx, chunk []projection.Event) error {
	if a.Table == nil || !a.Table.Folds() {
		if err := a.sameEffects(ctx, tx, chunk); err != nil || a.Table == nil {
			return err
		}
		return a.sameStates(ctx, tx, chunk)
	}
	threads, err := a.threads(ctx, tx, chunk)
	if err != nil {
		return err
	}
	f := a.events.NewFolder(a.Scope, readAtOnce,
		func(ctx context.Context, scoped []projection.Event) error { return a.sameEffects(ctx, tx, scoped) })
	if err := f.Fold(ctx, tx, threads); err != nil {
		return err
	}
	ended := projection.Ended(threads)
	then, err := a.simulated(ctx, tx, ended)
	if err != nil {
		return err
	}
	// A key may have gained events since: its state is compared at the version that was simulated.
	for i, t := range threads {
		threads[i] = projection.NewThread(t.Order)
		if d, found := then[t.Order]; found {
			threads[i].Until = *d.AfterVersion
		}
	}
	if err := f.Retrace(nil).Fold(ctx, tx, threads); err != nil {
		return err
	}
	return a.sameStates(ctx, tx, projection.Ended(threads))
}

func (a *simulationRerun) sameEffects(ctx context.Context, tx pgx.Tx, chunk []projection.Event) error {
	if len(chunk) == 0 {
		return nil
	}
	if err := a.events.ExpectEffects(ctx, tx, a.Ledger, a.Rules, chunk); err != nil {
		return err
	}
	type effect struct {
		Position            int64
		Kind, Part, Content string
	}
	at := make(map[int64]*projection.Event, len(chunk))
	for i := range chunk {
		at[chunk[i].Position] = &chunk[i]
	}
	positions := slices.Sorted(maps.Keys(at))
	failed, err := db.Pairs[int64, bool](ctx, tx, failedSQL, a.simulation.ID, positions)
	if err != nil {
		return err
	}
	listed, err := db.Collect(ctx, tx, pgx.RowToStructByName[effect], listedSQL, a.simulation.ID, positions)
	if err != nil {
		return err
	}
	met, corrects := map[int64]int{}, replay.Corrections(a.Rules)
	for _, then := range listed {
		if corrects[then.Kind] != "" {
			continue
		}
		if !slices.ContainsFunc(at[then.Position].Effects, func(w replay.Wanted) bool {
			return replay.StoredKind(a.Rules, w.Kind) == replay.StoredKind(a.Rules, then.Kind) && w.Part == then.Part &&
				canonical.Equal(w.Content, []byte(then.Content))
		}) {
			return unlike(at[then.Position].ID)
		}
		met[then.Position]++
	}
	for i := range chunk { // the effects that a simulation could not send are among its failures
		if e := &chunk[i]; !failed[e.Position] && (e.Fate == projection.Poison || met[e.Position] != len(e.Effects)) {
			return unlike(e.ID)
		}
	}
	return nil
}

func (a *simulationRerun) simulated(ctx context.Context, tx pgx.Tx, events []projection.Event) (
	map[string]replay.DiffRow, error,
) {
	keys := make([]string, len(events))
	for i := range events {
		keys[i] = events[i].Order
	}
	rows, err := db.Collect(ctx, tx, pgx.RowToStructByNameLax[replay.DiffRow], simulatedSQL, a.simulation.ID, keys)
	then := make(map[string]replay.DiffRow, len(rows))
	for _, d := range rows {
		then[d.OrderID] = d
	}
	return then, err
}

// sameStates compares states with the simulation's diff. That has no row for a key whose stored state was newer.
func (a *simulationRerun) sameStates(ctx context.Context, tx pgx.Tx, chunk []projection.Event) error {
	chunk = slices.DeleteFunc(chunk, func(e projection.Event) bool { return !e.Leads() })
	then, err := a.simulated(ctx, tx, chunk)
	if err != nil {
		return err
	}
	var same []*projection.Event
	unlisted := map[string]*projection.Event{}
	for i := range chunk {
		e := &chunk[i]
		switch d, found := then[e.Order]; {
		case !found:
			if other := unlisted[e.Order]; other == nil || other.Version < e.Version {
				unlisted[e.Order] = e
			}
		case e.Version > *d.AfterVersion, e.Version == *d.AfterVersion && e.Delete != d.Deleted():
			return unlike(e.Order)
		case e.Version == *d.AfterVersion:
			a.rows++
			if !e.Delete {
				same = append(same, e)
			}
		}
	}
	_, given := projection.Given(a.Table, same)
	other, err := db.Collect(ctx, tx, pgx.RowTo[string], a.Table.Unlike, append(given, a.simulation.ID)...)
	if err != nil {
		return err
	}
	if len(other) > 0 {
		return unlike(other[0])
	}
	_, given = projection.GivenBy(a.Table, unlisted)
	wrong, err := db.Collect(ctx, tx, pgx.RowToStructByName[replay.DiffRow], a.Table.Wrong, given...)
	if err == nil && len(wrong) > 0 { // an apply would write a row that the simulation did not show
		return unlike(wrong[0].OrderID)
	}
	return err
}
