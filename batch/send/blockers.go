package send

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/rows/write"
	"reprise.dev/reprise/ledger"
)

// earlierEventsPage limits the number of earlier events that the handler computes at a time.
const earlierEventsPage = 4096

// versionSpan is a half-open range of versions of one key.
type versionSpan struct {
	eventKey string
	from, to int64
	// ownKeys lists the effects that the database search for blockers skips, as a JSON array of their keys. It is set
	// if the span's first event is in the current chunk, and lists that event's effects. [planSequence] already makes
	// later versions wait for those effects.
	ownKeys string
	// sequenceIndex identifies the [sequencedEvent] that comes right after the span.
	sequenceIndex int
}

func spanColumns(spans []versionSpan) (keys []string, from, to []int64, ownKeys []string) {
	for _, span := range spans {
		keys = append(keys, span.eventKey)
		from = append(from, span.from)
		to = append(to, span.to)
		ownKeys = append(ownKeys, span.ownKeys)
	}
	return keys, from, to, ownKeys
}

// earlierEvent is an event in a [versionSpan] that may block later versions. [blockerOfEventSQL] explains its fields.
type earlierEvent struct {
	Span              int
	Position, Version int64
	Key               string
	IsStuck           bool
	NeedsHandler      bool
	MayBeCorrected    bool
	InChunk           bool
}

func groupBySpan(events []earlierEvent) map[int][]earlierEvent {
	bySpan := map[int][]earlierEvent{}
	for _, event := range events {
		bySpan[event.Span] = append(bySpan[event.Span], event)
	}
	return bySpan
}

// blockerArgs returns the named arguments that all SQL queries for blockers share, merged with the given ones.
func (r *Run) blockerArgs(others pgx.NamedArgs) pgx.NamedArgs {
	ownCheckpoint := ""
	if r.Queue != nil {
		ownCheckpoint = r.Queue.Checkpoint
	}
	args := pgx.NamedArgs{
		"kinds":             r.allKindNames(),
		"types":             r.Handler.Types(),
		"handler_names":     append([]string{r.Handler.Name()}, record.LaterNames(r.Handler)...),
		"live":              record.LiveCheckpoint(r.Handler.Name()),
		"own":               ownCheckpoint,
		"is_ordered":        record.IsOrdered(r.Handler),
		"skips_corrections": r.Live && len(r.Corrections) < len(record.Corrections(r.Rules)),
	}
	maps.Copy(args, others)
	return args
}

// tasksByKey has the unsent tasks of each key, sorted by version.
type tasksByKey map[string][]*effectTask

// takeUnplanned advances the chunk's unsent effects to stagePlanned, and returns them so that the caller can search the
// database for their blockers. It returns nil if they keep no sequence, or if every effect was already planned. If
// even one effect is new, such as a correction that was just added, it returns all unsent effects.
func (w *chunkWork) takeUnplanned() tasksByKey {
	hasNewTask := false
	for i := range w.tasks {
		if task := &w.tasks[i]; task.outcome == outcomeUnsent && task.stage < stagePlanned {
			task.advanceTo(stagePlanned)
			hasNewTask = true
		}
	}
	// The rows of a repair file have a sequence of their own, and a sweep without a handler knows no keys.
	keepsOwnSequence := w.Mode == record.Apply && w.Events != nil && w.Scope.Abilities().MeetsConsumer
	if !hasNewTask || (!keepsOwnSequence && !record.IsOrdered(w.Handler)) {
		return nil
	}
	unsent := tasksByKey{}
	for i := range w.tasks {
		if task := &w.tasks[i]; task.outcome == outcomeUnsent {
			key := w.eventOf(task).Order
			unsent[key] = append(unsent[key], task)
		}
	}
	for _, tasks := range unsent {
		slices.SortFunc(tasks, func(a, b *effectTask) int { return cmp.Compare(w.versionOf(a), w.versionOf(b)) })
	}
	return unsent
}

