package cmd

import (
	"strings"
	"testing"
	"time"

	"reprise.dev/reprise/batch/status"
)

// newTeamWithLateLedger has three orders whose mails left before there was a ledger. Of three later orders, the
// consumer has recorded the first two, and has lost the mail of the last.
func newTeamWithLateLedger(t *testing.T) *team {
	t.Helper()
	m := newTeam(t, "")
	m.sell(5, 3)
	m.consumeFrom(1, false)
	m.sell(3, 2)
	m.consumeFrom(4, true)
	m.sell(3, 1)
	m.consumeFrom(6, false)
	return m
}

// applyPositions runs an apply without a simulation, as a schedule does.
func (m *team) applyPositions(id, positions string, exit int) result {
	m.t.Helper()
	m.want(exitDone, "replay", "queue", "--id", id, "--positions", positions, "--handler", "fees", "--apply")
	return m.want(exit, "replay", "run", id)
}

func TestP36_Coverage_BeginsWithTheConsumer(t *testing.T) {
	m := newTeamWithLateLedger(t)
	since := m.today.AddDate(0, 0, -3).Add(4 * time.Minute).Format(time.DateTime)
	m.answers("ledger cover", exitDone, notify+": since "+since)
	wantPhrases(t, m.run("status").out, notify+": since "+since)

	m.replay("sim", "1:6")
	shown := m.want(exitPartial, "replay", "approve", "sim", "--id", "fix").out
	wantPhrases(t, shown, "--accept unrecorded; keys: 3 (P-1, P-2, P-3)")
	m.want(exitPartial, "replay", "run", "fix")
	m.wantHandlerSent("ev-6")

	// A seed answers for its own span, and for no other.
	m.seedMails("ev-1", "ev-2")
	m.want(exitDone, "replay", "resume", "fix")
	m.want(exitPartial, "replay", "run", "fix")
	m.wantHandlerSent("ev-6")

	m.answers("replay approve sim --id rest --accept unrecoded", exitUsage, "unrecoded")
	m.answers("replay approve sim --id fix --accept unrecorded", exitRefused, "without that answer")
	m.want(exitDone, "replay", "approve", "sim", "--id", "rest", "--accept", "unrecorded")
	m.want(exitDone, "replay", "run", "rest")
	m.wantHandlerSent("ev-3 ev-6")
	m.pass()
}

func TestP36_Coverage_HoldsWithoutAnApproval(t *testing.T) {
	m := newTeamWithLateLedger(t)
	m.applyPositions("fix", "1:6", exitPartial)
	m.wantHandlerSent("ev-6")
	m.pass(status.Replay)

	m.answers("ledger cover "+notify, exitUsage, "note")
	m.want(exitDone, "ledger", "cover", notify, "--note", "by mistake")
	m.want(exitDone, "ledger", "cover", notify, "--take-back")
	m.want(exitDone, "ledger", "cover", notify, "--from", m.date(5)+"T00:03:00Z", "--to", m.date(4), "--note", "an outage")
	m.want(exitDone, "replay", "resume", "fix")
	m.want(exitPartial, "replay", "run", "fix")
	m.wantHandlerSent("ev-3 ev-6")
}

func TestP36_Coverage_OwnSendsCoverNothing(t *testing.T) {
	m := newTeam(t, "")
	m.trade(5, 2)
	m.sell(3, 2)
	m.consumeFrom(3, false)
	m.sell(3, 1) // Nobody has brought this row to its event.
	m.applyPositions("fix", "3:5", exitPartial)
	m.wantHandlerSent("ev-1 ev-2 ev-5")

	m.answers("ledger cover "+notify+" --note only-reprise-sends", exitDone, "for all events")
	m.want(exitDone, "replay", "resume", "fix")
	m.want(exitDone, "replay", "run", "fix")
	m.wantHandlerSent("ev-1 ev-2 ev-3 ev-4 ev-5")
}

