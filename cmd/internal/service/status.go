package service

import (
	"context"
	"errors"
	"fmt"
	"time"

	"reprise.dev/reprise/batch/config"
	"reprise.dev/reprise/batch/schedule"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/batch/store"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/schema/bilingual"
)

// CheckHandlers refuses handlers that share effects, that a schedule cannot find, or whose processes do not start.
func CheckHandlers(ctx context.Context, c *config.Config) error {
	if err := store.CheckEffects(c.Handlers(), c.Rules()); err != nil {
		return err
	}
	if err := c.CheckSchedules(); err != nil {
		return err
	}
	return c.CheckHandlers(ctx)
}

func Status(ctx context.Context, a *app.App, since string) (status.Status, error) {
	from, err := Since(ctx, a, "--since", since)
	if err != nil {
		return status.Status{}, err
	}
	return status.Read(ctx, a.Pool, a.Config.StatusQuery(from))
}

// Since returns the start of a period, from a duration or an instant; a duration counts from the database's time.
func Since(ctx context.Context, a *app.App, flag, said string) (time.Time, error) {
	st, err := a.Store(ctx)
	if err != nil {
		return time.Time{}, err
	}
	back, noDuration := schedule.ParseDuration(said)
	if noDuration == nil {
		now, err := st.Now(ctx)
		return now.Add(-back.Abs()), err
	}
	at, _, err := a.Times().Instant(said)
	if err != nil && !errors.Is(noDuration, schedule.ErrNoDuration) {
		return at, exit.AsUsage(fmt.Errorf("%s: %w", flag, noDuration))
	}
	if err != nil {
		return at, exit.AsUsage(bilingual.Errorf(
			"%s: %w; or a duration such as 8h or 7d",
			"%s: %w; ou uma duração como 8h ou 7d",
			flag, err,
		))
	}
	now, err := st.Now(ctx)
	if err == nil && at.After(now) {
		err = exit.AsUsage(bilingual.Errorf("%s: %s has not come yet", "%s: %s ainda não chegou", flag, said))
	}
	return at, err
}
