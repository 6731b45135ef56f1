package send

import (
	"slices"
	"sync/atomic"
	"time"

	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/kinds"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/rows/write"
	"reprise.dev/reprise/ledger"
)

// Run is the replay or live consumer that effects are sent for, with its stop signals.
type Run struct {
	write.Target
	// Corrections maps each kind of correction or retraction to the kind that it corrects.
	Corrections map[string]string
	// Holder identifies the caller, such as a partition, in [Provider.Acquire]. Each provider divides its concurrent
	// calls fairly among the holders.
	Holder string
	Live   bool
	// Simulation is the id of the approved simulation, or empty if there is none. The apply compares its effects with
	// that simulation before it sends them.
	Simulation string
	// Checks makes a simulation also list the sent effects that no event wants.
	Checks bool
	// Retired has the kinds of effect that a live consumer used to send, and that no longer have a rule. See
	// [Sender.Retired].
	Retired []string
	Limits  record.Limits
	// CreatedAt is the time at which the replay was queued. It is zero for a live consumer.
	CreatedAt time.Time
	Deadline  time.Time
	// Stopped is set when the replay is paused or cancelled, or another process takes its partition over.
	Stopped  *atomic.Bool
	Stopping <-chan struct{}
	// Queue takes the effects that have to wait. If Queue is nil, the checkpoint stops before the first effect that has
	// to wait.
	Queue *Queue

	// wasRedeployed is set if this host has other code or another configuration than the apply was queued with.
	wasRedeployed bool
	progress      chunkProgress
	// earlierKinds has the kinds of effect that appear in the counters of earlier runs. The ledger may have orphans
	// under those kinds. A kind maps to true if a run of this handler counted it, and to false if only runs of other
	// handlers did. The map is loaded on first use.
	earlierKinds map[string]bool
}

// Blocked says why a slice cannot continue. A nil *Blocked means that the slice can continue.
type Blocked struct {
	Why message.Message
	// Closed is set if calls are not possible for now: the provider is closed, it keeps putting an effect off, or
	// sending is stopped.
	Closed *record.ClosedError
	// Limited says that the replay has reached its limit of effects, and ends.
	Limited bool
	// Follows says that this partition is only waiting for another run or partition. For example, its remaining effects
	// may wait for blockers that another run has yet to send. That other run then reports the real cause of the delay.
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

// allKindNames returns the handler's effect kinds. The list includes their corrections and retractions, and the former
// names of renamed kinds.
func (r *Run) allKindNames() []string {
	var names []string
	for _, kind := range kinds.Of(r.Handler, nil, r.Rules) {
		rule := r.Rules[kind]
		names = append(names, record.KindNames(r.Rules, kind, rule.Correction, rule.Retraction)...)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// providerNames returns the providers that the run may call. It includes a correction's provider only if this run sends
// that correction.
func (r *Run) providerNames() []string {
	var names []string
	configuredCorrections := record.Corrections(r.Rules)
	for _, kind := range r.allKindNames() {
		rule := r.Rules[kind]
		sendsKind := rule.Mode == record.ModeApply && configuredCorrections[kind] == r.Corrections[kind]
		if sendsKind && !slices.Contains(names, rule.Provider) {
			names = append(names, rule.Provider)
		}
	}
	return names
}

// originalKey maps a correction's key to the key of the corrected effect. Any other key keeps referring to the same
// effect.
//
// If a kind was renamed, the result always uses the kind's original name. Keys from before and after the rename
// therefore compare equal.
func (r *Run) originalKey(key string) string {
	eventID, kind, _ := ledger.SplitKey(key)
	if corrected := r.Corrections[kind]; corrected != "" {
		return ledger.PartKey(eventID, corrected, record.Corrected(ledger.PartOf(key)))
	}
	return ledger.PartKey(eventID, record.StoredKind(r.Rules, kind), ledger.PartOf(key))
}

// indexOfWanted looks up an effect's key in event.Effects, and returns the index. If the key belongs to a correction,
// it looks up the original effect instead. It returns -1 if the event wants no such effect.
func (r *Run) indexOfWanted(event *projection.Event, key string) int {
	return slices.IndexFunc(event.Effects, func(wanted replay.Wanted) bool {
		return r.originalKey(ledger.PartKey(event.ID, wanted.Kind, wanted.Part)) == r.originalKey(key)
	})
}
