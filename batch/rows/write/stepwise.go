package write

import (
	"context"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/projection"
)

// A batch is written stepwise if its table has deletions, or if the database refuses its one statement. Keys whose rows
// depend on other rows move to the last shard, so that a value can pass from one batch to another.
const (
	// mostMerged bounds the events of the last shard, which must fit in memory and in one transaction.
	mostMerged = 250_000
	// mostRefused bounds the refused keys of a shard. With more, the cause is the table and not the keys.
	mostRefused = 1000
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

// writeSteps writes a batch in several statements, which find out what becomes of each key. Everything that calls the
// handler for the batch's states comes before the first row is locked.
func (t *writerTurn) writeSteps(ctx context.Context, tx pgx.Tx, shard *heldShard, batch *keyBatch) error {
	target := t.target
	if err := db.RaiseLimits(ctx, tx); err != nil {
		return err
	}
	var merged int64
	if err := tx.QueryRow(ctx, sizeSQL, target.Execution, lastPart).Scan(&merged); err != nil {
		return err
	}
	batch.isStepwise = true
	if err := t.prepareStates(ctx, tx, batch); err != nil {
		return err
	}
	if err := Begin(ctx, tx, target.Table); err != nil {
		return err
	}
	states, err := batch.freeStates(target.Table)
	if err != nil {
		return err
	}
	final := make(map[string]*projection.Event, len(states))
	for _, p := range states {
		final[p.Order] = p
	}
	steps := StepWriter{
		Tx: tx, Table: target.Table, Execution: &target.Execution, History: batch.history, Most: mostRefused,
		Refused: shard.Refused,
	}
	if shard.Part == lastPart {
		steps.Most *= 1 + int(merged/partEvents)
	} else {
		hasAllKeys := len(target.Borders) == 0 && len(batch.keys) == len(shard.keys) && len(batch.busy) == 0
		steps.Partial = !hasAllKeys && merged <= mostMerged
	}
	if err := steps.Write(ctx, final); err != nil || len(steps.Dependent) == 0 {
		return err
	}
	dependent := setOf(steps.Dependent)
	maps.Copy(batch.leftOut, dependent)
	return t.addToLastShard(ctx, tx, batch.eventsOf(dependent))
}

// addToLastShard moves the results of some keys to the last shard, and creates that shard if it is missing.
func (t *writerTurn) addToLastShard(ctx context.Context, tx pgx.Tx, events []projection.Event) error {
	if _, err := tx.Exec(ctx, addLastShardSQL, t.target.Execution, lastPart); err != nil {
		return err
	}
	return keepInShards(ctx, tx, t.target, 0, events, nil, lastPart)
}

// recordRefused records the events of a batch's refused and left keys as poison. refused has the final state of each
// event's key, by the event's position.
func (t *writerTurn) recordRefused(ctx context.Context, tx pgx.Tx, batch *keyBatch,
	refused map[int64]*projection.Event,
) error {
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
		event := &events[i]
		event.Fate = projection.Poison
		event.Reason = refused[event.Position].Reason
		// A row that is left on purpose does not count as refused, because many of those are no sign of a fault in the
		// table.
		if !event.Reason.LeavesRow() {
			keys[event.Order] = true
		}
	}
	batch.refused = len(keys)
	batch.counts.failed = batch.counts.failed + int64(len(events))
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
		event := &events[i]
		if !event.Leads() {
			continue
		}
		if known := newest[event.Order]; known == nil || known.Version <= event.Version {
			newest[event.Order] = event
		}
	}
	return newest
}

// historyOf returns the history of events that each carry their own state.
func historyOf(events []projection.Event) StepHistory {
	return func(keys map[string]bool, see func(projection.Event)) error {
		for i := range events {
			if p := &events[i]; p.Leads() && keys[p.Order] {
				see(*p)
			}
		}
		return nil
	}
}
