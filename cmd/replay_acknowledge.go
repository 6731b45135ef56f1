package cmd

import (
	"context"

	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/store"
	"reprise.dev/reprise/tui/text"
)

func newReplayAcknowledge(a *app) *cobra.Command {
	var note string
	c := &cobra.Command{
		Use: "acknowledge ID", Short: "Close the finding of a scheduled check without a repair, with a note",
		Long: "A simulation that a schedule queued is a check. Its finding needs a person until it is repaired " +
			"(reprise replay approve ID) or acknowledged. The note goes into the chain of decisions, with your " +
			"database role and the numbers. The finding opens again if events that were lag turn out to have faults.",
		Example: "  reprise replay acknowledge nightly-2026-10-14 --note \"test orders\"", Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			ctx := cmd.Context()
			st, err := a.store(ctx)
			if err != nil {
				return err
			}
			if c, err := st.Change(ctx, args[0]); err == nil && c.Simulation == args[0] {
				return a.decideChange(cmd, c, note, (*store.Store).AcknowledgeChange)
			}
			if err := a.noted(ctx, func() error { return st.Acknowledge(ctx, args[0], note, nil) }); err != nil {
				return err
			}
			r, err := st.Replay(ctx, args[0])
			if err != nil {
				return err
			}
			if a.json {
				return printJSON(cmd.OutOrStdout(), r.Verdict)
			}
			a.sheet(cmd).verdict(r.Verdict, r.Rules)
			return nil
		},
	}
	c.Flags().StringVar(&note, "note", "", "`text` that says why it needs no repair; required")
	return c
}

func (d dashboardData) Acknowledge(ctx context.Context, id, note string, seen *replay.Findings) error {
	return d.app.noted(ctx, func() error { return d.Store.Acknowledge(ctx, id, note, seen) })
}

// verdict prints the verdict of a check, if there is one, and the ways to close it.
func (s sheet) verdict(v *replay.Verdict, rules map[string]replay.Rule) {
	if v == nil {
		return
	}
	s.fact(text.Text{"verdict", "veredito"}, asIs, message.Word(v.State))
	if v.State != replay.VerdictRepaired {
		for _, m := range append(v.Left.Counts(), v.Left.Details(v.Measure)...) {
			s.under(asIs, m)
		}
	}
	if v.State == replay.VerdictRepaired || v.Found.Beyond(v.Left) {
		s.under(text.Text{"at first: %s", "no início: %s"}, message.Join(v.Found.Counts()))
	}
	if v.State == replay.VerdictAcknowledged {
		s.under(text.Text{"by %s at %s: %s", "por %s em %s: %s"}, v.AcknowledgedBy, v.ClosedAt, v.Note)
	}
	if omitted := v.Omits.Messages(); len(omitted) > 0 {
		s.under(asIs, message.NotCompared(omitted))
	}
	if !v.Open() {
		return
	}
	if v.Doubted != "" {
		s.under(asIs, message.CodeInDoubt(v.Doubted))
	} else if v.Left.Repairable(rules) {
		s.under(text.Text{"to repair: reprise replay approve %s", "para reparar: reprise replay approve %s"}, v.Replay)
	}
	s.under(text.Text{
		"to close it without one: reprise replay acknowledge %s --note TEXT", "para fechar sem reparo: reprise replay acknowledge %s --note TEXTO",
	}, v.Replay)
}
