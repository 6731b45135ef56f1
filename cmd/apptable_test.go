package cmd

import (
	"strings"
	"testing"

	"reprise.dev/reprise/batch/judge/past"
	"reprise.dev/reprise/batch/status"
)

// wantFees compares the table's rows, each as the values of an expression.
func (m *team) wantFees(row, want string) {
	m.t.Helper()
	m.wantText(`select string_agg(concat_ws(' ', `+row+`), ', ' order by concat_ws(' ', `+row+`)) from fees`, want)
}

// follow starts the live consumer after a position, and waits until it has reached another.
func (m *team) follow(from string, last int) {
	m.t.Helper()
	m.background("live", "--from", from, "--handler", "fees")
	m.awaitLive(last)
}

func (m *team) awaitLive(position int) {
	m.t.Helper()
	m.until(`select exists (
		select from reprocessamento_checkpoint where execucao_id = 'ao-vivo/fees' and ultima_posicao = $1)`, position)
}

// TestP7_RequiredColumns: a handler that owns some columns checks and repairs the rows that exist.
func TestP7_RequiredColumns(t *testing.T) {
	t.Parallel()
	for name, prepare := range map[string]string{
		"a plain table": `select`,
		"a table whose rows have no address": `
			create function refuse() returns trigger language plpgsql as 'begin raise exception ''no insert''; end';
			create trigger no_insert before insert on fees for each row execute function refuse()`,
	} {
		t.Run(name, func(t *testing.T) {
			m := newTeam(t, "")
			m.sell(3, 3)
			m.exec(`alter table fees add customer text not null;
				insert into fees values ('P-1', 1, 50, 'fee', 'Ana'), ('P-3', 0, 0, '', 'Bia');` + prepare)
			found := decode[past.Report](t, m.want(exitPartial, "verify", "--fail-on-difference", "--json").out)
			if d := found.Comparison.Differences; d.Wrong != 1 || d.Absent != 2 {
				t.Errorf("want one wrong row, and two that lack their event: %+v", d)
			}
			wantPhrases(t, m.run("doctor").out, "cannot create rows of fees")

			m.replay("sim", "1:3")
			m.answers("replay approve sim --dry-run", exitDone, "only the application can create one: P-2")
			m.want(exitDone, "replay", "approve", "sim", "--id", "fix", "--accept", "unversioned", "--accept", "unrecorded")
			m.want(exitPartial, "replay", "run", "fix")
			m.wantFees("id, version, fee, customer", "P-1 1 500 Ana, P-3 1 500 Bia")
			m.wantSentFor("ev-1", "ev-3")
			m.wantText(`select string_agg(pedido_id || ' ' || (motivo ~ 'required customer'), ',') from reprocessamento_falha`,
				"P-2 true")

			m.want(exitDone, "replay", "revert", "fix", "--confirm", "fix")
			m.wantFees("id, version, fee, customer", "P-1 1 50 Ana, P-3 0 0 Bia")
		})
	}
}

// TestP7_CheckedColumns: a constraint sees the row with the team's own values, not one with their defaults.
func TestP7_CheckedColumns(t *testing.T) {
	m := newTeam(t, "")
	m.sell(3, 2)
	m.exec(`alter table fees add total bigint not null default 0, add check (fee <= total);
		insert into fees values ('P-1', 0, 0, '', 5000), ('P-2', 0, 0, '', 5000)`)
	m.follow("0", 2)
	m.wantFees("id, fee, total", "P-1 500 5000, P-2 500 5000")
}

// newMarkingTeam has four orders with a wrong fee that was told. The application has deleted P-2 and P-3, and has
// created P-3 again if its index allows that.
func newMarkingTeam(t *testing.T, result, mark, index string) *team {
	t.Helper()
	m := newTeam(t, "")
	m.exec(`alter table fees drop constraint fees_pkey, add number serial primary key, add gone ` + mark + `;` + index)
	m.configure(`measure = "fee"`, `measure = "fee", deleted = "gone"`)
	if result == feeFold {
		m.configure(`measure = "fee"`, `measure = "fee", fold = true`)
	}
	m.deploy(feeBug + result)
	m.trade(3, 3)
	m.deploy(feeRule + result)
	return m
}

