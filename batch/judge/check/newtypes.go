package check

import (
	"context"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/logrange"
)

// newTypesSQL returns the types of a check's day that no earlier day is known to have. It goes by the counts of earlier
// verdicts, and then by the events before the day, of which it reads a limited number. On the archive's first day every
// type would be new, so none is.
const newTypesSQL = `
	with earlier as materialized (
		select tipo from` + logrange.View + `where ocorrido_em < @day order by ocorrido_em desc limit 100000)
	select name from verificacao verdict, jsonb_object_keys(verdict.tipos) name
	where verdict.execucao_id = @check and verdict.removida_em is null and name <> all(@known::text[])
		and case when exists (
			select from verificacao other
			where other.agenda = verdict.agenda and other.dia < verdict.dia and other.tipos ? name)
		then false else exists (select from earlier) and not exists (select from earlier where tipo = name) end
	order by name limit 20`

// readNewTypes returns nil unless the check's day is the first with a type that the handler neither lists nor ignores.
func (c *endedCheck) readNewTypes(ctx context.Context, tx pgx.Tx) (*record.NewTypes, error) {
	known := slices.Concat(c.handler.Types(), record.IgnoredTypes(c.handler))
	var names []string
	var err error
	switch mayHaveOthers := c.Summary.Passed > 0 || len(c.Scope.Types) > 0; {
	case !c.isFirstJudgement() && c.verdict.Left.NewTypes != nil:
		names = slices.DeleteFunc(slices.Clone(c.verdict.Left.NewTypes.Names),
			func(name string) bool { return slices.Contains(known, name) })
	case c.isFirstJudgement() && mayHaveOthers && c.Scope.From != nil:
		names, err = db.Collect(ctx, tx, pgx.RowTo[string], newTypesSQL,
			pgx.StrictNamedArgs{"check": c.ID, "day": c.Scope.From, "known": known})
	}
	if err != nil {
		return nil, fmt.Errorf("new types of event: %w", err)
	}
	if len(names) == 0 {
		return nil, nil
	}
	return &record.NewTypes{Names: names}, nil
}
