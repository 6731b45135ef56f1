// Package history shows what has come of nights, deploys and applies, in the same way on each screen.
package history

import (
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/tui/internal/theme"
)

// Mark returns the symbol and the style of a conclusion. Conclusions that mean something else to a reader differ in
// their symbols too, so that no colour is needed.
func Mark(t *theme.Theme, kind record.ConclusionKind) (string, theme.Style) {
	switch kind {
	case record.ConclusionClean:
		return t.Done, t.Good
	case record.ConclusionOpen, record.ConclusionUndecided:
		return t.Warning, t.Warn
	case record.ConclusionRepaired, record.ConclusionSettled, record.ConclusionGone:
		return t.Mark, t.Info
	case record.ConclusionAccepted:
		return "=", t.Info
	case record.ConclusionReverted, record.ConclusionReverting:
		return t.Left, t.Warn
	case record.ConclusionPutOff:
		return t.Queued, t.Warn
	case record.ConclusionReplaced:
		return t.Right, t.Muted
	case record.ConclusionLagging:
		return t.Partial, t.Text
	case record.ConclusionUnjudged:
	}
	return "?", t.Warn
}

// Name returns what a person calls a replay: its id, or the repair file that it works for.
func Name(p *text.Printer, r record.Replay) string {
	if !r.Abilities().StandsAlone {
		return p.S(text.HistoryRepair, text.Clean(r.Handler))
	}
	return text.Clean(r.ID)
}
