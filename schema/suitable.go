package schema

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgerrcode"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/schema/bilingual"
)

// unsuitableSQL checks the consumer's tables in the catalogue, and returns each problem with its remedy. In a
// partitioned archive, ids may be unique in each partition only.
const unsuitableSQL = `
with chaves (tabela, colunas) as (values
    ('evento_arquivado', array['posicao']), ('evento_arquivado', array['id']), ('comissao', array['pedido_id']),
    ('efeito_aplicado', array['chave']), ('reprocessamento_checkpoint', array['execucao_id']),
    ('reprocessamento_diff', array['execucao_id', 'pedido_id'])
), tabelas as (
    select distinct tabela, c.oid, c.relkind from chaves join pg_class c on c.oid = to_regclass(tabela)
), unicas as (
    select tabela, k.colunas, i.indimmediate as imediata, (select conname from pg_constraint
    	where conindid = i.indexrelid limit 1) as nome
    from chaves k join tabelas t using (tabela) join pg_index i on i.indrelid = t.oid
    where i.indisunique and i.indisvalid and i.indpred is null and i.indexprs is null
      and (select array_agg(a.attname::text order by a.attname) from pg_attribute a
           where a.attrelid = t.oid and a.attnum = any((i.indkey::int2[])[0:i.indnkeyatts - 1])) = k.colunas
), escritas (tabela, colunas) as (values
    ('evento_arquivado', array['posicao', 'id', 'tipo', 'pedido_id', 'versao', 'payload', 'ocorrido_em']),
    ('comissao', array['pedido_id', 'valor_centavos', 'versao_evento', 'atualizado_em']),
    ('efeito_aplicado', array['chave', 'evento_id', 'tipo_efeito', 'estado', 'execucao_id', 'resultado', 'criado_em',
    	'atualizado_em']),
    ('reprocessamento_checkpoint', array['execucao_id', 'ultima_posicao', 'atualizado_em']),
    ('reprocessamento_diff', array['execucao_id', 'pedido_id', 'antes', 'depois']))
select format('%s is a view or a foreign table: put a table in its place', tabela),
    format('%s é uma view ou uma tabela externa: ponha uma tabela no lugar', tabela)
from tabelas where relkind not in ('r', 'p')
union all
select format('%s has no unique key on (%s): alter table %1$s add unique (%2$s)', tabela,
        array_to_string(k.colunas, ', ')),
    format('%s não tem chave única em (%s): alter table %1$s add unique (%2$s)', tabela,
        array_to_string(k.colunas, ', '))
from chaves k join tabelas t using (tabela)
where (relkind = 'r' or relkind = 'p' and k.colunas <> array['id'])
  and not exists (select from unicas u where u.tabela = k.tabela and u.colunas = k.colunas)
union all
select format('the unique key of %s on (%s) is deferrable: alter table %1$s drop constraint %3$I, add unique (%2$s)',
        tabela, array_to_string(colunas, ', '), nome),
    format('a chave única de %s em (%s) é deferrable: alter table %1$s drop constraint %3$I, add unique (%2$s)',
        tabela, array_to_string(colunas, ', '), nome)
from unicas where not imediata
union all
select format('%s.%s must have a value and has no default: alter table %1$s alter column %2$I set default ..., '
        'or drop not null', tabela, a.attname),
    format('%s.%s precisa de um valor e não tem padrão: alter table %1$s alter column %2$I set default ..., '
        'ou drop not null', tabela, a.attname)
from tabelas t join escritas e using (tabela) join pg_attribute a on a.attrelid = t.oid
where a.attnum > 0 and not a.attisdropped and a.attnotnull and not a.atthasdef and a.attidentity = ''
	and a.attname <> all(e.colunas)
  and t.relkind in ('r', 'p')
union all
select format('%s.%s is generated, and must take what is written: alter table %1$s alter column %2$I drop %3$s', tabela,
        a.attname, case when a.attidentity = 'a' then 'identity' else 'expression' end),
    format('%s.%s é gerada, e precisa aceitar o que é gravado: alter table %1$s alter column %2$I drop %3$s', tabela,
        a.attname, case when a.attidentity = 'a' then 'identity' else 'expression' end)
from tabelas t join escritas e using (tabela) join pg_attribute a on a.attrelid = t.oid
where a.attname = any(e.colunas) and (a.attgenerated <> '' or a.attidentity = 'a')
union all
select format('%s.%s takes different texts for equal: alter table %1$s alter column %2$I type text collate "default"',
        tabela, a.attname),
    format('%s.%s toma textos diferentes por iguais: alter table %1$s alter column %2$I type text collate "default"',
        tabela, a.attname)
from tabelas t join escritas e using (tabela) join pg_attribute a on a.attrelid = t.oid
	join pg_collation o on o.oid = a.attcollation
where a.attname = any(e.colunas) and not o.collisdeterministic
union all
select format('%s has no primary key of the name %1$s_pkey: rename its constraint, '
        'or alter table %1$s add primary key (execucao_id)', tabela),
    format('%s não tem chave primária com o nome %1$s_pkey: renomeie a dela, '
        'ou alter table %1$s add primary key (execucao_id)', tabela)
from tabelas t
where tabela = 'reprocessamento_checkpoint' and relkind in ('r', 'p')
  and not exists (select from pg_constraint where conrelid = t.oid and conname = 'reprocessamento_checkpoint_pkey')
order by 1`

