package cmd

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"reprise.dev/reprise/batch/status"
)

// withoutHandlers runs some work on a host whose configuration knows no handler.
func (m *team) withoutHandlers(work func()) {
	m.t.Helper()
	whole := m.config
	m.config = filepath.Join(m.t.TempDir(), "reprise.toml")
	m.must(os.WriteFile(m.config, nil, 0o600))
	work()
	m.config = whole
}

func TestP30_RepairedRows_AreKnownBeforeAnyScan(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ rows, statement, padding string }{
		"by its id in a large table": {
			rows: `select id from fees where id in ('P-1', 'P-2')`, statement: `update fees set fee = 450 where id = @id`,
			padding: paddingSQL,
		},
		"by another value in a large table": {
			rows:      `select n as id, 'P-' || n as sale, 'P-3' as decoy from generate_series(1, 2) n`,
			statement: `update fees set fee = 450 where id = @sale`, padding: paddingSQL,
		},
		"by no value at all": {
			rows: `select n as id from generate_series(1, 2) n`, statement: `select lower_fee(@id)`,
		},
	} {
		t.Run(name, func(t *testing.T) {
			m := newTeam(t, "")
			m.trade(2, 4)
			m.exec(lowerFeeFunctionSQL + c.padding)
			// With no transaction left to go by, only what the step itself has stored can protect a row.
			m.exec(`create function forget() returns trigger language plpgsql as $$ begin new.transacoes := '{}'; return new; end $$;
				create trigger forget before update on reparo_transacao for each row execute function forget()`)
			m.repairWith("promise", c.rows, fmt.Sprintf("statement = %q", c.statement))
			m.exec(`update fees set fee = case id when 'P-3' then 9 else fee end where id like 'P-%'`)
			check := m.check(2)
			m.pass(status.Check)
			if printed := m.want(exitDone, "replay", "approve", check).out; strings.Contains(printed, "may have written") {
				t.Errorf("the approval cannot tell:\n%s", printed)
			}
			m.pass(status.Check)
			m.wantText(`select string_agg(fee::text, ' ' order by id) from fees where id like 'P-%'`, "450 450 500 500")
		})
	}
}

const (
	lowerFeeFunctionSQL = `create function lower_fee(number int) returns int language plpgsql as $$
		begin update fees set fee = 450 where id = 'P-' || number; return 1;
		exception when check_violation then return 0; end $$;`
	// paddingSQL makes the table too large to be searched inside a step.
	paddingSQL = `alter table fees set (fillfactor = 10);
		insert into fees select 'X-' || n, 1, 0, repeat('x', 900) from generate_series(1, 1100) n`
)

func TestP30_RepairedRows_ThatCannotBeToldAreNamed(t *testing.T) {
	t.Parallel()
	for name, meanwhile := range map[string]string{
		"an update":          `update fees set text = text where id <= 'P-2'`,
		"a rewritten table":  `alter table fees add token uuid default gen_random_uuid()`,
		"a dump and restore": `create table copied (like fees including all); insert into copied table fees; drop table fees; alter table copied rename to fees`,
	} {
		t.Run(name, func(t *testing.T) {
			skipUnlessDrawn(t, name == "an update")
			m := newTeam(t, "")
			m.trade(2, 4)
			m.withoutHandlers(func() { m.repairWith("promise", `select id from fees where id <= 'P-2' and fee = 500`, lowerFee) })
			m.exec(meanwhile)
			m.wantObjection(2, "rows that repair promise may have written: 2 (P-1, P-2)")
		})
	}
}

func TestP30_RepairedRows_AllFoundByTheScanLeaveNoDoubt(t *testing.T) {
	m := newTeam(t, "")
	m.trade(2, 4)
	m.withoutHandlers(func() { m.repairWith("promise", `select id from fees where id <= 'P-2' and fee = 500`, lowerFee) })
	m.exec(`update fees set fee = 9 where id = 'P-3'`)
	check := m.check(2)
	m.pass(status.Check)
	if found := m.verdict(check).Left; found.Objections != nil || found.Repaired == nil || found.Repaired.Count != 2 {
		t.Errorf("the verdict has %+v and %+v", found.Objections, found.Repaired)
	}
}

