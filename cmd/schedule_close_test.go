package cmd

import (
	"fmt"
	"testing"
)

// newTeamAfterOutage has missed the slots that were to apply the days 4, 3 and 2 days ago, and has applied yesterday.
func newTeamAfterOutage(t *testing.T) *team {
	m := newTeam(t, `
[[schedule]]
name = "fill"
spec = "0 0 * * *"
task = "queue"
mode = "apply"
deadline = "1s"`)
	m.sell(3, 2)
	m.exec(`insert into passada_agenda values ('fill', date_trunc('day', now(), 'UTC') - interval '73 hours')`)
	m.want(exitPartial, "run", "--once")
	m.exec(`update agenda_disparo set reivindicado_em = previsto_para, terminado_em = previsto_para`)
	return m
}

func TestP10_MissedApply_StaysUntilDoneOrClosed(t *testing.T) {
	m := newTeamAfterOutage(t)
	ofDay := func(verb string, ago int) string { return fmt.Sprintf("schedule %s fill --day %s", verb, m.date(ago)) }
	wantPhrases(t, m.want(exitPartial, "status").out, "has not applied 3 days", ofDay("run", 4), ofDay("close", 4))

	m.answers(ofDay("close", 4), exitUsage, "--note")
	m.answers(ofDay("close", 4)+" --note empty", exitDone, m.date(4))
	m.answers(ofDay("run", 4), exitRefused, "the first is "+m.date(3))
	if n := m.int(`select count(*) from agenda_decisao where papel = session_user and nota = 'empty'`); n != 1 {
		t.Errorf("got %d decisions, want 1", n)
	}

	m.answers(ofDay("run", 3), exitDone, "fill-"+m.date(3))
	m.want(exitDone, "replay", "cancel", "fill-"+m.date(3))
	m.answers("status", exitPartial, "has not applied 2 days")
	m.answers(ofDay("run", 3), exitDone, "fill-"+m.date(3)+".2")
	m.want(exitPartial, "run", "--once")
	if n := m.int(`select count(*) from efeito_aplicado where estado = 'concluido'`); n != 2 {
		t.Errorf("got %d effects of the missed day, want 2", n)
	}

	byHand := []string{"replay", "queue", "--handler", "fees", "--from", m.date(2), "--to", m.date(1), "--apply"}
	m.want(exitDone, append(byHand, "--id", "one-order", "--order", "none")...)
	m.answers("status", exitPartial, "has not applied 1 day")
	m.want(exitDone, append(byHand, "--id", "whole-day")...)
	m.want(exitDone, "run", "--once")
	m.answers("schedule close fill --all --note late", exitRefused, "no day left")
}

func TestP10_MissedApply_ApprovedInstead(t *testing.T) {
	m := newTeamAfterOutage(t)
	m.want(exitDone, "replay", "queue", "--id", "look", "--handler", "fees", "--from", m.date(4), "--to", m.date(1))
	m.want(exitPartial, "run", "--once")
	m.want(exitDone, "replay", "approve", "look")
	m.want(exitDone, "run", "--once")
}
