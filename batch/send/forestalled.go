package send

import (
	"context"
	"slices"
	"strconv"
	"sync"
	"time"

	"reprise.dev/reprise/batch/events/archive"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/slips"
	"reprise.dev/reprise/batch/send/forestalled"
	"reprise.dev/reprise/batch/send/hold"
)

// sharedProvider is a [Provider] that a handler and a repair file may both use.
type sharedProvider interface {
	Destinations() []string
	HostDigest() string
	OfStep() *slips.Step
}

// sampledContents is how many wanted effects of a kind help to tell which values most of them share.
const sampledContents = 200

// runNotes is what a sender has told the ledger for one run, and what it has learnt there.
type runNotes struct {
	sync.Mutex
	// samples has wanted effects of each kind whose destination a repair file has used. It is nil until the ledger
	// knows the destinations.
	samples map[string]*forestalled.Contents

	consumers       hold.Consumers
	consumersReadAt time.Time
	// renamings is nil until its first use.
	renamings []archive.Renaming
}

// destinationNotes has those of the latest runs.
type destinationNotes struct {
	lock  sync.Mutex
	byRun map[string]*runNotes
}

func (d *destinationNotes) of(run *Run) *runNotes {
	const mostRuns = 100
	d.lock.Lock()
	defer d.lock.Unlock()
	name := run.Execution + " " + strconv.FormatInt(run.CreatedAt.UnixMicro(), 10)
	if d.byRun[name] == nil {
		if d.byRun == nil || len(d.byRun) >= mostRuns {
			d.byRun = map[string]*runNotes{}
		}
		d.byRun[name] = &runNotes{}
	}
	return d.byRun[name]
}

// noteDestinations tells the ledger where this host's kinds go, once for each run. If a repair file has sent something
// there, the ledger also gets the first contents of the run, because it may have no earlier effect to go by.
func (s *Sender) noteDestinations(ctx context.Context, work *chunkWork) error {
	if len(work.tasks) == 0 {
		return nil
	}
	notes := s.destinationNotes.of(work.Run)
	notes.Lock()
	defer notes.Unlock()
	if notes.samples == nil {
		sharedKinds, err := forestalled.NoteDestinations(ctx, s.Pool, s.destinationsByKind())
		if err == nil {
			err = forestalled.NoteHosts(ctx, s.Pool, s.hostsByDestination())
		}
		if err != nil {
			return err
		}
		notes.samples = map[string]*forestalled.Contents{}
		for _, kind := range sharedKinds {
			notes.samples[kind] = &forestalled.Contents{}
		}
	}
	for kind, sample := range notes.samples {
		before := len(sample.Keys)
		for i := 0; i < len(work.tasks) && len(sample.Keys) < sampledContents; i++ {
			if effect := work.tasks[i].effect; effect.Kind == kind && effect.Content != nil &&
				effect.Validate() == nil {
				sample.Add(work.eventOf(&work.tasks[i]).Order, effect.Content)
			}
		}
		if len(sample.Keys) == before {
			continue
		}
		if err := forestalled.NoteCommonValues(ctx, s.Pool, kind, *sample); err != nil {
			return err
		}
	}
	return nil
}

func (s *Sender) destinationsByKind() map[string][]string {
	byKind := map[string][]string{}
	for kind, rule := range s.Rules {
		provider, isShared := s.Providers[rule.Provider].(sharedProvider)
		if isShared && !rule.IsStep && rule.StoredAs == "" {
			byKind[kind] = provider.Destinations()
		}
	}
	return byKind
}

// hostsByDestination has those of handlers' kinds and of steps alike.
func (s *Sender) hostsByDestination() map[string]string {
	hosts := map[string]string{}
	for _, rule := range s.Rules {
		if provider, isShared := s.Providers[rule.Provider].(sharedProvider); isShared && provider.HostDigest() != "" {
			for _, destination := range provider.Destinations() {
				hosts[destination] = provider.HostDigest()
			}
		}
	}
	return hosts
}

// noteAndDispatch lets no step leave before the ledger knows its addresses, so that a crash loses none.
func (s *Sender) noteAndDispatch(ctx context.Context, work *chunkWork, ready []*effectTask) error {
	if err := s.noteRequests(ctx, work); err != nil {
		return err
	}
	return s.dispatch(ctx, work, ready)
}

// noteRequests records the addresses and ids of the chunk's unsent steps. The ready ones would not do, because a
// follower becomes ready during the calls.
func (s *Sender) noteRequests(ctx context.Context, work *chunkWork) error {
	byProvider := map[string][]*effectTask{}
	for i := range work.tasks {
		if task := &work.tasks[i]; task.rule.IsStep && task.outcome == outcomeUnsent {
			byProvider[task.rule.Provider] = append(byProvider[task.rule.Provider], task)
		}
	}
	for name, tasks := range byProvider {
		provider, isShared := s.Providers[name].(sharedProvider)
		if !isShared {
			continue
		}
		for _, destination := range provider.Destinations() {
			var steps forestalled.Contents
			for _, task := range tasks {
				steps.Add(task.effect.Key(), task.effect.Content)
			}
			if err := forestalled.NoteRequests(ctx, s.Pool, destination, work.CreatedAt, steps); err != nil {
				return err
			}
		}
	}
	return nil
}

// collectWrittenRows has the rows noted that the chunk's statements have written in handlers' tables.
func (s *Sender) collectWrittenRows(ctx context.Context, work *chunkWork) {
	hasRun := func(task effectTask) bool {
		return task.outcome == outcomeApplied && s.statementOf(task.rule.Provider) != nil
	}
	if work.Mode != record.Apply || len(work.tasks) == 0 || !work.tasks[0].rule.IsStep {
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
