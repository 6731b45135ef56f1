package match

import (
	"slices"

	"reprise.dev/reprise/batch/base/heading"
	"reprise.dev/reprise/batch/exports/exportfile"
	"reprise.dev/reprise/batch/exports/internal/outcome"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/bilingual"
)

// checkOutcomes refuses a list in which a column may show that some lines were not sent. If the provider itself tells
// the outcome of each line, its other columns may vary.
func (t *timing) checkOutcomes(isUnderstood func(column string) bool) error {
	unclear, err := t.outcomes.Unclear()
	if err != nil {
		return refuse("%w", "%w", err)
	}
	hasStatuses := !slices.ContainsFunc(t.stamps, func(s stamp) bool { return !s.at.IsZero() && s.delivery.Status == "" })
	isFailure := func(v exportfile.UnclearValue) bool { return outcome.StepOf(v.Value) == outcome.Failed }
	for _, column := range unclear {
		isHarmless := hasStatuses && !slices.ContainsFunc(column.Values, isFailure)
		if !isHarmless && !isUnderstood(column.Column) {
			return refuse("%w", "%w", explainColumn(column))
		}
	}
	return nil
}

// isUnderstood reports whether a column has the effects' own values, or their receipts.
func (j *judge) isUnderstood(name string) bool {
	hasName := func(path string) bool { return heading.Fold(path) == heading.Fold(name) }
	column := slices.IndexFunc(j.list.columns, hasName)
	return j.isLinked(column) || (column >= 0 && column == j.receiptColumn)
}

// doubtArrivals looks at what else the list says of the effects that seem to have arrived. These doubts stop the
// steps of a repair file, and are warnings for a handler's effects.
func (j *judge) doubtArrivals(verdicts []*verdict) error {
	var arrived []*verdict
	var otherAmounts []string
	for _, v := range verdicts {
		if v.Verdict != ledger.Confirm {
			continue
		}
		doubt := j.amounts.Doubt(j.amountsOf(v.line), v.of.owed)
		if doubt != "" && v.of.isStep {
			v.doubt(OtherAmount, v.line)
			continue
		}
		if doubt != "" {
			otherAmounts = append(otherAmounts, doubt)
		}
		arrived = append(arrived, v)
	}
	if len(otherAmounts) > 0 {
		j.warnings = append(j.warnings, warnOfOtherAmounts(otherAmounts))
	}
	if len(arrived) == 0 {
		return nil
	}
	var named []string
	for _, column := range slices.Concat(j.timing.outcomes.Failing(), j.timing.outcomes.Splitting()) {
		if column.TellsNoOutcome() || j.isUnderstood(column.Column) || slices.Contains(named, column.Column) {
			continue
		}
		named = append(named, column.Column)
		if arrived[0].of.isStep {
			return refuse("%w", "%w", explainColumn(column))
		}
		j.warnings = append(j.warnings, explainColumn(column))
	}
	return nil
}

func explainColumn(column exportfile.UnclearColumn) error {
	return bilingual.Errorf(
		"a column may show that some lines were not sent, or are payments: %s. Name those with --not-sent COLUMN=VALUE, or call it harmless with --sent %q",
		"uma coluna pode mostrar que algumas linhas não foram enviadas, ou são pagamentos: %s. Indique-as com --not-sent COLUNA=VALOR, ou diga que ela é inofensiva com --sent %q",
		column.Counts(), column.Pair(outcome.Others))
}

func warnOfOtherAmounts(doubts []string) error {
	return bilingual.Errorf(
		"lines that count as arrived have other amounts than their effects (%d, such as %s). Is it a list of something else?",
		"linhas que contam como recebidas têm valores diferentes dos de seus efeitos (%d, como %s). É uma lista de outra coisa?",
		len(doubts), doubts[0])
}
