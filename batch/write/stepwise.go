package write

import (
	"context"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/internal/rows/stepwise"
	"reprise.dev/reprise/batch/projection"
)

// A batch is written stepwise if its table has deletions, or if the database refuses its one statement. Keys whose rows
// depend on other rows move to the last shard, so that a value can pass from one batch to another.
const (
	mostMerged  = 250_000 // events: the last shard must fit in memory and in one transaction
	mostRefused = 1000    // keys of a shard; with more, the cause is not the keys
)

const (
	sizeSQL = `
		select coalesce(sum(cardinality(pedidos)), 0) from reprocessamento_projetado
		where execucao_id = $1 and parte = $2`
	addLastShardSQL = `
		insert into reprocessamento_parte (execucao_id, parte, pedido_de) values ($1, $2, '') on conflict do nothing`

	refusedEventsSQL = `
		select e.posicao as position, e.id, e.pedido_id as order from unnest($1::bigint[]) u(posicao)
		cross join lateral (select * from evento_arquivado where posicao = u.posicao offset 0) e`
)

// writeSteps writes a batch stepwise.
func (t *turn) writeSteps(ctx context.Context, tx pgx.Tx, s *shard, b *batch) error {
	r := t.target
	if err := db.RaiseLimits(ctx, tx); err != nil {
		return err
	}
	var merged int64
	if err := tx.QueryRow(ctx, sizeSQL, r.Execution, lastPart).Scan(&merged); err != nil {
		return err
	}
	if err := t.prepare(ctx, tx, b); err != nil {
		return err
	}
	if err := t.skipDeleted(ctx, tx, b); err != nil {
		return err
	}
	if err := t.raiseStates(ctx, tx, b); err != nil {
		return err
	}
	if err := stepwise.Begin(ctx, tx, r.Table); err != nil {
		return err
	}
	states, err := b.freeStates(r.Table)
	if err != nil {
		return err
	}
	final := make(map[string]*projection.Event, len(states))
	for _, p := range states {
		final[p.Order] = p
	}
	steps := stepwise.Writer{
		Tx: tx, Table: r.Table, Execution: &r.Execution, History: b.history, Most: mostRefused, Refused: s.Refused,
	}
	if s.Part == lastPart {
		steps.Most *= 1 + int(merged/partEvents)
	} else {
		hasAllKeys := len(r.Borders) == 0 && len(b.keys) == len(s.keys) && len(b.busy) == 0
		steps.Partial = !hasAllKeys && merged <= mostMerged
	}
	if err := steps.Write(ctx, final); err != nil || len(steps.Dependent) == 0 {
		return err
	}
	dependent := setOf(steps.Dependent)
	maps.Copy(b.leftOut, dependent)
	return t.addToLastShard(ctx, tx, b.eventsOf(dependent))
}

func (t *turn) addToLastShard(ctx context.Context, tx pgx.Tx, events []projection.Event) error {
	if _, err := tx.Exec(ctx, addLastShardSQL, t.target.Execution, lastPart); err != nil {
		return err
	}
	return keep(ctx, tx, t.target, 0, events, nil, lastPart)
}

// recordRefused records the events of a batch's refused and left keys as poison. refused has the final state of each
// event's key, by the event's position.
func (t *turn) recordRefused(ctx context.Context, tx pgx.Tx, b *batch, refused map[int64]*projection.Event) error {
	if len(refused) == 0 {
		return nil
	}
	positions := slices.Sorted(maps.Keys(refused))
	events, err := db.Collect(ctx, tx, pgx.RowToStructByNameLax[projection.Event], refusedEventsSQL, positions)
	if err != nil {
		return err
	}
	keys := map[string]bool{}
	for i := range events {
		p := &events[i]
		p.Fate, p.Reason = projection.Poison, refused[p.Position].Reason
		if !p.Reason.LeavesRow() { // many rows that are left are no sign of a fault in the table
			keys[p.Order] = true
		}
	}
	b.refused, b.counts.failed = len(keys), b.counts.failed+int64(len(events))
	if len(keys) > 0 {
		first := events[slices.IndexFunc(events, func(p projection.Event) bool { return keys[p.Order] })]
		t.log.Warn("the database refuses the state of some keys: their events are left out",
			"replay", t.target.Execution, "keys", len(keys), "key", first.Order, "because", first.Reason)
	}
	if t.target.Table.Folds() {
		return KeepFolded(ctx, tx, t.target.Execution, events)
	}
	return RecordPoison(ctx, tx, t.target.Execution, events)
}

// newestOf returns the event that sets the final state of each key.
func newestOf(events []projection.Event) map[string]*projection.Event {
	newest := make(map[string]*projection.Event, len(events))
	for i := range events {
		if p := &events[i]; p.Leads() && (newest[p.Order] == nil || newest[p.Order].Version <= p.Version) {
			newest[p.Order] = p
		}
	}
	return newest
}

// historyOf returns the history of events that each carry their own state.
func historyOf(events []projection.Event) stepwise.History {
	return func(keys map[string]bool, see func(projection.Event)) error {
		for i := range events {
			if p := &events[i]; p.Leads() && keys[p.Order] {
				see(*p)
			}
		}
		return nil
	}
}
