package service

import (
	"context"
	"strings"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/facts"
	"reprise.dev/reprise/batch/status/remedy"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/sheet"
	"reprise.dev/reprise/schema/bilingual"
)

// PrintCheck prints a scheduled check that has a verdict: what it has found, some of that, and the ways to answer it.
func PrintCheck(ctx context.Context, a *app.App, p record.Progress, failures []record.Failure) error {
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
		rows, err := a.Opened.Diff(ctx, record.DiffQuery{Execution: r.ID, ChangedOnly: true, Limit: examples})
		if err != nil {
			return err
		}
		if int64(len(rows)) < r.Summary.Changed {
			wrongRows = out.Say(bilingual.Text{"%s; all: %s", "%s; todas: %s"}, out.SomeRows(p.Shape, rows), wrongRows)
		} else {
			wrongRows = out.SomeRows(p.Shape, rows)
		}
	}
	out.Check(r, wrongRows)
	out.Indent = "  "
	var lists []string
	if left.Missing+left.Unwanted > 0 {
		lists = append(lists, "reprise effects --outcome missing --replay "+r.ID)
	}
	if left.OtherValue+left.Unwanted > 0 {
		lists = append(lists, "reprise replay diff "+r.ID+" --mismatched")
	}
	if len(lists) > 0 && r.Verdict.Open() && !r.Verdict.Outdated {
		out.Fact(bilingual.Text{"effects", "efeitos"}, sheet.AsIs, strings.Join(lists, "; "))
	}
	if err := printAccepted(ctx, a, out, r); err != nil {
		return err
	}
	out.Differences(bilingual.Text{"setting", "definição"}, a.Opened.Differences(r))
	if _, _, erased := facts.OfEnd(r); erased == 0 && len(failures) > 0 {
		if err := out.Failures(failures[:min(len(failures), examples)]); err != nil {
			return err
		}
		if len(failures) > examples {
			out.Line(bilingual.Text{"there are more: %s", "há mais: %s"}, "reprise replay show "+r.ID+" --verbose")
		}
	}
	out.Ways(remedy.ForVerdict(*r.Verdict))
	return nil
}
