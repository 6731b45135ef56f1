package main

import (
	"context"
	"fmt"

	"reprise.dev/reprise/schema/seedsql"
	"reprise.dev/reprise/scripts/bench/rig"
)

const (
	commission = `floor((payload->>'valorCentavos')::float8 * (payload->>'percentual')::float8 / 100 + 0.5)::bigint`
	computed   = `
		select distinct on (pedido_id) pedido_id, versao, ` + commission + ` as valor
		from evento_arquivado where tipo = 'pedido.pago' order by pedido_id, versao desc`
	wanted = `
		select id || ':` + seedsql.NotifySeller + `' as chave, id,
			format('{"pedidoId":"%s","valorCentavos":%s}', pedido_id, ` + commission + `) as conteudo
		from evento_arquivado where tipo = 'pedido.pago'`
	diffSQL = `
		insert into reprocessamento_diff (execucao_id, pedido_id, antes, depois)
		select 'set', e.pedido_id, c.valor_centavos, e.valor
		from (` + computed + `) e left join comissao c using (pedido_id)
		where c.versao_evento is null or c.versao_evento <= e.versao`
	// simulateSQL also counts the effects that were sent, and those with another content. It lists none.
	simulateSQL = `
		with d as (` + diffSQL + `)
		select count(*) filter (where f.estado = 'concluido'),
			count(*) filter (where f.conteudo_hash <> sha256(w.conteudo::bytea))
		from (` + wanted + `) w left join efeito_aplicado f using (chave)`

	rightStateSQL = `insert into comissao select pedido_id, valor, versao from (` + computed + `) e`
	wrongStateSQL = `insert into comissao select pedido_id, valor + 1, versao from (` + computed + `) e`
	fullLedgerSQL = `
		insert into efeito_aplicado
			(chave, evento_id, tipo_efeito, estado, execucao_id, ao_falhar, desfecho, conteudo, conteudo_hash)
		select chave, id, '` + seedsql.NotifySeller + `', 'concluido', 'ao-vivo', 'manter', 'aplicado',
			conteudo::jsonb, sha256(conteudo::bytea)
		from (` + wanted + `) w`
)

// simulating configures an effect. A simulation sends no request, so the address only has to be valid.
func simulating(more string) string { return rig.Effects("http://127.0.0.1:9", defaultInFlight, more) }

func (b *bench) setBased(sql string) []side {
	return []side{{name: "one set-based statement", build: b.server.Program(), run: statement(sql)}}
}

func (b *bench) simulate(ctx context.Context) error {
	for _, c := range []struct {
		name, sql, config string
		fixture           []string
	}{
		{"effects suppressed", diffSQL, "", []string{wrongStateSQL}},
		{"empty ledger", simulateSQL, simulating(""), []string{wrongStateSQL}},
		{"full ledger", simulateSQL, simulating(""), []string{wrongStateSQL, fullLedgerSQL}},
		{"nothing differs", simulateSQL, simulating(""), []string{rightStateSQL, fullLedgerSQL}},
	} {
		sides := append(b.setBased(c.sql), b.replays(c.config, "--simulate")...)
		if err := b.hold(ctx, contest{"simulate, " + c.name, b.events, c.fixture, sides}); err != nil {
			return err
		}
	}
	return nil
}

// stateSQL stores what a revert needs, as an apply does.
const stateSQL = `
	with e as materialized (` + computed + `), d as (
		insert into reprocessamento_diff (execucao_id, pedido_id, antes, depois, antes_versao, depois_versao)
		select 'set', e.pedido_id, c.valor_centavos, e.valor, c.versao_evento, e.versao
		from e left join comissao c using (pedido_id)
		where c.versao_evento is null or c.versao_evento <= e.versao)
	insert into comissao (pedido_id, valor_centavos, versao_evento) select pedido_id, valor, versao from e
	on conflict (pedido_id) do update
	set valor_centavos = excluded.valor_centavos, versao_evento = excluded.versao_evento, atualizado_em = now()
	where comissao.versao_evento <= excluded.versao_evento`

func (b *bench) writeState(ctx context.Context) error {
	sides := append(b.setBased(stateSQL), b.replays("", "--apply")...)
	return b.hold(ctx, contest{name: "state", events: b.events, sides: sides})
}

// repair writes over a wrong value in every row, as an apply that was approved from a simulation. Each run mends the
// rows, so they are no fixture: each side gets them anew, and must have changed them all.
func (b *bench) repair(ctx context.Context) error {
	sides := append(b.setBased(stateSQL), b.approvedReplays()...)
	for i := range sides {
		sides[i].before = inTurn(statement(wrongStateSQL), statement(`vacuum analyze comissao`), sides[i].before)
		sides[i].after = requireAllRepaired
	}
	return b.hold(ctx, contest{name: "approved repair", events: b.events, sides: sides})
}

const repairedSQL = `
	select count(*), (select count(*) from comissao) from reprocessamento_diff
	where antes <> depois and execucao_id not in (select id from reprocessamento where modo = 'simular')`

func requireAllRepaired(ctx context.Context, t *trial) error {
	var repaired, rows int
	if err := t.Pool.QueryRow(ctx, repairedSQL).Scan(&repaired, &rows); err != nil || repaired == rows {
		return err
	}
	return fmt.Errorf("%d of %d rows were repaired", repaired, rows)
}

// scale shows whether ten times the events take more memory, or more time each.
func (b *bench) scale(ctx context.Context) error {
	for _, n := range []int{b.events, 10 * b.events} {
		for _, c := range []contest{
			{fmt.Sprintf("simulate %d", n), n, []string{wrongStateSQL}, b.replays(simulating(""), "--simulate")},
			{fmt.Sprintf("state of %d", n), n, nil, b.replays("", "--apply")},
		} {
			if err := b.hold(ctx, c); err != nil {
				return err
			}
		}
	}
	return nil
}
