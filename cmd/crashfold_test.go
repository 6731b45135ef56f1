package cmd

import (
	"fmt"
	"testing"

	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/failpoint"
)

// TestP1_P7_P8_Fold_Killed: a killed replay of a fold continues. Each balance is the sum of all events of its key, each
// event sent its balance once, and every event is accounted for.
func TestP1_P7_P8_Fold_Killed(t *testing.T) {
	t.Parallel()
	const events = 60
	for _, kill := range []struct {
		step   string
		hit    int
		policy ledger.OnFailure
	}{
		{failpoint.BeforeCheckpoint, 2, ledger.Keep}, // while it learns which keys it touches
		{failpoint.BeforeState, 1, ledger.Keep},      // inside the transaction that folds them
		{failpoint.AfterState, 1, ledger.Release},
		{failpoint.AfterCall, 17, ledger.Release},
		{failpoint.AfterRecord, 17, ledger.Keep},
		{failpoint.BeforeCheckpoint, 6, ledger.Release},
	} {
		t.Run(fmt.Sprintf("%s/%d", kill.step, kill.hit), func(t *testing.T) {
			wholeMatrixCase(t, kill.step == failpoint.BeforeState)
			s := newStorySite(t, kill.policy, `
[handlers.contas]
events = ["pedido.pago"]
program = '''(($before.saldo // 0) + .payload.valorCentavos) as $sum |
  {state: {saldo: $sum}, effects: [{kind: "notificar-vendedor", content: {saldo: $sum}}]}'''
[handlers.contas.state]
table = "conta"
key = "id"
version = "versao"
columns = { saldo = "" }
fold = true
`)
			s.exec(`create table conta (id text primary key, versao bigint not null, saldo bigint not null)`)
			s.archive(events)
			// A key that alone begins at version 2 would be held for its lost beginning.
			// Versions are unique after each row, and the rows come in any order, so they move by a detour.
			s.exec(`update evento_arquivado set versao = versao + 1000 where pedido_id = 'P-0'`)
			s.exec(`update evento_arquivado set versao = versao - 1001 where pedido_id = 'P-0'`)
			s.want(exitDone, "replay", "queue", "--id", "a", "--positions", fmt.Sprintf("1:%d", events), "--apply",
				"--partitions", "4")
			s.env = []string{fmt.Sprintf("REPRISE_FAILPOINT=%s:%d", kill.step, kill.hit)}
			if r := s.run("replay", "run", "a"); r.code != -1 {
				t.Fatalf("not killed: exit %d\n%s%s", r.code, r.out, r.errout)
			}
			s.env = nil
			s.quiet("a")
			const balances = `
				with fold as (
					select id, pedido_id, versao = max(versao) over (partition by pedido_id) as last,
						sum((payload->>'valorCentavos')::bigint) over (partition by pedido_id order by versao) as saldo
					from evento_arquivado)
				select (select count(*) from fold f join conta c on c.id = f.pedido_id and c.saldo = f.saldo where last)
					+ (select count(*) from fold f join efeito_aplicado e on e.evento_id = f.id
						and (e.conteudo->>'saldo')::bigint = f.saldo)`
			if n := s.int(balances); n != 20+events {
				t.Errorf("%d of 20 balances and %d effects are those of a fold", n, events)
			}
			s.wantSent(kill.policy, events)
			s.wantAccount(events)
		})
	}
}
