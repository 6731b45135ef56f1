package cmd

import (
	"slices"
	"testing"

	"reprise.dev/reprise/batch/judge/past"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/batch/status/remedy"
)

const skipsTests = `if .payload.test then {skip: "a test"} else {state: {fee: 500, text: "fee"}} end`

// newTeamWithTestOrder has an event of two days ago that the handler skips, and that no consumer has written yet.
func newTeamWithTestOrder(t *testing.T, isFold bool) *team {
	t.Helper()
	m := newTeam(t, "")
	if isFold {
		m.configure(`measure = "fee"`, `measure = "fee", fold = true`)
	}
	m.deploy(skipsTests)
	m.trade(3, 2)
	m.sell(2, 1)
	m.exec(`update evento_arquivado set payload = '{"test": true}' where posicao = 3`)
	return m
}

func TestP16_SkippedEvents_AreFindings(t *testing.T) {
	t.Parallel()
	const writeTestOrder = `insert into fees values ('P-3', 1, 99999, 'fee')`
	for name, isFold := range map[string]bool{"plain": false, "fold": true} {
		t.Run(name+", of its day", func(t *testing.T) {
			m := newTeamWithTestOrder(t, isFold)
			m.exec(writeTestOrder)
			check := m.check(2)
			found := m.pass(status.Check)[0]
			if left := m.verdict(check).Left; left.Wrong != 1 || left.Amount != "-99999" || found.Ways.Offer(remedy.Approve) {
				t.Fatalf("%+v with %+v", left, found.Ways)
			}
			m.quietNight(status.Check)
			m.exec(`delete from fees where id = 'P-3'; update verificacao set revista_em = null`)
			m.pass()
		})
		t.Run(name+", of the rotation", func(t *testing.T) {
			m := newTeamWithTestOrder(t, isFold)
			m.check(2)
			m.pass()
			m.exec(writeTestOrder)
			m.quietNight(status.Check)
			m.quietNight(status.Check)
			m.want(exitDone, "override", "add", "P-3", "--member", "fee", "--member", "text", "--note", "a real order")
			m.exec(`update verificacao set revista_em = null`)
			m.quietNight()
			m.want(exitDone, "verify", "--fail-on-difference")
		})
	}
}

func TestP16_Verify_ListsRowsWithoutAnEvent(t *testing.T) {
	m := newTeam(t, "")
	m.configure(`key = "id"`, `key = "id", key_prefix = "P-"`)
	m.exec(`alter table fees alter id type bigint using id::bigint`)
	m.sell(2, 2)
	m.exec(`update evento_arquivado set pedido_id = 'P-002' where posicao = 2`)
	m.replay("live", "1:2", "--apply")
	m.exec(`insert into fees values (77, 1, 145000, '')`)
	found := decode[past.Report](t, m.want(exitDone, "verify", "--fail-on-difference", "--json").out)
	if found.EventlessN != 1 || !slices.Equal(found.Eventless, []string{"P-77"}) {
		t.Fatalf("%d rows: %v", found.EventlessN, found.Eventless)
	}
	m.answers("verify", exitDone, "1 row has no archived event")
}

func TestP23_Fold_WaitsForRejects(t *testing.T) {
	m := newBillingTeam(t)
	m.exec(`insert into outbox values (default, null, 'paid', '{"cents": 8}', now())`)
	m.want(exitPartial, "source", "pull")
	m.replay("sim", "1:1")
	m.answers("replay approve sim --id fix", exitDone, "no row will be written")
	m.want(exitPartial, "replay", "run", "fix")
	m.wantFee("P-1", 108)
	m.exec(`update fees set fee = 100, version = 1`)
	m.answers("verify --fail-on-difference", exitPartial, "no row is proven right")
	m.want(exitDone, "replay", "cancel", "fix")
	check := m.check(1)
	m.pass(status.Source)
	if verdict := m.verdict(check); !verdict.Left.Unfinished {
		t.Fatalf("%+v", verdict)
	}
	m.want(exitDone, "source", "dismiss", "shop", "--all", "--note", "of nobody")
	m.pass()
	m.want(exitDone, "verify", "--fail-on-difference")
}

