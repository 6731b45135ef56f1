package cmd

import (
	"errors"
	"time"

	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/base/schedule"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/cmd/internal/service"
	"reprise.dev/reprise/cmd/internal/sheet"
	"reprise.dev/reprise/schema/bilingual"
)

func newSchedule(a *app.App) *cobra.Command {
	c := &cobra.Command{Use: "schedule", Short: "List schedules and slots; run a task now"}
	c.AddCommand(newScheduleList(a), newScheduleRun(a), newScheduleClose(a), newScheduleChecks(a))
	return c
}

func newScheduleList(a *app.App) *cobra.Command {
	var limit int
	c := &cobra.Command{
		Use: "list", Short: "List next firings, running processes, and the latest slots with their outcome",
		Example: "  reprise schedule list --limit 20", Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			store, err := a.Store(cmd.Context())
			if err != nil {
				return err
			}
			slots, err := store.Firings(cmd.Context(), limit, nil)
			if err != nil {
				return err
			}
			hosts, err := store.Hosts(cmd.Context())
			if err != nil {
				return err
			}
			next := a.Config.NextFirings(time.Now())
			if a.JSON {
				return console.PrintJSON(cmd.OutOrStdout(), map[string]any{"next": next, "hosts": hosts, "slots": slots})
			}
			out := a.Sheet()
			for _, n := range next {
				out.Fact(bilingual.Text{"next", "próximo"}, bilingual.Text{"%s  %s (%s)", "%s  %s (%s)"}, n.Next, n.Task, n.Spec)
			}
			for _, h := range hosts {
				out.Fact(bilingual.Text{"host", "máquina"}, bilingual.Text{
					"%s, %s, process %s, version %s, seen %s", "%s, %s, processo %s, versão %s, vista em %s",
				}, h.Machine, h.Role, sheet.Digits(h.PID), h.Version, h.SeenAt)
				out.Differences(bilingual.Text{"  differs", "  difere"}, h.Differs)
				if h.Outdated {
					out.Line(sheet.AsIs, message.OlderProcess(h.Role, h.Machine, h.PID, h.Version))
				}
			}
			if len(slots) == 0 {
				out.Line(bilingual.Text{"no slot fired yet", "nenhum horário disparou ainda"})
				return nil
			}
			rows := make([][]any, len(slots))
			for i, f := range slots {
				rows[i] = []any{f.Slot, f.Task, f.State, f.Host, f.FinishedAt, f.Detail}
			}
			if err := out.Table([]bilingual.Text{
				text.ColSlot, text.ColTask, text.ColState,
				{"BY", "POR"},
				{"ENDED", "TERMINOU"},
				{"WHAT IT DID", "O QUE FEZ"},
			}, rows); err != nil {
				return err
			}
			return printCount(a, cmd, len(slots), limit, store.FiringCount)
		},
	}
	c.Flags().IntVar(&limit, "limit", 20, "maximum `number` of slots")
	return c
}

func newScheduleRun(a *app.App) *cobra.Command {
	var existsOK bool
	var day string
	c := &cobra.Command{
		Use: "run NAME", Short: "Run a schedule's task now; refused while the task is running",
		Example: "  reprise schedule run varredura\n  reprise schedule run nightly --day 2026-10-14", Args: cobra.ExactArgs(1),
		Long: "Runs the slot that is due and was not run, or a new slot for now. A sweep needs a running \"reprise run\". While the " +
			"task is running, by schedule or by hand, this command names the host and exits with 4.\n\n" +
			"--day queues a schedule's check of any day with the present code, also if that day was checked before. Its " +
			"verdict replaces the day's open one. For a schedule with mode = \"apply\", it queues the apply of a day " +
			"whose slot was missed or has failed, and refuses any other day.",
		RunE: func(cmd *cobra.Command, args []string) error {
			store, err := a.Store(cmd.Context())
			if err != nil {
				return err
			}
			f := record.Firing{Task: args[0], Slot: time.Now()}
			if cmd.Flags().Changed("day") {
				var did schedule.Outcome
				did, err = a.Config.RunDay(cmd.Context(), store, args[0], day)
				f.State, f.Detail = did.State, did.Detail
			} else {
				f, err = service.RunNow(cmd.Context(), a, store, args[0])
			}
			if existsOK && errors.Is(err, record.ErrExists) {
				f = record.Firing{Task: args[0], Slot: time.Now(), State: schedule.Done, Detail: message.Of(err)}
				err = nil
			}
			if errors.Is(err, record.ErrExists) {
				return bilingual.Errorf("%w; --day checks a day again", "%w; --day verifica um dia de novo", err)
			}
			if err != nil {
				return err
			}
			if a.JSON {
				return console.PrintJSON(cmd.OutOrStdout(), f)
			}
			if f.State == schedule.Done && !f.Detail.IsZero() { // its replay is not done yet
				a.Sheet().Line(bilingual.Text{"%s: %s", "%s: %s"}, f.Task, f.Detail)
			} else {
				a.Sheet().Line(bilingual.Text{"%s (%s) %s", "%s (%s) %s"}, f.Task, f.State, f.Detail)
			}
			return nil
		},
	}
	c.Flags().BoolVar(&existsOK, "exists-ok", false, "exit with 0 instead of 4 if the task's replay was queued before")
	c.Flags().StringVar(&day, "day", "", "replay this `date`, such as 2026-10-14, in the schedule's zone")
	return c
}
