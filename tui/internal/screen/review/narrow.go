package review

import (
	tea "charm.land/bubbletea/v2"

	"reprise.dev/reprise/tui/internal/screen"
)

func (m *Model) Filters() map[string]string {
	return screen.Set(map[string]string{
		"kind": m.by.kind, "reason": m.by.reason, "run": m.by.run, "text": m.by.text,
	})
}

func (m *Model) Narrow(f map[string]string) tea.Cmd {
	m.narrow(filters{kind: f["kind"], reason: f["reason"], run: f["run"], text: f["text"]})
	return nil
}
