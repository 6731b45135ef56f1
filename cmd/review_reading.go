package cmd

import (
	"context"

	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/repair/handler"
	"reprise.dev/reprise/schema/bilingual"
)

// todaysReadings asks the provider about an effect's rows, if --config names its repair file. A reviewer without the
// secret still sees the other evidence.
func todaysReadings(ctx context.Context, a *app.App, key string) []handler.TodaysReading {
	handler := a.RepairHandler()
	if handler == nil {
		return nil
	}
	readings, err := handler.ReadToday(ctx, a.Pool, key)
	if err != nil {
		a.Tell(bilingual.Errorf("the provider was not asked: %w", "o provedor não foi consultado: %w", err))
	}
	return readings
}
