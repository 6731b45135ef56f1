package send

import (
	"context"
	"slices"

	"reprise.dev/reprise/batch/internal/effects/forestalled"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/slips"
)

// sharedProvider is a [Provider] that a handler and a repair file may both use.
type sharedProvider interface {
	Destination() string
	OfStep() *slips.Step
}

// sampledContents is how many wanted effects of a kind help to tell which values most of them share.
const sampledContents = 200

// noteDestinations tells the ledger where this host's kinds go, once for each run. If a repair file has sent something
// there, the ledger also gets some of the chunk's contents, because it may have no earlier effect to go by.
func (s *Sender) noteDestinations(ctx context.Context, work *chunkWork) error {
	noted := work.Execution + work.CreatedAt.String()
	if len(work.tasks) == 0 || s.notedRun.Load() == noted {
		return nil
	}
	byKind := map[string]string{}
	for kind, rule := range s.Rules {
		provider, isShared := s.Providers[rule.Provider].(sharedProvider)
		if isShared && !rule.IsStep && rule.StoredAs == "" {
			byKind[kind] = provider.Destination()
		}
	}
	sharedKinds, err := forestalled.NoteDestinations(ctx, s.Pool, byKind)
	for i := 0; err == nil && i < len(sharedKinds); i++ {
		var wanted forestalled.Contents
		for j := 0; j < len(work.tasks) && len(wanted.Keys) < sampledContents; j++ {
			task := &work.tasks[j]
			if task.effect.Kind == sharedKinds[i] && task.effect.Content != nil && task.effect.Validate() == nil {
				wanted.Add(work.eventOf(task).Order, task.effect.Content)
			}
		}
		err = forestalled.NoteCommonValues(ctx, s.Pool, sharedKinds[i], wanted)
	}
	if err == nil {
		s.notedRun.Store(noted)
	}
	return err
}

// noteRequests records the addresses and ids of the steps that are about to leave.
func (s *Sender) noteRequests(ctx context.Context, work *chunkWork, ready []*effectTask) error {
	byDestination := map[string]*forestalled.Contents{}
	destinations := map[string]string{}
	for _, task := range ready {
		provider, isShared := s.Providers[task.rule.Provider].(sharedProvider)
		if !task.rule.IsStep || !isShared {
			continue
		}
		destination, isKnown := destinations[task.rule.Provider]
		if !isKnown {
			destination = provider.Destination()
			destinations[task.rule.Provider] = destination
		}
		if destination == "" {
			continue
		}
		if byDestination[destination] == nil {
			byDestination[destination] = &forestalled.Contents{}
		}
		byDestination[destination].Add(task.effect.Key(), task.effect.Content)
	}
	for destination, steps := range byDestination {
		if err := forestalled.NoteRequests(ctx, s.Pool, destination, work.CreatedAt, *steps); err != nil {
			return err
		}
	}
	return nil
}

// collectWrittenRows has the rows noted that the chunk's statements have written in handlers' tables.
func (s *Sender) collectWrittenRows(ctx context.Context, work *chunkWork) {
	hasRun := func(task effectTask) bool {
		return task.outcome == outcomeApplied && s.statementOf(task.rule.Provider) != nil
	}
	if work.Mode != replay.Apply || len(work.tasks) == 0 || !work.tasks[0].rule.IsStep {
		return
	}
	first := slices.IndexFunc(work.tasks, hasRun)
	if first < 0 {
		return
	}
	provider, isShared := s.Providers[work.tasks[first].rule.Provider].(sharedProvider)
	if !isShared || provider.OfStep() == nil || provider.OfStep().CollectRows == nil {
		return
	}
	// The transactions stay noted, so the next check or apply of the handler looks for their rows again.
	if err := provider.OfStep().CollectRows(ctx, s.Pool); err != nil && ctx.Err() == nil {
		s.Log.Warn("the rows that a repair has written are not noted yet", "replay", work.Execution, "error", err)
	}
}
