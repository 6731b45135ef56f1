package cmd

import (
	"slices"
	"strings"
	"testing"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/status"
)

func (m *team) wantTimeline(stages string) record.Incident {
	m.t.Helper()
	now, err := status.Read(m.t.Context(), m.pool, status.Query{Nights: 14})
	m.must(err)
	if len(now.Incidents) != 1 {
		m.t.Fatalf("got the incidents %+v, want one", now.Incidents)
	}
	var got []string
	for _, step := range now.Incidents[0].Steps {
		got = append(got, string(step.Stage))
		if step.Who == "" || step.At.IsZero() {
			m.t.Errorf("a step lacks who or when: %+v", step)
		}
	}
	if got := strings.Join(slices.Compact(got), " "); got != stages {
		m.t.Errorf("the timeline is %q, want %q: %+v", got, stages, now.Incidents[0].Steps)
	}
	return now.Incidents[0]
}

// A deploy has a bug, two calls fail during it, a night is checked, and the fix follows.
func TestIncident_BadDeployOutageAndFixAreOneLineAndOneApproval(t *testing.T) {
	m := newTeam(t, "")
	m.trade(5, 3)
	m.pass()
	m.deploy(feeBug + feeResult)
	m.trade(2, 3)
	m.sell(2, 2)
	m.exec(`insert into fees values ('P-7', 1, 50, 'fee'), ('P-8', 1, 50, 'fee');
		select efeito_falha(chave, dono, 'falha-ambigua') from unnest('{ev-7,ev-8}'::text[]) event,
			efeito_reserva(event, 'notificar-vendedor', '{"fee": 50, "text": "fee"}')`)
	m.check(2)
	m.pass(status.Change, status.Uncertain)
	m.wantGlance(2, "undecided")
	m.deploy(feeRule + feeResult)
	m.run("run", "--once")
	wantCells(t, m.want(exitPartial, "status").out, "1 thing needs a person", "with it 2 effects are uncertain")
	incident := m.wantTimeline("found")
	if !incident.Has("change-2") || !incident.Has("change-3") || incident.Uncertain != 2 {
		t.Errorf("the incident is %+v", incident)
	}

	r := m.openDashboard()
	r.sees("1 thing needs a person", "[4] review 2 effects", "Incident change-2")
	m.want(exitDone, "review", "decide", "ev-7:"+notify, "confirm", "--note", "arrived", "--force")
	m.want(exitDone, "review", "decide", "ev-8:"+notify, "resend", "--note", "absent", "--force")
	r.sees("[a] repair", "effects confirmed: 1", "1 thing needs a person")
	viewer := m.openDashboard("--read-only")
	viewer.sees("see diff")
	viewer.presses("\r")
	viewer.sees("orders of change-3")
	viewer.presses("a")
	viewer.sees("Approve simulation")
	if n := m.int(`select count(*) from reprocessamento where id = 'change-3.2'`); n > 0 {
		t.Error("a read-only dashboard has queued a simulation")
	}
	r.presses("a")
	r.sees("change-3.2", "change orders", "send corrigir", "send "+notify, `"told":`, "type 5 to send them")
	r.confirms("5")
	r.sees("is queued")
	m.wantTimeline("found decided found approved") // The decisions have had the night checked again.
	if now, err := status.Read(t.Context(), m.pool, status.Query{}); err != nil || len(now.RunnerNeeds()) > 0 {
		t.Errorf("an approved finding needs a person: %+v, %v", now.Needs, err)
	}

	m.pass()
	m.wantCorrected(4, 5, 6, 7)
	m.wantDelivered(8, 1)
	m.wantTimeline("found decided found approved sent proved")
	m.wantGlance(2, "repaired")
	m.wantSeries("change-2", "repaired")
	r.presses("0")
	r.sees("faults, repaired", "proved")
}

func TestIncident_FaultsOfALateConsumerAreGoneAndNotRepaired(t *testing.T) {
	m := newTeam(t, "")
	m.trade(2, 2)
	m.exec(`update fees set fee = 1`)
	m.check(2)
	m.pass(status.Check)
	m.exec(`update fees set fee = 500`)
	m.check(2)
	m.pass()
	m.wantNight(2, "gone")
	if found := m.wantTimeline("found proved").Conclusion.Found; found != 2 {
		t.Errorf("the night remembers %d faults, want 2", found)
	}
}

func TestIncident_KeepsItsSequenceAfterARevert(t *testing.T) {
	m := newTeam(t, "")
	m.trade(2, 2)
	m.exec(`update fees set fee = 1`)
	night := m.check(2)
	m.pass(status.Check)
	m.want(exitDone, "replay", "approve", night, "--id", "never")
	m.want(exitDone, "replay", "cancel", "never")
	m.want(exitDone, "replay", "approve", night, "--id", "mend")
	m.pass()
	m.want(exitDone, "replay", "revert", "mend", "--confirm", "mend")
	m.wantTimeline("found approved decided approved sent reverted found")
}

func TestIncident_AnApprovedDeployHidesNoOtherFault(t *testing.T) {
	m := newTeam(t, "")
	m.trade(5, 2)
	m.pass()
	m.deploy(feeBug + feeResult)
	m.trade(2, 2)
	m.pass(status.Change)
	m.deploy(feeRule + feeResult)
	m.pass(status.Change)
	m.want(exitDone, "replay", "approve", "change-3")
	m.exec(`update fees set fee = 1 where id = 'P-1'`)
	other := m.check(5)
	m.run("replay", "run", other)
	needs := func() []status.Finding {
		now, err := status.Read(t.Context(), m.pool, status.Query{})
		m.must(err)
		return now.RunnerNeeds()
	}
	if left := needs(); len(left) != 1 || left[0].Kind != status.Check {
		t.Fatalf("got %+v, want only the check of the other day", left)
	}

	m.want(exitDone, "replay", "cancel", "apply-change-3")
	approval := needs()[0].Ways[1].Command
	m.want(exitDone, strings.Fields(approval)[1:]...)
	m.pass(status.Check)
	m.wantCorrected(3, 4)
}
