package cmd

import (
	"cmp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/batch/store/approval"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/cmd/internal/flags"
	"reprise.dev/reprise/cmd/internal/service"
	"reprise.dev/reprise/cmd/internal/sheet"
	"reprise.dev/reprise/schema/bilingual"
)

func newReplayApprove(a *app.App) *cobra.Command {
	var approval record.Approval
	var dry, again, yes bool
	var limit int64
	var throttle flags.Throttle
	c := &cobra.Command{
		Use: "approve ID", Short: "Turn a finished simulation into an apply of exactly the same scope and policy",
		Args: cobra.ExactArgs(1),
		Long: "Queues an apply with the simulation's scope and policy. It prints the changes since the " +
			"simulation: state, events, configuration, program version. You have to accept each changed " +
			"configuration key: the apply keeps the simulation's value, and only hosts that still have that value " +
			"work it. With four-eyes on, the person who requested the simulation cannot approve it.\n\n" +
			"First it prints what the apply will do, and what speaks against it. It holds back the rows and effects in " +
			"question, queues the rest, and exits with 3. Each warning has a name: --accept NAME lets its keys go too. " +
			"After a warning it asks, if it was typed at a shell. --without-order and --without-kind leave a part out.\n\n" +
			"The approval binds: the apply holds each effect that the simulation did not show with the same content, " +
			"also of a later event. It lists the event among its failures, and ends partial.\n\n" +
			"With --limit-effects the apply is a canary: it writes all state, sends that many effects, and ends " +
			"partial. Then \"replay resume --limit-effects\" sends more, and \"replay cancel\" ends it.\n\n" +
			"--again carries a simulation, or its unfinished apply or canary, over a deploy. It runs the present code " +
			"over the simulation's events. If all results are the same, it cancels the unfinished apply and queues one " +
			"for the present code, which sends the rest.\n\n" +
			"While no earlier version agrees with a handler's new code, approving one of its checks needs --accept change.",
		Example: "  reprise replay approve simular-14 --id fix-14\n" +
			"  reprise replay approve simular-14 --id fix-14 --limit-effects 10\n" +
			"  reprise replay approve simular-14 --without-order P-7 --without-kind welcome-mail\n" +
			"  reprise replay approve fix-14 --again --limit-effects 0",
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := throttle.ReadInto(cmd, a); err != nil {
				return err
			}
			if _, err := a.Store(cmd.Context()); err != nil {
				return err
			}
			if limit < 0 {
				return message.Refuse(message.BadLimit(limit), record.ErrUsage)
			}
			if approval.Simulation = args[0]; cmd.Flags().Changed("limit-effects") {
				approval.Limits = &record.Limits{Effects: limit}
			}
			switch {
			case again && dry:
				return exit.AsUsage(bilingual.New("--again and --dry-run exclude each other",
					"--again e --dry-run se excluem"))
			case again && !approval.LeftOut.IsZero():
				return exit.AsUsage(bilingual.New("--again leaves out what the earlier approval did, and no more",
					"--again deixa de fora o que a aprovação anterior deixou, e nada mais"))
			case again:
				return approveAgain(a, cmd, approval, throttle, !yes)
			}
			preview, err := showApproval(a, cmd, approval, dry, !dry && !yes)
			if err != nil || dry {
				return err
			}
			approval.Outline = preview.Outline
			return approveSimulation(a, cmd, approval, throttle, preview)
		},
	}
	c.Flags().StringVar(&approval.NewID, "id", "",
		"`name` of the apply (default: the simulation's, with apply- in place of simulate-)")
	c.Flags().StringArrayVar(&approval.Accepted, "accept", nil,
		"`name` of a warning, such as unrecorded, overtaken, repeat, edit, history or repair, whose rows and effects are to "+
			"go all the same; or a key of the configuration that changed since the simulation; or doubt:NAME of a repair "+
			"file (repeat the flag for more)")
	c.Flags().StringArrayVar(&approval.LeftOut.Orders, "without-order", nil,
		"leave the row and the effects of this `order` alone (repeat the flag for more)")
	c.Flags().StringArrayVar(&approval.LeftOut.Kinds, "without-kind", nil,
		"send no effect of this `kind` (repeat the flag for more)")
	c.Flags().BoolVar(&yes, "yes", false, "at a shell, do not ask after a warning")
	c.Flags().Int64Var(&limit, "limit-effects", 0,
		"stop after exactly this `number` of effects (0: no limit; default: the simulation's limit)")
	c.Flags().BoolVar(&dry, "dry-run", false, "print what would happen; queue nothing")
	c.Flags().BoolVar(&again, "again", false, "approve for the code that was deployed since, if its results are the same")
	throttle.Define(c)
	return c
}

// showApproval prints what an approval would start. mayAsk lets a person at a terminal decline after a warning.
func showApproval(a *app.App, cmd *cobra.Command, approval record.Approval, isDry, mayAsk bool) (
	record.ApprovalPreview, error,
) {
	p, err := service.ApprovalPreview(cmd.Context(), a, a.Opened, approval)
	if err == nil {
		err = refuseMisspeltAnswer(p, approval.Accepted)
	}
	switch {
	case err != nil:
		return p, err
	case p.HasNewWork && !isDry:
		service.Recount(cmd.Context(), a)
		return p, message.Wrap(message.Approving(approval.Simulation), record.ErrNewWork)
	case a.JSON && isDry:
		return p, console.PrintJSON(cmd.OutOrStdout(), p)
	case !a.JSON:
		printApproval(a, a.SheetOf(p.Simulation.Handler), p)
	}
	isAgreed, err := confirmWarnings(a, cmd, p.Warnings, mayAsk)
	if isAgreed { // The person may have taken hours.
		p.Outline = nil
	}
	if err == nil && !isDry {
		err = refuseStoppedPlan(p, isAgreed, approval.Accepted)
	}
	return p, err
}

