package cmd

import (
	"context"
	"time"

	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/store"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/text"
)

func newReplayThrottle(a *app) *cobra.Command {
	var flags throttleFlags
	c := &cobra.Command{
		Use: "throttle ID", Short: "Limit how fast an apply or its revert writes rows, also while it runs",
		Long: "Sets the rows that an apply may write in a second, on all hosts together, and the lag of a replica at " +
			"which it waits. They hold for state and for statements. The change reaches the next batch, and needs no " +
			"approval. A limit that you leave out stays, and 0 lifts one.\n\n" +
			"The role that writes needs pg_read_all_stats to read the lag. While it cannot, or no replica is " +
			"connected, an apply with a greatest lag waits and says so.",
		Example: "  reprise replay throttle fix-14 --rows-per-second 500 --max-replica-lag 5s\n" +
			"  reprise replay throttle fix-14 --rows-per-second 0",
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := flags.read(cmd); err != nil {
				return err
			}
			if !flags.given() {
				return usageError{bilingual.New(
					"give --rows-per-second, --max-replica-lag or both",
					"informe --rows-per-second, --max-replica-lag ou ambos")}
			}
			st, err := a.store(cmd.Context())
			if err != nil {
				return err
			}
			r, err := st.Throttle(cmd.Context(), args[0], flags.rows, flags.lag)
			if err != nil {
				return err
			}
			if a.json {
				return printJSON(cmd.OutOrStdout(), r)
			}
			out := a.sheet()
			out.line(text.Text{"%s is %s", "%s está %s"}, r.ID, r.State)
			out.fact(text.LabelThrottle, asIs, out.Throttle(r.Throttle))
			return nil
		},
	}
	flags.define(c)
	return c
}

// throttleFlags are the flags of every command that makes an apply or a revert write.
type throttleFlags struct {
	rowsValue int64
	lagValue  time.Duration

	// These are nil unless their flag was given.
	rows *int64
	lag  *time.Duration
}

func (f *throttleFlags) define(c *cobra.Command) {
	c.Flags().Int64Var(&f.rowsValue, "rows-per-second", 0, "write at most this `number` of rows a second (0: no limit)")
	durationVar(c.Flags(), &f.lagValue, "max-replica-lag", 0,
		"write no row while a replica is behind by more than this `duration` (0: no limit)")
}

// read takes the flags that were given, and refuses wrong values.
func (f *throttleFlags) read(cmd *cobra.Command) error {
	if f.rowsValue < 0 || f.lagValue < 0 {
		return message.Refuse(message.BadThrottle(), replay.ErrUsage)
	}
	if cmd.Flags().Changed("rows-per-second") {
		f.rows = &f.rowsValue
	}
	if cmd.Flags().Changed("max-replica-lag") {
		f.lag = &f.lagValue
	}
	return nil
}

func (f *throttleFlags) given() bool { return f.rows != nil || f.lag != nil }

// readInto reads the flags, and has them overrule the configuration.
func (f *throttleFlags) readInto(cmd *cobra.Command, a *app) error {
	if err := f.read(cmd); err != nil {
		return err
	}
	return f.overrule(a)
}

// overrule puts the flags in the place of the configuration's throttle, so that a new apply has them from its first
// row. Call it before the store is opened.
func (f *throttleFlags) overrule(a *app) error {
	if !f.given() {
		return nil
	}
	c, err := a.settings()
	if err != nil {
		return err
	}
	if f.rows != nil {
		c.Run.RowsPerSecond = *f.rows
	}
	if f.lag != nil {
		c.Run.MaxReplicaLag = *f.lag
	}
	return nil
}

// applyTo gives the flags to an apply that may have been there before the command, with a throttle of its own.
func (f *throttleFlags) applyTo(ctx context.Context, st *store.Store, r replay.Replay) (replay.Replay, error) {
	if !f.given() {
		return r, nil
	}
	return st.Throttle(ctx, r.ID, f.rows, f.lag)
}

// throttle prints a throttle, if there is one.
func (s sheet) throttle(t replay.Throttle) {
	if t != (replay.Throttle{}) {
		s.fact(text.LabelThrottle, asIs, s.Throttle(t))
	}
}