// buildSequence returns the chunk's events whose keys have unsent effects. For each event, it also returns the
// range of earlier versions to search for blockers. For example, if the chunk has versions 5 and 8 of a key, one range
// has all versions below 5, and the other has versions 5 to 7.
func (w *chunkWork) buildSequence(unsent tasksByKey) (sequence []sequencedEvent, spans []versionSpan) {
	for i := range w.chunk {
		// Poison events and skipped events are not added to the sequence, but they can still block later versions. The
		// search for blockers finds them in the database, just as it finds events outside the chunk.
		if event := &w.chunk[i]; unsent[event.Order] != nil && hasResult(event) {
			sequence = append(sequence, sequencedEvent{eventIndex: i})
		}
	}
	slices.SortFunc(sequence, func(a, b sequencedEvent) int {
		one := &w.chunk[a.eventIndex]
		other := &w.chunk[b.eventIndex]
		return cmp.Or(cmp.Compare(one.Order, other.Order), cmp.Compare(one.Version, other.Version))
	})
	spans = make([]versionSpan, len(sequence))
	for i := range sequence {
		event := &w.chunk[sequence[i].eventIndex]
		spans[i] = versionSpan{eventKey: event.Order, from: math.MinInt64, to: event.Version, sequenceIndex: i}
		sequence[i].isFirstOfKey = i == 0 || spans[i-1].eventKey != event.Order
		if !sequence[i].isFirstOfKey {
			spans[i].from = spans[i-1].to
		}
	}
	return sequence, spans
}

func ownKeysJSON(tasks []effectTask) string {
	keys := []string{}
	for i := range tasks {
		task := &tasks[i]
		// The search for blockers skips every key that this function returns. A suppressed correction must still block
		// later effects if an earlier attempt to send it is uncertain or was refused. So the key of such a correction
		// is not returned.
		isExcludedButUncertain := task.outcome.unblocksKey() && task.status.Standing == ledger.AlreadyUncertain
		isExcludedButRefused := task.isDropped() && task.correction != nil &&
			task.correction.original.hasRefusedCorrection(task.effect.Key())
		if task.role == roleOwned && !isExcludedButUncertain && !isExcludedButRefused {
			keys = append(keys, task.effect.Key())
		}
	}
	encoded, _ := json.Marshal(keys) // Encoding strings cannot fail.
	return string(encoded)
}

// findOutsideBlockers finds the newest blocker of each event that has unsent effects. It ignores the effects that this
// chunk is sending. The search needs no lock, because a settled effect stays settled unless a person takes a decision
// back.
func (s *Sender) findOutsideBlockers(ctx context.Context, work *chunkWork, unsent tasksByKey) error {
	sequence, spans := work.buildSequence(unsent)
	work.sequences = []keySequence{{events: sequence}}
	for i, event := range sequence {
		if !event.isFirstOfKey {
			spans[i].ownKeys = ownKeysJSON(tasksOfEvent(work.tasks, sequence[i-1].eventIndex))
		}
	}
	spans, err := s.skipSettledHistory(ctx, work, spans)
	if err != nil {
		return err
	}
	// The newest event that might be a blocker usually is one. The first round therefore reads only one candidate from
	// each range of versions, and later rounds read more.
	perSpan := 1
	for len(spans) > 0 {
		spans, err = s.searchSpans(ctx, work, spans, perSpan)
		if err != nil {
			return err
		}
		perSpan = max(1, min(8*perSpan, earlierEventsPage/max(len(spans), 1)))
	}
	if work.Live && !work.isResumed() {
		return s.warnOfLateEvents(ctx, work, unsent)
	}
	return nil
}

