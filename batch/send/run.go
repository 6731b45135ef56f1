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
)

// Run is the replay or live consumer that effects are sent for, with its stop signals.
type Run struct {
	write.Target
	Corrections map[string]string // maps kinds of correcting effect to the kinds that they correct
	Holder      string            // identifies the partition that holds places at a provider
	Live        bool
	Simulation  string   // whose approval binds the apply, or ""
	Checks      bool     // a simulation that also lists the sent effects that no event wants
	Retired     []string // of a live consumer: see [Sender.Retired]
	Limits      replay.Limits
	CreatedAt   time.Time // of a replay
	Deadline    time.Time
	Stopped     *atomic.Bool // the replay was paused, cancelled or taken over
	Stopping    <-chan struct{}
	Queue       *Queue // nil: an effect that waits holds the checkpoint

	redeployed  bool // this host has another configuration than the apply
	provisional provisional
	binding     query.Binding   // of its simulation; zero: not read yet
	counted     map[string]bool // kinds of earlier effects, and whether they are this handler's; nil: not read yet
}

// Blocked says why a slice cannot continue; nil if it can.
type Blocked struct {
	Why     message.Message
	Closed  *replay.ClosedError // a provider takes no calls
	Limited bool                // the limit of effects is reached: the replay ends
	Follows bool                // it waits for other work only, which reports its own reasons
	Stuck   bool                // all that is left needs a person
	Rest    time.Duration       // all that is left was put off, and none of it is due before this has passed
}

// Halted reports whether no new effect may start.
func (r *Run) Halted() bool { return r.stopped() || time.Now().After(r.Deadline) }

func (r *Run) stopped() bool {
	select {
	case <-r.Stopping:
		return true
	default:
		return r.Stopped.Load()
	}
}

// kinds returns the kinds of effect of the run's handler, under all their names and with their corrections.
func (r *Run) kinds() (all []string) {
	for _, kind := range kinds.Of(r.Handler, nil, r.Rules) {
		all = append(all, replay.KindNames(r.Rules, kind, r.Rules[kind].Correction, r.Rules[kind].Retraction)...)
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// providers returns the names of those that the run may call.
func (r *Run) providers() (names []string) {
	corrects := replay.Corrections(r.Rules)
	for _, kind := range r.kinds() {
		rule := r.Rules[kind]
		if rule.Mode == replay.ModeApply && corrects[kind] == r.Corrections[kind] &&
			!slices.Contains(names, rule.Provider) {
			names = append(names, rule.Provider)
		}
	}
	return names
}

// CountRuledOut counts the effects that the policy rules out, by kind.
func CountRuledOut(rules map[string]replay.Rule, chunk []projection.Event) map[string]replay.EffectCounters {
	counted := map[string]replay.EffectCounters{}
	for i := range chunk {
		for _, w := range chunk[i].Effects {
			rule, _ := replay.RuleOf(rules, w.Kind)
			if o := ruledOut(&rule, &chunk[i]); o != undecided {
				kind := counted[w.Kind]
				countOutcome(&kind, o)
				counted[w.Kind] = kind
			}
		}
	}
	return counted
}
