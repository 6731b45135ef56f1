package send

import (
	"context"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/logrange"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/ledger"
)

// sampledEvents is how many events of a chunk are sampled in the search for orphans.
//
// An orphan is an effect in the ledger that no handler returns any more. If an event has an orphan and also wants a new
// effect, a kind was probably renamed or a part has changed. The new effect would then repeat the orphan.
//
// The search is efficient only if it knows which kinds to look for. It collects those kinds from the sampled events'
// rows in the ledger, and from the counters of earlier runs.
const sampledEvents = 64

const (
	// liveCountersSQL lists the kinds of effect that each live consumer has sent. The column own is true for the
	// consumer of the caller's handler.
	liveCountersSQL = `
		select name as kind, consumer.execucao_id = @checkpoint as own
		from reprocessamento_checkpoint consumer, lateral (
			select contadores from reprocessamento_particao
			where execucao_id = consumer.execucao_id and particao = 0 limit 1) progress,
			jsonb_each(nullif(progress.contadores -> 'Effects', 'null')) counted(name, counts)
		where split_part(consumer.execucao_id, '/', 1) = 'ao-vivo'
			-- A kind that was only ever suppressed has no rows in the ledger.
			and not counts @> '{"Applied":0,"Registered":0,"Uncertain":0}'`

	// earlierKindsSQL lists the kinds of effect that appear in the counters of live consumers and recent replays. The
	// second column is true if the kind appears in a run of the caller's handler.
	earlierKindsSQL = `
		select kind, bool_or(own) from (` + liveCountersSQL + `
			union all
			select name, recent.manipulador = @handler
			from (select manipulador, resumo from reprocessamento order by criado_em desc limit 100) recent,
				jsonb_object_keys(nullif(recent.resumo -> 'Effects', 'null')) name) earlier
		group by kind`

	// earlierLiveKindsSQL is earlierKindsSQL for a live consumer, whose database role cannot read replays.
	earlierLiveKindsSQL = `select kind, bool_or(own) from (` + liveCountersSQL + `) earlier group by kind`

	keysOfEventsSQL = `
		select entry.chave from unnest(@events::text[]) event(id), lateral (
			select chave, evento_id from efeito_aplicado where chave > event.id || ':' and chave < event.id || ':zzzz'
			-- Under a collation that ignores punctuation, this range also includes keys of other events. The limit
			-- keeps the query from reading too many of them.
			order by chave limit 64) entry
		where entry.evento_id = event.id`

	eventsAroundCheckpointSQL = `
		with reached as (select ultima_posicao from reprocessamento_checkpoint where execucao_id = @checkpoint)
		(select id from` + logrange.View + `where posicao <= (table reached)
			order by posicao desc limit @most)
		union all (select id from evento_arquivado where posicao > (table reached) order by posicao limit @most)`
)

// eventOrphans are the orphans of a task's event.
type eventOrphans struct {
	keys []string
	// repeatedKey is the effect that the task's effect seems to repeat. It is empty if there is none.
	repeatedKey string
}

func (t *effectTask) isRepeat() bool { return t.orphans != nil && t.orphans.repeatedKey != "" }

// findOrphans looks up the orphans of each event, and attaches them to the event's unsent effects.
func (s *Sender) findOrphans(ctx context.Context, run *Run, chunk []projection.Event, tasks []*effectTask) error {
	suspectKinds, err := s.findSuspectKinds(ctx, run, chunk, tasks)
	if err != nil || len(suspectKinds) == 0 {
		return err
	}
	var asked entryQuery
	tasksByEvent := map[string][]*effectTask{}
	for _, task := range tasks {
		id := task.effect.EventID
		if len(tasksByEvent[id]) == 0 {
			asked.add(id, suspectKinds...)
		}
		tasksByEvent[id] = append(tasksByEvent[id], task)
	}
	entries, err := s.readEntries(ctx, asked)
	if err != nil {
		return err
	}
	for _, entry := range entries {
		// A restore or a seed adds a placeholder row for every configured kind. The row is uncertain and has no
		// content. The event may never have had that effect, so the row is skipped.
		_, hasRule := run.Rules[entry.Kind]
		if hasRule && entry.ContentUnknown() && entry.Result != ledger.Applied {
			continue
		}
		siblings := tasksByEvent[entry.EventID]
		if !mayBeSent(entry) || len(siblings) == 0 || !s.isOrphan(run, &chunk[siblings[0].eventIndex], entry.Key) {
			continue
		}
		for _, task := range siblings {
			run.attachOrphan(task, entry)
		}
	}
	return nil
}

