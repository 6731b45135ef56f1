// Package outcome gives each outcome of events and effects the same symbol and colour on every screen.
package outcome

import (
	"reprise.dev/reprise/batch/record/facts"
	"reprise.dev/reprise/tui/internal/theme"
)

// Look returns the symbol and the style of a count.
func Look(t *theme.Theme, count facts.Count) (symbol string, style theme.Style) {
	switch count.Outcome {
	case "applied", "written":
		return t.Done, t.Good
	case "uncertain":
		return t.Warning, t.Warn
	case "refused", "failures":
		return t.Failed, t.Bad
	case "reserved", "waiting":
		return t.Queued, t.Info
	case "suppressed":
		return t.Cancelled, t.Muted
	case "superseded", "other-type":
		return t.Dot, t.Muted
	case "differs":
		return t.Partial, t.Warn
	}
	return t.Dot, t.Text
}
