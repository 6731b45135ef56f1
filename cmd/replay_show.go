package cmd

import (
	"cmp"
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/batch/status/remedy"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/cmd/internal/service"
	"reprise.dev/reprise/cmd/internal/sheet"
	"reprise.dev/reprise/schema/bilingual"
)

func newReplayShow(a *app.App) *cobra.Command {
	var failures int
	c := &cobra.Command{
		Use: "show ID", Short: "Show one replay: scope, progress, results, failures",
		Example: "  reprise replay show fix-14", Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			st, err := a.Store(cmd.Context())
			if err != nil {
				return err
			}
			p, err := st.Progress(cmd.Context(), args[0])
			if err != nil {
				return err
			}
			list, err := st.Failures(cmd.Context(), args[0], nil, failures)
			if err != nil {
				return err
			}
			does := record.ActivityOf(p.Replay, p.Signs())
			if a.JSON {
				when, err := st.Timeline(cmd.Context(), p.Replay)
				if err != nil {
					return err
				}
				return console.PrintJSON(cmd.OutOrStdout(), struct {
					record.Progress
					Does     record.Activity // whether it makes progress
					Failures []record.Failure
					Timeline change.Timeline `json:",omitzero"`
					Ways     remedy.Ways     `json:",omitempty"`
				}{p, does, list, when, remedy.ForVerdict(*cmp.Or(p.Replay.Verdict, &record.Verdict{}))})
			}
			hasVerdict := p.Replay.Verdict != nil && p.Replay.Summary != nil && !p.Replay.Verdict.Left.Unfinished
			if hasVerdict && !a.Verbose && !cmd.Flags().Changed("failures") {
				return service.PrintCheck(cmd.Context(), a, p, list)
			}
			awaitsPass := service.ActivityOf(cmd.Context(), a, p) != does
			if awaitsPass {
				does = record.Waiting
			}
			isUnderWay := p.Replay.Summary == nil && p.Replay.State != record.Queued
			out := a.SheetOf(p.Replay.Handler)
			if isUnderWay && !awaitsPass {
				fmt.Fprintln(out.Writer, text.CleanLine(a.Sheet().ProgressLine(p)))
			}
			if err := service.PrintReplay(cmd.Context(), a, p.Replay, does); err != nil {
				return err
			}
			out.Indent = "  "
			out.Differences(bilingual.Text{"setting", "definição"}, st.Differences(p.Replay))
			for _, h := range p.Hosts {
				if moved := p.Replay.Meaning.Differences(h.Meanings[p.Replay.Handler]); len(moved) > 0 &&
					p.Replay.FinishedAt == nil {
					out.Fact(bilingual.Text{"not by", "não por"}, bilingual.Text{
						"%s, %s, process %s: it has another configuration",
						"%s, %s, processo %s: tem outra configuração",
					}, h.Machine, h.Role, sheet.Digits(h.PID))
					out.Differences(bilingual.Text{}, moved)
				}
			}
			if isUnderWay {
				out.Counters(p.Replay, p.Total)
			}
			if awaitsPass {
				out.Line(bilingual.Text{"Queued for the next pass.", "Na fila para a próxima passada."})
			}
			defer out.Remedies(p.Replay)
			if len(list) == 0 {
				return nil
			}
			if err := out.Failures(list); err != nil {
				return err
			}
			return printCount(a, cmd, len(list), failures,
				func(ctx context.Context) (query.Count, error) { return st.FailureCount(ctx, args[0]) })
		},
	}
	c.Flags().IntVar(&failures, "failures", 100, "maximum `number` of failed events to list")
	return c
}
