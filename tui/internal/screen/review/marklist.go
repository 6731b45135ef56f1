package review

import (
	"cmp"
	"context"
	"strings"
	"sync/atomic"

	tea "charm.land/bubbletea/v2"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record/facts"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/internal/layout"
	"reprise.dev/reprise/tui/internal/screen"
)

// Marked rows may lie outside the screen. So the dialog that decides them says which they are, and what is at stake.

// mostListedMarks bounds the work for each frame. Nobody reads a longer list, and the sums still cover all rows.
const mostListedMarks = 200

// listMarks has a line for each marked row, with its key, recipient and amount.
func (m *Model) listMarks(all []mark, width int) (lines layout.Block) {
	for _, row := range all[:min(len(all), mostListedMarks)] {
		about := m.about.Value[row.Key]
		recipient := cmp.Or(strings.Join(stakeOf(row.Told).addresses, ", "), about.Order, row.Order)
		said := strings.Join([]string{row.Key, recipient, m.amountIn(about.Measure, row.Told)}, "  ")
		// A line is wrapped, because a truncated amount would be wrong.
		lines = append(lines, m.env.Paragraph(text.CleanLine(said), m.env.Theme.Text, width)...)
	}
	if unlisted := len(all) - mostListedMarks; unlisted > 0 {
		more := m.env.S(andMore, m.env.Int(int64(unlisted)))
		lines = append(lines, m.env.Theme.Muted.Render(more))
	}
	return lines
}

var andMore = bilingual.Text{"and %s more", "e mais %s"}

// sumsOfMarks adds up the numbers in the contents of the marked rows.
func (m *Model) sumsOfMarks(all []mark) string {
	var sums facts.Sums
	var longContents int64
	for _, row := range all {
		if row.Told == nil {
			longContents++
		}
		sums.Add(row.Told)
	}
	said := m.env.SumsByCurrency(sums)
	switch {
	case said == "":
		return ""
	case longContents > 0:
		return m.env.S(bilingual.Text{"In all: %s, without %s long {content|contents}", "No total: %s, sem %s {conteúdo longo|conteúdos longos}"},
			said, m.env.Int(longContents))
	}
	return m.env.S(bilingual.Text{"In all: %s", "No total: %s"}, said)
}

// warningsOfMarks has what the dialog of one of these rows would have warned of.
func (m *Model) warningsOfMarks(verdict ledger.Verdict, all []mark, counts *countsOfMarks) (warnings []string) {
	e := m.env
	var elsewhere, unwanted, lostWrites int64
	if verdict != ledger.Resend {
		lostWrites = counts.lostWrites.Load()
	}
	for _, row := range all {
		if row.Under != m.by && !m.by.none() {
			elsewhere++
		}
		if verdict == ledger.Resend && text.Unwanted(message.Word(row.Reason)) != (bilingual.Text{}) {
			unwanted++
		}
	}
	for _, warning := range []struct {
		rows int64
		says bilingual.Text
	}{
		{elsewhere, bilingual.Text{"Marked under another filter, and decided too: %s.", "Marcados com outro filtro, e decididos também: %s."}},
		{unwanted, bilingual.Text{"No longer wanted, and sent all the same: %s.", "Não mais desejados, e enviados mesmo assim: %s."}},
		{counts.outdated.Load(), bilingual.Text{
			"With a content that is not the correct one any more: %s.",
			"Com um conteúdo que não é mais o correto: %s.",
		}},
		{lostWrites, lostWritesAreMarked[verdict]},
	} {
		if warning.rows > 0 {
			warnings = append(warnings, e.Theme.Warning+" "+e.S(warning.says, e.Int(warning.rows)))
		}
	}
	return warnings
}

// countsOfMarks is what only the source can tell about the marked rows.
type countsOfMarks struct {
	// outdated counts the rows whose content is not the correct one any more.
	outdated   atomic.Int64
	lostWrites atomic.Int64
}

func (c *countsOfMarks) read(ctx context.Context, source Source, all []mark) error {
	keys := make([]string, len(all))
	for i, row := range all {
		keys[i] = row.Key
	}
	about, err := source.About(ctx, keys)
	for _, one := range about {
		if one.Instead() != nil {
			c.outdated.Add(1)
		}
		if one.IsLostWrite {
			c.lostWrites.Add(1)
		}
	}
	return err
}

// marksCounted makes the open dialog draw its new counts.
type marksCounted struct{}

// countMarks reads in the background, so that the dialog opens at once.
func (m *Model) countMarks(all []mark, counts *countsOfMarks) tea.Cmd {
	source := m.source
	return m.env.Call(screen.Long, func(ctx context.Context) (tea.Msg, error) {
		return marksCounted{}, counts.read(ctx, source, all)
	})
}
