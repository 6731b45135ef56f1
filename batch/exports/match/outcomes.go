package match

import (
	"slices"

	"reprise.dev/reprise/batch/exports/matcher"

	"reprise.dev/reprise/batch/base/heading"
	"reprise.dev/reprise/batch/exports/exportfile"
	"reprise.dev/reprise/batch/exports/internal/outcome"
	"reprise.dev/reprise/schema/bilingual"
)

// checkOutcomes refuses a list in which a column may show that some lines were not sent. If the provider itself tells
// the outcome of each line, its other columns may vary.
func (r *reading) checkOutcomes() error {
	unclear, err := r.outcomes.Unclear()
	if err != nil {
		return refuse("%w", "%w", err)
	}
	hasStatuses := !slices.ContainsFunc(r.Lines, func(line *matcher.Line) bool { return line.At != 0 && line.Status == "" })
	isFailure := func(v exportfile.UnclearValue) bool { return outcome.StepOf(v.Value) == outcome.Failed }
	for _, column := range unclear {
		isHarmless := hasStatuses && !slices.ContainsFunc(column.Values, isFailure)
		if !isHarmless && !r.isUnderstood(column.Column) {
			return refuse("%w", "%w", explainColumn(column))
		}
	}
	if !slices.ContainsFunc(r.verdicts, func(v *verdict) bool {
		return v.of.IsOpen() &&
			v.judged.Verdict == matcher.Sent
	}) {
		return nil
	}
	for _, column := range slices.Concat(r.outcomes.Failing(), r.outcomes.Splitting()) {
		if !column.TellsNoOutcome() && !r.isUnderstood(column.Column) {
			return refuse("%w", "%w", explainColumn(column))
		}
	}
	return nil
}

// isUnderstood reports whether a column has the effects' own values, their receipts or their times.
func (r *reading) isUnderstood(name string) bool {
	column := slices.IndexFunc(r.Columns, func(path string) bool { return heading.Fold(path) == heading.Fold(name) })
	return column >= 0 && (r.isLinked(column) || column == r.Receipt || column == r.timing.column || r.Compared()[column] != "")
}

func explainColumn(column exportfile.UnclearColumn) error {
	return bilingual.Errorf(
		"a column may show that some lines were not sent, or are payments: %s. Name those with --not-sent COLUMN=VALUE, or call it harmless with --sent %q",
		"uma coluna pode mostrar que algumas linhas não foram enviadas, ou são pagamentos: %s. Indique-as com --not-sent COLUNA=VALOR, ou diga que ela é inofensiva com --sent %q",
		column.Counts(), column.Pair(outcome.Others))
}
