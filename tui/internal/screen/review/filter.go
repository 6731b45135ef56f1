package review

import (
	"context"
	"slices"
	"strings"

	tea "charm.land/bubbletea/v2"

	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/internal/component/table"
	"reprise.dev/reprise/tui/internal/screen"
)

// filters of the queue; "" matches all.
type filters struct {
	kind, reason, run, text string
	// group is set while one of the groups is open.
	group groupOfAnswer
}

// groupOfAnswer is what a group has in common beside its kind and its reason.
type groupOfAnswer struct {
	set            ledger.QueueSet
	answer, tenant string
	isOpen         bool
}

func (f filters) none() bool { return f == filters{} }

// words describes the filters for the title.
func (f filters) words(e *screen.Env) string {
	out := ""
	reason, _ := e.Reason(f.reason)
	for _, s := range []string{
		text.Clean(f.kind), reason, describeCause(e, f.group.answer), text.Clean(f.group.tenant),
		text.Clean(e.Run(f.run)),
		text.Clean(f.text),
	} {
		if s != "" {
			out += " /" + s
		}
	}
	return out
}

func (m *Model) query() ledger.UncertainQuery {
	q := ledger.UncertainQuery{
		Kind: m.by.kind, Reason: m.by.reason, Execution: m.by.run, Search: query.SearchTerms(m.by.text),
		Set: ledger.UncertainAndRefused,
	}
	if group := m.by.group; group.isOpen {
		q.Set, q.Answer = group.set, &group.answer
		q.Tenants = []string{group.tenant}
	}
	return q
}

// count counts the filtered effects, and the other kinds and reasons, which can be selected next.
func (m *Model) count() {
	source, q := m.source, m.query()
	// Only the groups show the answers, which cost a reading for each effect.
	q.Kind, q.Reason, q.CountsAnswers = "", "", m.groups.shown
	m.counts.Ask(func(ctx context.Context) ([]ledger.UncertainCount, error) { return source.UncertainCounts(ctx, q) })
}

// narrow sets the filters and reads the queue from its start. The marks stay, so that rows can be collected by
// several searches. The dialog that decides them lists them all.
func (m *Model) narrow(by filters) {
	if leavesGroup := by.group == m.by.group && (by.kind != m.by.kind || by.reason != m.by.reason); leavesGroup {
		by.group = groupOfAnswer{}
	}
	m.by = by
	m.requery()
	m.count()
}

// requery reads the queue from its start.
func (m *Model) requery() {
	m.departed = map[string]item{}
	m.requeried = true
	m.table.Jump(table.First)
	m.list.Ask(m.fetch())
}

func (m *Model) Filter() string { return m.by.text }

// Searched says where it is looked for.
func (m *Model) Searched() bilingual.Text { return text.SearchedReview }

// SetFilter shows the effects that have some terms.
func (m *Model) SetFilter(s string) tea.Cmd {
	by := m.by
	by.text = s
	m.narrow(by)
	return nil
}

// nextKind filters by the next kind of effect in the queue, then shows all.
func (m *Model) nextKind() {
	by := m.by
	by.kind = next(by.kind, m.counted(func(c ledger.UncertainCount) (string, bool) { return c.Kind, true }))
	by.reason = ""
	m.narrow(by)
}

// nextReason filters by the next reason in the queue, then shows all.
func (m *Model) nextReason() {
	by := m.by
	by.reason = next(by.reason, m.counted(func(c ledger.UncertainCount) (string, bool) {
		return c.Reason, by.kind == "" || c.Kind == by.kind
	}))
	m.narrow(by)
}

// onlyRun filters by the replay of the selected row, or shows all.
func (m *Model) onlyRun() {
	by := m.by
	if by.run != "" {
		by.run = ""
	} else if it, ok := m.Selected(); ok {
		by.run = it.Execution
	}
	m.narrow(by)
}

// counted returns the distinct values of a field in the counts, sorted.
func (m *Model) counted(of func(ledger.UncertainCount) (string, bool)) []string {
	var out []string
	for _, c := range m.counts.Value {
		if s, ok := of(c); ok {
			out = append(out, s)
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// next returns the value after one: the first after "", and "" after the last.
func next(value string, all []string) string {
	i := slices.Index(all, value) + 1
	if value != "" && i == 0 || i == len(all) {
		return ""
	}
	return all[i]
}

// reasonNamed returns the reason with this name or code; an unknown one is returned unchanged.
func (m *Model) reasonNamed(s string) string {
	for _, c := range m.counts.Value {
		if name, _ := m.env.Reason(c.Reason); strings.EqualFold(name, s) {
			return c.Reason
		}
	}
	return s
}

// Named returns the kinds or reasons in the queue, for completion.
func (m *Model) Named(what string) []string {
	return m.counted(func(c ledger.UncertainCount) (string, bool) {
		if what == "kind" {
			return c.Kind, true
		}
		name, _ := m.env.Reason(c.Reason)
		return name, true
	})
}