func TestP36_Coverage_RepairAsksOutsideIt(t *testing.T) {
	m := newTeamWithLateLedger(t)
	wantPhrases(t, m.want(exitPartial, "repair", "--positions", "1:6", "--yes").out, "--nothing-sent")
	m.wantHandlerSent("")
	m.want(exitDone, "repair", "--positions", "4:6", "--yes")
	m.wantHandlerSent("ev-6")

	// The declaration holds for the repair's events alone.
	m.want(exitDone, "repair", "--positions", "3:3", "--nothing-sent", "--yes")
	m.applyPositions("wide", "1:6", exitPartial)
	m.wantHandlerSent("ev-3 ev-6")
}

func TestP35_Answer_HoldsOnlyForTheShownKeys(t *testing.T) {
	m := newTeam(t, "")
	m.sell(5, 2)
	m.consumeFrom(1, false)
	m.sell(5, 1)
	m.replay("sim", "1:3")
	m.answers("replay approve sim --id fix --accept unrecorded", exitDone, "for these keys: 2 (P-1, P-2)")
	m.exec(writeAllFeesSQL) // A consumer without the ledger catches up with the third order.
	m.want(exitPartial, "replay", "run", "fix")
	m.wantHandlerSent("ev-1 ev-2")
}

func TestP17_Apply_HoldsTheEffectsOfLaterEvents(t *testing.T) {
	m := newTeam(t, "")
	m.sell(2, 2)
	m.want(exitDone, "replay", "queue", "--id", "sim", "--from", m.date(2), "--to", m.date(1))
	m.want(exitDone, "replay", "run", "sim")
	m.want(exitDone, "replay", "approve", "sim", "--id", "fix")
	m.sell(2, 2)
	m.want(exitPartial, "replay", "run", "fix")
	m.wantHandlerSent("ev-1 ev-2")
	m.pass(status.Replay)

	// The apply is judged by what is open now.
	m.replay("again", "3:4")
	if shown := m.want(exitDone, "replay", "approve", "again").out; strings.Contains(shown, "warning") {
		t.Errorf("the rows of the first apply count as those of another sender:\n%s", shown)
	}
	m.pass()
	m.wantHandlerSent("ev-1 ev-2 ev-3 ev-4")
}

func TestP16_Check_CountsAKindWithoutAMode(t *testing.T) {
	m := newTeam(t, "")
	m.configure("[effects."+notify+"]\nmode = \"aplicar\"", "[effects."+notify+"]")
	m.sell(2, 2)
	m.exec(writeAllFeesSQL)
	m.want(exitPartial, "verify", "--fail-on-difference")
	m.configure("[effects."+notify+"]", "[effects."+notify+"]\nmode = \"suppress\"")
	m.want(exitDone, "verify", "--fail-on-difference")
}

// cover declares that nobody sends some kinds without the ledger. Without a kind it stands for the sellers' mails.
func (s *site) cover(kinds ...string) {
	s.t.Helper()
	if kinds == nil {
		kinds = []string{notify}
	}
	s.exec(`insert into efeito_cobertura (tipo_efeito, periodo) select unnest($1::text[]), '(,)'`, kinds)
}

func TestP36_Coverage_OfAFold(t *testing.T) {
	m := newFoldTeam(t)
	m.sell(5, 1)
	m.consumeFrom(1, false)
	m.sell(3, 1)
	m.consumeFrom(2, true)
	m.sell(3, 1)
	m.consumeFrom(3, false)
	m.applyPositions("fix", "1:3", exitPartial)
	m.wantHandlerSent("ev-3")
}

func TestP35_Answer_OfASecondApprovalCounts(t *testing.T) {
	m := newTeamWithLateLedger(t)
	m.replay("sim", "1:6")
	m.want(exitPartial, "replay", "approve", "sim")
	m.want(exitDone, "replay", "approve", "sim", "--accept", "unrecorded")
	m.run("run", "--once")
	m.pass()
	m.wantHandlerSent("ev-1 ev-2 ev-3 ev-6")
}

