package cmd

import (
	"context"

	"reprise.dev/reprise/batch/exports/seed"
	"reprise.dev/reprise/cmd/internal/app"
)

// seedReview returns why a provider's log has put an effect in doubt; nil if none has.
func seedReview(ctx context.Context, a *app.App, key string) (*seed.Review, error) {
	pool, err := a.Migrated(ctx)
	if err != nil {
		return nil, err
	}
	return seed.ReviewOf(ctx, pool, key)
}
