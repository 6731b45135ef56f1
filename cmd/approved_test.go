package cmd

import (
	"fmt"
	"testing"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/schema/failpoint"
)

// simulateFix has three orders with a wrong fee, and the simulation "sim" of their repair.
func (m *team) simulateFix(result string) {
	m.t.Helper()
	m.deploy(feeBug + result)
	m.trade(3, 3)
	m.deploy(feeRule + result)
	m.replay("sim", "1:3")
}

// applyFix approves that simulation, and runs the apply "fix".
func (m *team) applyFix(exit int) {
	m.t.Helper()
	m.want(exitDone, "replay", "approve", "sim", "--id", "fix")
	m.want(exit, "replay", "run", "fix")
}

// TestP23_EditedRowStays: each way of writing leaves a row alone that was edited after the simulation.
func TestP23_EditedRowStays(t *testing.T) {
	t.Parallel()
	const (
		edit      = `update fees set fee = 7 where id = 'P-2'`
		oneColumn = ` | {state: {$fee}, effects: [{kind: "notificar-vendedor", content: {$fee}}]}`
	)
	for name, c := range map[string]struct {
		config [2]string
		result string
		setUp  string
		edit   string
		rows   int // of the edited key that are left
	}{
		"several columns": {result: feeResult, edit: edit, rows: 1},
		"a fold":          {config: [2]string{`measure = "fee"`, `fold = true`}, result: feeFold, edit: edit, rows: 1},
		"one integer": {
			config: [2]string{`, text = ""`, ``}, result: oneColumn,
			setUp: `alter table fees drop column text`, edit: edit, rows: 1,
		},
		"a unique column": {result: feeResult, setUp: `create unique index on fees (id, text)`, edit: edit, rows: 1},
		"a lower version": {result: feeResult, edit: `update fees set fee = 7, version = 0 where id = 'P-2'`, rows: 1},
		"a deleted row":   {result: feeResult, edit: `delete from fees where id = 'P-2'`},
	} {
		t.Run(name, func(t *testing.T) {
			skipUnlessDrawn(t, name == "several columns" || name == "a fold")
			m := newTeam(t, "")
			if c.config[0] != "" {
				m.configure(c.config[0], c.config[1])
			}
			if c.setUp != "" {
				m.exec(c.setUp)
			}
			m.simulateFix(c.result)
			m.exec(c.edit)
			m.applyFix(exitPartial)
			m.want(exitPartial, "replay", "run", "fix")
			wantPhrases(t, m.want(exitDone, "replay", "show", "fix").out, "P-2", "somebody has edited its row")
			rows := m.int(`select count(*) from fees where id = 'P-2'`)
			edited := m.int(`select count(*) from fees where id = 'P-2' and fee = 7`)
			if rows != c.rows || edited != rows {
				t.Errorf("%d rows of the key, %d of them as edited; want %d", rows, edited, c.rows)
			}
			m.wantFee("P-1", 500)
			m.wantCorrected(1, 3)

			m.replay("again", "1:3")
			m.answers("replay approve again --dry-run", exitDone, "unless you approve with --accept edit; keys: 1 (P-2)")
			m.answers("replay approve again --id rest --accept edit --accept unversioned", exitDone,
				"an earlier apply has left alone (P-2; 1 in all")
			m.want(exitDone, "replay", "run", "rest")
			m.wantFee("P-2", 500)
			m.wantCorrected(1, 2, 3)
			m.never("replay approve again --dry-run", "has left alone")
		})
	}
}

// TestP23_EditAfterManyRightRows: a deleted row is found however many rows of the diff lie before it.
func TestP23_EditAfterManyRightRows(t *testing.T) {
	m := newTeam(t, "")
	m.trade(3, 9)
	m.exec(`update fees set fee = 1 where id = 'P-1'`)
	m.replay("sim", "1:9")
	m.exec(`delete from fees where id = 'P-9'`)
	m.applyFix(exitPartial)
	m.wantFee("P-1", 500)
	m.wantRows(8)
}

func TestP23_EditedRowIsNotDeleted(t *testing.T) {
	m := newTeam(t, "")
	m.trade(3, 2)
	m.deploy(`{delete: true}`)
	m.replay("sim", "1:2")
	m.exec(`update fees set fee = 7 where id = 'P-2'`)
	m.applyFix(exitPartial)
	m.wantFee("P-2", 7)
	if n := m.int(`select count(*) from fees`); n != 1 {
		t.Errorf("%d rows are left, want the edited one", n)
	}
}