// TestP30_RepairedRows_AreNotThoseOfAnotherSavepoint plays a step by hand, so that another session can release a
// savepoint in the middle of it.
func TestP30_RepairedRows_AreNotThoseOfAnotherSavepoint(t *testing.T) {
	m := newTeam(t, "")
	m.trade(2, 4)
	m.exec(lowerFeeFunctionSQL)
	m.withoutHandlers(func() { m.repairWith("promise", `select 1 as id`, `statement = "select lower_fee(@id)"`) })
	begin := func(name string) func(sql string) {
		tx, err := m.pool.Begin(t.Context())
		m.must(err)
		run := func(sql string) {
			_, err := tx.Exec(t.Context(), sql)
			m.must(err)
			if sql == "commit" {
				_ = tx.Rollback(t.Context()) // It only gives the connection back.
			}
		}
		run(`set local application_name = ` + name + `; select pg_current_xact_id()`)
		return run
	}
	step := begin("reprise")
	application := begin("shop")
	application(`savepoint nested; update fees set fee = 9 where id = 'P-3'; release nested`)
	step(`select lower_fee(2);
		select reparo_anota_transacao('{promise/2:promise.step}', null, jsonb_build_object(current_schema() || '.fees', 1))`)
	step("commit")
	application("commit")
	check := m.check(2)
	m.pass(status.Check)
	m.want(exitDone, "replay", "approve", check)
	m.pass(status.Check)
	m.wantAllFees("450 450 500 500")
}

func TestP30_RepairedRows_ThatWereEditedAgainAreNamed(t *testing.T) {
	m := newTeam(t, "")
	m.lowerTwoFees(lowerFee)
	m.exec(`update fees set fee = fee + 1 where id in ('P-1', 'P-3')`)
	m.wantObjection(2, "rows that repair promise may have written: 1 (")
}

func TestP30_RepairedRows_ThatHaveLostAChildAreNamed(t *testing.T) {
	m := newTeam(t, "")
	m.exec(`create table lines (line serial, sale text references fees, sku text)`)
	m.configure(`measure = "fee"`,
		`measure = "fee", children = { lines = { table = "lines", parent = "sale", key = ["sku"], columns = { sku = "" } } }`)
	m.deploy(`{state: {fee: 500, text: "", lines: [{sku: "a"}, {sku: "b"}]}}`)
	m.trade(2, 2)
	m.repairWith("promise", `select line as id from lines where (sale, sku) = ('P-1', 'b')`,
		`statement = "delete from lines where line = @id"`)
	m.wantObjection(2, "rows that repair promise may have written: 1 (")
}

func TestP30_RepairedRows_ThatCannotBeToldOutlastAnyApply(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ step, meanwhile, want string }{
		"updated since": {lowerFee, `update fees set text = text where id <= 'P-2'`, "450 450 500 500"},
		"deleted without their keys": {
			`statement = "delete from fees where id = 'P-' || @number::text"`, `select`, "500 500",
		},
	} {
		t.Run(name, func(t *testing.T) {
			m := newTeam(t, "")
			m.trade(2, 4)
			m.withoutHandlers(func() {
				m.repairWith("promise", `select 'x' || id as id, substr(id, 3)::int as number from fees where id <= 'P-2' and fee = 500`,
					strings.ReplaceAll(c.step, "id = @id", "id = 'P-' || @number::text"))
			})
			m.exec(c.meanwhile)
			m.want(exitDone, "replay", "queue", "--id", "unapproved", "--positions", "1:4", "--handler", "fees", "--apply")
			m.want(exitPartial, "replay", "run", "unapproved")
			m.answers("replay show unapproved", exitDone, "repair promise may have written its row")
			m.wantAllFees(c.want)
			m.want(exitDone, "replay", "cancel", "unapproved")

			m.replay("all", "1:4")
			m.want(exitDone, "replay", "approve", "all", "--accept", "repair")
			m.want(exitDone, "replay", "run", "apply-all")
			m.wantAllFees("500 500 500 500")
		})
	}
}