func TestP35_Unanswered_StaysInTheStatus(t *testing.T) {
	t.Parallel()
	repair := []string{"repair", "--positions", "1:3", "--nothing-sent", "--yes"}
	for name, end := range map[string]func(*team){
		"until it is accepted": func(m *team) {
			m.want(exitDone, append(repair, "--accept", "unversioned")...)
			m.wantFee("P-2", 500)
			m.wantHandlerSent("ev-1 ev-2 ev-3")
		},
		"until it is acknowledged": func(m *team) {
			m.want(exitDone, "replay", "acknowledge", m.pass(status.Replay)[0].Subject, "--note", "meant")
			m.exec(`update fees set version = 1, fee = 500, text = 'fee'`)
			m.run(repair...)
			m.wantHandlerSent("ev-1 ev-3") // Now a person has chosen to leave it out.
		},
		"until its cause is gone": func(m *team) {
			m.exec(`update fees set version = 1, fee = 500, text = 'fee'`)
			m.want(exitDone, repair...)
			m.wantHandlerSent("ev-1 ev-2 ev-3")
		},
	} {
		t.Run(name, func(t *testing.T) {
			m := newTeam(t, "")
			m.sell(2, 3)
			m.exec(`insert into fees values ('P-2', 0, 7, '')`)
			for range 2 {
				wantPhrases(t, m.want(exitPartial, repair...).out, "run this command with --accept unversioned")
				wantPhrases(t, m.pass(status.Replay)[0].What.String(), "a warning has held back: 1, such as P-2")
			}
			m.wantHandlerSent("ev-1 ev-3")
			m.replay("beside", "3:3", "--apply")
			m.pass(status.Replay)
			end(m)
			m.pass()
		})
	}
}

// The consumer has recorded its mails under the kind's new name, before anybody wrote "formerly".
func TestP36_Coverage_UnderALaterName(t *testing.T) {
	m := newTeam(t, "")
	m.configure("[effects."+notify+"]", "[effects.letter]\nformerly = [\""+notify+"\"]",
		`effects = ["`+notify+`"]`, `effects = ["letter"]`)
	m.sell(5, 1)
	m.sell(3, 2)
	m.archiveNext("P-3", 2)
	m.exec(`select efeito_conclui(chave, dono) from unnest(array['ev-2', 'ev-4']) id, efeito_reserva(id, 'letter', '{}')`)
	m.replay("sim", "1:3")
	shown := m.want(exitPartial, "replay", "approve", "sim", "--id", "fix").out
	wantPhrases(t, shown, "--accept unrecorded; keys: 1 (P-1)", "--accept overtaken; keys: 1 (P-3)")
	m.run("replay", "run", "fix")
	m.wantDelivered(1, 0)
	m.wantDelivered(3, 0)
}

func TestP35_Unanswered_AsTheOnlyWork(t *testing.T) {
	m := newTeam(t, "")
	m.sell(2, 1)
	m.exec(`insert into fees values ('P-1', 0, 7, '')`)
	m.want(exitPartial, "repair", "--positions", "1:1", "--nothing-sent", "--yes")
	m.pass(status.Replay)
}

func TestP35_Repair_HoldsOnlyARepeat(t *testing.T) {
	m := newTeam(t, "")
	m.sell(2, 3)
	m.exec(`select efeito_conclui(chave, dono) from efeito_reserva('ev-1', 'mail', '{"fee": 500, "text": "fee"}')`)
	repair := []string{"repair", "--positions", "1:3", "--nothing-sent", "--yes"}
	wantPhrases(t, m.want(exitPartial, repair...).out, "run this command with --accept repeat")
	m.wantHandlerSent("ev-2 ev-3")
	m.run(append(repair, "--accept", "repeat")...)
	m.wantHandlerSent("ev-1 ev-2 ev-3")
}
