package send

import (
	"slices"
	"sync/atomic"
	"time"

	"reprise.dev/reprise/batch/internal/kinds"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/projection"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/write"
	"reprise.dev/reprise/ledger"
)

// Run is the replay or live consumer that effects are sent for, with its stop signals.
type Run struct {
	write.Target
	// Corrections maps each kind of correction or retraction to the kind that it corrects.
	Corrections map[string]string
	// Holder names the partition towards providers, which share their places fairly between holders.
	Holder string
	Live   bool
	// Simulation is the id of the approved simulation that binds this apply. It is empty if there is none.
	Simulation string
	// Checks makes a simulation also list the sent effects that no event wants.
	Checks bool
	// Retired has the kinds that a live consumer has sent before and has no rule for now. See [Sender.Retired].
	Retired []string
	Limits  replay.Limits
	// CreatedAt is the time at which the replay was queued. It is zero for a live consumer.
	CreatedAt time.Time
	Deadline  time.Time
	// Stopped is set when the replay is paused or cancelled, or another process takes its partition over.
	Stopped  *atomic.Bool
	Stopping <-chan struct{}
	// Queue takes the effects that have to wait. Without a queue, the checkpoint stays before the first of them.
	Queue *Queue

	// wasRedeployed is set if this host has other code or another configuration than the apply was queued with.
	wasRedeployed bool
	progress      chunkProgress
	// approvalBinding says whether the approved simulation still has its list of effects. It is read on first use.
	approvalBinding query.Binding
	// earlierKinds has the kinds of effect that earlier runs have met. The value is true if a run of this handler has
	// met the kind. The map is read on first use.
	earlierKinds map[string]bool
}

// Blocked says why a slice cannot continue. A slice that can continue has a nil pointer.
type Blocked struct {
	Why message.Message
	// Closed is set if calls are not possible for now: the provider is closed, it keeps putting an effect off, or
	// sending is stopped.
	Closed *replay.ClosedError
	// Limited says that the replay has reached its limit of effects, and ends.
	Limited bool
	// Follows says that all remaining effects wait behind other effects, whose runs report their own reasons.
	Follows bool
	// Stuck says that no remaining effect can be sent before a person has acted.
	Stuck bool
	// Rest is the time until the next try, if the provider has put off all remaining effects.
	Rest time.Duration
}

// Halted reports whether no new effect may start.
func (r *Run) Halted() bool { return r.isStopped() || time.Now().After(r.Deadline) }

func (r *Run) isStopped() bool {
	select {
	case <-r.Stopping:
		return true
	default:
		return r.Stopped.Load()
	}
}

// allKindNames returns the kinds of effect of the run's handler, including former names, corrections and retractions.
func (r *Run) allKindNames() []string {
	var names []string
	for _, kind := range kinds.Of(r.Handler, nil, r.Rules) {
		rule := r.Rules[kind]
		names = append(names, replay.KindNames(r.Rules, kind, rule.Correction, rule.Retraction)...)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// providerNames returns the providers that the run may call. The provider of a correction counts only if this run sends
// that correction.
func (r *Run) providerNames() []string {
	var names []string
	configuredCorrections := replay.Corrections(r.Rules)
	for _, kind := range r.allKindNames() {
		rule := r.Rules[kind]
		sendsKind := rule.Mode == replay.ModeApply && configuredCorrections[kind] == r.Corrections[kind]
		if sendsKind && !slices.Contains(names, rule.Provider) {
			names = append(names, rule.Provider)
		}
	}
	return names
}

// originalKey maps the key of a correction to the key of the effect that it corrects, and any other key to itself. The
// result always has the stored name of its kind, so that keys under a former name compare equal.
func (r *Run) originalKey(key string) string {
	eventID, kind, _ := ledger.SplitKey(key)
	if corrected := r.Corrections[kind]; corrected != "" {
		return ledger.PartKey(eventID, corrected, replay.Corrected(ledger.PartOf(key)))
	}
	return ledger.PartKey(eventID, replay.StoredKind(r.Rules, kind), ledger.PartOf(key))
}

// indexOfWanted returns the index of the event's effect that has the given key, or that the key corrects. It returns -1
// if the event wants no such effect.
func (r *Run) indexOfWanted(event *projection.Event, key string) int {
	return slices.IndexFunc(event.Effects, func(wanted replay.Wanted) bool {
		return r.originalKey(ledger.PartKey(event.ID, wanted.Kind, wanted.Part)) == r.originalKey(key)
	})
}