// trials are the statements of consumer and replay. Each checks that the table holds the written values.
var trials = []struct {
	table      string
	statements []string
}{
	{"evento_arquivado", []string{`
		insert into evento_arquivado (posicao, id, tipo, pedido_id, versao, payload, ocorrido_em)
		values (-9223372036854775807, 'reprise-trial', 'reprise-trial', 'reprise-trial', 1, '{"a": 1}', '2000-01-01Z')
		returning (id, tipo, pedido_id, versao, payload, ocorrido_em)
			= ('reprise-trial', 'reprise-trial', 'reprise-trial', 1, '{"a": 1}'::jsonb, '2000-01-01Z'::timestamptz)`}},
	{"comissao", []string{writeState(1), writeState(2)}},
	{"efeito_aplicado", []string{
		reserveTrial, `delete from efeito_aplicado where chave = 'reprise-trial:x' returning true`,
		reserveTrial, `update efeito_aplicado set estado = 'incerto', atualizado_em = now() where chave = 'reprise-trial:x' returning estado = 'incerto'`,
		`update efeito_aplicado set estado = 'concluido', resultado = '1' where chave = 'reprise-trial:x' returning estado = 'concluido' and resultado = '1'`,
		`insert into efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id)
			values ('reprise-trial:y', 'reprise-trial', 'y', 'reservado', 'reprise-trial') returning true`, // of the same event
	}},
	{"reprocessamento_checkpoint", []string{`
		insert into reprocessamento_checkpoint (execucao_id, ultima_posicao) values ('reprise-trial', 7)
		on conflict (execucao_id) do update set ultima_posicao = excluded.ultima_posicao returning ultima_posicao = 7`}},
	{"reprocessamento_diff", []string{`
		insert into reprocessamento_diff (execucao_id, pedido_id, antes, depois) values ('reprise-trial', 'x', null, 7)
		on conflict (execucao_id, pedido_id) do update set depois = excluded.depois returning antes is null and depois = 7`}},
}

const reserveTrial = `
	insert into efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id)
	values ('reprise-trial:x', 'reprise-trial', 'x', 'reservado', 'reprise-trial')
	on conflict (chave) do update set execucao_id = excluded.execucao_id returning estado = 'reservado' and chave = 'reprise-trial:x'`

func writeState(version int) string {
	return fmt.Sprintf(`
	insert into comissao (pedido_id, valor_centavos, versao_evento) values ('reprise-trial', %d, %[1]d)
	on conflict (pedido_id) do update
	set valor_centavos = excluded.valor_centavos, versao_evento = excluded.versao_evento, atualizado_em = now()
	where comissao.versao_evento <= excluded.versao_evento returning valor_centavos = %[1]d and versao_evento = %[1]d`,
		version)
}