func mayBeSent(entry ledger.Entry) bool {
	mayBeInFlight := entry.State == ledger.Reserved && entry.MayHaveLeft
	return entry.WasSent() || entry.State == ledger.Uncertain || mayBeInFlight
}

func (r *Run) attachOrphan(task *effectTask, orphan ledger.Entry) {
	// Every correction has a part, so an orphan without a part is an ordinary effect. A correction can only duplicate
	// another correction, so this orphan can be ignored.
	if task.correction != nil && orphan.Part == "" {
		return
	}
	if task.orphans == nil {
		task.orphans = &eventOrphans{}
	}
	task.orphans.keys = append(task.orphans.keys, orphan.Key)
	if r.seemsToRepeat(task, orphan) {
		task.orphans.repeatedKey = orphan.Key
	}
}

// seemsToRepeat reports whether a new effect is probably a duplicate of an orphan, under a different key.
//
// There are three signs of a duplicate. First, this handler used to send the orphan's kind, but that kind no longer has
// a rule. Second, both effects have the same kind, but only one has a part. Third, both effects have the same content.
func (r *Run) seemsToRepeat(task *effectTask, orphan ledger.Entry) bool {
	wasOwnKind, wasCounted := r.earlierKinds[orphan.Kind]
	_, hasRule := r.Rules[orphan.Kind]
	bothAreLive := r.Live && orphan.Execution == ledger.Live
	if !hasRule && (wasCounted || bothAreLive) {
		return wasOwnKind
	}
	partWasAddedOrDropped := (orphan.Part == "") != (task.effect.Part == "")
	if orphan.Kind == task.effect.Kind && partWasAddedOrDropped {
		return true
	}
	return !orphan.ContentUnknown() && orphan.HasContent(task.effect.Content)
}

// isOrphan reports whether the effect with the given ledger key is an orphan. An effect is not an orphan in four cases:
// the event still wants the effect, the effect is a correction, the effect will be retracted, or the effect's kind
// belongs to another handler.
func (s *Sender) isOrphan(run *Run, event *projection.Event, key string) bool {
	_, kind, _ := ledger.SplitKey(key)
	kind = record.StoredKind(run.Rules, kind)
	part := ledger.PartOf(key)
	isWanted := slices.ContainsFunc(event.Effects, func(wanted replay.Wanted) bool {
		return wanted.Part == part && record.StoredKind(run.Rules, wanted.Kind) == kind
	})
	if isWanted || run.Corrections[kind] != "" {
		return false
	}
	if slices.Contains(run.Handler.Kinds(), kind) {
		retraction := run.Rules[kind].Retraction
		return run.Rules[retraction].Mode != record.ModeApply
	}
	for name, other := range s.Handlers {
		if name != run.Handler.Name() && slices.Contains(other.Kinds(), kind) {
			return false
		}
	}
	return true
}

// findSuspectKinds returns the kinds of effect to search when looking for orphans of the tasks' events.
func (s *Sender) findSuspectKinds(ctx context.Context, run *Run, chunk []projection.Event, tasks []*effectTask) (
	[]string, error,
) {
	var err error
	checkpoint := record.LiveCheckpoint(run.Handler.Name())
	if run.Live {
		if len(run.Retired) > 0 && run.earlierKinds == nil {
			run.earlierKinds, err = s.readEarlierLiveKinds(ctx, checkpoint)
		}
		return run.Retired, err
	}
	if run.earlierKinds == nil {
		run.earlierKinds, err = db.Pairs[string, bool](ctx, s.Pool, earlierKindsSQL,
			pgx.StrictNamedArgs{"checkpoint": checkpoint, "handler": run.Handler.Name()})
		if err != nil {
			return nil, err
		}
	}
	var sampleIDs []string
	sample := map[string]*projection.Event{}
	sampleSize := min(sampledEvents, len(tasks))
	for i := range sampleSize {
		event := &chunk[tasks[i*len(tasks)/sampleSize].eventIndex]
		sample[event.ID] = event
		sampleIDs = append(sampleIDs, event.ID)
	}
	keys, err := s.readKeysOfEvents(ctx, slices.Compact(sampleIDs))
	suspects := ownKindsWithoutRule(run.Rules, run.earlierKinds)
	for _, key := range keys {
		eventID, kind, _ := ledger.SplitKey(key)
		if event := sample[eventID]; event != nil && !slices.Contains(suspects, kind) && s.isOrphan(run, event, key) {
			suspects = append(suspects, kind)
		}
	}
	return suspects, err
}

