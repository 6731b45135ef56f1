package sheet

import (
	"slices"
	"strings"

	"reprise.dev/reprise/batch/base/schedule"
	"reprise.dev/reprise/batch/engine/runner"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/batch/record/facts"
	"reprise.dev/reprise/batch/send"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/schema/bilingual"
)

// PassIntake prints what a pass has swept, pulled and fired. Whatever went as usual takes at most a line each.
func (s Sheet) PassIntake(report runner.OnceReport) {
	if swept := report.Sweep.Message(); s.IsVerbose || !swept.Equal(send.SweepReport{}.Message()) {
		s.Line(bilingual.Text{"sweep: %s", "varredura: %s"}, swept)
	}
	s.SweepDetails(report.Sweep)
	var imported []string
	for _, pulled := range report.Sources {
		if s.Shows(pulled.Rejected+pulled.RejectedBefore+pulled.Muted+pulled.Ignored) || !pulled.Waiting.IsZero() {
			s.Pulled(pulled)
		} else if pulled.Imported > 0 {
			imported = append(imported, s.Say(bilingual.Text{"source %s: %s imported", "fonte %s: %s {importada|importadas}"},
				pulled.Source, pulled.Imported))
		}
	}
	if len(imported) > 0 {
		s.Line(AsIs, strings.Join(imported, "; "))
	}
	for _, slot := range report.Slots {
		if s.IsVerbose || slot.State != schedule.Done {
			s.Line(bilingual.Text{"schedule %s, slot %s: %s", "agendamento %s, disparo de %s: %s"}, slot.Task, slot.Slot, slot.Detail)
		}
	}
	if s.IsVerbose && len(report.Replays)+len(report.Waiting) == 0 {
		s.Line(bilingual.Text{"replays: nothing was queued", "replays: nada estava na fila"})
	}
}

// PassChecks sums up the checks of a pass in one line, and returns its other replays. What a check or a deploy has
// found stands once, among the things that need a person.
func (s Sheet) PassChecks(replays []record.Replay, changes []change.Change) (others []record.Replay) {
	var checked []string
	for _, r := range replays {
		isOfDeploy := slices.ContainsFunc(changes, func(c change.Change) bool { return c.Simulation == r.ID })
		switch {
		case s.IsVerbose || r.Summary == nil || !r.Error.IsZero() || len(r.Lacks()) > 0:
			others = append(others, r)
		case r.Verdict != nil:
			checked = append(checked, s.checkInBrief(r))
		case !isOfDeploy:
			others = append(others, r)
		}
	}
	if len(checked) > 0 {
		s.Line(AsIs, strings.Join(checked, "; "))
	}
	return others
}

func (s Sheet) checkInBrief(r record.Replay) string {
	v := r.Verdict
	s.Printer = s.For(r.Handler)
	said := []string{s.Say(bilingual.Text{"%s: %s, %s", "%s: %s, %s"},
		r.ID, v.Word(), s.checkedEvents(r.Summary))}
	if v.State != record.VerdictClean {
		return said[0]
	}
	// No finding will say what a clean verdict has compared, tolerates or leaves out.
	if v.Compared != nil && r.Summary.Events > 0 {
		said = append(said, s.Message(v.Compared.Message()))
	}
	for _, remark := range slices.Concat(v.Left.Counts(), v.Left.Details(v.Measure)) {
		said = append(said, s.Message(remark))
	}
	if omitted := v.NotCompared(); len(omitted) > 0 {
		said = append(said, s.Message(message.NotCompared(omitted)))
	}
	if _, _, erased := facts.OfEnd(r); erased > 0 {
		said = append(said, s.Say(text.ErasedLeftOut, erased))
	}
	return strings.Join(said, ", ")
}
