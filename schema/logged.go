package schema

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/schema/bilingual"
)

// notLoggedSQL lists tables that PostgreSQL empties after a crash, partitions too. A ledger that was emptied knows of
// no effect, and every one would be sent again.
const notLoggedSQL = `
select c.oid::regclass::text
from unnest(array['evento_arquivado', 'comissao', 'efeito_aplicado', 'efeito_ocorrencia', 'efeito_revisao',
	'efeito_revisao_trava', 'efeito_continuidade', 'efeito_duvida', 'efeito_parada', 'ambiente', 'quatro_olhos', 'importacao',
	'passada', 'passada_agenda', 'verificacao', 'mudanca', 'mudanca_dia', 'reprocessamento_remocao', 'posicao_ignorada',
	'estado_apagado', 'estado_herdado', 'efeito_espera', 'evento_origem', 'fonte', 'fonte_mensagem', 'fonte_decisao',
	'efeito_devido', 'efeito_vinculo', 'reprocessamento_comando', 'reparo_plano', 'reparo', 'reparo_aceite',
	'agenda_disparo', 'reprocessamento', 'reprocessamento_checkpoint', 'reprocessamento_diff', 'reprocessamento_projetado',
	'reprocessamento_parte', 'reprocessamento_particao', 'reprocessamento_falha', 'reprocessamento_divergencia',
	'reprocessamento_dobrado', 'reprocessamento_efeito', 'reprocessamento_evento', 'ao_vivo', 'ao_vivo_lacuna',
	'expurgo_alvo', 'mapeamento_anterior', 'fonte_trecho', 'excecao', 'excecao_valor', 'evento_chegada',
	'rodizio', 'rodizio_linha', 'reparo_linha', 'ao_vivo_rastro', 'efeito_destino', 'reparo_valor', 'reparo_transacao',
	'reparo_escrita', 'destino_maquina', 'efeito_cobertura', 'efeito_sem_consumidor', 'reprocessamento_aceite',
	'agenda_decisao']) as t
	join pg_class c on c.oid = to_regclass(t) or c.oid in (select relid from pg_partition_tree(to_regclass(t)))
where c.relpersistence = 'u' order by 1`

// notLogged says of each table that a crash would empty how to keep it.
func notLogged(ctx context.Context, pool *pgxpool.Pool) ([]error, error) {
	rows, err := pool.Query(ctx, notLoggedSQL, pgx.QueryExecModeExec)
	if err != nil {
		return nil, fmt.Errorf("look for unlogged tables: %w", err)
	}
	problems, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (error, error) {
		var table string
		err := row.Scan(&table)
		return bilingual.Errorf(
			"%s is unlogged: PostgreSQL empties it after a crash: alter table %[1]s set logged",
			"%s é unlogged: o PostgreSQL a esvazia depois de uma queda: alter table %[1]s set logged",
			table,
		), err
	})
	if err != nil {
		return nil, fmt.Errorf("look for unlogged tables: %w", err)
	}
	return problems, nil
}

// checkLogged refuses a database that would forget what was sent.
func checkLogged(ctx context.Context, pool *pgxpool.Pool) error {
	problems, err := notLogged(ctx, pool)
	if err == nil && len(problems) > 0 {
		err = fmt.Errorf("%w: %w", error(ErrUnsuitable), error(bilingual.List(problems)))
	}
	return err
}
