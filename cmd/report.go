package cmd

import (
	"bytes"
	"context"
	"errors"
	"strings"
	"time"

	"github.com/google/renameio/v2"
	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/status/report"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/schema/bilingual"
)

func newReport(a *app.App) *cobra.Command {
	var night, send bool
	var format, output string
	c := &cobra.Command{
		Use:   "report REPLAY | report --night [DAY]",
		Short: "Write a report on a replay or a night, as text, JSON or one HTML file",
		Long: "Reports on a replay: its numbers, its progress over time, the first rows of its diff, effects " +
			"that were sent with another value, events that could not be processed, and decisions. With --night it " +
			"reports on the last 24 hours, or on the night before DAY, from noon to noon: replays that ended, and " +
			"open tasks for a person.\n\n" +
			"The HTML file is self-contained, and prints well. Runners send reports by themselves as configured in " +
			"[report].",
		Example: "  reprise report fix-14\n  reprise report fix-14 --format html --output fix-14.html\n  reprise report --night 2026-10-15",
		Args:    cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) == 0 && !night {
				return exit.AsUsage(bilingual.Errorf("name a replay, or say --night", "indique um replay, ou use --night"))
			}
			if send {
				return sendReport(a, cmd, night, args)
			}
			r, err := makeReport(cmd.Context(), a, night, args)
			if err != nil {
				return err
			}
			if a.JSON {
				format = string(report.JSON)
			}
			var text bytes.Buffer
			if err := r.Write(&text, report.Format(format)); err != nil {
				return exit.AsUsage(err)
			}
			if output == "" {
				_, err = cmd.OutOrStdout().Write(text.Bytes())
				return err
			}
			return renameio.WriteFile(output, text.Bytes(), 0o644)
		},
	}
	f := c.Flags()
	f.BoolVar(&night, "night", false, "account for a night instead of a replay")
	f.StringVar(&format, "format", string(report.Text), "`format`: text, json or html")
	f.StringVar(&output, "output", "", "write to this `file` instead of the standard output")
	f.BoolVar(&send, "send", false, "send it now to each target that the configuration names")
	return c
}

// noon is the boundary between two nights.
const noon = 12 * time.Hour

// sendReport sends a report to each target, and prints the results.
func sendReport(a *app.App, cmd *cobra.Command, night bool, args []string) error {
	st, err := a.Store(cmd.Context())
	if err != nil {
		return err
	}
	courier := a.Config.OpenCourier(a.Pool, st)
	if courier == nil {
		return exit.AsUsage(
			bilingual.Errorf(
				"--send: the configuration names no target: set report.folder, mail.host or webhook.url",
				"--send: a configuração não indica nenhum destino: defina report.folder, mail.host ou webhook.url",
			),
		)
	}
	until, err := st.Now(cmd.Context())
	if err != nil {
		return err
	}
	id := strings.Join(args, "")
	if night && id != "" {
		day, err := a.Times().Day(id)
		if err != nil {
			return exit.AsUsage(err)
		}
		until = day.At(noon)
	}
	if night {
		id = ""
	}
	var failed error
	for _, target := range courier.Targets() {
		if err := courier.Deliver(cmd.Context(), id, until, target); err != nil {
			failed = errors.Join(failed, err)
			continue
		}
		a.Sheet().Line(bilingual.Text{"sent to %s", "enviado a %s"}, strings.TrimPrefix(target, "mail to "))
	}
	return failed
}

func makeReport(ctx context.Context, a *app.App, night bool, args []string) (report.Report, error) {
	st, err := a.Store(ctx)
	if err != nil {
		return report.Report{}, err
	}
	var r report.Report
	if night {
		var from, until time.Time
		if len(args) == 1 {
			day, err := a.Times().Day(args[0])
			if err != nil {
				return r, exit.AsUsage(err)
			}
			from, until = day.Add(-1).At(noon), day.At(noon)
			now, err := st.Now(ctx)
			if err != nil {
				return r, err
			}
			if from.After(now) {
				return r, exit.AsUsage(bilingual.Errorf(
					"the night before %s has not begun", "a noite antes de %s ainda não começou", day,
				))
			}
		}
		r, err = report.OfStatus(ctx, a.Pool, a.Config.StatusQuery(from), until)
	} else {
		r, err = report.OfReplay(ctx, a.Pool, st, args[0])
	}
	r.Language, r.Zone = a.Printer().Language, a.Zone()
	r.Handlers = a.Printer().Handlers
	return r, err
}
