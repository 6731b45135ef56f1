package cmd

import (
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/store"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/text"
)

func newReplayApprove(a *app) *cobra.Command {
	var approval replay.Approval
	var dry, again, yes bool
	var limit int64
	var throttle throttleFlags
	c := &cobra.Command{
		Use: "approve ID", Short: "Turn a finished simulation into an apply of exactly the same scope and policy",
		Args: cobra.ExactArgs(1),
		Long: "Queues an apply with the simulation's scope and policy. It prints the changes since the " +
			"simulation: state, events, configuration, program version. You have to accept each changed " +
			"configuration key: the apply keeps the simulation's value, and only hosts that still have that value " +
			"work it. With four-eyes on, the person who requested the simulation cannot approve it.\n\n" +
			"First it prints what the apply will do. It warns of rows that people have edited or acknowledged, of " +
			"effects that are too old, and of a kind that the ledger has never seen. After a warning it asks, if it " +
			"was typed at a shell; in a script it goes on. --without-order and --without-kind leave a part out.\n\n" +
			"The approval binds: if a simulated event now has a new effect, or one with another content, the " +
			"apply holds that effect, lists the event among its failures, and ends partial.\n\n" +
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
			if err := throttle.readInto(cmd, a); err != nil {
				return err
			}
			if _, err := a.store(cmd.Context()); err != nil {
				return err
			}
			if limit < 0 {
				return message.Refuse(message.BadLimit(limit), replay.ErrUsage)
			}
			if approval.Simulation = args[0]; cmd.Flags().Changed("limit-effects") {
				approval.Limits = &replay.Limits{Effects: limit}
			}
			switch {
			case again && dry:
				return usageError{bilingual.New("--again and --dry-run exclude each other",
					"--again e --dry-run se excluem")}
			case again && !approval.LeftOut.IsZero():
				return usageError{bilingual.New("--again leaves out what the earlier approval did, and no more",
					"--again deixa de fora o que a aprovação anterior deixou, e nada mais")}
			case again:
				return a.approveAgain(cmd, approval, throttle, !yes)
			case dry || !a.json:
				if err := a.showApproval(cmd, approval, !dry && !yes); err != nil || dry {
					return err
				}
			}
			return a.approve(cmd, approval, throttle)
		},
	}
	c.Flags().StringVar(&approval.NewID, "id", "",
		"`name` of the apply (default: the simulation's, with apply- in place of simulate-)")
	c.Flags().StringArrayVar(&approval.Accepted, "accept", nil,
		"accept that this `key` of the configuration changed since the simulation (repeat the flag for more)")
	c.Flags().StringArrayVar(&approval.LeftOut.Orders, "without-order", nil,
		"leave the row and the effects of this `order` alone (repeat the flag for more)")
	c.Flags().StringArrayVar(&approval.LeftOut.Kinds, "without-kind", nil,
		"send no effect of this `kind` (repeat the flag for more)")
	c.Flags().BoolVar(&yes, "yes", false, "at a shell, do not ask after a warning")
	c.Flags().Int64Var(&limit, "limit-effects", 0,
		"stop after exactly this `number` of effects (0: no limit; default: the simulation's limit)")
	c.Flags().BoolVar(&dry, "dry-run", false, "print what would happen; queue nothing")
	c.Flags().BoolVar(&again, "again", false, "approve for the code that was deployed since, if its results are the same")
	throttle.define(c)
	return c
}

// showApproval prints what an approval would start. mayAsk lets a person at a terminal decline after a warning.
func (a *app) showApproval(cmd *cobra.Command, approval replay.Approval, mayAsk bool) error {
	p, err := a.approvalPreview(cmd.Context(), a.opened, approval)
	if err != nil {
		return err
	}
	if a.json {
		return printJSON(cmd.OutOrStdout(), p)
	}
	a.printApproval(a.sheet(), p)
	return a.confirmWarnings(cmd, p.Warnings, mayAsk)
}

// confirmWarnings prints the warnings of an approval, and fails if a person declines.
func (a *app) confirmWarnings(cmd *cobra.Command, warnings []message.Message, mayAsk bool) error {
	out := a.sheet()
	for _, warning := range warnings {
		out.fact(text.Text{"warning", "aviso"}, asIs, warning)
	}
	if !mayAsk || !a.attended() || len(warnings) == 0 {
		return nil
	}
	origin := findCommandOrigin()
	if origin == startedByScript { // It would wait for ever.
		return nil
	}
	agrees, err := out.agrees(cmd.Context(), text.Text{"Queue the apply? (y/n)", "Pôr a aplicação na fila? (s/n)"})
	if hadNoInput := origin == fedByProgram && err != nil && cmd.Context().Err() == nil; hadNoInput {
		return nil
	}
	if err != nil || agrees {
		return err
	}
	out.line(text.Text{"nothing was queued", "nada foi posto na fila"})
	return silent(exitRefused)
}

func (a *app) approve(cmd *cobra.Command, approval replay.Approval, throttle throttleFlags) error {
	r, err := dashboardData{Store: a.opened, app: a}.ApproveAs(cmd.Context(), approval)
	if err == nil {
		r, err = throttle.applyTo(cmd.Context(), a.opened, r)
	}
	if err != nil {
		return err
	}
	if a.json {
		return printJSON(cmd.OutOrStdout(), r)
	}
	a.sheet().queued(r)
	return nil
}