// TestP7_SoftDeletes: a row that is marked as deleted is not compared, written or created again, and gets no effects.
func TestP7_SoftDeletes(t *testing.T) {
	t.Parallel()
	const partial = `create unique index on fees (id) where `
	for name, c := range map[string]struct{ result, mark, deleted, index string }{
		"a partial index":           {feeResult, "timestamptz", "now()", partial + `gone is null`},
		"a plain key":               {feeResult, "timestamptz", "now()", `create unique index on fees (id)`},
		"a flag and both indexes":   {feeResult, "boolean default false", "true", partial + `not gone; create index on fees (id)`},
		"a number that may be null": {feeResult, "smallint default 0", "1", `create unique index on fees (id)`},
		"a number, and a fold":      {feeFold, "bigint not null default 0", "7", partial + `gone = 0`},
	} {
		t.Run(name, func(t *testing.T) {
			skipUnlessDrawn(t, name == "a partial index" || name == "a number, and a fold")
			m := newMarkingTeam(t, c.result, c.mark, c.index)
			m.exec(`update fees set gone = ` + c.deleted + ` where id = 'P-2'`)
			m.exec(`insert into evento_arquivado values (4, 'ev-4', 'paid', 'P-2', 2, '{"cents": 70}', now())`)
			m.answers("verify", exitPartial, "2 events of rows that are marked as deleted")
			m.answers("explain P-2", exitDone, "is marked as deleted")

			m.follow("3", 4)
			m.replay("sim", "1:4")
			m.exec(`update fees set gone = ` + c.deleted + ` where id = 'P-3'`)
			m.never("replay approve sim --dry-run", "has edited")
			m.want(exitDone, "replay", "approve", "sim", "--id", "fix", "--accept", "change")
			m.want(exitDone, "replay", "run", "fix")
			m.wantFees("id, version, fee", "P-1 1 500, P-2 1 50, P-3 1 50")
			m.wantCorrected(1)
			m.wantDeliveries(4)
			m.want(exitDone, "verify", "--fail-on-difference")
		})
	}
}

func TestP7_SoftDeletes_Lifecycle(t *testing.T) {
	t.Parallel()
	const index = `create unique index on fees (id) where gone is null`
	t.Run("the undeleted row is the state of a key that was used again", func(t *testing.T) {
		m := newMarkingTeam(t, feeResult, "timestamptz", index)
		m.exec(`update fees set gone = now() where id = 'P-2'; insert into fees values ('P-2', 0, 0, 'new')`)
		m.replay("fix", "1:3", "--apply")
		m.wantFees("number, id, fee", "1 P-1 500, 2 P-2 50, 3 P-3 500, 4 P-2 500")
		m.want(exitDone, "replay", "revert", "fix", "--confirm", "fix")
		m.wantFees("number, id, fee", "1 P-1 50, 2 P-2 50, 3 P-3 50, 4 P-2 0")
	})
	t.Run("a deletion after a check is no new finding, and no repair is owed", func(t *testing.T) {
		m := newMarkingTeam(t, feeResult, "timestamptz", index)
		m.deploy(feeBug + feeResult)
		m.sell(3, 1)
		m.exec(`insert into fees values ('P-4', 1, 1, 'fee'); update efeito_aplicado set conteudo = '{}' where evento_id = 'ev-3'`)
		m.check(3)
		m.pass(status.Check)
		m.exec(`update fees set gone = now() where id in ('P-3', 'P-4')`)
		m.want(exitDone, "replay", "approve", "nightly-"+m.date(3))
		m.pass()
		m.wantDeliveries(3)
	})
	t.Run("a mark that leaves out everything is named", func(t *testing.T) {
		m := newMarkingTeam(t, feeResult, "timestamptz", index)
		m.exec(`update fees set gone = now() where id = 'P-1'`)
		m.never("doctor", "count as deleted")
		m.exec(`update fees set gone = now()`)
		wantPhrases(t, m.run("doctor").out, "3 of 3 rows of fees count as deleted")
		m.answers("override add P-1 --handler fees --note n", exitRefused, "is marked as deleted")
	})
	t.Run("the handler cannot delete a row", func(t *testing.T) {
		m := newMarkingTeam(t, feeResult, "timestamptz", index)
		m.deploy(`{delete: true}`)
		m.want(exitDone, "replay", "queue", "--id", "fix", "--positions", "1:3", "--handler", "fees", "--apply")
		m.want(exitPartial, "replay", "run", "fix")
		m.wantRows(3)
	})
}

