package service

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/config"
	"reprise.dev/reprise/batch/events/source"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/ledger/sleep"
)

// A command waits this long for a runner that follows a source, and looks this often.
const (
	followerPatience = 5 * time.Second
	followerPoll     = 100 * time.Millisecond
)

const unreadSourcesSQL = `select nome from fonte where (em_dia_em >= $1) is not true`

// CatchUp has the sources of a configuration read up to now, and returns that instant. A source that cannot be read is
// reported, and stops nothing. One that was never pulled is left alone, because its first pull pins its settings.
func CatchUp(ctx context.Context, a *app.App, settings *config.Config) (began time.Time, err error) {
	if err := a.Pool.QueryRow(ctx, `select now()`).Scan(&began); err != nil {
		return began, err
	}
	unread, err := db.Collect(ctx, a.Pool, pgx.RowTo[string], unreadSourcesSQL, began)
	if err != nil || len(unread) == 0 {
		return began, err
	}
	isRead := func(s *source.Source) bool { return !slices.Contains(unread, s.Name) }
	pulled := slices.DeleteFunc(settings.OpenSources(a.Pool, a.Log), isRead)
	var followed []string
	_, failures := PullAll(ctx, a, pulled, (*source.Source).Pull)
	for i, failure := range failures {
		if errors.Is(failure, record.ErrHeld) {
			followed = append(followed, pulled[i].Name)
		} else if failure != nil {
			a.Tell(failure)
		}
	}
	for deadline := time.Now().Add(followerPatience); len(followed) > 0 && time.Now().Before(deadline); {
		sleep.For(ctx, followerPoll)
		unread, err = db.Collect(ctx, a.Pool, pgx.RowTo[string], unreadSourcesSQL, began)
		if err != nil {
			return began, err
		}
		followed = slices.DeleteFunc(followed, func(name string) bool { return !slices.Contains(unread, name) })
	}
	return began, ctx.Err()
}
