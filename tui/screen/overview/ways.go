package overview

import (
	"slices"

	"github.com/charmbracelet/bubbles/key"

	"reprise.dev/reprise/batch/change"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/tui/layout"
	"reprise.dev/reprise/tui/text"
)

// wayOut is one way to end a finding.
type wayOut struct {
	conclusion, remedy text.Text
	key                string // "": the dashboard has no part in it
}

func (m *Model) changeWays(c change.Change) []wayOut {
	approveKey, decideKey := m.env.Keys.Approve.Help().Key, m.env.Keys.Cancel.Help().Key
	ways := []wayOut{{text.WayCodeWrong, text.WayDeploy, ""}}
	if c.Simulation != "" {
		ways = append(ways, wayOut{text.WayPastWrong, text.WayApprove, approveKey})
	}
	if c.Acceptable() {
		return append(ways, wayOut{text.WayMeant, text.WayAccept, decideKey})
	}
	return append(ways, wayOut{text.WayNoRepair, text.WayAcknowledge, decideKey})
}

func (m *Model) verdictWays(v replay.Verdict) []wayOut {
	if !v.Open() {
		return nil
	}
	approveKey, acknowledgeKey := m.env.Keys.Approve.Help().Key, m.env.Keys.Cancel.Help().Key
	var ways []wayOut
	if v.Doubted != "" {
		ways = append(ways, wayOut{text.WayCodeWrong, text.WayDeploy, ""})
	}
	if !v.Left.Unfinished {
		ways = append(ways, wayOut{text.WayRecordWrong, text.WayApprove, approveKey})
	}
	if canKeepRows(m.source, v) {
		ways = append(ways, wayOut{text.WayRowsRight, text.WayKeep, acknowledgeKey})
	}
	return append(ways, wayOut{text.WayNoRepair, text.WayAcknowledge, acknowledgeKey})
}

// wayLines draws a line for each way. It names only the keys that work, so a read-only dashboard shows none.
func (m *Model) wayLines(ways []wayOut, working []key.Binding) layout.Block {
	e := m.env
	var conclusions, keys int
	for i, way := range ways {
		works := slices.ContainsFunc(working, func(b key.Binding) bool { return b.Help().Key == way.key })
		if !works {
			ways[i].key = ""
		}
		conclusions, keys = max(conclusions, text.Width(e.S(way.conclusion))), max(keys, text.Width(ways[i].key))
	}
	lines := make(layout.Block, len(ways))
	for i, way := range ways {
		lines[i] = e.Theme.Text.Render(text.Pad(e.S(way.conclusion), conclusions)) + "  " +
			e.Theme.Key.Render(text.Pad(way.key, keys)) + " " + e.Theme.Bold.Render(e.S(way.remedy))
	}
	return lines
}
