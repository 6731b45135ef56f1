package rowquery

import (
	"context"

	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/provider"
	"reprise.dev/reprise/batch/provider/statement"
)

// FindStandingWrites returns those of some effects of a step whose rows have none of the values that its statement has
// replaced. mayMatter is false if the statement writes no table that the step's query reads. own is Reprise's own pool.
func FindStandingWrites(ctx context.Context, own, pool *pgxpool.Pool, step provider.Config, keys []string) (
	stands map[string]bool, mayMatter bool, err error,
) {
	parsed, err := statement.Parse(step.Statement, step.OfEarlierSteps...)
	if err != nil {
		return nil, true, err
	}
	parsed.Step = step.Step
	return parsed.FindStandingWrites(ctx, own, pool, keys)
}

// ComputedColumns returns the columns that a step's update gives values which depend on the row, so that the query may
// go on finding it. It is nil for any other step.
func ComputedColumns(step provider.Config) []string {
	parsed, err := statement.Parse(step.Statement, step.OfEarlierSteps...)
	if err != nil {
		return nil
	}
	parsed.Step = step.Step
	return parsed.ComputedColumnsOfQuery()
}
