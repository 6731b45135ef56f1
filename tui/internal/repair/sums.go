package repair

import (
	"strings"

	"reprise.dev/reprise/batch/record/facts"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/internal/history"
	"reprise.dev/reprise/tui/internal/layout"
	"reprise.dev/reprise/tui/internal/screen"
)

// sumLines gives each member of a step's sums a line of its own, beside what the sums are of.
func sumLines(e *screen.Env, step status.RepairStep, w int) (lines layout.Block) {
	for _, part := range []struct {
		label bilingual.Text
		sums  facts.Sums
	}{
		{bilingual.Text{"done, as planned:", "feito, como planejado:"}, step.Sums},
		{bilingual.Text{"sent as:", "enviado como:"}, step.RequestsDone},
		{bilingual.Text{"requests of the last plan:", "chamadas do último plano:"}, step.RequestsToDo},
	} {
		label := e.S(part.label) + " "
		for _, amounts := range amountsByMember(e, part.sums) {
			for _, said := range history.Pack(amounts, " "+e.Theme.Dot+" ", max(w-text.Width(label), 1)) {
				lines = append(lines, text.Truncate(e.Theme.Muted.Render(label)+e.Theme.Text.Render(said), w))
				label = strings.Repeat(" ", text.Width(label))
			}
		}
	}
	return lines
}

// amountsByMember returns an amount for each currency. Only the first of a member has its name.
func amountsByMember(e *screen.Env, sums facts.Sums) (members [][]string) {
	const mostMembers = 12 // A content may use data as the names of its members.
	var previous *facts.Sum
	for _, sum := range sums {
		said := e.SumsByCurrency(facts.Sums{sum})
		switch {
		case said == "":
			continue
		case previous != nil && previous.Member == sum.Member:
			amount := strings.TrimPrefix(said, text.CleanLine(sum.Member)+" ")
			members[len(members)-1] = append(members[len(members)-1], amount)
		case len(members) == mostMembers:
			return append(members, []string{"…"})
		default:
			members = append(members, []string{said})
		}
		previous = &sum
	}
	return members
}
