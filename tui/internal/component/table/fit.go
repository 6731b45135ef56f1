package table

import (
	"cmp"
	"slices"

	"reprise.dev/reprise/batch/text"
)

// fit returns the widths of the columns for the visible rows. It keeps those of the last drawing while they show as
// much, so that columns stay in place during scrolling.
func (t *Table) fit(rows []Row, room int) []int {
	planned := t.widths(room)
	needs := t.needs(rows, planned, room)
	widths := t.lend(planned, needs, room)
	keep := room == t.drawn.room && slices.Equal(planned, t.drawn.planned)
	for i := range widths {
		keep = keep && t.drawn.widths[i] >= min(needs[i], widths[i])
	}
	if !keep {
		t.drawn = drawing{room, planned, widths}
	}
	return t.drawn.widths
}

// drawing is the layout of the last view.
type drawing struct {
	room            int
	planned, widths []int
}

// needs returns the width at which each column cuts nothing.
func (t *Table) needs(rows []Row, planned []int, room int) []int {
	needs := make([]int, len(planned))
	for i, c := range t.Columns {
		if planned[i] == 0 {
			continue
		}
		needs[i] = min(text.Width(c.Title)+1, planned[i]) // with the arrow of the order
		for _, r := range rows {
			switch {
			case i >= len(r.Cells) || r.Note != nil && i > 0:
			case r.Cells[i].Bar != nil:
				needs[i] = max(needs[i], planned[i])
			default:
				needs[i] = max(needs[i], text.Width(text.Clean(text.Clip(r.Cells[i].Text, room))))
			}
		}
	}
	return needs
}

// lend gives unused room to the columns that would be cut, first to those that lack the least.
func (t *Table) lend(planned, needs []int, room int) []int {
	widths, free := slices.Clone(planned), room+gap
	var short []int
	for i, w := range widths {
		if w > 0 {
			free -= w + gap
		}
		if needs[i] > w {
			short = append(short, i)
		}
	}
	// The columns that are never dropped may ask for more than there is. The line must not be cut at its end for that.
	for ; free < 0; free++ {
		from := t.lender(widths, needs, true)
		if from < 0 {
			break
		}
		widths[from]--
	}
	slices.SortStableFunc(short, func(a, b int) int { return cmp.Compare(needs[a]-widths[a], needs[b]-widths[b]) })
	for _, i := range short {
		for ; widths[i] < needs[i]; widths[i]++ {
			if free > 0 {
				free--
				continue
			}
			from := t.lender(widths, needs, t.Columns[i].Right)
			if from < 0 {
				break
			}
			widths[from]--
		}
	}
	return widths
}

// lender returns the column with the most unused room, or -1. A number also takes from the text that is cut most,
// because a cut number is a wrong one.
func (t *Table) lender(widths, needs []int, number bool) int {
	roomy, cut := -1, -1
	for i, c := range t.Columns {
		switch spare := widths[i] - needs[i]; {
		case spare > 0 && (roomy < 0 || spare > widths[roomy]-needs[roomy]):
			roomy = i
		case !c.Right && !c.Large && widths[i] > max(c.Width/2, 1) && (cut < 0 || spare < widths[cut]-needs[cut]):
			cut = i
		}
	}
	if roomy < 0 && number {
		return cut
	}
	return roomy
}
