package send

import (
	"encoding/json"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/projection"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/ledger"
)

// task is one wanted effect of an event in the chunk.
type task struct {
	event   int // index in the chunk
	index   int // among the tasks, at the last plan
	effect  ledger.Effect
	rule    *replay.Rule // of its kind
	outcome outcome
	status  ledger.Status
	why     error // why it is barred
	permit  bool  // its attempt takes one from the limit

	dropped   message.Word    // why it must not leave any more
	discarded []string        // keys of the effects that it comes after, if it is dropped for them
	truth     json.RawMessage // its own content, while it repeats the one that a person released

	corrects *replay.Correction // nil: a wanted effect of the event itself
	orphans  *orphans           // nil: its event has none
	thread   *sentEffect        // that it corrects
	// It would be a retraction with a content, or a correction without one: the truth has changed since an attempt
	// whose content a restore has lost.
	misfit bool

	gate *gate // nil: it depends on no task, and none depends on it
	hold *hold // what it waits behind; nil: nothing

	looked, repeated, screened, followed, placed bool // steps of [Sender.read] that it has passed

	passive bool // read because others depend on it; neither sent nor counted
	putOff  bool // its last try was not sent
	tooOld  bool // it is refused for its age, without a call
	closed  bool // its provider takes no calls, or its kind is stopped

	blocked, earlierMissing, laterSent bool // see [replay.EffectCounters]
}

// mismatched reports whether the key was sent with another content than the current one; maybeMismatched, whether it
// may have been.
func (t *task) mismatched() bool { return t.status.Differs && t.status.Standing == ledger.AlreadyDone }

func (t *task) maybeMismatched() bool {
	return t.status.Differs && t.status.Standing != ledger.AlreadyDone
}

// ruledOut returns the outcome if the policy alone decides it, else undecided.
func ruledOut(rule *replay.Rule, p *projection.Event) outcome {
	switch {
	case rule.Mode != replay.ModeApply:
		return suppressed
	case p.RowMarked:
		return superseded
	case rule.When == replay.WhenWritten && (p.Fate == projection.Newer || p.Overtaken):
		return superseded
	}
	return undecided
}

// tasksOf lists the wanted effects that the policy allows, in archive order.
func tasksOf(execution string, rules map[string]replay.Rule, chunk []projection.Event) []task {
	if !replay.Sends(rules) {
		return nil
	}
	wanted := 0
	for i := range chunk {
		wanted += len(chunk[i].Effects)
	}
	tasks := make([]task, 0, wanted)
	ruleOf := map[string]*replay.Rule{}
	for i := range chunk {
		p := &chunk[i]
		for _, w := range p.Effects {
			rule := ruleOf[w.Kind]
			if rule == nil {
				r, _ := replay.RuleOf(rules, w.Kind)
				rule = &r
				ruleOf[w.Kind] = rule
			}
			if ruledOut(rule, p) == undecided {
				tasks = append(tasks, task{event: i, rule: rule, effect: ledger.Effect{
					EventID: p.ID, Kind: w.Kind, Part: w.Part, Execution: execution, Content: w.Content,
					Policy: rule.Policy,
				}})
			}
		}
	}
	return tasks
}
