package send

import (
	"context"
	"fmt"
	"math"
	"slices"
	"sync"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/scopesql"
)

// sequenceForecast holds a simulation's warnings that the apply would delay an effect or send it out of sequence.
// Several warnings can be set at once.
type sequenceForecast struct {
	blocked        bool // The effect would wait behind an uncertain or refused one.
	earlierMissing bool // An earlier effect of the key lies outside the scope, and was never sent.
	laterSent      bool // A later effect of the key may have been sent already.
}

func (f sequenceForecast) addTo(counters *record.EffectCounters) {
	if f.blocked {
		counters.Blocked++
	}
	if f.earlierMissing {
		counters.EarlierMissing++
	}
	if f.laterSent {
		counters.LaterSent++
	}
}

// noVersion is greater than every real version.
const noVersion = math.MaxInt64

// keyHistory records where a simulation has found stuck or missing effects among the events of one key. All versions
// less than knownBelow have been examined.
type keyHistory struct {
	knownBelow int64
	// firstStuck is the first version with an uncertain or refused effect, or noVersion.
	firstStuck int64
	// firstMissing is the first version with an effect that was never sent. Only events outside the scope count. The
	// value is noVersion if there is no such effect.
	firstMissing int64
}

// keyHistoryCache lets a simulation examine the earlier events of a key once, instead of once for each chunk. Examining
// them is costly, because an effect that was never sent can be found only by running the handler.
type keyHistoryCache struct {
	mu    sync.Mutex
	known map[simulatedKey]keyHistory
}

// simulatedKey identifies an event key within one simulation. It includes the simulation's creation time, because the
// id of a removed simulation can be reused.
type simulatedKey struct {
	execution, key string
	createdAt      int64
}

func (c *keyHistoryCache) load(run *Run, key string) *keyHistory {
	c.mu.Lock()
	defer c.mu.Unlock()
	history, isKnown := c.known[simulatedKey{run.Execution, key, run.CreatedAt.UnixMicro()}]
	if !isKnown {
		return &keyHistory{knownBelow: math.MinInt64, firstStuck: noVersion, firstMissing: noVersion}
	}
	return &history
}

