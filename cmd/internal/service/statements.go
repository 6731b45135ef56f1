package service

import (
	"context"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
)

const statementStepsSQL = `
	select step.key from reparo, jsonb_each(passos) step where step.value @> '{"IsStatement": true}'`

// StatementKinds returns a test of whether a kind of effect is an SQL statement. It knows the steps of all repair
// files, and the kinds of this host's configuration.
func (d Service) StatementKinds(ctx context.Context) (func(kind string) bool, error) {
	kinds, err := db.Collect(ctx, d.App.Pool, pgx.RowTo[string], statementStepsSQL)
	for kind, rule := range d.App.Config.Rules() {
		if d.App.Config.Providers[rule.Provider].Statement != "" {
			kinds = append(kinds, kind)
		}
	}
	return func(kind string) bool { return slices.Contains(kinds, kind) }, err
}
