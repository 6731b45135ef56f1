// Package history shows what has come of nights, deploys and applies, in the same way on each screen.
package history

import (
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/tui/theme"
)

// Mark returns the symbol and the style of a conclusion. Conclusions that mean something else to a reader differ in
// their symbols too, so that no colour is needed.
func Mark(t *theme.Theme, kind replay.ConclusionKind) (string, theme.Style) {
	switch kind {
	case replay.ConclusionClean, replay.ConclusionSettled:
		return t.Done, t.Good
	case replay.ConclusionOpen:
		return t.Warning, t.Warn
	case replay.ConclusionRepaired:
		return t.Mark, t.Info
	case replay.ConclusionAccepted:
		return "=", t.Info
	case replay.ConclusionReverted, replay.ConclusionReverting:
		return t.Left, t.Warn
	case replay.ConclusionPutOff:
		return t.Queued, t.Warn
	case replay.ConclusionReplaced:
		return t.Right, t.Muted
	case replay.ConclusionLagging:
		return t.Partial, t.Text
	case replay.ConclusionUnjudged:
	}
	return "?", t.Warn
}

// Name returns what a person calls a replay: its id, or the repair file that it works for.
func Name(p *text.Printer, r replay.Replay) string {
	if r.Scope.IsOfRepairFile() {
		return p.S(text.HistoryRepair, text.Clean(r.Handler))
	}
	return text.Clean(r.ID)
}
