package review

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"charm.land/bubbles/v2/key"
	tea "charm.land/bubbletea/v2"

	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/internal/component/table"
	"reprise.dev/reprise/tui/internal/layout"
	"reprise.dev/reprise/tui/internal/screen"
)

// groups is the queue grouped by kind, reason, the provider's answer and the tenant. Opening a group filters the queue.
type groups struct {
	*Model
	table table.Table
	shown bool
	into  bool // a group is open: back returns here
}

func newGroups(m *Model) *groups {
	e := m.env
	return &groups{Model: m, table: e.Table("review", table.Order{},
		table.Column{Title: e.S(text.ColReason), Width: 16, Grow: 2, Max: 40, By: "reason"},
		table.Column{Title: e.S(text.ColKind), Width: 14, Grow: 2, Max: 40, By: "kind"},
		table.Column{Title: e.S(bilingual.Text{"ANSWER", "RESPOSTA"}), Width: 14, Grow: 3, Max: 80},
		table.Column{Title: e.S(text.ColEffects), Width: 9, Right: true, Grow: 1, Max: 14, By: "effects"},
		table.Column{Title: e.S(text.ColOldest), Width: 12, Right: true, Keep: 1, By: "oldest"},
	)}
}

func (g *groups) Len() int { return len(g.counts.Value) }

// sorted returns the groups in the table's order.
func (g *groups) sorted() []ledger.UncertainCount {
	all := slices.Clone(g.counts.Value)
	if compare := groupOrders.In(g.table.Order); compare != nil {
		slices.SortStableFunc(all, compare)
	} else if slices.ContainsFunc(all, func(c ledger.UncertainCount) bool { return c.Tenant != "" }) {
		slices.SortStableFunc(all, func(a, b ledger.UncertainCount) int { return cmp.Compare(b.Effects, a.Effects) })
	}
	return all
}

var groupOrders = screen.Orders[ledger.UncertainCount]{
	"reason":  screen.By(func(c ledger.UncertainCount) string { return c.Reason }),
	"kind":    screen.By(func(c ledger.UncertainCount) string { return c.Kind }),
	"effects": screen.By(func(c ledger.UncertainCount) int64 { return c.Effects }),
	"oldest":  screen.ByAge(func(c ledger.UncertainCount) time.Time { return c.Oldest }),
}

func (g *groups) ID(i int) string {
	c := g.sorted()[i]
	return fmt.Sprintln(c.Kind, c.Reason, c.IsRefused, c.Answer, c.Tenant)
}

// show opens or closes the groups. Their counts are others than the list's, so those of the list must not stand in.
func (g *groups) show(isShown bool) {
	g.shown = isShown
	if isShown {
		g.counts.Value = nil
	}
	g.count()
}

func (g *groups) Row(i int) table.Row {
	e, c := g.env, g.sorted()[i]
	t := e.Theme
	answer := describeCause(e, c.Answer)
	if c.Tenant != "" {
		answer = strings.TrimSuffix(e.S(bilingual.Text{"tenant", "inquilino"})+" "+text.Clean(c.Tenant)+": "+answer, ": ")
	}
	return table.Row{Cells: []table.Cell{
		{Text: shortReason(e, knownReason(c.Reason, c.Answer), c.IsRefused), Style: t.Warn},
		{Text: c.Kind, Style: t.Text},
		{Text: answer, Style: t.Text},
		{Text: e.Int(c.Effects), Style: t.Bold},
		{Text: e.Ago(c.Oldest), Style: t.Muted},
	}}
}

func (g *groups) key(msg tea.KeyPressMsg) tea.Cmd {
	k := g.env.Keys
	if key.Matches(msg, k.Open) && g.table.Index() < g.Len() {
		g.unfold(g.sorted()[g.table.Index()])
		return nil
	}
	screen.Scroll(k, msg, &g.table, g, screen.Whole{}, g.env.Local())
	return nil
}

func (g *groups) unfold(c ledger.UncertainCount) {
	by := g.by
	by.kind, by.reason = c.Kind, c.Reason
	by.group = groupOfAnswer{set: ledger.OnlyUncertain, answer: c.Answer, tenant: c.Tenant, isOpen: true}
	if c.IsRefused {
		by.group.set = ledger.OnlyRefused
	}
	g.shown, g.into = false, true
	g.narrow(by)
}

// back returns to the groups, or closes them.
func (g *groups) back() bool {
	switch {
	case g.shown:
		g.show(false)
	case g.into:
		by := g.by
		by.kind, by.reason, by.group = "", "", groupOfAnswer{}
		g.narrow(by)
		g.into = false
		g.show(true)
	default:
		return false
	}
	return true
}

func (g *groups) view(w, h int) layout.Block {
	e := g.env
	out := layout.Block{e.Section(e.S(text.ReviewTitle)+g.by.words(e), screen.Place(e, g.table.Index(), g.Len(),
		query.Count{}, screen.Whole{}), w)}
	out = append(out, g.tally(g.narrowed(), w)...)
	g.table.Empty = e.Nothing(text.ReviewEmpty, !g.by.none())
	if len(g.Model.shown) > 0 {
		g.table.Empty = e.S(text.Loading)
	}
	return layout.Fit(append(out, g.table.View(g, w, max(h-len(out), 2), true)...), w, h)
}
