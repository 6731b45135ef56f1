package sheet

import (
	"fmt"
	"strings"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/schema/bilingual"
)

// CoveredTimes says for which events the ledger has all that was sent of a kind.
func (s Sheet) CoveredTimes(kind record.Coverage) string {
	const mostPeriods = 3
	var periods []string
	if len(kind.Periods) > mostPeriods {
		periods = []string{"…"}
	}
	for _, period := range kind.Periods[max(0, len(kind.Periods)-mostPeriods):] {
		periods = append(periods, s.period(period))
	}
	if periods == nil {
		return s.Say(bilingual.Text{"%s: for no time", "%s: em época nenhuma"}, kind.Kind)
	}
	return s.Say(bilingual.Text{"%s: %s", "%s: %s"}, kind.Kind, strings.Join(periods, ", "))
}

func (s Sheet) printCovered(kinds []record.Coverage) {
	if len(kinds) == 0 {
		return
	}
	fmt.Fprintf(s.Writer, "\n%s\n", s.S(bilingual.Text{"The ledger covers", "O registro cobre"}))
	for _, kind := range kinds[:min(len(kinds), mostLines)] {
		s.printWrapped("  ", s.CoveredTimes(kind))
	}
	s.printMore(len(kinds))
}

func (s Sheet) period(p record.Period) string {
	switch {
	case p.From == nil && p.To == nil:
		return s.S(bilingual.Text{"for all events", "para todos os eventos"})
	case p.From == nil:
		return s.Say(bilingual.Text{"until %s", "até %s"}, *p.To)
	case p.To == nil:
		return s.Say(bilingual.Text{"since %s", "desde %s"}, *p.From)
	}
	return s.Say(bilingual.Text{"from %s to %s", "de %s a %s"}, *p.From, *p.To)
}
