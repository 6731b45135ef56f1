package cmd

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"reprise.dev/reprise/batch/status"
)

// These tests have a repair file beside a consumer that lags or errs, and an archive that is not up to date.

func TestP30_RepairsRequest_MayRepeatALateConsumer(t *testing.T) {
	m := newTeamWithLostMails(t)
	path := filepath.Join(filepath.Dir(m.config), "lost.toml")
	m.must(os.WriteFile(path, []byte(`		rows = "select n as id, 'P-' || n || '@example.com' as email from generate_series(1, 3) n"
		[[step]]
		name = "mail"
		provider = "p"`), 0o600))
	args := []string{"repair", path, "--nothing-sent", "--accept", "doubt:checked-provider"}
	m.run(args...)
	m.exec(`update evento_arquivado set ocorrido_em = clock_timestamp() where id = 'ev-3'`)
	m.wantReservation(2, "minha")
	m.wantReservation(3, "minha")
	m.prints("doubt:sent-by-replay: 1 row of", exitPartial, append(args, "--yes")...)
	m.wantDeliveries(0)
}

func TestP30_RepairFile_ReadsTheSourcesFirst(t *testing.T) {
	m := newBillingTeam(t)
	m.exec(`insert into outbox values (default, 'P-2', 'paid', '{"cents": 7}', now()); insert into fees values ('P-2', 2, 7, '')`)
	m.repairWith("close", `select id from fees where id = 'P-2'`, `statement = "delete from fees where id = @id"`)
	m.answers("explain P-2", exitDone, "repair close has deleted its row")
}

func TestP30_RepairedRows_OutlastAnOlderEvent(t *testing.T) {
	m := newTeam(t, "")
	m.lowerTwoFees(lowerFee)
	m.archiveNext("P-1", 2)
	check := m.check(2)
	found := m.pass(status.Check)[0]
	m.want(exitDone, "replay", "approve", check)
	m.pass(status.Check)
	m.wantAllFees("450 450 500 500")

	m.want(exitDone, strings.Fields(found.Ways[0].Command)[1:]...)
	// The message of that event is still missing, and has the handler's values.
	m.want(exitDone, "replay", "approve", m.pass(status.Check)[0].Subject, "--accept", "edit")
	m.pass()
	m.wantAllFees("450 450 500 500")
	m.want(exitDone, "verify", "--fail-on-difference")
}

func TestP30_RepairedRows_OfAFoldTakeAMissedEventOnceKept(t *testing.T) {
	m := newFoldTeam(t)
	m.lowerTwoFees(lowerFee)
	m.archiveNext("P-1", 2)
	m.want(exitDone, "override", "add", "P-1", "P-2", "--member", "fee", "--note", "promised")
	check := m.check(2)
	m.pass(status.Check)
	m.want(exitDone, "replay", "approve", check)
	m.pass()
	m.wantAllFees("460 450 500 500")
}

func TestP30_RepairedRows_OfAFoldProtectNoFaultOnceKept(t *testing.T) {
	m := newFoldTeam(t)
	m.lowerTwoFees(lowerFee)
	m.want(exitDone, "override", "add", "P-1", "P-2", "--note", "promised")
	m.archiveNext("P-1", 2)
	m.exec(`update fees set fee = 999, version = 2 where id = 'P-1'`)
	check := m.check(2)
	m.pass(status.Check)
	m.want(exitDone, "replay", "approve", check)
	m.pass()
	m.wantAllFees("460 450 500 500")
}

func TestP30_RepairedRows_FromBeforeTheFirstCheck(t *testing.T) {
	m := newTeam(t, "")
	m.exec(`insert into fees values ('P-1', 1, 500, 'fee')`)
	withHandler := m.configText()
	m.must(os.WriteFile(m.config, nil, 0o600))
	m.repairWith("promise", `select id from fees where fee = 500`, lowerFee)
	m.must(os.WriteFile(m.config, []byte(withHandler), 0o600))
	m.sell(2, 1)
	check := m.check(2)
	m.pass(status.Check)
	m.answers("replay show "+check, exitDone, "written by repair promise")
}

func TestP30_RepairedRows_AreThoseWithACheckedColumn(t *testing.T) {
	t.Parallel()
	for trigger, isBlamed := range map[string]bool{"new.note := upper(new.note)": false, "new.fee := 450": true} {
		t.Run(trigger, func(t *testing.T) {
			m := newTeam(t, "")
			m.trade(2, 2)
			m.exec(`alter table fees add note text; update fees set fee = 999999 where id = 'P-1';
				create function noted() returns trigger language plpgsql as $$ begin ` + trigger + `; return new; end $$;
				create trigger noted before update of note on fees for each row execute function noted()`)
			m.repairWith("tag", `select id from fees where note is null`,
				`statement = "update fees set note = 'seen' where id = @id and fee > 0"`)
			check := m.check(2)
			m.pass(status.Check)
			if rows := m.verdict(check).Left.Repaired; (rows != nil) != isBlamed {
				t.Errorf("the repair is blamed for %+v", rows)
			}
		})
	}
}

const noteFee = `statement = "update fees set note = 'seen' where id = @id"`

func (m *team) wantTwoFeesLeftByAnApply() {
	m.t.Helper()
	m.want(exitDone, "replay", "queue", "--id", "unapproved", "--positions", "1:4", "--handler", "fees", "--apply")
	m.want(exitPartial, "replay", "run", "unapproved")
	m.wantAllFees("450 450 500 500")
}

