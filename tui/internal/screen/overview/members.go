package overview

import (
	"reprise.dev/reprise/batch/base/money"
	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/tui/internal/layout"
	"reprise.dev/reprise/tui/internal/screen"
)

// memberRow has the clean cells of one line in the table of members.
type memberRow struct {
	name, count, recorded, computed string
	remark                          string // stands in place of the sums
}

// memberTable draws the members that differ, with their counts and sums, in w columns.
func memberTable(e *screen.Env, members []change.Member, w int) layout.Block {
	const (
		gap          = "  "
		shortestName = 12
	)
	if len(members) == 0 {
		return nil
	}
	rows := memberRows(e, inUnitsOfColumns(byCurrency(members)))
	var names, counts, recorded, computed int
	for _, row := range rows {
		names, counts = max(names, text.Width(row.name)), max(counts, text.Width(row.count))
		recorded, computed = max(recorded, text.Width(row.recorded)), max(computed, text.Width(row.computed))
	}
	roomForNames := w - counts - recorded - computed - 3*len(gap)
	if roomForNames < min(names, shortestName) {
		return memberSentences(e, members, w)
	}
	names = min(names, roomForNames)
	lines := make(layout.Block, len(rows))
	for i, row := range rows {
		sums := text.PadLeft(row.recorded, recorded) + gap + text.PadLeft(row.computed, computed)
		if row.remark != "" {
			sums = text.PadLeft(row.remark, text.Width(sums))
		}
		style := e.Theme.Text
		if i == 0 {
			style = e.Theme.Muted
		}
		name := text.Pad(text.Ends(row.name, names), names)
		lines[i] = style.Render(name + gap + text.PadLeft(row.count, counts) + gap + sums)
	}
	return lines
}

// byCurrency returns a member once for each of its currencies. Only the first of these has the count.
func byCurrency(members []change.Member) (split []change.Member) {
	for _, member := range members {
		sums := member.Sums()
		if len(sums) == 0 {
			member.Recorded = ""
			member.Computed = ""
			member.ByCurrency = nil
			split = append(split, member)
		}
		for i, sum := range sums {
			part := member
			part.Recorded = sum.Before
			part.Computed = sum.After
			part.ByCurrency = money.Shifts{sum}.IfNamed()
			if i > 0 {
				part.Count = countedAbove
			}
			split = append(split, part)
		}
	}
	return split
}

// countedAbove is the count of a member's further currencies.
const countedAbove = -1

// memberSentences replaces a table that does not fit, because a number that is cut would be wrong.
func memberSentences(e *screen.Env, members []change.Member, w int) layout.Block {
	var lines layout.Block
	for _, member := range members {
		lines = append(lines, e.Paragraph(e.Message(member.Message()), e.Theme.Text, w)...)
	}
	return lines
}

// memberRows returns the titles of the columns, and a row for each member, which has at most one sum.
func memberRows(e *screen.Env, members []change.Member) []memberRow {
	rows := []memberRow{{
		name: e.S(text.MemberName), count: e.S(text.MemberCount),
		recorded: e.S(text.MemberRecorded), computed: e.S(text.MemberComputed),
	}}
	for _, member := range members {
		row := memberRow{
			name: text.Clean(member.Path()), count: e.Int(member.Count), recorded: text.None, computed: text.None,
		}
		for _, sum := range member.Sums() {
			row.recorded = e.Amount(member.Notation(sum), sum.Before)
			row.computed = e.Amount(member.Notation(sum), sum.After)
		}
		if member.Count == countedAbove {
			row.name = ""
			row.count = ""
		}
		ofEffect := member.Kind != ""
		switch {
		case ofEffect && member.Name == change.New:
			row.remark = e.S(text.MemberNew)
		case ofEffect && member.Name == change.Whole:
			row.remark = e.S(text.MemberUnwanted)
		}
		rows = append(rows, row)
	}
	return rows
}
