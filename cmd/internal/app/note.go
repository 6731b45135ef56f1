package app

import (
	"context"
)

// Noted runs a command that may extend the chain of decisions, also by a refusal, and records the new heads at the
// configured places. A failure is reported, but does not undo the command.
func (a *App) Noted(ctx context.Context, do func() error) error {
	c, err := a.Settings()
	if err != nil {
		return err
	}
	if !c.Audit.On() {
		return do()
	}
	l, err := a.Chain(ctx)
	if err != nil {
		return err
	}
	last, err := l.LastRecord(ctx)
	if err != nil {
		return err
	}
	done := do()
	ctx = context.WithoutCancel(ctx)
	added, err := l.RecordsAfter(ctx, last)
	if err == nil {
		err = c.Audit.Note(added)
	}
	if err != nil {
		a.Log.Error("the head of the chain of decisions was not noted", "error", err)
	}
	return done
}