func (c *keyHistoryCache) store(run *Run, key string, history keyHistory) {
	const mostKeys = 50_000
	if history.knownBelow <= shortHistory || run.CreatedAt.IsZero() {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.known == nil || len(c.known) >= mostKeys {
		c.known = map[simulatedKey]keyHistory{}
	}
	c.known[simulatedKey{run.Execution, key, run.CreatedAt.UnixMicro()}] = history
}

// forecastSequence marks, in a simulation, the effects that the apply would delay or send out of sequence. It reads
// only the ledger and the archive. Its result therefore does not depend on chunk boundaries, or on the checkpoints and
// queues of other runs.
func (s *Sender) forecastSequence(ctx context.Context, work *chunkWork, unsent tasksByKey) error {
	histories := make(map[string]*keyHistory, len(unsent))
	var unexamined []versionSpan
	for key, tasks := range unsent {
		history := s.keyHistories.load(work.Run, key)
		histories[key] = history
		if history.firstMissing == noVersion {
			lastVersion := work.versionOf(tasks[len(tasks)-1])
			unexamined = append(unexamined, versionSpan{eventKey: key, from: history.knownBelow, to: lastVersion})
		}
	}
	firstStuck, err := s.readOtherVersions(ctx, work, unsent, func(key string) int64 {
		return min(histories[key].knownBelow, work.versionOf(unsent[key][0]))
	})
	if err != nil {
		return err
	}
	if err := s.findFirstMissing(ctx, work, unexamined, histories); err != nil {
		return err
	}
	for key, version := range firstStuck {
		histories[key].firstStuck = min(histories[key].firstStuck, version)
	}
	for key, history := range histories {
		for _, task := range unsent[key] {
			version := work.versionOf(task)
			task.forecast.blocked = history.firstStuck < version
			task.forecast.earlierMissing = history.firstMissing < version
			history.knownBelow = max(history.knownBelow, version)
		}
		s.keyHistories.store(work.Run, key, *history)
	}
	return nil
}

// eventsOutsideScopeSQL reads, from each range of versions, the oldest events that lie outside the replay's scope. It
// considers only the handler's event types.
var eventsOutsideScopeSQL = `
	select span.ordinal::int - 1 as span, event.posicao as position, event.versao as version
	from unnest(@keys::text[], @from::bigint[], @to::bigint[]) with ordinality span(key, first, beyond, ordinal),
	lateral (
		select posicao, versao from evento_arquivado event
		where pedido_id = span.key and versao >= span.first and versao < span.beyond and tipo = any(@types::text[])
			-- Events inside the scope need no warning, because the apply will send their missing effects.
			and not (` + scopesql.HasEvent + `)
		order by versao limit @most) event
	order by span.ordinal, event.versao`

// findFirstMissing looks for effects that were never sent. It examines only events outside the scope. For each span, it
// records the first version with such an effect in histories.
func (s *Sender) findFirstMissing(ctx context.Context, work *chunkWork, spans []versionSpan,
	histories map[string]*keyHistory,
) error {
	isUnsent := func(task *effectTask) bool { return task.outcome == outcomeUnsent }
	for len(spans) > 0 {
		page := spans[:min(len(spans), earlierEventsPage/4)]
		spans = spans[len(page):]
		keys, from, to, _ := spanColumns(page)
		perSpan := earlierEventsPage / len(page)
		args := pgx.StrictNamedArgs{"types": work.Handler.Types(), "keys": keys, "from": from, "to": to, "most": perSpan}
		outside, err := collectByIndex[earlierEvent](ctx, s.Pool, eventsOutsideScopeSQL,
			scopesql.Args(work.Scope, args))
		if err != nil {
			return fmt.Errorf("events outside the scope: %w", err)
		}
		missingKeys, err := s.inspectEvents(ctx, work.Run, outside, isUnsent)
		if err != nil {
			return err
		}
		for index, events := range groupBySpan(outside) {
			span := page[index]
			first := slices.IndexFunc(events, func(event earlierEvent) bool { return missingKeys[event.Position] != "" })
			if first >= 0 {
				histories[span.eventKey].firstMissing = events[first].Version
			} else if len(events) == perSpan {
				span.from = events[perSpan-1].Version + 1
				spans = append(spans, span)
			}
		}
	}
	return nil
}

const otherVersionsSQL = `
	select span.key as key,
		-- first_stuck is the lowest version with an effect that needs a person, because it is uncertain or refused.
		min(event.versao) filter (where entry.estado <> 'reservado' and not` + entryUnblocksSQL + `) as first_stuck,
		-- last_sent is the highest version with an effect that may have reached its recipient. Refused and discarded
		-- effects do not count.
		max(event.versao) filter (
			where entry.pode_ter_saido and coalesce(entry.desfecho, '') not in ('recusado', 'descartado')) as last_sent
	from unnest(@keys::text[], @from::bigint[]) span(key, first), lateral (
		select id, versao from evento_arquivado
		where pedido_id = span.key and versao >= span.first and tipo = any(@types::text[])
		offset 0) event,` + entriesOfEventSQL + `
	group by 1`

// readOtherVersions looks in the ledger for the effects of each order in unsent, starting at fromVersion. For each
// order, it returns the lowest version with an uncertain or refused effect.
//
// It also sets forecast.laterSent on an unsent effect if a later version's effect may already have been sent.
// Corrections never get that mark.
func (s *Sender) readOtherVersions(ctx context.Context, work *chunkWork, unsent tasksByKey,
	fromVersion func(key string) int64,
) (map[string]int64, error) {
	var keys []string
	var versions []int64
	for key := range unsent {
		keys = append(keys, key)
		versions = append(versions, fromVersion(key))
	}
	type keySummary struct {
		Key                  string
		FirstStuck, LastSent *int64
	}
	summaries, err := collectByIndex[keySummary](ctx, s.Pool, otherVersionsSQL,
		work.blockerArgs(pgx.NamedArgs{"keys": keys, "from": versions}))
	if err != nil {
		return nil, fmt.Errorf("effects of other versions: %w", err)
	}
	firstStuck := map[string]int64{}
	for _, summary := range summaries {
		if summary.FirstStuck != nil {
			firstStuck[summary.Key] = *summary.FirstStuck
		}
		for _, task := range unsent[summary.Key] {
			isOvertaken := summary.LastSent != nil && *summary.LastSent > work.versionOf(task)
			task.forecast.laterSent = isOvertaken && task.correction == nil
		}
	}
	return firstStuck, nil
}
