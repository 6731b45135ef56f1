package service

import (
	"context"
	"fmt"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/cmd/internal/sheet"
	"reprise.dev/reprise/schema/bilingual"
)

// NameFailures lists the first failed events of a partial replay. "replay show" lists more.
func NameFailures(ctx context.Context, a *app.App, r record.Replay) error {
	const most = 10
	if a.JSON || r.State != record.Partial {
		return nil
	}
	list, err := a.Opened.Failures(ctx, r.ID, nil, most+1)
	if err != nil || len(list) == 0 {
		return err
	}
	if err := a.SheetOf(r.Handler).Failures(list[:min(len(list), most)]); err != nil || len(list) <= most {
		return err
	}
	a.Sheet().Line(bilingual.Text{"there are more: %s", "há mais: %s"}, "reprise replay show "+r.ID)
	return nil
}

// PrintReplay prints a replay with its summary.
func PrintReplay(ctx context.Context, a *app.App, r record.Replay, does record.Activity) error {
	if a.JSON {
		return console.PrintJSON(a.Stdout, r)
	}
	out := a.SheetOf(r.Handler)
	head := out.Say(bilingual.Text{"%s: %s, %s", "%s: %s, %s"}, r.ID, r.Mode, does)
	if r.Simulation != "" {
		head += out.Say(bilingual.Text{", from simulation %s", ", da simulação %s"}, r.Simulation)
	}
	head += out.Say(bilingual.Text{"; requested by %s", "; solicitado por %s"}, r.RequestedBy)
	if r.ApprovedBy != "" {
		head += out.Say(bilingual.Text{", approved by %s", ", aprovado por %s"}, r.ApprovedBy)
	}
	fmt.Fprintln(out.Writer, head)
	out.Indent = "  "
	if r.RevertedAt != nil {
		out.Fact(text.LabelReverted, text.RevertedBy, r.RevertedAt, r.RevertedBy, r.Reverted)
	}
	if r.Reverting {
		out.Under(text.RevertUnfinished, r.ID, r.ID)
	}
	out.Fact(text.LabelScope, bilingual.Text{"%s, handler %s", "%s, manipulador %s"}, out.Scope(r.Scope), r.Handler)
	out.PrintThrottle(r.Throttle)
	if why := text.NothingOwed(r); why != (bilingual.Text{}) {
		out.Fact(text.LabelRest, why)
	}
	if r.Holder != "" {
		out.Fact(bilingual.Text{"worked by", "com"}, bilingual.Text{"%s since %s", "%s desde %s"}, r.Holder, r.HolderSince)
	}
	if !r.Waiting.IsZero() {
		out.Fact(bilingual.Text{"waits", "espera"}, sheet.AsIs, r.Waiting)
	}
	if !r.Error.IsZero() {
		out.Fact(bilingual.Text{"error", "erro"}, sheet.AsIs, r.Error)
	}
	if r.Summary != nil {
		if err := PrintSummary(ctx, a, out, r); err != nil {
			return err
		}
	}
	out.PrintLimit(r, plannedEffects(ctx, a, r))
	out.Verdict(r.Verdict)
	return nil
}

// plannedEffects returns how many effects were approved for a canary; 0 if its simulation cannot tell.
func plannedEffects(ctx context.Context, a *app.App, apply record.Replay) (planned int64) {
	if apply.Limits.Effects == 0 || apply.Simulation == "" {
		return 0
	}
	simulation, err := a.Opened.Replay(ctx, apply.Simulation)
	if err != nil || simulation.Summary == nil || !apply.LeftOutOf(simulation).IsZero() {
		return 0
	}
	return simulation.Summary.AllEffects().Applied
}

// PrintSummary prints what a replay that has ended did with its events.
func PrintSummary(ctx context.Context, a *app.App, out sheet.Sheet, r record.Replay) error {
	out.Account(r, *r.Summary)
	when, err := a.Opened.Timeline(ctx, r)
	if err != nil {
		return err
	}
	out.Timeline(when)
	if err := printLag(ctx, a, out, r); err != nil {
		return err
	}
	return printAccepted(ctx, a, out, r)
}

func printAccepted(ctx context.Context, a *app.App, out sheet.Sheet, r record.Replay) error {
	kept, err := a.Opened.Accepted(ctx, r.ID)
	if err == nil && !kept.IsZero() {
		out.Fact(bilingual.Text{"accepted", "aceitos"}, sheet.AsIs, kept)
	}
	return err
}

// printLag explains why a simulation would do more than a check or verify finds wrong.
func printLag(ctx context.Context, a *app.App, out sheet.Sheet, r record.Replay) error {
	events, err := a.Opened.Unreached(ctx, r, a.Config.LagOf(r.Handler))
	if events > 0 {
		out.Fact(bilingual.Text{"lag", "atraso"}, bilingual.Text{
			"these counts include %s {event|events} that the live consumer had not reached, which is no fault yet",
			"estas contagens incluem %s {evento|eventos} a que o consumidor ao vivo não tinha chegado, " +
				"o que ainda não é falha",
		}, events)
	}
	return err
}
