package cmd

import (
	"testing"

	"reprise.dev/reprise/schema/failpoint"
)

// TestP1_P7_ApplicationTable_Killed: after a kill at any step of writing, a table with a key of two columns, a required
// column and soft deletes ends as it would have, each effect has left once, and a revert restores the rows.
func TestP1_P7_ApplicationTable_Killed(t *testing.T) {
	t.Parallel()
	for _, step := range []string{
		failpoint.BeforeState, failpoint.AfterBatch, failpoint.AfterState, failpoint.AfterCheckpoint,
	} {
		t.Run(step, func(t *testing.T) {
			skipUnlessDrawn(t, step == "after-state")
			m := newTeam(t, "")
			m.configure(`key = "id"`, `key_columns = ["tenant", "id"], deleted = "gone"`)
			m.exec(`drop table fees;
				create table fees (tenant text not null, id int not null, customer text not null, gone date,
					version bigint not null, fee bigint not null, text text not null);
				create unique index on fees (tenant, id) where gone is null;
				insert into fees values ('north', 1, 'Ana', null, 1, 50, 'fee'), ('south', 1, 'Bia', '2026-10-14', 1, 50, 'fee'),
					('south', 2, 'Caio', null, 0, 0, '');
				insert into evento_arquivado (posicao, id, tipo, pedido_id, versao, payload, ocorrido_em)
				select n, 'ev-' || n, 'paid', key, 1, '{"cents": 5000}', now()
				from unnest(array['north/1', 'south/1', 'south/2', 'north/2']) with ordinality k(key, n)`)
			m.cover()
			m.want(exitDone, "replay", "queue", "--id", "fix", "--positions", "1:4", "--handler", "fees", "--apply")
			m.env = []string{"REPRISE_FAILPOINT=" + step + ":1", "REPRISE_RUN_WORKERS=1"}
			if r := m.run("replay", "run", "fix"); r.code != -1 {
				t.Fatalf("not killed: exit %d\n%s%s", r.code, r.out, r.errout)
			}
			m.env = nil
			m.age()
			m.want(exitPartial, "replay", "run", "fix")

			m.wantFees("tenant, id, fee", "north 1 500, south 1 50, south 2 500")
			m.wantSentFor("ev-1", "ev-3")
			m.wantDeliveries(2)
			m.wantText(`select string_agg(pedido_id, ',') from reprocessamento_falha`, "north/2")
			m.want(exitDone, "replay", "revert", "fix", "--confirm", "fix")
			m.wantFees("tenant, id, fee", "north 1 50, south 1 50, south 2 0")
		})
	}
}