// searchSpans looks for a blocker in each range of versions. It examines at most perSpan candidate events in a range,
// newest first. If it finds no blocker among them, it returns the unexamined part of that range for the next round.
func (s *Sender) searchSpans(ctx context.Context, work *chunkWork, spans []versionSpan, perSpan int) (
	[]versionSpan, error,
) {
	keys, from, to, ownKeys := spanColumns(spans)
	candidates, err := collectByIndex[earlierEvent](ctx, s.Pool, blockingEventsSQL,
		work.blockerArgs(pgx.NamedArgs{"keys": keys, "from": from, "to": to, "own_keys": ownKeys, "most": perSpan}))
	if err != nil {
		return nil, fmt.Errorf("earlier effects of keys: %w", err)
	}
	toCompute := slices.DeleteFunc(slices.Clone(candidates), func(e earlierEvent) bool { return !e.NeedsHandler })
	blocksKey := func(task *effectTask) bool { return !task.outcome.unblocksKey() }
	owedKeys, err := s.inspectEvents(ctx, work.Run, toCompute, blocksKey)
	if err != nil {
		return nil, err
	}
	var remaining []versionSpan
	for index, events := range groupBySpan(candidates) {
		span := spans[index]
		nearest := nearestBlocker(events, owedKeys)
		work.sequences[0].events[span.sequenceIndex].outsideBlocker = nearest
		if nearest == nil && len(events) == perSpan {
			span.to = events[perSpan-1].Version
			remaining = append(remaining, span)
		}
	}
	return remaining, nil
}

func nearestBlocker(newestFirst []earlierEvent, owedKeys map[int64]string) *blockingEffect {
	for _, event := range newestFirst {
		if key, isOwed := owedKeys[event.Position]; isOwed || !event.NeedsHandler {
			return &blockingEffect{position: event.Position, effectKey: cmp.Or(event.Key, key), isStuck: event.IsStuck}
		}
	}
	return nil
}

// warnOfLateEvents logs a warning for each effect that is out of sequence. That happens when an event reaches the
// archive late, and effects were already sent for a later version of its key.
func (s *Sender) warnOfLateEvents(ctx context.Context, work *chunkWork, unsent tasksByKey) error {
	_, err := s.readOtherVersions(ctx, work, unsent, func(key string) int64 { return work.versionOf(unsent[key][0]) })
	for i := range work.tasks {
		if task := &work.tasks[i]; task.forecast.laterSent {
			s.Log.Warn("the effect is out of sequence: a later one of its key has already left", "effect", task.effect.Key())
		}
	}
	return err
}

// inspectEvents runs the handler on earlier events, and tests their effects with the matches function. It sends
// nothing. The result maps an event's position to the key of one matching effect. A poison event maps to an empty
// string.
func (s *Sender) inspectEvents(ctx context.Context, run *Run, events []earlierEvent, matches func(*effectTask) bool) (
	map[int64]string, error,
) {
	if len(events) == 0 {
		return nil, nil
	}
	byPosition := map[int64]earlierEvent{}
	positions := make([]int64, len(events))
	for i, event := range events {
		positions[i] = event.Position
		byPosition[event.Position] = event
	}
	inspection := &Run{Target: run.Target, Live: run.Live}
	if slices.ContainsFunc(events, func(event earlierEvent) bool { return event.MayBeCorrected }) {
		inspection.Corrections = record.Corrections(run.Rules)
	}
	chunk, err := s.recomputeEvents(ctx, run, positions)
	if err != nil {
		return nil, err
	}
	work, err := s.newChunkWork(ctx, inspection, chunk)
	if err != nil {
		return nil, err
	}
	if err := s.findOwedEffects(ctx, work, s.readLedgerOnly); err != nil {
		return nil, err
	}
	// The followers of a discarded effect will never be sent, so they must not count as missing. planChunk drops those
	// followers.
	planChunk(run.Rules, chunk, work.tasks, nil)

	matchingKeys := map[int64]string{}
	for _, event := range write.Poisoned(chunk) {
		matchingKeys[event.Position] = ""
	}
	for i := range work.tasks {
		task := &work.tasks[i]
		event := byPosition[chunk[task.eventIndex].Position]
		isOwedElsewhere := !event.InChunk
		if task.correction != nil {
			isOwedElsewhere = event.MayBeCorrected
		}
		if isOwedElsewhere && matches(task) {
			matchingKeys[event.Position] = task.effect.Key()
		}
	}
	return matchingKeys, nil
}