// TestP7_KeyOfSeveralColumns: two tenants with the same ids stay apart in rows, child rows, checks and reverts.
func TestP7_KeyOfSeveralColumns(t *testing.T) {
	m := newTeam(t, "")
	m.exec(`drop table fees;
		create table fees (tenant text, id int, version bigint not null, fee bigint not null, text text not null,
			touched timestamptz, primary key (tenant, id));
		create table shares (owner text, fee_id int, cents bigint, foreign key (owner, fee_id) references fees)`)
	m.exec(`insert into evento_arquivado (posicao, id, tipo, pedido_id, versao, payload, ocorrido_em)
		select n, 'ev-' || n, 'paid', key, 1, jsonb_build_object('cents', 1000 * n), $1
		from unnest(array['north/1', 'south/1', 'north/2', 'north']) with ordinality k(key, n)`, m.today.AddDate(0, 0, -3))
	m.configure(`key = "id"`, `key_columns = ["tenant", "id"], touched = "touched", children = { shares = { `+
		`table = "shares", parent_columns = ["owner", "fee_id"], columns = { cents = "" } } }`)
	withShares := strings.Replace(feeResult, "state: {", "state: {shares: [{cents: $fee}], ", 1)
	m.deploy(feeBug + withShares)
	m.replay("live", "1:3", "--apply")

	m.deploy(feeRule + withShares)
	m.replay("sim", "1:3")
	m.want(exitDone, "replay", "approve", "sim", "--id", "fix", "--without-order", "north/2")
	m.want(exitDone, "replay", "run", "fix")
	const row = `tenant, id, fee, (select sum(cents) from shares where (owner, fee_id) = (tenant, id))`
	m.wantFees(row, "north 1 100 100, north 2 30 30, south 1 200 200")
	m.wantCorrected(1, 2)
	m.answers("explain south/1", exitDone, "200")
	m.want(exitDone, "verify", "--fail-on-difference", "--positions", "1:2")
	m.answers("verify --positions 4:4 --fail-on-difference", exitPartial, "it must have the values of tenant, id")

	m.want(exitDone, "replay", "revert", "fix", "--confirm", "fix")
	m.wantFees(row, "north 1 10 10, north 2 30 30, south 1 20 20")
}

// TestP7_AlteredUnderLive: a running consumer takes up a migration before an event fails for it.
func TestP7_AlteredUnderLive(t *testing.T) {
	t.Parallel()
	for name, result := range map[string]string{"plain": feeResult, "a fold": feeFold} {
		t.Run(name, func(t *testing.T) {
			m := newTeam(t, "")
			m.exec(`alter table fees alter fee type smallint, alter id type varchar(3), add note text`)
			if result == feeFold {
				m.configure(`measure = "fee"`, `measure = "fee", fold = true`)
			}
			m.deploy(feeRule + result)
			m.sell(0, 1)
			m.follow("0", 1)
			for i, step := range []struct{ migration, key, cents string }{
				{`select`, "P-2", "10"},
				{`alter table fees alter fee type bigint`, "P-3", "5000000"},
				{`alter table fees alter id type text`, "P-4000", "10"},
				{`alter table fees drop note`, "P-5", "10"},
			} {
				m.exec(step.migration + `;
					insert into evento_arquivado (posicao, id, tipo, pedido_id, versao, payload, ocorrido_em)
					select max(posicao) + 1, 'ev-` + step.key + `', 'paid', '` + step.key + `', 1,
						'{"cents": ` + step.cents + `}', now() from evento_arquivado`)
				m.awaitLive(i + 2)
			}
			m.wantFees("id, fee", "P-1 500, P-2 1, P-3 500000, P-4000 1, P-5 1")
			m.wantDeliveries(5)
		})
	}
}

// TestP7_NarrowedUnderLive: the database does not round in silence what a column has just become too narrow for.
func TestP7_NarrowedUnderLive(t *testing.T) {
	m := newTeam(t, "")
	m.exec(`alter table fees alter fee type numeric(12,2)`)
	m.sell(0, 1)
	m.follow("0", 1)
	m.exec(`alter table fees alter fee type numeric(12,0);
		insert into evento_arquivado values (2, 'ev-2', 'paid', 'P-2', 1, '{"cents": 125}', now())`)
	m.awaitLive(2)
	m.wantFees("id", "P-1")
	m.wantDeliveries(1)
}

func TestP7_ColumnRounds(t *testing.T) {
	m := newTeam(t, "")
	m.exec(`alter table fees alter fee type numeric(10,2)`)
	m.deploy(`{state: {fee: (19.9 * 3), text: "fee"}}`)
	m.sell(3, 1)
	m.answers("verify", exitDone, "name the column in round")
	m.configure(`measure = "fee"`, `measure = "fee", round = ["fee"]`)
	m.replay("fix", "1:1", "--apply")
	m.wantFees("fee", "59.70")
	m.want(exitDone, "verify", "--fail-on-difference")
}