// TestP23_EditAfterACanary: an apply that is resumed writes its state again, but not over an edit since.
func TestP23_EditAfterACanary(t *testing.T) {
	t.Parallel()
	const feeBefore = 50
	afterCanary := func(t *testing.T) *team {
		m := newTeam(t, "")
		m.simulateFix(feeResult)
		m.wantFee("P-2", feeBefore)
		m.want(exitDone, "replay", "approve", "sim", "--id", "fix", "--limit-effects", "1")
		m.want(exitPartial, "replay", "run", "fix")
		return m
	}
	for name, fee := range map[string]int{"a new value": 7, "the value from before": feeBefore} {
		t.Run(name, func(t *testing.T) {
			m := afterCanary(t)
			m.exec(`update fees set fee = $1 where id = 'P-2'`, fee)
			m.want(exitDone, "replay", "resume", "fix", "--limit-effects", "0")
			m.want(exitPartial, "replay", "run", "fix")
			m.wantFee("P-2", fee)

			m.answers("replay approve sim --again --id again", exitDone, "edited 1 row since the simulation (P-2")
			m.want(exitPartial, "replay", "run", "again")
			m.wantFee("P-2", fee)
		})
	}
	t.Run("its own revert is no edit", func(t *testing.T) {
		m := afterCanary(t)
		m.want(exitDone, "replay", "revert", "fix", "--confirm", "fix")
		m.want(exitDone, "replay", "resume", "fix", "--limit-effects", "0")
		m.want(exitDone, "replay", "run", "fix")
		m.wantFee("P-2", 500)
	})
}

// TestP23_NoEdit: these changes since the simulation lose nothing, so the apply is done.
func TestP23_NoEdit(t *testing.T) {
	t.Parallel()
	const laterEvent = `
		insert into evento_arquivado values (4, 'ev-4', 'paid', 'P-2', 2, '{"cents": 100}', now());
		update fees set fee = fee + 10, version = 2 where id = 'P-2'`
	for name, c := range map[string]struct {
		change func(*team)
		fee    int
	}{
		"progress by an archived event": {func(m *team) { m.exec(laterEvent) }, 510},
		"the same repair by hand":       {func(m *team) { m.exec(`update fees set fee = 500 where id = 'P-2'`) }, 500},
		"a revert that removes the row": {func(m *team) {
			m.want(exitDone, "replay", "revert", "live-3", "--confirm", "live-3")
		}, 500},
		"an override": {func(m *team) {
			m.exec(`update fees set fee = 7 where id = 'P-2'`)
			m.want(exitDone, "override", "add", "P-2", "--handler", "fees", "--note", "goodwill")
		}, 7},
	} {
		t.Run(name, func(t *testing.T) {
			m := newFoldTeam(t)
			m.simulateFix(feeFold)
			c.change(m)
			m.applyFix(exitDone)
			m.wantFee("P-2", c.fee)
		})
	}
}

// capTriggerSQL takes the operation that fires the trigger.
const capTriggerSQL = `
	create function cap() returns trigger language plpgsql as $$ begin new.fee = 100; return new; end $$;
	create trigger cap before %s on fees for each row when (new.id = 'P-2') execute function cap()`

// TestP23_RowDoesNotEndAsWritten: the apply takes the row on to an event that its simulation has not seen.
func TestP23_RowDoesNotEndAsWritten(t *testing.T) {
	m := newFoldTeam(t)
	m.simulateFix(feeFold)
	m.exec(`insert into evento_arquivado values (4, 'ev-4', 'paid', 'P-2', 2, '{"cents": 100}', now())`)
	m.exec(fmt.Sprintf(capTriggerSQL, "update"))
	m.applyFix(exitPartial)
	m.answers("replay show fix", exitDone, "its row has not ended as sim showed")
	if version := m.int(`select version from fees where id = 'P-2'`); version != 2 {
		t.Errorf("the row has version %d, want that of the later event", version)
	}
}

func TestP23_RowDoesNotEndAsWritten_NewKey(t *testing.T) {
	m := newTeam(t, "")
	m.sell(3, 1)
	m.replay("sim", "1:3")
	m.sell(3, 2)
	m.exec(fmt.Sprintf(capTriggerSQL, "insert"))
	m.applyFix(exitPartial)
	wantPhrases(t, m.want(exitDone, "replay", "show", "fix").out, "1 row has not ended", "P-2")
}

// TestP23_KilledApply: wherever an approved apply dies, it still leaves the edited row and names the altered one.
func TestP23_KilledApply(t *testing.T) {
	t.Parallel()
	for _, step := range []string{
		failpoint.AfterCheckpoint, failpoint.BeforeState, failpoint.AfterBatch, failpoint.AfterState,
		failpoint.BeforeConclude,
	} {
		t.Run(step, func(t *testing.T) {
			skipUnlessDrawn(t, step == "after-state")
			m := newTeam(t, "")
			m.simulateFix(feeResult)
			m.exec(`update fees set fee = 7 where id = 'P-1'`)
			m.exec(fmt.Sprintf(capTriggerSQL, "update"))
			m.want(exitDone, "replay", "approve", "sim", "--id", "fix")
			m.env = []string{"REPRISE_FAILPOINT=" + step + ":1"}
			if r := m.run("replay", "run", "fix"); r.code != -1 {
				t.Fatalf("not killed: %+v", r)
			}
			m.env = nil
			wantPhrases(t, m.want(exitPartial, "replay", "run", "fix").out,
				"somebody has edited its row", "its row has not ended as sim showed")
			m.wantFee("P-1", 7)
			m.wantFee("P-3", 500)
			m.wantCorrected(2, 3)
		})
	}
}

