package engine

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/record"
)

// These constants limit the search for late events. A live consumer remembers every gap that its checkpoint passes,
// because a source may fill it at any later time. There can be as many gaps as events, so each slice examines only the
// newest ones. The older gaps are examined at a rate of one page per polling interval.
const (
	newestGaps  = 32
	gapPageSize = 1000
)

const (
	// lateEventsSQL searches one page of the consumer's gaps for late events, and returns a limited number of their
	// positions, lowest first. If the page is full, it also returns where the next page begins.
	lateEventsSQL = `
		with page as (
			select de, ate from ao_vivo_lacuna where execucao_id = @execution and ate < @before
			order by ate desc limit @gaps::int)
		select array(
				select event.posicao from page gap cross join lateral (
					select posicao from evento_arquivado where posicao between gap.de and gap.ate
					order by posicao limit @events) event
				order by 1 limit @events),
			(select min(ate) from page having count(*) = @gaps::int)`

	// forgetGapsAheadSQL removes the gaps after the checkpoint, which exist if another program has set the checkpoint
	// back.
	forgetGapsAheadSQL = `delete from ao_vivo_lacuna where execucao_id = $1 and ate > $2`

	addGapsSQL = `
		insert into ao_vivo_lacuna (execucao_id, de, ate) select $1, * from unnest($2::bigint[], $3::bigint[])`

	// fillGapsSQL removes the given positions from the stored gaps. For example, removing position 7 from the gap 5 to
	// 9 leaves the gaps 5 to 6 and 8 to 9.
	fillGapsSQL = `
		with former as (
			delete from ao_vivo_lacuna where execucao_id = @execution and ate = any(array(
				select (select min(ate) from ao_vivo_lacuna where execucao_id = @execution and ate >= filled)
				from unnest(@positions::bigint[]) filled))
			returning int8range(de, ate, '[]') as gap)
		insert into ao_vivo_lacuna (execucao_id, de, ate)
		select @execution, lower(rest), upper(rest) - 1
		from unnest((select range_agg(gap) from former)
			- (select range_agg(int8range(filled, filled, '[]')) from unnest(@positions::bigint[]) filled)) rest`
)

// readLateEvents reads the next events that arrived after the checkpoint had passed their positions.
func (f *Follower) readLateEvents(ctx context.Context, run *sliceRun, lease partitionLease) (
	[]projection.Event, error,
) {
	positions, err := f.findLatePositions(ctx, lease)
	var chunk []projection.Event
	if err == nil && len(positions) > 0 {
		chunk, err = run.Events.ReadAt(ctx, f.engine.pool, positions)
	}
	if err != nil {
		return nil, fmt.Errorf("events behind the live checkpoint: %w", err)
	}
	f.ignoreHistory(chunk)
	return chunk, nil
}

func (f *Follower) findLatePositions(ctx context.Context, lease partitionLease) ([]int64, error) {
	e := f.engine
	searchGaps := func(before int64, gaps int) (positions []int64, nextPage *int64, err error) {
		err = e.pool.QueryRow(ctx, lateEventsSQL, pgx.StrictNamedArgs{
			"execution": lease.execution, "before": min(before, lease.Checkpoint), "gaps": gaps,
			"events": min(smallestChunk, e.opts.Chunk),
		}).Scan(&positions, &nextPage)
		return positions, nextPage, err
	}
	positions, nextPage, err := searchGaps(lease.Checkpoint, newestGaps)
	olderGapsAreDue := nextPage != nil && time.Since(f.lastGapPageAt) >= e.opts.PollEvery
	if err != nil || len(positions) > 0 || !olderGapsAreDue {
		return positions, err
	}
	positions, nextPage, err = searchGaps(f.nextGapPageBefore, gapPageSize)
	if err != nil || len(positions) > 0 {
		return positions, err
	}
	f.lastGapPageAt = time.Now()
	f.nextGapPageBefore = record.MaxPosition
	if nextPage != nil {
		f.nextGapPageBefore = *nextPage
	}
	return nil, nil
}

// recordGaps updates the live consumer's stored gaps. For a chunk of new events, it adds the gaps that the checkpoint
// passes. For a chunk of late events, it removes their positions from the stored gaps.
func recordGaps(ctx context.Context, tx pgx.Tx, result chunkResult) error {
	lease := result.lease
	var late, gapFirsts, gapLasts []int64
	previous := lease.Checkpoint
	for i := range result.chunk {
		position := result.chunk[i].Position
		if position <= lease.Checkpoint {
			late = append(late, position)
		} else if position > previous+1 {
			gapFirsts = append(gapFirsts, previous+1)
			gapLasts = append(gapLasts, position-1)
		}
		previous = position
	}
	if len(late) > 0 {
		_, err := tx.Exec(ctx, fillGapsSQL, pgx.StrictNamedArgs{"execution": lease.execution, "positions": late})
		return err
	}
	_, err := tx.Exec(ctx, forgetGapsAheadSQL, lease.execution, lease.Checkpoint)
	if err == nil && len(gapFirsts) > 0 {
		_, err = tx.Exec(ctx, addGapsSQL, lease.execution, gapFirsts, gapLasts)
	}
	return err
}
