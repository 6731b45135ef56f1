package service

import (
	"context"
	"errors"
	"fmt"
	"time"

	"reprise.dev/reprise/batch/base/schedule"
	"reprise.dev/reprise/batch/base/when"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/schema/bilingual"
)

func Status(ctx context.Context, a *app.App, since string) (status.Status, error) {
	var from time.Time
	_, err := a.Store(ctx)
	// The status goes back one day by itself, which spares a round trip for the database's time.
	if err == nil && since != "24h" {
		from, err = Since(ctx, a, "--since", since)
	}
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
	if err != nil && !errors.Is(noDuration, when.ErrNoDuration) {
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

// ActivityOf returns what a replay does in the eyes of the status, which knows that a pass will come for it.
func ActivityOf(ctx context.Context, a *app.App, p record.Progress) record.Activity {
	does := record.ActivityOf(p.Replay, p.Signs())
	if does != record.Stalled {
		return does
	}
	overview, _ := status.Read(ctx, a.Pool, status.Query{}) // A role that may not read it sees the replay as stalled.
	for _, active := range overview.Active {
		if active.Replay.ID == p.Replay.ID && active.Does == record.Waiting {
			return record.Waiting
		}
	}
	return does
}
