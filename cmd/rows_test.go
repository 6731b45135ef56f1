package cmd

import (
	"strings"
	"testing"

	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/failpoint"
)

// newAccountsSite has a fold over four events: one deletes A, B lacks its history, C starts from a snapshot, and a
// trigger refuses D.
func newAccountsSite(t *testing.T) *site {
	s := newStorySite(t, ledger.Keep, `
[handlers.contas]
events = ["pedido.pago"]
program = '''(($before.saldo // 0) + .payload.add) as $sum | {effects: [{kind: "notificar-vendedor", content: {$sum}}]} +
  if .payload.add then {state: {saldo: $sum}} else {delete: true} end'''
[handlers.contas.state]
table = "conta"
key = "id"
version = "versao"
columns = { saldo = "" }
fold = true
snapshot = { table = "abertura" }
`)
	s.exec(`create table conta (id text primary key, versao bigint not null, saldo bigint not null);
		create table abertura (like conta including all);
		create function recusa() returns trigger language plpgsql as $$ begin raise exception 'frozen'; end $$;
		create trigger recusa before insert on conta for each row when (new.id = 'D') execute function recusa();
		insert into conta values ('A', 1, 50), ('B', 6, 600);
		insert into abertura values ('A', 1, 50), ('C', 9, 500);
		insert into evento_arquivado (posicao, id, tipo, pedido_id, versao, payload, ocorrido_em)
		select p, 'ev-' || p, 'pedido.pago', k, v, jsonb_build_object('add', n), '2026-10-14'
		from (values (1, 'A', 2, null), (2, 'B', 7, 100), (3, 'C', 10, 10), (4, 'D', 1, 1)) e(p, k, v, n)`)
	return s
}

func (s *site) wantAccounts(rows string) {
	s.t.Helper()
	if s.int(`select (string_agg(c::text, ' ' order by id) = $1)::int from conta c`, rows) != 1 {
		s.t.Errorf("the rows are not %s", rows)
	}
	if n := s.provider.Totals(); n.Deliveries != 2 || n.Twice != 0 {
		s.t.Errorf("%+v, want the effects of A and C", n)
	}
}

// TestP7_Rows_Commands: every command tells of a deleted row, a missing history and a changed snapshot.
func TestP7_Rows_Commands(t *testing.T) {
	t.Parallel()
	s := newAccountsSite(t)
	says := func(code int, command string, want ...string) {
		t.Helper()
		r := s.want(code, strings.Fields(command)...)
		for _, w := range want {
			if !strings.Contains(strings.Join(strings.Fields(r.out+r.errout), " "), w) {
				t.Errorf("%s does not say %q\n%s%s", command, w, r.out, r.errout)
			}
		}
	}
	says(exitDone, "handler try ev-1", "delete")
	says(exitPartial, "verify", "A 50 deleted", "B: the row of its key includes version 6")
	says(exitDone, "replay queue --id s --positions 1:4")
	says(exitPartial, "replay run s")
	says(exitDone, "replay diff s", "A 50 deleted", "1 of them deleted")
	says(exitDone, "replay diff s --export json", `"AfterState":null`)
	says(exitDone, "replay diff s --export csv", ",50,,-50,1,2")
	s.exec(`update abertura set saldo = 7000 where id = 'C'`)
	if r := s.run("replay", "approve", "s"); !strings.Contains(r.out, "changed since the simulation: 1") ||
		!strings.Contains(r.out, "1 of them deleted") {
		t.Error(r.out, r.errout)
	}
	says(exitDone, "replay queue --id a --positions 1:4 --apply")
	says(exitPartial, "replay run a")
	s.wantAccounts("(B,6,600) (C,10,7010)")
	says(exitDone, "replay show a", "frozen", "state.snapshot")
	says(exitDone, "explain A", "deleted as of version 2", "50 → deleted")
	says(exitDone, "verify --positions 1:1")
	says(exitPartial, "verify --positions 2:2")
	says(exitDone, "replay revert a --confirm a", "2 contas are as before")
	s.wantAccounts("(A,1,50) (B,6,600)")
	says(exitPartial, "replay run a")
	s.wantAccounts("(B,6,600) (C,10,7010)")
}

// TestP1_P7_P8_Rows_Killed: deletions, tombstones and refusals commit together with their shard.
func TestP1_P7_P8_Rows_Killed(t *testing.T) {
	t.Parallel()
	for step, tombstones := range map[string]int{failpoint.BeforeState: 0, failpoint.AfterState: 1} {
		t.Run(step, func(t *testing.T) {
			matrixCase(t, step == failpoint.BeforeState)
			s := newAccountsSite(t)
			s.want(exitDone, "replay", "queue", "--id", "a", "--positions", "1:4", "--apply")
			s.env = []string{"REPRISE_FAILPOINT=" + step + ":1"}
			if r := s.run("replay", "run", "a"); r.code != -1 {
				t.Fatalf("not killed: exit %d\n%s%s", r.code, r.out, r.errout)
			}
			if n := s.int(`select count(*) from estado_apagado`); n != tombstones {
				t.Errorf("%d tombstones", n)
			}
			s.env = nil
			s.want(exitPartial, "replay", "run", "a")
			s.wantAccounts("(B,6,600) (C,10,510)")
		})
	}
}