// CheckSuitable tests the shared tables by writing the rows of consumer and replay in a transaction that is rolled
// back. It returns an [ErrUnsuitable] with each table, the problem and a remedy.
func CheckSuitable(ctx context.Context, pool *pgxpool.Pool) error {
	rows, err := pool.Query(ctx, unsuitableSQL)
	if err != nil {
		return fmt.Errorf("look at the consumer's tables: %w", err)
	}
	problems, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (error, error) {
		var english, portuguese string
		err := row.Scan(&english, &portuguese)
		return bilingual.New(english, portuguese), err
	})
	if err != nil {
		return fmt.Errorf("look at the consumer's tables: %w", err)
	}
	unlogged, err := notLogged(ctx, pool)
	if err != nil {
		return err
	}
	problems = append(problems, unlogged...)
	if len(problems) == 0 {
		if problems, err = tryTables(ctx, pool); err != nil {
			return fmt.Errorf("try the consumer's tables: %w", err)
		}
	}
	if len(problems) > 0 {
		return fmt.Errorf("%w: %w", error(ErrUnsuitable), error(bilingual.List(problems)))
	}
	return nil
}

// A role without write permission tests nothing.
const writableSQL = `
select coalesce(not pg_is_in_recovery() and has_table_privilege(t, 'select') and has_table_privilege(t, 'insert')
    and has_table_privilege(t, 'update') and has_table_privilege(t, 'delete'), false)
from to_regclass($1) as t`

const triggersSQL = `
select coalesce(string_agg(quote_ident(tgname), ', ' order by tgname), 'none') from pg_trigger
where tgrelid = to_regclass($1) and not tgisinternal and tgenabled <> 'D'`

func tryTables(ctx context.Context, pool *pgxpool.Pool) (problems []error, err error) {
	tx, err := pool.Begin(ctx)
	if err != nil {
		return nil, err
	}
	defer func() { _ = tx.Rollback(context.WithoutCancel(ctx)) }()
	for _, trial := range trials {
		var writable bool
		if err := tx.QueryRow(ctx, writableSQL, trial.table).Scan(&writable); err != nil {
			return nil, err
		}
		if !writable {
			continue
		}
		problem, err := tryTable(ctx, tx, trial.statements)
		if err != nil {
			return nil, err
		}
		if problem == nil {
			continue
		}
		var triggers string
		if err := tx.QueryRow(ctx, triggersSQL, trial.table).Scan(&triggers); err != nil {
			return nil, err
		}
		problems = append(problems, bilingual.Errorf(
			"%s %w (its triggers: %s); change the table or its triggers so that it takes what is written",
			"%s %w (os triggers dela: %s); mude a tabela ou os triggers para que ela aceite o que é gravado",
			trial.table, problem, triggers,
		))
	}
	return problems, nil
}

// tryTable returns the problem of a table, or nil.
func tryTable(ctx context.Context, tx pgx.Tx, statements []string) (problem, err error) {
	try, err := tx.Begin(ctx) // a savepoint
	if err != nil {
		return nil, err
	}
	defer func() { _ = try.Rollback(context.WithoutCancel(ctx)) }()
	for _, statement := range statements {
		var kept bool
		switch err := try.QueryRow(ctx, statement).Scan(&kept); {
		case errors.Is(err, pgx.ErrNoRows):
			return bilingual.New("does not keep what is written to it", "não guarda o que é gravado nela"), nil
		case err != nil:
			return refusal(err)
		case !kept:
			return bilingual.New("changes what is written to it", "altera o que é gravado nela"), nil
		}
	}
	_, err = try.Exec(ctx, `set constraints all immediate`) // deferred ones would refuse the commit
	return refusal(err)
}

// refusal is the problem that a refused row shows, if it shows one; other errors stay errors.
func refusal(err error) (problem, failed error) {
	var refused *pgconn.PgError
	switch {
	case !errors.As(err, &refused):
		return nil, err
	case refused.Code == pgerrcode.ReadOnlySQLTransaction: // it is the server's or the role's
		return nil, Explain(err)
	case aboutValues(refused): // an invented row proves nothing about real ones
		return nil, nil
	}
	return bilingual.Errorf("refuses what is written to it: %s (%s)", "recusa o que é gravado nela: %s (%s)",
		refused.Message, refused.Code), nil
}

// aboutValues reports whether real rows may satisfy the violated constraint. The ledger only has constraints on its
// states.
func aboutValues(refused *pgconn.PgError) bool {
	return refused.Code == pgerrcode.ForeignKeyViolation || refused.Code == pgerrcode.CheckViolation &&
		refused.TableName != "efeito_aplicado"
}
