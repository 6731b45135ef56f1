package schema_test

import (
	"testing"

	"github.com/jackc/pgerrcode"

	"reprise.dev/reprise/schema/pgtest"
)

// TestP14_Operator_ChangesNothingThatBinds: the results of a simulation stay, until its apply can send no more.
func TestP14_Operator_ChangesNothingThatBinds(t *testing.T) {
	t.Parallel()
	owner := pgtest.New(t)
	ana, bia := memberOf(t, owner, "operator"), memberOf(t, owner, "operator")
	exec(t, bia, simulate, "sim")
	for _, statement := range []string{
		`insert into reprocessamento_efeito values ('sim', 0, 'x', 'applied', '{1}', null, '{1}')`,
		`insert into reprocessamento_evento (execucao_id, destino, primeira, particao, posicoes)
			values ('sim', 'no-effects', 2, 0, '{2}')`,
		`insert into reprocessamento_falha values ('sim', 3, 'ev-3', 'P', 'why')`,
		`insert into reprocessamento_particao (execucao_id, particao, ultima_posicao) values ('sim', 0, 3)`,
	} {
		exec(t, bia, statement)
	}
	exec(t, ana, approve, "fix", "sim")
	changes := []string{
		`update reprocessamento_efeito set conteudos = '{1001}'`,
		`insert into reprocessamento_efeito values ('sim', 0, 'y', 'applied', '{1}', null, '{1}')`,
		`update reprocessamento_efeito set execucao_id = 'fix'`,
		`delete from reprocessamento_efeito`, `delete from reprocessamento_evento`, `delete from reprocessamento_falha`,
		`delete from reprocessamento_particao`, `update reprocessamento set resumo = '{}' where id = 'sim'`,
	}
	for _, change := range changes {
		refused(t, bia, pgerrcode.InsufficientPrivilege, change)
	}
	exec(t, bia, `update reprocessamento set estado = 'cancelado' where id = 'fix'`)
	for _, change := range changes {
		exec(t, bia, change)
	}
	refused(t, bia, pgerrcode.InsufficientPrivilege, `update reprocessamento set estado = 'pausado' where id = 'fix'`)
	refused(t, bia, pgerrcode.InsufficientPrivilege, `update reprocessamento set sem_lista = true`)
}

// TestP14_Operator_GivesNothingUp: only a resume takes effects out of a queue, and only those that it will find again.
func TestP14_Operator_GivesNothingUp(t *testing.T) {
	t.Parallel()
	owner := pgtest.New(t)
	operator, reviewer := memberOf(t, owner, "operator"), memberOf(t, owner, "reviewer")
	exec(t, owner, `insert into reprocessamento (id, manipulador, modo, particoes, politica) values ('fix', 'h', 'aplicar', 1, '{}')`)
	exec(t, owner, `insert into reprocessamento_particao (execucao_id, particao, ultima_posicao) values ('fix', 0, 2), ('ao-vivo', 0, 0)`)
	exec(t, owner, `insert into reprocessamento_checkpoint values ('ao-vivo', 2), ('fix', 0)`)
	exec(t, owner, `insert into efeito_espera (execucao_id, posicao, chave, particao, tipo_efeito, motivo)
		values ('fix', 2, 'ev-2:x', 0, 'x', 'aguarda-decisao'), ('ao-vivo', 1, 'ev-1:x', 0, 'x', 'aguarda-decisao')`)
	for _, statement := range []string{
		`delete from efeito_espera where execucao_id = 'fix'`, `delete from efeito_espera where execucao_id = 'ao-vivo'`,
		`update reprocessamento_particao set contadores = '{}' where execucao_id = 'ao-vivo'`,
		`select ao_vivo_esquece('ao-vivo', '')`, `select efeito_retira('fix', '{ev-2:x}', '{retirado-cancelado}')`,
	} {
		refused(t, operator, pgerrcode.InsufficientPrivilege, statement)
	}
	role := query[string](t, operator, `select quote_ident(session_user)`)
	refused(t, owner, pgerrcode.InsufficientPrivilege,
		`do $$ begin set local role `+role+`; perform ao_vivo_esquece('ao-vivo', ''); end $$`)
	exec(t, operator, `update reprocessamento_particao set ultima_posicao = 1 where execucao_id = 'fix'`)
	exec(t, operator, `delete from efeito_espera where execucao_id = 'fix'`)

	exec(t, reviewer, `select ao_vivo_esquece('fix', ''), ao_vivo_esquece('ao-vivo', '')`)
	if got := query[string](t, owner, `select concat_ws(' ', (select count(*) from efeito_espera),
		(select string_agg(execucao_id, ' ') from reprocessamento_checkpoint),
		(select string_agg(decisao, ' ') from efeito_revisao),
		(select string_agg(chave || '/' || tipo, ' ') from efeito_ocorrencia))`); got != "0 fix esquecer ev-1:x/retirada" {
		t.Error(got)
	}

	exec(t, owner, `insert into reprocessamento_checkpoint values ('ao-vivo/idle', 2)`)
	exec(t, operator, `select ao_vivo_esquece('ao-vivo/idle', '')`) // nothing waits for it
	if got := query[string](t, owner, `select string_agg(execucao_id, ' ') from reprocessamento_checkpoint`); got != "fix" {
		t.Error(got)
	}
}

// TestP4_Withdrawal_AloneDeletes: and nothing on a restored database, which cannot tell what has left.
func TestP4_Withdrawal_AloneDeletes(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	const withdraw = `select efeito_retira('', array[$1], '{retirado-indesejado}')`
	for _, event := range []string{"a", "b"} {
		exec(t, pool, `select efeito_falha(chave, dono, 'nao-enviado') from efeito_reserva($1, 'x', '1')`, event)
	}
	exec(t, pool, `delete from efeito_aplicado`)
	exec(t, pool, withdraw, "a:x")
	exec(t, pool, `select efeito_interrompe()`)
	exec(t, pool, withdraw, "b:x")
	if got := query[string](t, pool, `select string_agg(chave, ' ') from efeito_aplicado`); got != "b:x" {
		t.Errorf("the ledger has %s", got)
	}
}

func TestP14_Stop_ByWhom(t *testing.T) {
	t.Parallel()
	owner := pgtest.New(t)
	for role, may := range map[string]bool{"operator": true, "reviewer": true, "viewer": false, "consumer": false} {
		person := memberOf(t, owner, role)
		for _, statement := range []string{`select efeito_para(null, '', '')`, `select efeito_libera('', 'over', '')`} {
			if !may {
				refused(t, person, pgerrcode.InsufficientPrivilege, statement)
			} else if !query[bool](t, person, statement) {
				t.Errorf("%s: %s changes nothing", role, statement)
			}
		}
		refused(t, person, pgerrcode.InsufficientPrivilege, `delete from efeito_parada`)
	}
	refused(t, owner, pgerrcode.InvalidParameterValue, `select efeito_libera('', ' ', '')`)
}
