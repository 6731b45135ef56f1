package send

import (
	"context"
	"fmt"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/message"
)

// The column efeito_espera.fila divides a queue into sections, which are read separately. A long backlog in one section
// therefore does not delay the others. Effects that wait for their provider have one section for each kind. All other
// effects have one section for each reason for waiting.

// blockedSections are the sections of a queue whose effects wait behind other effects.
var blockedSections = []string{string(message.AwaitsEarlier), string(message.AwaitsPerson)}

// timedSections returns the sections of the queue whose effects become due by time alone.
func (q *Queue) timedSections(skipKind func(kind string) bool) []string {
	sections := []string{
		string(message.AwaitsAnswer), string(message.AwaitsRetry), string(message.AwaitsDelivery),
		string(message.AwaitsData), string(message.AwaitsTenant),
	}
	for _, kind := range slices.Sorted(maps.Keys(q.Counted.Effects)) {
		if q.Counted.Effects[kind].Waiting > 0 && !skipKind(kind) {
			sections = append(sections, ":"+kind)
		}
	}
	return sections
}

const fromSectionSQL = `
	from efeito_espera where particao = @partition and fila = section.name and execucao_id = @checkpoint`

const dueEffectsSQL = `
	select waiting.posicao as position, '' as reason from unnest(@timed::text[]) section(name), lateral (
		(select posicao` + fromSectionSQL + ` and vez <= now() order by vez, posicao limit @page)
		union all
		-- An effect that is due in more than 10 minutes is treated as due now. No retry pause is that long, so the
		-- database's clock must have been ahead when the retry was scheduled.
		(select posicao` + fromSectionSQL + ` and vez > now() + interval '10 minutes' order by vez limit @page)
		union all
		-- An effect that was put off normally waits for its next retry. If a reviewer or a sweep has dealt with the
		-- effect meanwhile, it is due now.
		select posicao from (
			select posicao, chave` + fromSectionSQL + ` and section.name = 'nao-enviado' order by vez limit @page) put_off
		where (select estado from efeito_aplicado where chave = put_off.chave) <> 'reservado') waiting
	union all
	-- These extra rows tell the caller whether any effects wait behind blockers. If none do, it skips the costly search
	-- for unblocked ones.
	select 0, section.name from unnest(@blocked::text[]) section(name),
		lateral (select` + fromSectionSQL + ` order by vez limit 1) waiting`

// findDueEvents returns the positions of the events that have a waiting effect whose turn may have come.
func (s *Sender) findDueEvents(ctx context.Context, run *Run) ([]int64, error) {
	queue := run.Queue
	// Skip the waiting effects of a kind while its provider is known to be closed. That knowledge is valid for one
	// second at most, and ends when the provider is due to reopen.
	sections := queue.timedSections(func(kind string) bool {
		closure, isClosed := s.closureOfKind(run, kind)
		return isClosed && time.Since(closure.seenAt) < time.Second && time.Now().Before(closure.Closed.Until)
	})
	rows, err := collectByIndex[waitingEffect](ctx, s.Pool, dueEffectsSQL, pgx.StrictNamedArgs{
		"checkpoint": queue.Checkpoint, "partition": queue.Partition, "page": queue.pageSize,
		"timed": sections, "blocked": blockedSections,
	})
	if err != nil {
		return nil, fmt.Errorf("effects whose turn has come: %w", err)
	}
	var positions []int64
	hasRows := map[string]bool{}
	for _, row := range rows {
		if row.Reason == "" {
			positions = append(positions, row.Position)
		} else {
			hasRows[string(row.Reason)] = true
		}
	}
	for _, section := range blockedSections {
		unblocked, err := s.scanForUnblocked(ctx, run, section, hasRows[section])
		if err != nil {
			return nil, fmt.Errorf("effects that wait behind others: %w", err)
		}
		positions = append(positions, unblocked...)
	}
	slices.Sort(positions)
	return slices.Compact(positions), nil
}

// blockerScan is the cursor for polling a queue's blocked effects, one page at a time. Polling is necessary because
// another program may settle a blocker without notifying this process.
type blockerScan struct {
	afterPosition int64
	// fruitlessPages counts the consecutive full pages in which no effect was unblocked.
	fruitlessPages int
	nextPageAt     time.Time
}

type blockerScanKey struct {
	checkpoint, section string
	partition           int
}

// scanForUnblocked examines the next page of blocked effects, and returns the positions of the events to resume.
func (s *Sender) scanForUnblocked(ctx context.Context, run *Run, section string, hasRows bool) ([]int64, error) {
	began := time.Now()
	queue := run.Queue
	scans := &s.blockerScans
	if queue.Lap {
		scans = &queue.lapScans
	}
	key := blockerScanKey{queue.Checkpoint, section, queue.Partition}
	if !hasRows {
		scans.Delete(key)
		return nil, nil
	}
	scan := blockerScan{afterPosition: math.MinInt64}
	if stored, ok := scans.Load(key); ok {
		scan = stored.(blockerScan)
	}
	if !queue.Lap && began.Before(scan.nextPageAt) {
		return nil, nil
	}
	type scannedPage struct {
		Last      *int64
		Positions []int64
	}
	page := min(largestPage, s.Chunk)
	if run.sequenceOfRows().IsKept {
		// Few of those rows can go at a time, and the pauses between fruitless pages would come before each of them.
		page = math.MaxInt32
	}
	pages, err := collectByIndex[scannedPage](ctx, s.Pool, unblockedEventsSQL, run.blockerArgs(pgx.NamedArgs{
		"partition": queue.Partition, "reason": section, "after": scan.afterPosition, "page": page,
	}))
	if err != nil {
		return nil, err
	}
	unblocked := pages[0].Positions
	switch lastOfFullPage := pages[0].Last; {
	case len(unblocked) > queue.pageSize:
		unblocked = unblocked[:queue.pageSize]
		scans.Store(key, blockerScan{afterPosition: unblocked[queue.pageSize-1]})
	case lastOfFullPage != nil:
		// The page may end among the effects of one event, so the next page includes that event again.
		scan.afterPosition = max(*lastOfFullPage-1, scan.afterPosition+1)
		scan.fruitlessPages++
		if len(unblocked) > 0 {
			scan.fruitlessPages = 0
		}
		pause := min(time.Since(began)*time.Duration(10*scan.fruitlessPages), run.longestScanPause())
		scan.nextPageAt = time.Now().Add(pause)
		scans.Store(key, scan)
	case queue.Lap:
		scans.Store(key, blockerScan{afterPosition: math.MaxInt64})
	default:
		scans.Delete(key)
	}
	return unblocked, nil
}

// longestScanPause returns the longest pause between two pages of a scan that finds no unblocked effects. A replay
// pauses longer than a live consumer, because each of its partitions polls the database separately.
func (r *Run) longestScanPause() time.Duration {
	if r.Live {
		return 500 * time.Millisecond
	}
	return 5 * time.Second
}

// Lapped reports whether the scan of the queue's blocked effects is complete. The scan may take several calls of
// [Sender.Resume]. The result is meaningful only if [Queue.Lap] is set.
func (q *Queue) Lapped() bool {
	for _, scan := range q.lapScans.Range {
		if scan.(blockerScan).afterPosition != math.MaxInt64 {
			return false
		}
	}
	return true
}