// Retired returns the kinds that have no rule now, although the handler's live consumer seems to have sent them before.
// It looks in two places: the consumer's counters, and the ledger rows for events near the consumer's checkpoint. A
// kind is omitted if other consumers have counters for it and this consumer has none.
func (s *Sender) Retired(ctx context.Context, handler string) ([]string, error) {
	checkpoint := record.LiveCheckpoint(handler)
	earlierKinds, err := s.readEarlierLiveKinds(ctx, checkpoint)
	var eventIDs, keys []string
	if err == nil {
		eventIDs, err = db.Collect(ctx, s.Pool, pgx.RowTo[string], eventsAroundCheckpointSQL,
			pgx.StrictNamedArgs{"checkpoint": checkpoint, "most": sampledEvents})
	}
	if err == nil {
		keys, err = s.readKeysOfEvents(ctx, eventIDs)
	}
	if err != nil {
		return nil, fmt.Errorf("kinds of earlier effects: %w", err)
	}
	retired := ownKindsWithoutRule(s.Rules, earlierKinds)
	for _, key := range keys {
		_, kind, _ := ledger.SplitKey(key)
		_, hasRule := s.Rules[kind]
		_, wasCounted := earlierKinds[kind]
		if !wasCounted && !hasRule {
			retired = append(retired, kind)
		}
	}
	slices.Sort(retired)
	return slices.Compact(retired), nil
}

func (s *Sender) readEarlierLiveKinds(ctx context.Context, checkpoint string) (map[string]bool, error) {
	return db.Pairs[string, bool](ctx, s.Pool, earlierLiveKindsSQL, pgx.StrictNamedArgs{"checkpoint": checkpoint})
}

func (s *Sender) readKeysOfEvents(ctx context.Context, eventIDs []string) ([]string, error) {
	return db.Collect(ctx, s.Pool, pgx.RowTo[string], keysOfEventsSQL, pgx.StrictNamedArgs{"events": eventIDs})
}

func ownKindsWithoutRule(rules map[string]record.Rule, earlierKinds map[string]bool) []string {
	var withoutRule []string
	for kind, isOwn := range earlierKinds {
		if _, hasRule := rules[kind]; isOwn && !hasRule {
			withoutRule = append(withoutRule, kind)
		}
	}
	return withoutRule
}

// countOrphans counts the orphans by kind. An orphan that is attached to several tasks counts once.
func countOrphans(tasks []effectTask) map[string]int64 {
	byKind := map[string]int64{}
	seen := map[string]bool{}
	for i := range tasks {
		if tasks[i].orphans == nil {
			continue
		}
		for _, key := range tasks[i].orphans.keys {
			if _, kind, _ := ledger.SplitKey(key); !seen[key] {
				seen[key] = true
				byKind[kind]++
			}
		}
	}
	return byKind
}

const storeRepeatsSQL = `
	insert into reprocessamento_evento (execucao_id, destino, primeira, particao, posicoes) values ($1, 'repeats', $2, $3, $4)`

// storeRepeats lists the events of a simulation whose effects seem to repeat an orphan, for which an approver has to
// answer.
func (s *Settled) storeRepeats(ctx context.Context, tx pgx.Tx, run *Run, partition int) error {
	var positions []int64
	for i := range s.tasks {
		if task := &s.tasks[i]; task.isRepeat() && run.Mode == record.Simulate {
			positions = append(positions, s.chunk[task.eventIndex].Position)
		}
	}
	if len(positions) == 0 {
		return nil
	}
	_, err := tx.Exec(ctx, storeRepeatsSQL, run.Execution, positions[0], partition, slices.Compact(positions))
	if err != nil {
		return fmt.Errorf("keep which events may repeat an effect: %w", err)
	}
	return nil
}
