package main

import (
	"context"
	"fmt"
	"os"
	"slices"
)

const (
	// spoilOnePercentSQL makes every hundredth row wrong.
	spoilOnePercentSQL = `update comissao set valor_centavos = valor_centavos + 1 where hashtext(pedido_id) % 100 = 0`

	foldHandler = `
[handlers.sums]
events = ["pedido.pago"]
program = '{state: {valor_centavos: (($before.valor_centavos // 0) + .payload.valorCentavos)}}'
state = { table = "comissao", key = "pedido_id", version = "versao_evento", fold = true, columns = { valor_centavos = "" } }
`
	sums = `
		select pedido_id, sum((payload->>'valorCentavos')::bigint) as valor, max(versao) as versao
		from evento_arquivado where tipo = 'pedido.pago' group by 1`
	rightSumsSQL   = `insert into comissao ` + sums
	compareSumsSQL = `
		select count(*) from (` + sums + `) e left join comissao c using (pedido_id) where c.valor_centavos is distinct from e.valor`
	// forgetStatisticsSQL leaves the archive as it is right after its first import.
	forgetStatisticsSQL = `
		delete from pg_statistic where starelid = 'evento_arquivado'::regclass;
		update pg_class set reltuples = -1, relpages = 0 where oid = 'evento_arquivado'::regclass`
)

// night measures the pass that checks a day, and "verify", beside one statement that only reads.
func (b *bench) night(ctx context.Context) error {
	folder, err := nodeFolder(b.serveFile)
	if err != nil {
		return err
	}
	defer os.RemoveAll(folder)
	defer b.dropDatabases() // The other contests need the archive's statistics.
	builtIn := simulating("") + checked
	node := simulating("") + fmt.Sprintf(nodeHandler, folder) + checked
	right := []string{rightStateSQL, fullLedgerSQL}
	withNode := b.checks(node)
	finding := b.checks(builtIn)
	for i := range withNode {
		withNode[i].name += ", Node"
		finding[i].run = func(ctx context.Context, t *trial) error {
			_, _ = t.Command(ctx, "run", "--once", asText).Output() // It exits with 3, and the next step judges it.
			return nil
		}
		finding[i].after = requires(`select exists (select from verificacao where estado = 'aberta'
			and (restante->>'Wrong')::bigint = (select count(*) from comissao where hashtext(pedido_id) % 100 = 0))`)
	}
	verifies := b.verifies(builtIn)
	for i := range verifies {
		verifies[i].name += ", verify"
	}
	for _, c := range []contest{
		{"quiet night", b.events, right, slices.Concat(b.setBased(compareSQL), b.checks(builtIn), withNode, verifies)},
		{"1 % of the rows wrong", b.events, append(right, spoilOnePercentSQL), append(b.setBased(compareSQL), finding...)},
		{
			"fold, no statistics", b.events,
			[]string{rightSumsSQL, forgetStatisticsSQL},
			append(b.setBased(compareSumsSQL), b.checks(foldHandler+checked)...),
		},
	} {
		if err := b.hold(ctx, c); err != nil {
			return err
		}
	}
	return nil
}
