package service

import (
	"context"

	"reprise.dev/reprise/batch/config"
	"reprise.dev/reprise/batch/judge/past"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/store"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/schema/bilingual"
)

// Verify compares a scope with state and ledger, with progress.
func Verify(ctx context.Context, a *app.App, h replay.Handler, scope record.Scope, head string) (past.Report, error) {
	effects, err := a.Ledger(ctx)
	if err != nil {
		return past.Report{}, err
	}
	line := a.StatusLine()
	out := a.Sheet()
	defer line.Done()
	v := past.Verifier{
		Pool: a.Pool, Reader: a.Opened.Reader, Ledger: effects, Rules: a.Config.Rules(), Lag: a.Config.LagOf(h.Name()),
	}
	return v.Run(ctx, h, scope, head, func(n int64) {
		line.Show(out.Say(bilingual.Text{"verify: %s {event|events}", "conferindo: %s {evento|eventos}"}, n))
	})
}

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
