package engine

import (
	"context"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/scopesql"
	"reprise.dev/reprise/batch/rows/write"
)

// scopeExtent is the number of events in a scope, with their first and last position.
type scopeExtent struct{ Events, First, Last int64 }

var scopeExtentSQL = `
	select count(*) as events, coalesce(min(event.posicao), 0) as first, coalesce(max(event.posicao), 0) as last
	from evento_arquivado event where` + scopesql.HasEvent

// partitionLayout is a scope that has been cut into partitions.
type partitionLayout struct {
	partitions []record.Partition
	events     int64
	// sampledKeys is a sample of the events' keys, from which the borders of the shards are chosen.
	sampledKeys []string
}

// coverAllPositions extends each partition up to the next one, and the outer ones to the scope's own limits. An event
// that becomes visible later then belongs to some partition.
func (l *partitionLayout) coverAllPositions(scope record.Scope) {
	for i := range l.partitions {
		isLast := i+1 == len(l.partitions)
		if !isLast {
			l.partitions[i].Last = l.partitions[i+1].First - 1
		}
		if i == 0 && scope.FirstPos != nil {
			l.partitions[i].First = *scope.FirstPos
		}
		if isLast && scope.LastPos != nil {
			l.partitions[i].Last = *scope.LastPos
		}
	}
}

// positionRange returns the first and the last position of all partitions, or an empty range if there are none.
func (l *partitionLayout) positionRange() (first, last int64) {
	if len(l.partitions) == 0 {
		return 0, -1
	}
	return l.partitions[0].First, l.partitions[len(l.partitions)-1].Last
}

const sampleKeysSQL = `
	select pedido_id from evento_arquivado where posicao = any(array(select generate_series($1::bigint, $2, $3)))`

// cutIntoPartitions cuts a replay's scope into partitions with equal numbers of events.
func (e *Engine) cutIntoPartitions(ctx context.Context, tx pgx.Tx, r record.Replay) (partitionLayout, error) {
	extent, err := db.One[scopeExtent](ctx, tx, scopeExtentSQL, scopesql.Args(r.Scope, nil))
	if err != nil || extent.Events == 0 {
		return partitionLayout{}, err
	}
	r.Partitions, err = e.choosePartitionCount(ctx, tx, r, extent.Events)
	if err != nil {
		return partitionLayout{}, err
	}
	if isSparse := extent.Last-extent.First+1 != extent.Events; isSparse {
		return cutSparseScope(ctx, tx, r, extent)
	}
	layout := partitionLayout{events: extent.Events}
	count := min(int64(r.Partitions), extent.Events)
	for i := range count {
		from := extent.First + i*extent.Events/count
		to := extent.First + (i+1)*extent.Events/count
		layout.partitions = append(layout.partitions, record.Partition{First: from, Last: to - 1, Events: to - from})
	}
	layout.sampledKeys, err = db.Collect(ctx, tx, pgx.RowTo[string], sampleKeysSQL,
		extent.First, extent.Last, write.SampledEvery)
	return layout, err
}

// beginsPartitionSQL is true for the first event of each partition. The events are numbered from 1 and divided evenly.
// For example, with 10 events and 2 partitions, it is true for events 1 and 6.
const beginsPartitionSQL = `
	numbered.ordinal = 1 or (numbered.ordinal - 1) * @partitions::bigint / total.events
		> (numbered.ordinal - 2) * @partitions / total.events`

// cutPointsSQL returns the events that begin a partition. It also returns a regular sample of all events, whose keys
// are used to choose the borders of the shards.
var cutPointsSQL = `
	select numbered.posicao as position, numbered.ordinal - 1 as events_before, total.last as last_position,
		total.events as total_events, numbered.pedido_id as key,` + beginsPartitionSQL + ` as begins_partition
	from (
		select count(*) as events, max(event.posicao) as last
		from evento_arquivado event where` + scopesql.HasEvent + `) total, (
		select event.posicao, event.pedido_id, row_number() over (order by event.posicao) as ordinal
		from evento_arquivado event where` + scopesql.HasEvent + `) numbered
	where` + beginsPartitionSQL + ` or numbered.ordinal % @sample_every = 0
	order by numbered.ordinal`

type cutPoint struct {
	Position, LastPosition    int64
	EventsBefore, TotalEvents int64
	Key                       string
	BeginsPartition           bool
}

// cutSparseScope cuts a scope into partitions by counting its events. Equal ranges of positions would give uneven
// partitions, because the events may be dense in one range and sparse in another.
func cutSparseScope(ctx context.Context, tx pgx.Tx, r record.Replay, extent scopeExtent) (partitionLayout, error) {
	layout := partitionLayout{events: extent.Events}
	rows, err := tx.Query(ctx, cutPointsSQL,
		scopesql.Args(r.Scope, pgx.StrictNamedArgs{"partitions": r.Partitions, "sample_every": write.SampledEvery}))
	if err != nil {
		return layout, err
	}
	defer rows.Close()
	for rows.Next() {
		point, err := pgx.RowToStructByName[cutPoint](rows)
		if err != nil {
			return layout, err
		}
		if (point.EventsBefore+1)%write.SampledEvery == 0 {
			layout.sampledKeys = append(layout.sampledKeys, point.Key)
		}
		if !point.BeginsPartition {
			continue
		}
		// The end of the new partition is not known yet, so its count includes all remaining events for now. The
		// previous partition was counted in the same way, and its count is corrected here.
		remaining := point.TotalEvents - point.EventsBefore
		if len(layout.partitions) > 0 {
			layout.partitions[len(layout.partitions)-1].Events -= remaining
		}
		layout.partitions = append(layout.partitions,
			record.Partition{First: point.Position, Last: point.LastPosition, Events: remaining})
		layout.events = point.TotalEvents
	}
	return layout, rows.Err()
}
