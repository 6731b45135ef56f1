package match

import (
	"slices"

	"reprise.dev/reprise/batch/importer/mapping"
	"reprise.dev/reprise/batch/internal/seeding/outcome"
)

// checkOutcomes refuses a list in which a column may show that some lines were not sent. If the provider itself tells
// the outcome of each line, its other columns may vary.
func (t *timing) checkOutcomes(isUnderstood func(column string) bool) error {
	unclear, err := t.outcomes.Unclear()
	if err != nil {
		return refuse("%w", "%w", err)
	}
	hasStatuses := !slices.ContainsFunc(t.stamps, func(s stamp) bool { return !s.at.IsZero() && s.delivery.Status == "" })
	isFailure := func(v mapping.UnclearValue) bool { return outcome.StepOf(v.Value) == outcome.Failed }
	for _, column := range unclear {
		isHarmless := hasStatuses && !slices.ContainsFunc(column.Values, isFailure)
		if !isHarmless && !isUnderstood(column.Column) {
			return refuse(
				"a column may show that some lines were not sent: %s. Name those with --not-sent COLUMN=VALUE, or call it harmless with --sent %q",
				"uma coluna pode mostrar que algumas linhas não foram enviadas: %s. Indique-as com --not-sent COLUNA=VALOR, ou diga que ela é inofensiva com --sent %q",
				column.Counts(), column.Pair(outcome.Others))
		}
	}
	return nil
}
