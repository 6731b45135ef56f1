package effects

import (
	"encoding/json"
	"slices"
	"strings"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/internal/component/table"
	"reprise.dev/reprise/tui/internal/detail"
	"reprise.dev/reprise/tui/internal/layout"
	"reprise.dev/reprise/tui/internal/screen"
)

// outcomes are the names of the outcomes.
var outcomes = map[string]bilingual.Text{
	"refused": text.EffectRefused, "uncertain": text.EffectUncertain, "reserved": text.EffectReserved,
	"applied": text.EffectApplied, "registered": text.EffectRegistered, "suppressed": text.EffectSuppressed,
	"superseded": text.EffectSuperseded, "waiting": text.EffectWaiting, "owed": {"owed", "devidos"},
}

func (m *Model) simulated() bool { return m.of != nil && m.of.Value.Replay.Mode == record.Simulate }

func (m *Model) name(outcome string) bilingual.Text {
	if outcome == "applied" && m.simulated() {
		return text.EffectWouldApply
	}
	return outcomes[outcome]
}

// total returns the number of effects from the replay's counts; 0 if the list is filtered further.
func (m *Model) total() query.Count {
	if m.of == nil || m.by.Reason+m.by.Text != "" {
		return query.Count{}
	}
	counted := m.of.Value.Total.Effects
	if s := m.of.Value.Replay.Summary; s != nil {
		counted = s.Effects
	}
	var c record.EffectCounters
	for kind, some := range counted {
		if m.by.Kind == "" || m.by.Kind == kind {
			c = c.Plus(some)
		}
	}
	return query.Count{Rows: map[string]int64{
		"refused": c.Refused, "applied": c.Applied, "registered": c.Registered, "suppressed": c.Suppressed, "superseded": c.Superseded,
		"waiting": c.Waiting,
	}[m.by.Outcome]}
}

type rows struct{ *Model }

func (r rows) Len() int        { return len(r.list.Rows()) }
func (r rows) ID(i int) string { return r.list.Rows()[i].Key }

func (r rows) Row(i int) table.Row {
	e, effect := r.env, r.list.Rows()[i]
	t := e.Theme
	reason, _ := e.Reason(string(effect.Reason))
	why, age := table.Cell{Text: reason, Style: t.Warn}, text.None
	if slices.Contains(query.OfReplay, r.by.Outcome) {
		why = table.Cell{Text: string(effect.Content), Style: t.Muted}
	}
	if !effect.At.IsZero() {
		age = e.Ago(effect.At)
	}
	event, kind, _ := ledger.SplitKey(effect.Key)
	cells := []table.Cell{
		{Text: event, Style: t.Text},
		{Text: strings.TrimPrefix(effect.Key, event+":"), Style: t.Text},
		{Text: effect.Order, Style: t.Text},
		why,
		{Text: age, Style: t.Muted},
		{Text: e.Run(effect.Execution), Style: t.Muted},
	}
	if r.by.Kind != "" { // the part distinguishes the rows
		cells[0].Text += strings.TrimPrefix(effect.Key, event+":"+kind)
		cells = slices.Delete(cells, 1, 2)
	}
	return table.Row{Cells: cells}
}

// View draws the list, and below it the selected effect.
func (m *Model) View(w, h int) layout.Block {
	if m.pane.Open {
		return m.detail(w, h)
	}
	e := m.env
	out := layout.Block{
		m.choice(w),
		e.Section(m.title(), screen.Place(e, m.table.Index(), rows{m}.Len(), m.total(), m.list), w),
	}
	if !m.list.Loaded() {
		said := e.Indented(e.S(text.Loading), e.Theme.Muted, w)
		if err := m.list.Poller().Health().Err; err != nil { // the banner only has room for the beginning
			said = e.Indented(e.Error(err), e.Theme.Warn, w)
		}
		return layout.Fit(append(append(out, ""), said...), w, h)
	}
	m.table.Empty = e.Nothing(text.EffectsEmpty, m.by.Kind+m.by.Reason+m.by.Text+m.by.Execution != "")
	return detail.Below(out, &m.table, rows{m}, m.detail, w, h)
}