// refuseMisspeltAnswer keeps an approval from holding back what its approver meant to let go. A key of the
// configuration has a dot, and a doubt has a colon.
func refuseMisspeltAnswer(p record.ApprovalPreview, accepted []string) error {
	for _, name := range accepted {
		isMoved := slices.ContainsFunc(p.Moved, func(d record.Difference) bool { return d.Key == name })
		isKnown := record.IsQuestion(name) || name == record.AcceptStop || name == change.Key || isMoved
		if p.HasOpenQuestion() && !isKnown && !strings.ContainsAny(name, ".:") {
			return exit.AsUsage(bilingual.Errorf("--accept %s: no warning has that name; --dry-run prints the names",
				"--accept %s: nenhum aviso tem esse nome; --dry-run mostra os nomes", name))
		}
	}
	return nil
}

// refuseStoppedPlan keeps a script from passing what has stopped a repair.
func refuseStoppedPlan(p record.ApprovalPreview, isAgreed bool, accepted []string) error {
	if !p.IsStopped || isAgreed || slices.Contains(accepted, record.AcceptStop) {
		return nil
	}
	return bilingual.Errorf("nothing was queued, because the repair has stopped at %s; if that plan is right, add --accept stop",
		"nada foi posto na fila, porque o reparo parou em %s; se esse plano está certo, acrescente --accept stop",
		p.Simulation.ID).Because(record.ErrNotAllowed)
}

// confirmWarnings prints the warnings of an approval, and reports whether a person has agreed in spite of them. It
// fails if a person declines.
func confirmWarnings(a *app.App, cmd *cobra.Command, warnings []message.Message, mayAsk bool) (
	isAgreed bool, err error,
) {
	out := a.Sheet()
	if a.JSON {
		out.Writer = cmd.ErrOrStderr()
	}
	for _, warning := range warnings {
		out.Fact(bilingual.Text{"warning", "aviso"}, sheet.AsIs, warning)
	}
	if !mayAsk || a.JSON || !a.Attended() || len(warnings) == 0 {
		return false, nil
	}
	origin := console.FindCommandOrigin()
	if origin == console.StartedByScript { // It would wait for ever.
		return false, nil
	}
	agrees, err := out.Agrees(cmd.Context(), bilingual.Text{"Queue the apply? (y/n)", "Pôr a aplicação na fila? (s/n)"})
	if hadNoInput := origin == console.FedByProgram && err != nil && cmd.Context().Err() == nil; hadNoInput {
		return false, nil
	}
	if err != nil || agrees {
		return agrees, err
	}
	out.Line(bilingual.Text{"nothing was queued", "nada foi posto na fila"})
	return false, exit.Silent(exit.Refused)
}

func approveSimulation(a *app.App, cmd *cobra.Command, approval record.Approval, throttle flags.Throttle,
	shown record.ApprovalPreview,
) error {
	r, err := service.Service{Store: a.Opened, App: a}.ApproveAs(cmd.Context(), approval)
	if err == nil {
		r, err = throttle.ApplyTo(cmd.Context(), a.Opened, r)
	}
	if err != nil {
		return err
	}
	return reportQueued(a, r, shown)
}

// reportQueued prints an apply, and returns the exit code of its approval.
func reportQueued(a *app.App, apply record.Replay, shown record.ApprovalPreview) error {
	if !a.JSON {
		a.Sheet().Queued(apply)
	} else if err := console.PrintJSON(a.Stdout, apply); err != nil {
		return err
	}
	if shown.HasOpenQuestion() || shown.AsSheet().Holds(record.HoldDoubtful) {
		return exit.Silent(exit.Partial)
	}
	return nil
}

func approveAgain(a *app.App, cmd *cobra.Command, approved record.Approval, throttle flags.Throttle, mayAsk bool,
) error {
	ctx, line, out := cmd.Context(), a.StatusLine(), a.Sheet()
	carry := approval.Carry{
		ID: approved.Simulation, NewID: approved.NewID, Limits: approved.Limits, Accepted: approved.Accepted,
		Watch: func(n int64) {
			line.Show(out.Say(bilingual.Text{"compare: %s {event|events}", "comparando: %s {evento|eventos}"}, n))
		},
	}
	var shown record.ApprovalPreview
	carry.Warn = func(p record.ApprovalPreview) error {
		shown = p
		isAgreed, err := confirmWarnings(a, cmd, p.Warnings, mayAsk)
		return cmp.Or(err, refuseStoppedPlan(p, isAgreed, approved.Accepted))
	}
	var r record.Replay
	var ended []string
	err := a.Noted(ctx, func() (err error) {
		r, ended, err = a.Opened.ApproveAgain(ctx, carry)
		return err
	})
	if err == nil {
		r, err = throttle.ApplyTo(ctx, a.Opened, r)
	}
	if line.Done(); err != nil {
		return err
	}
	if a.JSON {
		return reportQueued(a, r, shown)
	}
	out.Line(bilingual.Text{"the present code gives the results of %s", "o código atual dá os resultados de %s"}, r.Simulation)
	for _, old := range ended {
		out.Line(bilingual.Text{"%s is cancelled; what it did stays", "%s foi cancelado; o que ele fez permanece"}, old)
	}
	return reportQueued(a, r, shown)
}

func printApproval(a *app.App, out sheet.Sheet, p record.ApprovalPreview) {
	out.Planned(p, text.LabelLimit)
	out.Fact(bilingual.Text{"apply", "aplicar"}, bilingual.Text{"%s, from %s", "%s, de %s"}, p.NewID, p.Simulation.ID)
	out.Fact(bilingual.Text{"database", "banco"}, sheet.AsIs, a.Database.Name())
}
