package service

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"reprise.dev/reprise/batch/facts"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/remedy"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/batch/verify"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/cmd/internal/sheet"
	"reprise.dev/reprise/ledger"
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
	if err := a.SheetOf(r.Handler).Failures(list[:min(len(list), most)]); err != nil || len(list) <= most {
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
	out := a.SheetOf(r.Handler)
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
	out.Fact(text.LabelScope, text.Text{"%s, handler %s", "%s, manipulador %s"}, out.Scope(r.Scope), r.Handler)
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
	out.PrintLimit(r, plannedEffects(ctx, a, r))
	out.Verdict(r.Verdict)
	return nil
}

// plannedEffects returns how many effects were approved for a canary; 0 if its simulation cannot tell.
func plannedEffects(ctx context.Context, a *app.App, apply replay.Replay) (planned int64) {
	if apply.Limits.Effects == 0 || apply.Simulation == "" {
		return 0
	}
	simulation, err := a.Opened.Replay(ctx, apply.Simulation)
	if err != nil || simulation.Summary == nil || !apply.LeftOutOf(simulation).IsZero() {
		return 0
	}
	return simulation.Summary.AllEffects().Applied
}

// PrintCheck prints a scheduled check that has a verdict: what it has found, some of that, and the ways to answer it.
func PrintCheck(ctx context.Context, a *app.App, p replay.Progress, failures []replay.Failure) error {
	const examples = 3
	r := p.Replay
	left := r.Verdict.Left
	out := a.SheetOf(r.Handler)
	var wrongRows string
	if r.Verdict.Open() && !r.Verdict.Outdated && left.Wrong+left.Absent > 0 {
		wrongRows = "reprise replay diff " + r.ID
	}
	// The diff also has rows that were lag, or were mended since. Only without those is each of its rows a wrong one.
	if wrongRows != "" && left.Wrong > 0 && left.Wrong+left.Absent == r.Summary.Changed {
		rows, err := a.Opened.Diff(ctx, replay.DiffQuery{Execution: r.ID, ChangedOnly: true, Limit: examples})
		if err != nil {
			return err
		}
		if int64(len(rows)) < r.Summary.Changed {
			wrongRows = out.Say(text.Text{"%s; all: %s", "%s; todas: %s"}, out.SomeRows(p.Shape, rows), wrongRows)
		} else {
			wrongRows = out.SomeRows(p.Shape, rows)
		}
	}
	out.Check(r, wrongRows)
	out.Indent = "  "
	var lists []string
	if left.Missing+left.Unwanted > 0 {
		lists = append(lists, "reprise effects --outcome applied --replay "+r.ID)
	}
	if left.OtherValue+left.Unwanted > 0 {
		lists = append(lists, "reprise replay diff "+r.ID+" --mismatched")
	}
	if len(lists) > 0 && r.Verdict.Open() && !r.Verdict.Outdated {
		out.Fact(text.Text{"effects", "efeitos"}, sheet.AsIs, strings.Join(lists, "; "))
	}
	if err := printAccepted(ctx, a, out, r); err != nil {
		return err
	}
	out.Differences(text.Text{"setting", "definição"}, a.Opened.Differences(r))
	if _, _, erased := facts.OfEnd(r); erased == 0 && len(failures) > 0 {
		if err := out.Failures(failures[:min(len(failures), examples)]); err != nil {
			return err
		}
		if len(failures) > examples {
			out.Line(text.Text{"there are more: %s", "há mais: %s"}, "reprise replay show "+r.ID+" --verbose")
		}
	}
	out.Ways(remedy.ForVerdict(*r.Verdict))
	return nil
}

// ActivityOf returns what a replay does in the eyes of the status, which knows that a pass will come for it.
func ActivityOf(ctx context.Context, a *app.App, p replay.Progress) replay.Activity {
	does := replay.ActivityOf(p.Replay, p.Signs())
	if does != replay.Stalled {
		return does
	}
	overview, _ := status.Read(ctx, a.Pool, status.Query{}) // A role that may not read it sees the replay as stalled.
	for _, active := range overview.Active {
		if active.Replay.ID == p.Replay.ID && active.Does == replay.Waiting {
			return replay.Waiting
		}
	}
	return does
}

// FindExecution returns the stored name of the live consumer or of a seed for the name that lists give them. A replay
// of that name comes first.
func FindExecution(ctx context.Context, a *app.App, name string) (string, error) {
	_, number, _ := strings.Cut(name, " ")
	for _, stored := range []message.Word{ledger.Live, message.Word("semeadura/" + number)} {
		if names := stored.Words(); slices.Contains(names[:], name) {
			var isReplay bool
			err := a.Pool.QueryRow(ctx, `select exists (select from reprocessamento where id = $1)`, name).Scan(&isReplay)
			if err != nil || !isReplay {
				return string(stored), err
			}
		}
	}
	return name, nil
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
	return printAccepted(ctx, a, out, r)
}

func printAccepted(ctx context.Context, a *app.App, out sheet.Sheet, r replay.Replay) error {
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
	line, out := a.StatusLine(), a.Sheet()
	defer line.Done()
	v := verify.Verifier{
		Pool: a.Pool, Reader: a.Opened.Reader, Ledger: effects, Rules: a.Config.Rules(), Lag: a.Config.LagOf(h.Name()),
	}
	return v.Run(ctx, h, scope, head, func(n int64) {
		line.Show(out.Say(text.Text{"verify: %s {event|events}", "conferindo: %s {evento|eventos}"}, n))
	})
}
