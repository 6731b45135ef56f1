package service

import (
	"context"
	"fmt"
	"time"

	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/verify"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/cmd/internal/sheet"
	"reprise.dev/reprise/tui/screen"
	"reprise.dev/reprise/tui/text"
)

// NameFailures lists the first failed events of a partial replay. "replay show" lists more.
func NameFailures(ctx context.Context, a *app.App, r replay.Replay) error {
	const most = 10
	if a.JSON || r.State != replay.Partial {
		return nil
	}
	list, err := a.Opened.Failures(ctx, r.ID, nil, most+1)
	if err != nil || len(list) == 0 {
		return err
	}
	if err := a.Sheet().Failures(list[:min(len(list), most)]); err != nil || len(list) <= most {
		return err
	}
	a.Sheet().Line(text.Text{"there are more: %s", "há mais: %s"}, "reprise replay show "+r.ID)
	return nil
}

// PrintReplay prints a replay with its summary.
func PrintReplay(ctx context.Context, a *app.App, r replay.Replay, does replay.Activity) error {
	if a.JSON {
		return console.PrintJSON(a.Stdout, r)
	}
	out := a.Sheet()
	head := out.Say(text.Text{"%s: %s, %s", "%s: %s, %s"}, r.ID, r.Mode, does)
	if r.Simulation != "" {
		head += out.Say(text.Text{", from simulation %s", ", da simulação %s"}, r.Simulation)
	}
	head += out.Say(text.Text{"; requested by %s", "; solicitado por %s"}, r.RequestedBy)
	if r.ApprovedBy != "" {
		head += out.Say(text.Text{", approved by %s", ", aprovado por %s"}, r.ApprovedBy)
	}
	fmt.Fprintln(out.Writer, head)
	out.Indent = "  "
	if r.RevertedAt != nil {
		out.Fact(text.LabelReverted, text.RevertedBy, r.RevertedAt, r.RevertedBy, r.Reverted)
	}
	if r.Reverting {
		out.Under(text.RevertUnfinished, r.ID, r.ID)
	}
	out.Fact(text.Text{"handler", "manipulador"}, sheet.AsIs, r.Handler)
	out.Fact(text.LabelScope, sheet.AsIs, out.Scope(r.Scope))
	out.PrintLimit(r)
	out.PrintThrottle(r.Throttle)
	if why := screen.NothingOwed(r); why != (text.Text{}) {
		out.Fact(text.LabelRest, why)
	}
	if r.Holder != "" {
		out.Fact(text.Text{"worked by", "com"}, text.Text{"%s since %s", "%s desde %s"}, r.Holder, r.HolderSince)
	}
	if !r.Waiting.IsZero() {
		out.Fact(text.Text{"waits", "espera"}, sheet.AsIs, r.Waiting)
	}
	if !r.Error.IsZero() {
		out.Fact(text.Text{"error", "erro"}, sheet.AsIs, r.Error)
	}
	if r.Summary != nil {
		if err := PrintSummary(ctx, a, out, r); err != nil {
			return err
		}
	}
	out.Verdict(r.Verdict)
	return nil
}

// PrintSummary prints what a replay that has ended did with its events.
func PrintSummary(ctx context.Context, a *app.App, out sheet.Sheet, r replay.Replay) error {
	out.Account(r, *r.Summary)
	when, err := a.Opened.Timeline(ctx, r)
	if err != nil {
		return err
	}
	out.Timeline(when)
	if err := printLag(ctx, a, out, r); err != nil {
		return err
	}
	kept, err := a.Opened.Accepted(ctx, r.ID)
	if err == nil && !kept.IsZero() {
		out.Fact(text.Text{"accepted", "aceitos"}, sheet.AsIs, kept)
	}
	return err
}

// printLag explains why a simulation would do more than a check or verify finds wrong.
func printLag(ctx context.Context, a *app.App, out sheet.Sheet, r replay.Replay) error {
	events, err := a.Opened.Unreached(ctx, r, a.Config.LagOf(r.Handler))
	if events > 0 {
		out.Fact(text.Text{"lag", "atraso"}, text.Text{
			"these counts include %s {event|events} that the live consumer had not reached, which is no fault yet",
			"estas contagens incluem %s {evento|eventos} a que o consumidor ao vivo não tinha chegado, " +
				"o que ainda não é falha",
		}, events)
	}
	return err
}

// Verify compares a scope with state and ledger, with progress.
func Verify(ctx context.Context, a *app.App, h replay.Handler, scope replay.Scope, head string) (verify.Report, error) {
	effects, err := a.Ledger(ctx)
	if err != nil {
		return verify.Report{}, err
	}
	line, out := console.NewStatusLine(), a.Sheet()
	line.Last = time.Now() // A short comparison shows no progress.
	defer line.Done()
	v := verify.Verifier{
		Pool: a.Pool, Reader: a.Opened.Reader, Ledger: effects, Rules: a.Config.Rules(), Lag: a.Config.LagOf(h.Name()),
	}
	return v.Run(ctx, h, scope, head, func(n int64) {
		line.Show(out.Say(text.Text{"verify: %s {event|events}", "conferindo: %s {evento|eventos}"}, n))
	})
}
