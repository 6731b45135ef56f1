package main

// The functions for consumers in other languages are tested in scripts/clients.
var functions = []mutant{
	{"function: the environment", function("consumer/efeito_ambiente"), "if aqui is distinct from nullif(p_ambiente, '') then", "if false then"},
	{"function: a snapshot", function("consumer/efeito_reserva"), "coalesce(nullif(p_marca, ''), '0/0')", "'0/0'"},
	{"function: a durable reservation", function("consumer/efeito_reserva"), "= 'off' then -- a crash", "= '' then -- a crash"},
	{"function: judge under a lock", function("consumer/efeito_reserva"), "a.chave = e.chave for update", "a.chave = e.chave"},
	{"function: only reservations", function("consumer/efeito_reserva"), "if e.estado is distinct from 'reservado' then", "if false then"},
	{"function: a lost reply", function("consumer/efeito_reserva"), "if e.livre or e.dono is distinct from p_dono::text then", "if true then"},
	{"function: the lease", function("consumer/efeito_reserva"), "if not e.livre and coalesce(", "if false and coalesce("},
	{"function: the first policy stays", function("consumer/efeito_reserva"), "if not e.pode_ter_saido or e.ao_falhar is null then", "if true then"},
	{"function: one resend", function("consumer/efeito_reserva"), "e.reenvio := e.livre and e.reenvio;", ""},
	{"function: resend what was seen", function("consumer/efeito_reserva"), "when resumo <> e.conteudo_hash", "when false"},
	{"function: retry only under release", function("consumer/efeito_reserva"), "when e.ao_falhar <> 'liberar' then 'abandonada'", ""},
	{"function: attempts", function("consumer/efeito_reserva"), "when e.tentativas >= coalesce(p_tentativas, 5)", "when false"},
	{"function: the window", function("consumer/efeito_reserva"), "e.deduplica_ate < agora + chamada", "e.deduplica_ate < agora"},
	{"function: the same content", function("consumer/efeito_reserva"), "when e.conteudo_hash <> resumo", "when false"},
	{"function: back-off", function("consumer/efeito_reserva"), "when e.atualizado_em + e.espera > agora", "when false"},
	{"function: only the owner completes", function("consumer/efeito_conclui"), "a.dono = p_dono::text and ", ""},
	{"function: completes once", function("consumer/efeito_conclui"), " and a.estado = 'reservado') is true", ") is true"},
	{"function: only the owner fails", function("consumer/efeito_falha"), "if e.dono is distinct from p_dono::text or ", "if "},
	{"function: fails once", function("consumer/efeito_falha"), " or e.estado <> 'reservado' then", " then"},
	{"function: a refused retry", function("consumer/efeito_falha"), " or e.tentativas > 1 and not e.reenvio) then", ") then"},
	{"function: earlier attempts stay", function("consumer/efeito_falha"), "pode_ter_saido = e.tentativas > 1", "pode_ter_saido = false"},
	{"function: quarantine after a failure", function("consumer/efeito_falha"), "e.motivo, quarentena_ate = agora + quarentena,", "e.motivo,"},
}
