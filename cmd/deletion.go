package cmd

import (
	"context"

	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/verify"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/schema/bilingual"
)

// warnOfUnreachableEffects warns after an erasure, which finds a key's effects through its archived events.
func warnOfUnreachableEffects(ctx context.Context, a *app.App) {
	found, err := verify.FindDeletion(ctx, a.Pool, new(query.Reader)) // Without handlers it looks at no state.
	if err != nil {
		a.Tell(err)
	} else if found.Position != nil || found.AtLeast > 0 {
		a.Tell(bilingual.New(
			"events were deleted or detached, and an erasure does not reach their effects; put them back, and repeat it",
			"eventos foram apagados ou desanexados, e os efeitos deles não são alcançados; devolva-os, e repita o comando"))
	}
}
