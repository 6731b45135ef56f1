package sheet

import (
	"cmp"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/facts"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/batch/status/remedy"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/schema/bilingual"
)

// Check prints a scheduled check by what it has found. wrongRows describes some of its rows, and may be empty.
func (s Sheet) Check(r record.Replay, wrongRows string) {
	s.Line(bilingual.Text{"%s: check of %s, %s, %s", "%s: verificação de %s, %s, %s"},
		r.ID, r.Handler, s.Scope(r.Scope), s.checkedEvents(r.Summary))
	s.Indent = "  "
	s.findings(r.Verdict)
	if wrongRows != "" {
		s.Fact(bilingual.Text{"rows", "linhas"}, AsIs, wrongRows)
	}
	if _, _, erased := facts.OfEnd(r); erased > 0 {
		s.Under(text.ErasedLeftOut, erased)
	}
	s.unknownContent(r.Summary.AllEffects().Unknown)
	s.counterWarnings(r.Summary.Counters)
	withoutFailures := *r.Summary
	withoutFailures.Missing = r.Lacks()
	s.Undone(withoutFailures)
}

// checkedEvents counts the events that a check has looked at apart from those that its handler has passed over.
func (s Sheet) checkedEvents(sum *record.Summary) string {
	said := s.Counted(CountOf(sum.Events-sum.Passed, "%s {event|events}", "%s {evento|eventos}"),
		CountOf(sum.Passed, "%s not for this handler, or erased", "%s de outro manipulador, ou {apagado|apagados}"))
	return cmp.Or(said, s.S(bilingual.Text{"no events", "nenhum evento"}))
}

// Verdict prints the verdict of a check, if there is one, and the ways to close it.
func (s Sheet) Verdict(v *record.Verdict) {
	if v != nil {
		s.findings(v)
		s.Ways(remedy.ForVerdict(*v))
	}
}

func (s Sheet) findings(v *record.Verdict) {
	s.Fact(bilingual.Text{"verdict", "veredito"}, AsIs, v.Word())
	if v.Outdated {
		s.Under(AsIs, status.OfVerdict(*v).What)
	} else if v.State == record.VerdictReplaced && !s.IsVerbose {
		s.Under(bilingual.Text{
			"a newer comparison has taken its place: reprise status", "uma comparação mais nova tomou o lugar desta: reprise status",
		})
		return
	} else if v.State != record.VerdictRepaired {
		s.brief(bilingual.Text{}, v.Left.Counts())
		s.brief(bilingual.Text{}, v.Left.Details(v.Measure))
	}
	if v.State == record.VerdictRepaired || v.Found.Beyond(v.Left) {
		s.Under(bilingual.Text{"at first: %s", "no início: %s"}, message.Join(v.Found.Counts()))
	}
	if v.State == record.VerdictAcknowledged {
		s.Under(bilingual.Text{"by %s at %s: %s", "por %s em %s: %s"}, v.AcknowledgedBy, v.ClosedAt, v.Note)
	}
	if v.Compared != nil {
		s.Under(AsIs, v.Compared.Message())
	}
	if omitted := v.NotCompared(); len(omitted) > 0 {
		s.Under(AsIs, message.NotCompared(omitted))
	}
	if v.Doubted != "" {
		s.Under(AsIs, message.CodeInDoubt(v.Doubted))
	}
}
