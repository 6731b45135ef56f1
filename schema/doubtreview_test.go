package schema_test

import (
	"testing"

	"reprise.dev/reprise/schema/pgtest"
)

// TestP1_Doubt_WhatWaitedForReview: a reviewer may have had an uncertain effect resent in the lost time.
func TestP1_Doubt_WhatWaitedForReview(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	exec(t, pool, `
		insert into efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id, motivo, pode_ter_saido,
			conteudo, conteudo_hash, contexto, resultado, atualizado_em, quarentena_ate)
		select key, 'ev', 'x', 'incerto', 'x', reason, may_have_left, content, sha256('1'), '{}', '{}', 'epoch', 'infinity'
		from (values ('bounced', 'falhou-depois', false, '1'), ('erased', 'aguardava', false, expurgo_marca()),
			('unanswered', 'sem-resposta', true, '1'), ('unexplained', null, true, '1')) given(key, reason, may_have_left, content)`)
	exec(t, pool, `insert into efeito_ocorrencia (chave, execucao_id, tipo)
		values ('bounced', 'x', 'falhou-depois'), ('unanswered', 'x', 'falha-ambigua')`)
	exec(t, pool, `select efeito_interrompe()`)
	exec(t, pool, `select efeito_recupera(now(), 'restored', 'test')`)

	const all = "bounced erased unanswered unexplained"
	for condition, want := range map[string]string{
		`motivo = 'restaurado' and pode_ter_saido`:                    all,
		`atualizado_em > 'epoch' and quarentena_ate = 'infinity'`:     all,
		`num_nulls(conteudo, conteudo_hash, contexto, resultado) = 4`: "bounced",
		`num_nulls(conteudo, conteudo_hash, contexto, resultado) = 0`: "unanswered unexplained",
		`conteudo = expurgo_marca()`:                                  "erased",
		`efeito_falhou_depois(chave, motivo)`:                         "bounced",
		`efeito_consulta(array[chave], array[tipo_efeito::text]) = 0`: "bounced",
	} {
		got := query[string](t, pool, `select coalesce(string_agg(chave, ' ' order by chave), '') from efeito_aplicado where `+condition)
		if got != want {
			t.Errorf("%s holds for %q, want %q", condition, got, want)
		}
	}
}

// TestP1_Doubt_RequestForAResend: the backup has the first of two people's decisions, about an effect that an earlier
// restore has put in doubt. The second person may have decided in the lost time.
func TestP1_Doubt_RequestForAResend(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	exec(t, pool, `insert into quatro_olhos (acao) values ('reenviar')`)
	exec(t, pool, `insert into efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id, motivo, quarentena_ate)
		values ('ev:x', 'ev', 'x', 'incerto', 'x', 'restaurado', 'epoch')`)
	const decideSQL = `select situacao from efeito_aplicado, efeito_decide(chave, 'reenviar', 'n', atualizado_em, false, '', '0')`
	if got := query[string](t, pool, decideSQL); got != "pedido" {
		t.Fatalf("the first decision gives %q", got)
	}
	exec(t, pool, `select efeito_interrompe()`)
	exec(t, pool, `select efeito_recupera(now(), 'restored', 'test')`)
	if got := query[string](t, pool, decideSQL); got != "pedido" {
		t.Errorf("the request from before the restore still stands: the same decision gives %q", got)
	}
}
