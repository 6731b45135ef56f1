package flags

import (
	"context"
	"time"

	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/store"
	"reprise.dev/reprise/cmd/internal/app"
)

// Throttle are the flags of every command that makes an apply or a revert write.
type Throttle struct {
	rowsValue int64
	lagValue  time.Duration

	// These are nil unless their flag was given.
	Rows  *int64
	Lag   *time.Duration
	Calls *int64
}

func (f *Throttle) Define(c *cobra.Command) {
	c.Flags().Int64Var(&f.rowsValue, "rows-per-second", 0, "write at most this `number` of rows a second (0: no limit)")
	DurationVar(c.Flags(), &f.lagValue, "max-replica-lag", 0,
		"write no row while a replica is behind by more than this `duration` (0: no limit)")
}

// Read takes the flags that were given, and refuses wrong values.
func (f *Throttle) Read(cmd *cobra.Command) error {
	if f.rowsValue < 0 || f.lagValue < 0 {
		return message.Refuse(message.BadThrottle(), record.ErrUsage)
	}
	if cmd.Flags().Changed("rows-per-second") {
		f.Rows = &f.rowsValue
	}
	if cmd.Flags().Changed("max-replica-lag") {
		f.Lag = &f.lagValue
	}
	return nil
}

func (f *Throttle) Given() bool { return f.Rows != nil || f.Lag != nil || f.Calls != nil }

// ReadInto reads the flags, and has them overrule the configuration.
func (f *Throttle) ReadInto(cmd *cobra.Command, a *app.App) error {
	if err := f.Read(cmd); err != nil {
		return err
	}
	return f.Overrule(a)
}

// Overrule puts the flags in the place of the configuration's throttle, so that a new apply has them from its first
// row. Call it before the store is opened.
func (f *Throttle) Overrule(a *app.App) error {
	if !f.Given() {
		return nil
	}
	c, err := a.Settings()
	if err != nil {
		return err
	}
	if f.Rows != nil {
		c.Run.RowsPerSecond = *f.Rows
	}
	if f.Lag != nil {
		c.Run.MaxReplicaLag = *f.Lag
	}
	return nil
}

// ApplyTo gives the flags to an apply that may have been there before the command, with a throttle of its own.
func (f *Throttle) ApplyTo(ctx context.Context, st *store.Store, r record.Replay) (record.Replay, error) {
	if !f.Given() {
		return r, nil
	}
	if f.Calls != nil {
		if _, err := st.ThrottleCalls(ctx, r.ID, *f.Calls); err != nil {
			return r, err
		}
	}
	return st.Throttle(ctx, r.ID, f.Rows, f.Lag)
}

// Keep takes over the throttle that an apply has now, as if its flags had been given. A repair has several applies, and
// an operator who has slowed one means them all.
func (f *Throttle) Keep(now record.Throttle) {
	if now != (record.Throttle{}) || f.Given() {
		f.Rows = &now.RowsPerSecond
		f.Lag = &now.MaxReplicaLag
		f.Calls = &now.CallsPerSecond
	}
}
