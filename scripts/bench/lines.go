package main

import (
	"context"
	"fmt"
)

const (
	// The names make [everything] empty these tables too.
	ordersSQL = `
		create table if not exists team_order (id text primary key, version bigint not null, total bigint not null);
		create table if not exists team_line (order_id text references team_order, sku text, cents bigint not null,
			primary key (order_id, sku))`

	ordersHandler = `
[handlers.orders]
events = ["pedido.pago"]
program = '''.payload.valorCentavos as $total | {state: {$total,
  lines: [{sku: "goods", cents: ($total - 2)}, {sku: "freight", cents: 1}, {sku: "tax", cents: 1}]}}'''
[handlers.orders.state]
table = "team_order"
key = "id"
version = "version"
columns = { total = "" }
measure = "total"
children.lines = { table = "team_line", parent = "order_id", key = ["sku"], columns = { sku = "", cents = "" } }
`

	// linesSQL writes orders and lines, and stores what a revert needs, as an apply does.
	linesSQL = `
		with newest as (
			select distinct on (pedido_id) pedido_id as id, versao as version, (payload->>'valorCentavos')::bigint as total
			from evento_arquivado where tipo = 'pedido.pago' order by pedido_id, versao desc
		), e as materialized (
			select e.*, o.total as was, o.version as was_version, jsonb_build_array(
				jsonb_build_object('sku', 'freight', 'cents', 1), jsonb_build_object('sku', 'goods', 'cents', e.total - 2),
				jsonb_build_object('sku', 'tax', 'cents', 1)) as lines
			from newest e left join team_order o using (id) where o.version is null or o.version <= e.version
		), d as (
			insert into reprocessamento_diff
				(execucao_id, pedido_id, antes, depois, antes_versao, depois_versao, antes_estado, depois_estado)
			select 'set', id, was, total, was_version, version, case when was is not null then jsonb_build_object(
				'total', was, 'lines', (select jsonb_agg(to_jsonb(l) - 'order_id') from team_line l where order_id = id)) end,
				jsonb_build_object('total', total, 'lines', lines)
			from e
		), o as (
			insert into team_order select id, version, total from e
			on conflict (id) do update set version = excluded.version, total = excluded.total
		), gone as (
			delete from team_line l using e where l.order_id = e.id and l.sku not in ('goods', 'freight', 'tax')
		)
		insert into team_line as l
		select id, sku, cents from e, lateral (values ('freight', 1), ('goods', total - 2), ('tax', 1)) v(sku, cents)
		on conflict (order_id, sku) do update set cents = excluded.cents where l.cents <> excluded.cents`
)

// writeLines writes orders with three lines each. Other builds take no part, since they may not know child rows.
func (b *bench) writeLines(ctx context.Context) error {
	set, own := b.setBased(linesSQL)[0], b.replays(ordersHandler, "--apply")[0]
	queue := own.before
	set.before = statement(ordersSQL)
	own.before = func(ctx context.Context, t *trial) error {
		if err := t.Exec(ctx, ordersSQL); err != nil {
			return err
		}
		return queue(ctx, t)
	}
	set.after, own.after = countLines, countLines
	return b.hold(ctx, contest{name: "state with lines", events: b.events, sides: []side{set, own}})
}

func countLines(ctx context.Context, t *trial) error {
	var orders, lines int
	err := t.Pool.QueryRow(ctx, `
		select count(distinct pedido_id), (select count(*) from team_line) from evento_arquivado where tipo = 'pedido.pago'`,
	).Scan(&orders, &lines)
	if err == nil && lines != 3*orders {
		return fmt.Errorf("%d lines of %d orders were written", lines, orders)
	}
	return err
}
