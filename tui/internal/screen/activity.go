package screen

import (
	"time"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/facts"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/tui/internal/history"
	"reprise.dev/reprise/tui/internal/theme"
)

// HostSilent is the age of the last heartbeat from which a process is shown as silent; heartbeats come every five
// seconds.
const HostSilent = 20 * time.Second

// ActivityOf returns the symbol, name and style of what a replay does, what has come of it, or why it is partial.
func (e *Env) ActivityOf(r record.Replay, does record.Activity) (symbol, word string, style theme.Style) {
	t := e.Theme
	if does == record.Stalled && e.IsServedByPasses != nil && e.IsServedByPasses() && r.Abilities().RunsAnywhere {
		does = record.Waiting
	}
	if conclusion := r.Conclusion(); conclusion.Kind != "" {
		symbol, style = history.Mark(t, conclusion.Kind)
		return symbol, e.Conclusion(conclusion), style
	}
	r.State, _, _ = facts.OfEnd(r)
	switch does {
	case record.Stalled:
		return t.Warning, e.Activity(does), t.Warn
	case record.Waiting:
		return t.Queued, e.Activity(does), t.Info
	case record.Pausing:
		return t.Paused, e.Activity(does), t.Warn
	}
	if n := onlyPoison(r); r.State == record.Partial && n > 0 {
		return t.Partial, e.N(text.CountPoison, n), t.Text
	}
	return e.StateOf(r.State)
}

// onlyPoison returns the number of events that could not be processed, if they are the only reason why a replay is not
// done.
func onlyPoison(r record.Replay) int64 {
	if s := r.Summary; s != nil && len(s.Missing) == 1 {
		if _, only := message.PoisonOf(s.Missing[0], s.Events); only {
			return s.Poison
		}
	}
	return 0
}