func (a *app) approveAgain(cmd *cobra.Command, approval replay.Approval, throttle throttleFlags, mayAsk bool) error {
	ctx, line, out := cmd.Context(), newStatusLine(), a.sheet()
	carry := store.Carry{
		ID: approval.Simulation, NewID: approval.NewID, Limits: approval.Limits, Accepted: approval.Accepted,
		Watch: func(n int64) {
			line.show(out.say(text.Text{"compare: %s {event|events}", "comparando: %s {evento|eventos}"}, n))
		},
	}
	if !a.json {
		carry.Warn = func(warnings []message.Message) error { return a.confirmWarnings(cmd, warnings, mayAsk) }
	}
	var r replay.Replay
	var ended []string
	err := a.noted(ctx, func() (err error) {
		r, ended, err = a.opened.ApproveAgain(ctx, carry)
		return err
	})
	if err == nil {
		r, err = throttle.applyTo(ctx, a.opened, r)
	}
	if line.done(); err != nil {
		return err
	}
	if a.json {
		return printJSON(cmd.OutOrStdout(), r)
	}
	out.line(text.Text{"the present code gives the results of %s", "o código atual dá os resultados de %s"}, r.Simulation)
	for _, old := range ended {
		out.line(text.Text{"%s is cancelled; what it did stays", "%s foi cancelado; o que ele fez permanece"}, old)
	}
	out.queued(r)
	return nil
}

func (a *app) printApproval(out sheet, p replay.ApprovalPreview) {
	out.fact(text.Text{"apply", "aplicar"}, text.Text{"%s, from %s", "%s, de %s"}, p.NewID, p.Simulation.ID)
	out.fact(text.Text{"database", "banco"}, asIs, a.database.name())
	out.planned(p, text.LabelLimit)
}

// planned prints what an apply will write and send. limit is the label of its limit.
func (s sheet) planned(p replay.ApprovalPreview, limit text.Text) {
	if !p.Simulation.EffectsOnly() {
		s.fact(text.Text{"state", "estado"}, text.Text{"orders that change: %s; new ones: %s", "pedidos que mudam: %s; novos: %s"},
			s.ChangedRows(p.Totals), p.Totals.New)
	}
	for _, kind := range slices.Sorted(maps.Keys(p.Effects)) {
		e := p.Effects[kind]
		said := s.say(text.Text{"%s: %s will go to provider %s", "%s: %s {irá|irão} para o provedor %s"},
			kind, e.Applied, p.Rules[kind].Provider)
		if s.shows(e.Registered) {
			said += s.say(text.Text{"; %s {is|are} already done", "; %s já {está feito|estão feitos}"}, e.Registered)
		}
		if sums := s.Sums(p.Sums[kind]); sums != "" {
			said += s.say(text.Text{" (sum to send: %s)", " (soma a enviar: %s)"}, sums)
		}
		s.fact(text.Text{"effects", "efeitos"}, asIs, said)
		if e.Uncertain > 0 {
			s.under(text.Text{"%s {goes|go} to review instead", "%s {vai|vão} para a revisão"}, e.Uncertain)
		}
	}
	for _, k := range p.Sends {
		s.fact(text.LabelOldest, text.OldestOfKind, k.Kind, k.Oldest, s.AgeInWords(k.Age))
	}
	if keys := p.LeftOut.Orders; len(keys) > 0 {
		s.fact(text.LabelLeftOut, text.LeftOutOrders, strings.Join(keys, ", "))
	}
	if kinds := p.LeftOut.Kinds; len(kinds) > 0 {
		s.fact(text.LabelLeftOut, text.LeftOutKinds, strings.Join(kinds, ", "))
	}
	s.fact(limit, asIs, s.Limit(p.Limits, p.Simulation))
	if p.Totals.Told > 0 {
		s.fact(text.LabelTold, text.ApproveTold, p.Totals.Told, p.Totals.Corrected)
		s.toldSums(p.Told)
	}
	if p.Hours != "" {
		s.fact(text.Text{"sending", "envio"}, text.Text{
			"only %s; outside these hours effects wait", "só %s; fora desse horário os efeitos esperam",
		}, p.Hours)
	}
	if p.Simulation.Summary != nil {
		s.undone(*p.Simulation.Summary)
	}
	for _, d := range p.Drift {
		s.fact(text.Text{"drift", "mudou"}, asIs, d)
	}
}

// limit prints a replay's limit of effects and, if that has stopped it, the ways on.
func (s sheet) limit(r replay.Replay) {
	if r.Limits.Effects == 0 {
		return
	}
	s.fact(text.LabelLimit, asIs, s.N(text.LimitEffects, r.Limits.Effects))
	if r.State == replay.Partial && r.Summary != nil && !r.Closed() && hasRest(*r.Summary) {
		s.under(text.Text{"send the rest: %s", "enviar o resto: %s"}, "reprise replay resume "+r.ID+" --limit-effects 0")
		s.under(text.Text{"or end it: %s", "ou encerrar: %s"}, "reprise replay cancel "+r.ID)
	}
}

// hasRest reports whether a higher limit may send more. Effects that waited for a decision and then met the limit only
// count as pending.
func hasRest(sum replay.Summary) bool {
	for _, e := range sum.Effects {
		if e.Pending > e.Barred {
			return true
		}
	}
	return slices.ContainsFunc(sum.Missing, message.Message.IsLimit)
}
