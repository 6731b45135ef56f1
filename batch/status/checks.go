package status

import (
	"context"
	"slices"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/status/remedy"
)

// mostChecks is how many open verdicts are listed, so that they do not crowd out other findings.
const mostChecks = 5

// checks finds the open verdicts, newest first, and notes lag and tolerated faults. It follows ended.
func (r *reader) checks(ctx context.Context) (err error) {
	if r.Verdicts, err = query.ReadVerdicts(ctx, r.from, 1, nil); err != nil {
		return err
	}
	newest := slices.Clone(r.Verdicts)
	slices.SortStableFunc(newest, func(a, b record.Verdict) int { return b.Day.Compare(a.Day) })
	newest, err = r.listUnderConsumers(ctx, newest)
	if err != nil {
		return err
	}
	carried, err := r.readCarriedFaults(ctx)
	if err != nil {
		return err
	}
	var open int64
	deploys := explainedChecks{}
	for _, v := range newest {
		f := OfVerdict(v)
		r.noteNewTypes(v)
		switch apply := r.applyThatMends(v); {
		case v.Removed:
		case v.Open() && apply != nil:
			r.noteApproved(f, *apply)
		case v.Open() && v.Left.Unfinished && r.needsFor(v.Replay): // that finding has the reason
		case v.Open() && r.isUnderRejects(v):
		case v.Under != "" && deploys.take(v, r.Needs), carried.take(v, r.Needs):
		case v.Open():
			if open++; open <= mostChecks {
				r.need(f)
			}
		case v.Left.Lag > 0:
			f.What, f.Details = message.About(message.Text(v.Replay), message.NotReached(v.Left.Lag)), nil
			f.Count = v.Left.Lag
			r.note(f)
		case v.Left.Ahead > 0:
			f.What, f.Details = message.About(message.Text(v.Replay), message.StatesAhead(v.Left.Ahead)), nil
			if v.Left.RowsAhead != nil {
				f.Details = v.Left.RowsAhead.Messages()
			}
			f.Count = v.Left.Ahead
			r.note(f)
		case v.IsIdle() && !v.JudgedAt.Before(r.Since):
			f.What, f.Details = message.About(message.Text(v.Replay), v.Compared.Message()), nil
			r.note(f)
		case v.State == record.VerdictClean && v.Left.Count() > 0 && !v.JudgedAt.Before(r.Since):
			f.What = message.Tolerated(f.What)
			r.note(f)
		}
	}
	deploys.tell(r.Needs)
	r.omissions()
	if more := open - mostChecks; more > 0 {
		r.need(Finding{Kind: Check, Count: more, What: message.MoreFindings(more), Command: "reprise schedule checks"})
	}
	return nil
}

// noteNewTypes names the types that a check of the period has met first. An open finding has them among its details.
func (r *reader) noteNewTypes(v record.Verdict) {
	if v.Left.NewTypes != nil && !v.Open() && !v.JudgedAt.Before(r.Since) {
		r.note(Finding{
			Kind: Check, Subject: v.Replay, Since: &v.JudgedAt, Handler: v.Handler,
			Command: "reprise replay show " + v.Replay,
			What:    message.About(message.Text(v.Replay), v.Left.NewTypes.Message()),
			Details: []message.Message{inBothLanguages(
				"if the type changes a row or needs an effect, handle it; if not, add it to the handler's ignores",
				"se o tipo altera uma linha ou pede um efeito, trate-o; se não, ponha-o em ignores do manipulador")},
		})
	}
}

// omissions notes the handlers and days that the checks of the period left out.
func (r *reader) omissions() {
	said := map[string]bool{}
	for _, v := range slices.Backward(r.Verdicts) {
		older := said[v.Schedule]
		said[v.Schedule] = true
		if o := v.Omits; o != nil && len(o.Handlers)+len(o.Days) > 0 && !older && !v.JudgedAt.Before(r.Since) {
			r.note(Finding{
				Kind: Check, Subject: v.Schedule, Command: "reprise config check",
				What: message.About(message.Text(v.Schedule), message.NotCompared(o.Messages())),
			})
		}
	}
}

// isUnderRejects names a check in the finding of the source whose rejects keep it from judging a fold.
func (r *reader) isUnderRejects(v record.Verdict) bool {
	if v.Omits == nil || v.Omits.Rejecting == "" {
		return false
	}
	at := slices.IndexFunc(r.Needs, func(f Finding) bool { return f.Kind == Source })
	if at >= 0 {
		r.Needs[at].Details = append(r.Needs[at].Details, inBothLanguages(
			"%s cannot judge a fold until the rejects are settled", "%s não julga uma dobra até que as rejeições se resolvam", v.Replay))
	}
	return at >= 0
}

func (r *reader) needsFor(id string) bool {
	return slices.ContainsFunc(r.Needs, func(f Finding) bool { return f.Kind == Replay && f.Subject == id })
}

// OfVerdict describes what is left of a check's findings.
func OfVerdict(v record.Verdict) Finding {
	f := Finding{
		Kind: Check, Subject: v.Replay, Since: &v.JudgedAt, Count: v.Left.Count(), Poison: v.Left.Failures > 0,
		Handler: v.Handler,
		What:    message.About(message.Text(v.Replay), message.Join(v.Left.Counts())),
		Details: v.Left.Details(v.Measure), Command: "reprise replay show " + v.Replay, Ways: remedy.ForVerdict(v),
	}
	if v.Outdated {
		f.What = message.About(message.Text(v.Replay), message.About(
			inBothLanguages("outdated figures, by replaced code", "números superados, de código substituído"),
			message.Join(v.Left.Counts())))
		f.Details = v.Left.Details(record.Measure{})
	}
	if v.Open() {
		f.Since = v.OpenedAt
	}
	if v.Doubted != "" {
		f.Details = append(f.Details, message.CodeInDoubt(v.Doubted))
	}
	return f
}