func TestP30_RepairedRows_OutlastAStepForAnotherColumn(t *testing.T) {
	m := newTeam(t, "")
	m.exec(`alter table fees add note text`)
	m.lowerTwoFees(lowerFee + "\n[[step]]\nname = 'note'\n" + noteFee)
	// This is how things stand if the first step's rows were looked for just after the second step had committed.
	m.exec(`delete from reparo_escrita; update reparo_transacao set lida_por = '{}' where 'note' = any(colunas)`)
	m.wantTwoFeesLeftByAnApply()
}

func TestP30_RepairedRows_OutlastARepairOfAnotherColumn(t *testing.T) {
	m := newTeam(t, "")
	m.exec(`alter table fees add note text`)
	m.trade(2, 4)
	withHandler := m.configText()
	m.must(os.WriteFile(m.config, nil, 0o600))
	m.repairWith("promise", `select id from fees where id <= 'P-2' and fee = 500`, lowerFee)
	m.repairWith("tag", `select id from fees where note is null`, noteFee)
	m.must(os.WriteFile(m.config, []byte(withHandler), 0o600))
	m.wantTwoFeesLeftByAnApply()
}

// A lock holds the apply after it has looked for new steps, and before it writes. The repair runs meanwhile.
func TestP30_RepairedRows_OutlastAnApplyThatIsUnderWay(t *testing.T) {
	m := newTeam(t, "")
	m.warm = nil // A kept session that has prepared a statement before does not show its text while it waits.
	m.trade(2, 4)
	m.repairWith("first", `select id from fees where id = 'P-4'`, `statement = "update fees set fee = 500 where id = @id"`,
		"--accept", "doubt:no-change")
	m.exec(`update fees set fee = 7 where id = 'P-3'`)
	m.exec(`update reparo_transacao set lida_por = '{fees}'`) // The apply is to wait in its batch, and not before.
	m.want(exitDone, "replay", "queue", "--id", "unapproved", "--positions", "1:4", "--handler", "fees", "--apply")
	hold, err := m.pool.Begin(t.Context())
	m.must(err)
	defer func() { _ = hold.Rollback(t.Context()) }()
	_, err = hold.Exec(t.Context(), `lock table reparo_escrita`)
	m.must(err)
	apply := m.background("replay", "run", "unapproved")
	m.until(`exists (select from pg_stat_activity where datname = current_database() and wait_event_type = 'Lock'
		and query like '%reparo_autor%')`)
	m.must(os.WriteFile(m.config, nil, 0o600)) // Without the handler, the repair does not need the locked table.
	m.repairWith("promise", `select id from fees where id <= 'P-2' and fee = 500`, lowerFee)
	m.must(hold.Rollback(t.Context()))
	if code := apply.wait(time.Minute); code != exitPartial {
		t.Errorf("the apply has ended with %d: %s", code, apply.out)
	}
	m.wantAllFees("450 450 500 500")
}

func TestP30_RepairedRows_OfAnUndoAreCalledSo(t *testing.T) {
	m := newTeam(t, "")
	m.lowerTwoFees(lowerFee + "\nundo = 'update fees set fee = 500 where id = @id'")
	m.want(exitDone, "override", "add", "P-1", "--note", "promised")
	m.want(exitDone, "repair", filepath.Join(filepath.Dir(m.config), "promise.toml"), "--undo", "--yes")
	check := m.check(2)
	m.pass(status.Check)
	m.answers("replay show "+check, exitDone, "written by repair promise (undo): 1")
}

func TestP30_RepairFile_WarnsOfAnUnreadSource(t *testing.T) {
	m := newBillingTeam(t)
	m.exec(`drop table outbox`)
	wantPhrases(t, m.repairWith("promise", `select id from fees where fee = 108`, lowerFee), "not every source is read")
}

func TestP30_RepairedRows_ThatHaveMovedToAnotherKey(t *testing.T) {
	m := newTeam(t, "")
	m.lowerTwoFees(`statement = "update fees set id = replace(id, 'P', 'Q') where id = @id"`)
	m.want(exitDone, "replay", "queue", "--id", "unapproved", "--positions", "1:4", "--handler", "fees", "--apply")
	m.want(exitPartial, "replay", "run", "unapproved")
	m.wantText(`select string_agg(id, ' ' order by id) from fees`, "P-3 P-4 Q-1 Q-2")
}

func TestP30_RepairedRows_WithChildRows(t *testing.T) {
	m := newTeam(t, "")
	m.exec(`create table lines (parent text, item text, memo text); create index on lines (parent)`)
	m.configure(`measure = "fee"`,
		`measure = "fee", children = { lines = { table = "lines", parent = "parent", columns = { item = "" } } }`)
	m.deploy(`{state: {fee: 500, text: "", lines: [{item: .key}]}}`)
	m.trade(2, 3)
	m.exec(`update lines set item = 'spoiled' where parent = 'P-3'`)
	m.repairWith("tag", `select item as id from lines where memo is null`,
		`statement = "update lines set memo = 'seen' where item = @id"`)
	m.repairWith("move", `select parent as id from lines where parent = 'P-1'`,
		`statement = "update lines set parent = 'P-2' where parent = @id"`)
	check := m.check(2)
	m.pass(status.Check)
	m.answers("replay approve "+check, exitPartial, "--accept repair; keys: 1 (P-3)")
	m.pass(status.Check)
	m.wantText(`select string_agg(parent || '/' || item, ' ' order by item) from lines`, "P-2/P-1 P-2/P-2 P-3/spoiled")
}
