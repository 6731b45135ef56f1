package main

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

// nightsSQL stores a check for each night. Every tenth has found faults, which an apply has repaired. The last one is
// open, and has met the whole queue.
var nightsSQL = []string{
	`create temporary table night on commit drop as
	select ago, 'nightly-' || day::date as id, day, day + interval '26 hours' as at, ago % 10 = 1 as has_faults
	from generate_series(1, @nights::int) ago, lateral (select date_trunc('day', now()) - (ago + 1) * interval '1 day') d(day)`,
	`insert into reprocessamento (id, manipulador, modo, estado, particoes, politica, agenda, janela_de, janela_ate,
		criado_em, iniciado_em, terminado_em, resumo)
	select id, 'comissao', 'simular', 'concluido', 1, '{}', 'nightly', day, day + interval '1 day', at, at, at,
		jsonb_build_object('Effects', jsonb_build_object('notificar-vendedor',
			jsonb_build_object('Uncertain', case ago when 1 then @rows::int else 0 end)))
	from night`,
	`insert into reprocessamento (id, manipulador, modo, estado, particoes, politica, simulacao_id, aprovado_por,
		criado_em, iniciado_em, terminado_em, resumo)
	select 'apply-' || id, 'comissao', 'aplicar', 'concluido', 1, '{}', id, 'ops', later, later, later, '{}'
	from night, lateral (select at + interval '6 hours') l(later) where has_faults and ago > 1`,
	`insert into verificacao (execucao_id, agenda, dia, estado, achado, restante, julgada_em, aberta_em, fechada_em)
	select id, 'nightly', day, case when ago = 1 then 'aberta' when has_faults then 'reparada' else 'em-ordem' end,
		jsonb_build_object('Wrong', 50 * has_faults::int), jsonb_build_object('Wrong', 50 * (ago = 1)::int), at,
		case when has_faults then at end, case when has_faults and ago > 1 then at + interval '7 hours' end
	from night order by ago desc`,
	`insert into reprocessamento_efeito (execucao_id, particao, tipo_efeito, destino, posicoes, conteudos)
	select id, 0, 'notificar-vendedor', 'uncertain', array_agg(n order by n), array_agg('{}'::text)
	from night, generate_series(1, @rows::int) n where ago = 1 group by id, n / 1000`,
	`analyze reprocessamento, verificacao, reprocessamento_efeito`,
}

// fillNights creates the past of a site. The triggers are off, because they would give each row today's time.
func fillNights(ctx context.Context, pool *pgxpool.Pool, nights, rows int) error {
	return pgx.BeginFunc(ctx, pool, func(tx pgx.Tx) error {
		for _, sql := range append([]string{`set local session_replication_role = replica`}, nightsSQL...) {
			_, err := tx.Exec(ctx, sql, pgx.QueryExecModeSimpleProtocol, pgx.NamedArgs{"nights": nights, "rows": rows})
			if err != nil {
				return fmt.Errorf("fill the nights: %w", err)
			}
		}
		return nil
	})
}
