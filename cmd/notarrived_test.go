package cmd

import (
	"testing"

	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/schema/failpoint"
)

// newTeamWithDoubtedBug has a consumer that told four sellers a wrong fee. The calls for the first two had no answer.
func newTeamWithDoubtedBug(t *testing.T) (m *team, check string) {
	t.Helper()
	m = newTeam(t, "")
	m.sell(2, 4)
	m.exec(`insert into fees select pedido_id, versao, 50, 'fee' from evento_arquivado`)
	m.exec(`select case when posicao > 2 then efeito_conclui(chave, dono)::text
			else efeito_falha(chave, dono, 'falha-ambigua')::text end
		from evento_arquivado event, efeito_reserva(event.id, 'notificar-vendedor', '{"fee": 50, "text": "fee"}')`)
	m.endQuarantines()
	check = m.check(2)
	m.pass(status.Check, status.Uncertain)
	return m, check
}

func TestP25_DidNotArrive_IsMissing(t *testing.T) {
	m, check := newTeamWithDoubtedBug(t)
	m.want(exitDone, "review", "decide", effectKey(1), "resend", "--note", "absent")
	m.want(exitDone, "review", "decide", effectKey(2), "confirm", "--note", "arrived")
	m.run("run", "--once")
	m.wantHandlerSent("")

	// The decisions have renewed the check once, so one approval ends the incident.
	m.want(exitDone, "replay", "approve", check+".2")
	m.pass()
	m.wantCorrected(2, 3, 4)
	if bodies := m.provider.Bodies(effectKey(1)); len(bodies) != 1 || string(bodies[0]) != `{"fee":500,"text":"fee"}` {
		t.Errorf("the first seller got %s", bodies)
	}
	m.want(exitDone, "verify", "--fail-on-difference")
	m.want(exitDone, "verify", "--chain")
}

func TestP25_DidNotArrive_ApprovalRenewsItsSimulation(t *testing.T) {
	m, check := newTeamWithDoubtedBug(t)
	m.want(exitDone, "review", "decide", "confirm", "--kind", notify, "--note", "arrived")
	m.answers("replay approve "+check, exitRefused, check+".2")
	m.want(exitDone, "replay", "approve", check+".2")
	m.pass()
	m.wantCorrected(1, 2, 3, 4)
}

func TestP25_DidNotArrive_RightContentIsResent(t *testing.T) {
	m := newTeam(t, "")
	m.sell(2, 1)
	m.exec(writeAllFeesSQL)
	m.exec(`select efeito_falha(chave, dono, 'falha-ambigua')
		from efeito_reserva('ev-1', 'notificar-vendedor', '{"fee": 500, "text": "fee"}')`)
	m.endQuarantines()
	m.want(exitDone, "review", "decide", effectKey(1), "resend", "--note", "absent")
	m.pass()
	m.wantHandlerSent("ev-1")
}

// No replay has compared the content when the reviewer decides, so the sweep finds it outdated.
func TestP25_DidNotArrive_BeforeAnyCheck(t *testing.T) {
	m := newTeam(t, "")
	m.sell(2, 1)
	m.exec(writeAllFeesSQL)
	m.exec(`select efeito_falha(chave, dono, 'falha-ambigua')
		from efeito_reserva('ev-1', 'notificar-vendedor', '{"fee": 50, "text": "fee"}')`)
	m.endQuarantines()
	m.want(exitDone, "review", "decide", effectKey(1), "resend", "--note", "absent")
	m.pass(status.Owed)
	m.wantHandlerSent("")
	m.replay("sim", "1:1")
	m.want(exitDone, "replay", "approve", "sim")
	m.pass()
	m.wantHandlerSent("ev-1")
	m.wantCorrected()
}

func TestP17_Canary_IsNotSpoiltByAnAnnouncedEdit(t *testing.T) {
	m := newTeam(t, "")
	m.sell(3, 1)
	m.consumeFrom(1, true)
	m.sell(2, 8)
	m.exec(`insert into fees select pedido_id, versao, 50, 'fee' from evento_arquivado where posicao > 1`)
	check := m.check(2)
	m.pass(status.Check)
	m.want(exitDone, "repair", check)
	m.exec(`update fees set fee = 77 where id = 'P-2'`)
	m.run("repair", check, "--yes")
	m.wantHandlerSent("ev-3 ev-4 ev-5 ev-6 ev-7 ev-8 ev-9")
	m.wantFee("P-2", 77)
}

func TestP25_Canary_CancelledFoldOwesItsEffects(t *testing.T) {
	m := newFoldTeam(t)
	m.sell(2, 3)
	m.replay("first", "1:3")
	m.want(exitDone, "replay", "approve", "first", "--id", "canary", "--limit-effects", "1")
	m.run("replay", "run", "canary")
	m.want(exitDone, "replay", "cancel", "canary")
	m.pass(status.Owed)
	m.replay("sim", "1:3")
	m.want(exitDone, "replay", "approve", "sim", "--accept", "repeat")
	m.pass()
	m.wantHandlerSent("ev-1 ev-2 ev-3")
}

// No pass lies between the decision and the plan, so the simulation is the first to see the outdated content.
func TestP25_DidNotArrive_IsShownByTheNextPlan(t *testing.T) {
	m := newTeam(t, "")
	m.sell(2, 1)
	m.exec(writeAllFeesSQL)
	m.exec(`select efeito_falha(chave, dono, 'falha-ambigua')
		from efeito_reserva('ev-1', 'notificar-vendedor', '{"fee": 50, "text": "fee"}')`)
	m.want(exitDone, "review", "decide", effectKey(1), "resend", "--note", "absent", "--force")
	m.replay("sim", "1:1")
	wantCells(t, m.want(exitDone, "replay", "approve", "sim", "--id", "fix").out, notify+" 1 fee", "500", "to p, for P-1")
	m.want(exitDone, "replay", "run", "fix")
	m.wantHandlerSent("ev-1")
	m.wantCorrected()
}

// The apply that sends today's content is killed. A reviewer who asks the provider gets that content there once.
func TestP1_DidNotArrive_Killed(t *testing.T) {
	t.Parallel()
	for _, step := range []string{failpoint.BeforeReserve, failpoint.AfterReserve, failpoint.AfterCall} {
		t.Run(step, func(t *testing.T) {
			m := newTeam(t, "")
			m.sell(2, 1)
			m.exec(writeAllFeesSQL)
			m.exec(`select efeito_falha(chave, dono, 'falha-ambigua')
				from efeito_reserva('ev-1', 'notificar-vendedor', '{"fee": 50, "text": "fee"}')`)
			m.want(exitDone, "review", "decide", effectKey(1), "resend", "--note", "absent", "--force")
			m.replay("sim", "1:1")
			m.want(exitDone, "replay", "approve", "sim", "--id", "fix")
			m.killAt(step, "replay", "run", "fix")
			m.quiet("fix")
			if m.int(`select count(*) from efeito_aplicado where estado = 'incerto'`) > 0 {
				verdict := []string{"resend", "confirm"}[m.provider.Delivered(effectKey(1))]
				m.want(exitDone, "review", "decide", effectKey(1), verdict, "--note", "counted", "--force")
			}
			m.pass()
			if bodies := m.provider.Bodies(effectKey(1)); len(bodies) != 1 || string(bodies[0]) != `{"fee":500,"text":"fee"}` {
				t.Errorf("the seller got %s", bodies)
			}
			m.wantCorrected()
			m.want(exitDone, "verify", "--fail-on-difference")
		})
	}
}