// choice shows the outcomes, the selected one highlighted. The first ones give way if it would not be visible.
func (m *Model) choice(w int) string {
	t := m.env.Theme
	var names []string
	for _, o := range m.outcomes() {
		if o != m.by.Outcome {
			names = append(names, t.Muted.Render(" "+m.env.S(m.name(o))+" "))
			continue
		}
		names = append(names, t.Bold.Render("["+m.env.S(m.name(o))+"]"))
		for len(names) > 1 && text.Width(strings.Join(names, "")) >= w {
			names = names[1:]
		}
	}
	return strings.Join(names, "")
}

func (m *Model) title() string {
	e := m.env
	title := e.S(text.SectionEffects)
	reason, _ := e.Reason(m.by.Reason)
	for _, s := range []string{e.Run(m.by.Execution), m.by.Kind, reason, m.by.Text} {
		if s != "" {
			title += " /" + text.Clean(s)
		}
	}
	return title
}

// detail shows the selected effect: reason, content and log.
func (m *Model) detail(w, h int) layout.Block {
	e := m.env
	t := e.Theme
	effect, ok := m.selected()
	if !ok {
		return layout.Fit(nil, w, h)
	}
	out := layout.Block{e.FocusedSection(screen.Quote(effect.Key), e.Bytes(len(effect.Content)), w, m.pane.Open)}
	reason, means := e.Reason(string(effect.Reason))
	if m.by.Outcome == "refused" && effect.Reason != message.Withdrawn {
		means = e.S(text.EffectRefusedMeans)
	}
	if means != "" {
		reason += ": " + means
	}
	changed := ""
	if !effect.At.IsZero() {
		changed = e.Time(effect.At)
	}
	lines := e.Facts().
		Add(text.ColReason, reason, t.Warn).
		Add(text.ColBehind, e.Message(effect.Wait.For())).
		Add(text.ColOrder, text.Clean(effect.Order)).
		Add(text.ColRun, text.Clean(e.Run(effect.Execution))).
		Add(text.LabelChanged, changed).Block(w - 1)
	for _, warning := range e.Warnings(effect.Key, effect.Order) {
		lines = append(lines, e.Paragraph(t.Warning+" "+warning, t.Warn, w-1)...)
	}
	if effect.Wait == nil { // else it has no content yet
		lines = append(lines, e.JSON(effect.Content, w-1)...)
	}
	if m.by.Outcome != "refused" { // the log has that of a refusal
		lines = append(lines, m.answer(effect.Answer, w-1)...)
	}
	if m.log.Value.key == effect.Key && len(m.log.Value.occurrences) > 0 {
		lines = append(lines, e.Section(e.S(text.SectionOccurrences), "", w-1))
		lines = append(lines, e.Occurrences(m.log.Value.occurrences, w-1)...)
	}
	return m.pane.View(e, out, effect.Key, lines, w, h)
}

var receiptBy = bilingual.Text{"Receipt recorded by %s", "Recibo registrado por %s"}

// answer shows what the provider answered, and apart from that a receipt that a person recorded.
func (m *Model) answer(stored json.RawMessage, w int) (out layout.Block) {
	e := m.env
	var recorded struct {
		Receipt  json.RawMessage `json:"recibo_informado"`
		Reviewer string          `json:"revisor"`
		Answer   json.RawMessage `json:"resposta"`
	}
	if json.Unmarshal(stored, &recorded) == nil && recorded.Receipt != nil {
		out = append(out, e.Section(e.S(receiptBy, text.Clean(recorded.Reviewer)), "", w))
		out, stored = append(out, e.JSON(recorded.Receipt, w)...), recorded.Answer
	}
	if len(stored) == 0 || string(stored) == "null" {
		return out
	}
	return append(append(out, e.Section(e.S(text.SectionLookUps), "", w)), e.JSON(stored, w)...)
}
