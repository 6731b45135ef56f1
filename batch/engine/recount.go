package engine

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/scopesql"
	"reprise.dev/reprise/batch/store/lifecycle"
)

// recountSQL counts the scope's events in buckets of positions. Each position in @borders starts a new bucket. Bucket 0
// has the events before the first border.
var recountSQL = `
	select width_bucket(event.posicao, @borders::bigint[]) as bucket, count(*) as events,
		min(event.posicao) as first, max(event.posicao) as last
	from evento_arquivado event where` + scopesql.HasEvent + ` group by 1`

// recountPartitions counts the scope's events that the archive now has in each partition. The result is keyed by the
// partition's index. Events before the first partition are counted under -1, and those after the last one under
// len(partitions).
func (e *Engine) recountPartitions(ctx context.Context, r record.Replay, partitions []record.Partition) (
	map[int]scopeExtent, error,
) {
	var borders []int64
	for _, part := range partitions {
		borders = append(borders, part.First)
	}
	borders = append(borders, partitions[len(partitions)-1].Last+1)
	type bucketExtent struct {
		Bucket int
		scopeExtent
	}
	archived := map[int]scopeExtent{}
	err := db.LongTx(ctx, e.pool, func(tx pgx.Tx) error {
		// The planner expects one group for each event, but the query has only about one group for each partition. The
		// database would therefore waste time on a huge hash table. A low work_mem prevents that.
		if _, err := tx.Exec(ctx, `set local work_mem = '4MB'`); err != nil {
			return err
		}
		buckets, err := db.Collect(ctx, tx, pgx.RowToStructByName[bucketExtent], recountSQL,
			scopesql.Args(r.Scope, pgx.StrictNamedArgs{"borders": borders}))
		for _, bucket := range buckets {
			archived[bucket.Bucket-1] = bucket.scopeExtent
		}
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("recount %s: %w", r.ID, err)
	}
	return archived, nil
}

// hasReadEveryPosition reports whether the replay can skip the costly search for gaps and late events. It can if the
// partitions have read an event at every position, and the scope has no other events. If the replay reads its events
// twice, both reads must have been complete.
func (e *Engine) hasReadEveryPosition(ctx context.Context, r record.Replay, partitions []record.Partition) (
	bool, error,
) {
	readsTwice, err := e.hasProjectionStage(r)
	if err != nil {
		return false, err
	}
	read := scopeExtent{First: partitions[0].First, Last: partitions[len(partitions)-1].Last}
	for _, part := range partitions {
		stagesDisagree := readsTwice && part.Projection.Read != part.Counters.Read
		if part.Counters.Read != part.Last-part.First+1 || stagesDisagree {
			return false, nil
		}
		read.Events += part.Counters.Read
	}
	var archived scopeExtent
	err = db.LongTx(ctx, e.pool, func(tx pgx.Tx) (err error) {
		archived, err = db.One[scopeExtent](ctx, tx, scopeExtentSQL, scopesql.Args(r.Scope, nil))
		return err
	})
	if err != nil {
		return false, fmt.Errorf("recount %s: %w", r.ID, err)
	}
	return archived == read, nil
}

// hasProjectionStage reports whether the replay reads its events twice: for their states, and then for their effects.
func (e *Engine) hasProjectionStage(r record.Replay) (bool, error) {
	handler, err := e.handlerOf(r)
	return err == nil && r.Staged && handler.State() != nil, err
}

// grownPartition is a partition that has gained events, with its new limits.
type grownPartition struct {
	record.Partition
	// startsOver says that the partition has to be read again from its beginning. That is not needed if all new events
	// lie after its checkpoint.
	startsOver bool
}

// reopenForLateEvents reopens the partitions that have gained events, and reports whether there were any. A reopened
// partition may have to be read again from its beginning. That is safe: the events that were processed before already
// have current states, and the ledger shows which of their effects were sent. So only the late events change anything.
func (e *Engine) reopenForLateEvents(ctx context.Context, r record.Replay, partitions []record.Partition) (
	bool, error,
) {
	archived, err := e.recountPartitions(ctx, r, partitions)
	if err != nil {
		return false, err
	}
	readsTwice, err := e.hasProjectionStage(r)
	if err != nil {
		return false, err
	}
	var grown []grownPartition
	for i, part := range partitions {
		events := archived[i].Events
		read := part.Counters.Read
		// An event may arrive after the states were computed, but before the effects are sent. The effects stage then
		// reads more events than the projection stage did. No state was computed for that event, so the partition has
		// to start over.
		stagesDisagree := readsTwice && part.Projection.Read != read
		startsOver := events != read || stagesDisagree
		if before := archived[-1]; i == 0 && before.Events > 0 {
			events += before.Events
			part.First = before.First
			startsOver = true
		}
		if after := archived[len(partitions)]; i == len(partitions)-1 && after.Events > 0 {
			events += after.Events
			part.Last = after.Last
		}
		if events == read && !stagesDisagree {
			continue
		}
		grown = append(grown, grownPartition{part, startsOver})
		e.log.Info("events became visible behind the checkpoint", "replay", r.ID, "partition", part.Index, "read", read,
			"archived", events)
	}
	if len(grown) == 0 {
		return false, nil
	}
	err = pgx.BeginFunc(ctx, e.pool, func(tx pgx.Tx) error { return e.reopenPartitions(ctx, tx, r, grown) })
	if err != nil {
		return false, fmt.Errorf("take late events of %s: %w", r.ID, err)
	}
	return true, nil
}

const widenRangeSQL = `
	update reprocessamento replay set faixa = (
		select int8range(min(posicao_de), max(posicao_ate), '[]') from reprocessamento_particao
		where execucao_id = replay.id)
	where id = @execution`

func (e *Engine) reopenPartitions(ctx context.Context, tx pgx.Tx, r record.Replay, grown []grownPartition) error {
	locked, err := lifecycle.LockReplay(ctx, tx, r.ID)
	if err != nil || !isCurrent(locked, r.Generation) {
		return err
	}
	for _, part := range grown {
		if err := lifecycle.ReopenPartition(ctx, tx, r.ID, part.Partition, part.startsOver); err != nil {
			return err
		}
	}
	if r.Staged {
		if err := lifecycle.StartOver(ctx, tx, r.ID); err != nil {
			return err
		}
	}
	if _, err := tx.Exec(ctx, widenRangeSQL, pgx.StrictNamedArgs{"execution": r.ID}); err != nil {
		return err
	}
	return e.store.EnqueueNextStage(ctx, tx, locked)
}
