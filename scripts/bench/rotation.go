package main

import (
	"context"
	"fmt"
)

// olderEventsSQL adds right rows whose events are a year old. It is a format string for their number for each of
// yesterday's events.
const olderEventsSQL = `
	with older as (
		insert into evento_arquivado (posicao, id, tipo, pedido_id, versao, payload, ocorrido_em)
		select posicao + copy * (select max(posicao) from evento_arquivado), id || '/' || copy, tipo,
			pedido_id || '/' || copy, versao, payload, ocorrido_em - interval '1 year'
		from generate_series(1, %[1]d) copy, evento_arquivado)
	insert into comissao select pedido_id || '/' || copy, valor_centavos, versao_evento
	from generate_series(1, %[1]d) copy, comissao`

// rotation compares the pass that checks a day with and without the rotation, in tables of two sizes.
func (b *bench) rotation(ctx context.Context) error {
	defer b.dropDatabases() // The other contests must not find the older events.
	config := simulating("") + checked
	without := b.checksWithoutRotation(config)[0]
	without.name = "without the rotation"
	with := b.checks(config)[0]
	with.after = requires(`select exists (select from rodizio where comparadas > 0 and diferentes = 0)
		and not exists (select from verificacao where estado <> 'em-ordem')`)
	for _, days := range []int{1, 10} {
		fixture := []string{rightStateSQL, fullLedgerSQL, fmt.Sprintf(olderEventsSQL, days-1)}
		name := fmt.Sprintf("check, a table of %d times the day", days)
		if err := b.hold(ctx, contest{name, b.events, fixture, []side{without, with}}); err != nil {
			return err
		}
	}
	return nil
}

// checksWithoutRotation leaves the configuration as it is for a release that has no rotation, and would refuse its key.
func (b *bench) checksWithoutRotation(config string) []side {
	plain := b.checks(config)[0]
	switchedOff := b.checks(config + "rotate_events = -1")[0]
	either := plain
	either.before = func(ctx context.Context, t *trial) error {
		var hasRotation bool
		if err := t.Pool.QueryRow(ctx, `select to_regclass('rodizio') is not null`).Scan(&hasRotation); err != nil {
			return err
		}
		if hasRotation {
			return switchedOff.before(ctx, t)
		}
		return plain.before(ctx, t)
	}
	return b.builds(either)
}