func TestP28_PutOff_StaysInSight(t *testing.T) {
	m := newTeam(t, "")
	m.cover()
	m.sell(2, 2)
	m.consumeFrom(1, false)
	m.check(2)
	m.answer(m.pass(status.Check)[0], remedy.Later)
	m.pass()
	if notes := m.notesOfKind(status.PutOff); len(notes) != 1 || notes[0].Count != 1 {
		t.Fatalf("%+v", notes)
	}
	m.replay("one", "1:1", "--apply")
	m.answers("status", exitDone, "faults left: 1")
	m.replay("other", "2:2", "--apply")
	m.pass()
	if notes := m.notesOfKind(status.PutOff); len(notes) > 0 {
		t.Fatalf("%+v", notes)
	}
}

func TestP28_Rotation_StandsStillForThreeNights(t *testing.T) {
	m := newTeam(t, "")
	m.trade(2, 2)
	m.quietNight()
	m.deploy(feeText + feeResult)
	m.pass(status.Change)
	m.want(exitDone, "change", "acknowledge", "--note", "later")
	m.exec(`update rodizio set vez_em = vez_em - interval '2 days'`)
	m.pass()
	m.answers("status", exitDone, "its code is still in doubt")
	m.exec(`update rodizio set vez_em = vez_em - interval '1 day'`)
	m.pass(status.Rotation)
	m.want(exitDone, "change", "acknowledge", "--trust", "--note", "the new wording")
	m.pass()
	m.answers("status", exitDone, "its differences were left")
}

func TestP28_PutOff_ADeployCanStillBeAccepted(t *testing.T) {
	m := newTeam(t, "")
	m.trade(2, 2)
	m.pass()
	m.deploy(feeText + feeResult)
	m.answer(m.pass(status.Change)[0], remedy.Later)
	m.pass()
	m.answers("change show", exitDone, "reprise change accept")
	m.want(exitDone, "change", "accept", "--note", "the new wording")
	m.quietNight()
	m.want(exitDone, "verify", "--fail-on-difference")
	if notes := m.notesOfKind(status.PutOff); len(notes) > 0 {
		t.Errorf("it still counts as put off: %+v", notes)
	}
}

// TestP28_PutOff_ComesBackWhenAFoldNeedsIt: the consumer has skipped an event of one key on each of two days.
func TestP28_PutOff_ComesBackWhenAFoldNeedsIt(t *testing.T) {
	m := newFoldTeam(t)
	m.sell(4, 1)
	m.consumeFrom(1, true)
	m.archiveNext("P-1", 3)
	m.archiveNext("P-1", 2)
	m.exec(`insert into reprocessamento_checkpoint (execucao_id, ultima_posicao) values ('ao-vivo/fees', 3)`)
	earlier := m.check(3)
	m.pass(status.Check)
	m.want(exitDone, "replay", "acknowledge", earlier, "--note", "later")
	later := m.check(2)
	m.pass(status.Check)
	m.want(exitDone, "replay", "approve", later, "--id", "blocked", "--accept", "edit")
	m.want(exitPartial, "run", "--once")
	m.want(exitPartial, "run", "--once")
	m.want(exitDone, "replay", "approve", earlier+".2", "--accept", "edit")
	m.want(exitPartial, "run", "--once")
	m.want(exitDone, "replay", "resume", "blocked")
	m.pass()
	m.wantFee("P-1", 520)
}

func TestErase_LeavesNoApplyOfAFoldPartial(t *testing.T) {
	m := newFoldTeam(t)
	m.trade(2, 2)
	m.want(exitDone, "purge", "--key", "P-1", "--apply")
	m.exec(`update fees set fee = 1 where id = 'P-2'`)
	m.check(2)
	m.answer(m.pass(status.Check)[0], remedy.Repair)
	m.pass()
	m.wantFee("P-2", 500)
}