// TestP23_RowDoesNotEndAsShown: the write succeeds, but a trigger has the last word.
func TestP23_RowDoesNotEndAsShown(t *testing.T) {
	m := newTeam(t, "")
	m.simulateFix(feeResult)
	m.exec(fmt.Sprintf(capTriggerSQL, "update"))
	m.applyFix(exitPartial)
	wantPhrases(t, m.want(exitDone, "replay", "show", "fix").out,
		"1 row has not ended as the simulation showed", "P-2", "its row has not ended as sim showed")

	m.exec(`drop trigger cap on fees`)
	m.replay("mend", "2:2", "--apply")
	m.want(exitDone, "replay", "run", "fix")
}

// TestP23_DifferenceThatTheColumnHides: the equality of a column must not decide whether its row is right.
func TestP23_DifferenceThatTheColumnHides(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ supportedSQL, damage string }{
		"a collation that ignores case": {`select count(*) from pg_collation where collprovider = 'i'`, `
			create collation blind (provider = icu, locale = 'und-u-ks-level2', deterministic = false);
			alter table fees alter text type text collate blind;
			update fees set text = 'FEE'`},
		"a null under a constraint that is not validated": {
			`select (current_setting('server_version_num')::int >= 180000)::int`, `
			alter table fees alter text drop not null;
			update fees set text = null;
			alter table fees add constraint filled not null text not valid`,
		},
	} {
		t.Run(name, func(t *testing.T) {
			m := newTeam(t, "")
			if m.int(c.supportedSQL) == 0 {
				t.Skip("left out: " + name + ", which this server cannot have")
			}
			m.trade(3, 3)
			m.exec(c.damage)
			m.want(exitPartial, "verify", "--fail-on-difference")
			m.replay("sim", "1:3")
			m.applyFix(exitDone)
			if n := m.int(`select count(*) from fees where text collate "C" = 'fee'`); n != 3 {
				t.Errorf("%d of 3 rows are repaired", n)
			}
		})
	}
}

// TestApproval_SumsByKind: two kinds that tell the same amount do not double it.
func TestApproval_SumsByKind(t *testing.T) {
	m := newTeam(t, "[effects.receipt]\nmode = \"aplicar\"\nprovider = \"p\"")
	m.configure(`effects = ["notificar-vendedor"]`, `effects = ["notificar-vendedor", "receipt"]`)
	m.simulateFix(feeResult + ` | .effects += [{kind: "receipt", part: "a:b", content: {$fee}}]`)
	printed := m.want(exitDone, "replay", "approve", "sim", "--dry-run", "--json").out
	preview := decode[record.ApprovalPreview](t, printed)
	if got := fmt.Sprint(preview.Told); got != "[{fee 150 1500 notificar-vendedor <nil>} {fee 150 1500 receipt <nil>}]" {
		t.Errorf("sums: %s", got)
	}
	m.answers("replay approve sim --dry-run", exitDone, "receipt.fee: 150 was sent in all")
}

// TestP23_EditAfterACheck: the check that could not be applied makes way for one that shows the edit.
func TestP23_EditAfterACheck(t *testing.T) {
	m := newTeam(t, "")
	m.trade(3, 2)
	m.exec(`update fees set fee = 1 where id = 'P-2'`)
	checked := m.check(3)
	m.run("run", "--once")
	m.exec(`update fees set fee = 7 where id = 'P-2'`)
	m.want(exitDone, "replay", "approve", checked, "--id", "fix")
	m.want(exitPartial, "run", "--once")
	m.wantFee("P-2", 7)
	m.want(exitDone, "replay", "approve", checked+".2", "--accept", "edit")
	m.pass()
	m.wantFee("P-2", 500)
}

// TestP23_LargeApplyProvesEveryRow: the keys of an apply with several shards are proved in two ranges.
func TestP23_LargeApplyProvesEveryRow(t *testing.T) {
	if testing.Short() {
		t.Skip("volume")
	}
	const orders = 17_000
	m := newTeam(t, "")
	m.deploy(feeRule + feeResult + ` | del(.effects)`)
	m.replay("sim", m.sell(3, orders))
	m.exec(`
		create function cap() returns trigger language plpgsql as $$ begin new.fee = 100; return new; end $$;
		create trigger cap before insert on fees for each row execute function cap()`)
	m.applyFix(exitPartial)
	shards := m.int(`select count(*) from reprocessamento_parte where execucao_id = 'fix'`)
	named := m.int(`select count(*) from reprocessamento_falha where execucao_id = 'fix'`)
	if shards < 2 || named != orders {
		t.Errorf("%d of %d rows are named, in %d shards", named, orders, shards)
	}
}
