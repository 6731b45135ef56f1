package repair

import (
	"context"
	"slices"

	"charm.land/bubbles/v2/key"
	tea "charm.land/bubbletea/v2"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/batch/status/remedy"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/internal/component/toast"
	"reprise.dev/reprise/tui/internal/screen"
	"reprise.dev/reprise/tui/internal/screen/action"
)

// Actions are the commands that a repair needs of its screen's source.
type Actions interface {
	action.Controller
	action.Approver
	action.Commander
}

// binding is an action of a repair under its key.
type binding struct {
	command string
	key     key.Binding
	works   bool
}

func bindings(e *screen.Env, r status.Repair) []binding {
	k := e.Keys
	current := r.Current()
	isUnderWay := current.State == record.Running || current.State == record.Queued
	review := k.ToEffects
	review.SetHelp(review.Help().Key, e.S(bilingual.Text{"its review", "a revisão dele"}))
	decide := k.Revert
	decide.SetHelp(decide.Help().Key, e.S(bilingual.Text{"go on or undo", "seguir ou desfazer"}))
	return []binding{
		{"pause", k.Pause, isUnderWay},
		{"resume", k.Resume, current.State == record.Paused},
		{"cancel", k.Cancel, len(cancellable(r)) > 0},
		{"approve", k.Approve, action.CanApprove(current) && !r.HasEnded()},
		{"throttle", k.Throttle, action.CanThrottle(current)},
		{"undecided", review, slices.ContainsFunc(r.Steps, func(s status.RepairStep) bool { return s.Uncertain+s.Refused > 0 })},
		{"revert", decide, !isUnderWay},
	}
}

// Keys returns the keys of the actions that a repair allows now.
func Keys(e *screen.Env, r status.Repair) (keys []key.Binding) {
	for _, b := range bindings(e, r) {
		if b.works && b.key.Enabled() {
			keys = append(keys, b.key)
		}
	}
	return keys
}

// Press is [Act] for a key.
func Press(e *screen.Env, actions Actions, r status.Repair, pressed tea.KeyPressMsg) (cmd tea.Cmd, isAction bool) {
	for _, b := range bindings(e, r) {
		if key.Matches(pressed, b.key) {
			return Act(e, actions, r, b.command)
		}
	}
	return nil, false
}

// Act does a command to a repair as a whole, whichever of its inner replays that takes.
func Act(e *screen.Env, actions Actions, r status.Repair, command string) (cmd tea.Cmd, isAction bool) {
	all := bindings(e, r)
	at := slices.IndexFunc(all, func(b binding) bool { return b.command == command })
	current := r.Current()
	switch {
	case at < 0:
		return nil, false
	case command == "revert" && e.IsReadOnly:
		return action.Revert(e, actions, current), true
	case !all[at].works:
		said := bilingual.Text{"Not now. Repair %s: %s.", "Agora não. Reparo %s: %s."}
		return e.Tell(toast.Warn, said, text.Clean(r.Name), e.RepairState(r.State)), true
	case command == "revert":
		about := e.S(bilingual.Text{"Repair %s: %s.", "Reparo %s: %s."}, text.Clean(r.Name), e.RepairState(r.State))
		return action.Decide(e, actions, about, remedy.OfRepairFile(r.Name, false)), true
	case command == "pause":
		return action.Pause(e, actions, current), true
	case command == "resume":
		return action.Resume(e, actions, current), true
	case command == "cancel":
		return action.Cancel(e, wholeRepair{actions, cancellable(r)}, cancellable(r)[0]), true
	case command == "approve":
		return action.Approve(e, actions, current, ""), true
	case command == "throttle":
		return action.Throttle(e, actions, current), true
	}
	// The keys of a repair's effects begin with its name.
	return screen.Send(screen.Go{Screen: screen.Review, Command: "search " + r.Name + "/"}), true
}

// cancellable returns the inner replays that have work left, newest first.
func cancellable(r status.Repair) []record.Replay {
	if r.HasEnded() {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(r.Replays), func(inner record.Replay) bool {
		return inner.State == record.Done || inner.State == record.Cancelled ||
			text.NothingOwed(inner) != (bilingual.Text{})
	})
}

// wholeRepair cancels every inner replay, since a canary and the rest may both be unfinished.
type wholeRepair struct {
	action.Controller
	inner []record.Replay
}

func (w wholeRepair) Cancel(ctx context.Context, _ string) error {
	for _, inner := range w.inner {
		if err := w.Controller.Cancel(ctx, inner.ID); err != nil {
			return err
		}
	}
	return nil
}
