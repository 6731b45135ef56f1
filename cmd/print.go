package cmd

import (
	"context"

	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/schema/bilingual"
)

// printCount prints the length of a list whose printed part reached the limit.
func printCount(a *app.App, cmd *cobra.Command, printed, limit int,
	count func(context.Context) (query.Count, error),
) error {
	if printed < limit {
		return nil
	}
	all, err := count(cmd.Context())
	if err != nil || all.Rows <= int64(printed) {
		return err
	}
	said := bilingual.Text{"%s of %s", "%s de %s"}
	if all.More {
		said = bilingual.Text{"%s of %s or more", "%s de %s ou mais"}
	}
	a.Sheet().Line(said, printed, all.Rows)
	return nil
}

// tellLimit notes that a list which is not counted has reached its limit.
func tellLimit(a *app.App, printed, limit int) {
	if limit > 0 && printed >= limit {
		a.Tell(bilingual.New("there may be more: raise --limit", "pode haver mais: aumente --limit"))
	}
}
