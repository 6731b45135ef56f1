// Package roles defines the database roles, each with the least privileges for its work. The database enforces them for
// every program and configuration.
package roles

import (
	"slices"

	"reprise.dev/reprise/schema/bilingual"
)

// Role is a group of privileges. People and machines connect with their own roles, which are members of it.
type Role struct {
	Name   string         // without the prefix
	Does   bilingual.Text // in English and in Portuguese
	grants []grant
	queue  []string // privileges on all tables of the job queue
	makes  bool     // creates and owns the objects
	temp   bool     // may create temporary tables

	pulls, addresses bool // reads the tables of sources, and of recipient queries
	projects, sends  bool // runs the queries of handlers, and the statements of providers
}

// Reads returns the team's tables that the role only reads, apart from those of handlers.
func (r Role) Reads(place Place) (tables []Table) {
	if r.pulls {
		tables = append(tables, place.Sources...)
	}
	if r.addresses {
		tables = append(tables, place.Recipients...)
	}
	if r.projects {
		tables = append(tables, place.Queried...)
	}
	return tables
}

// grant is a set of privileges on tables, or "execute" on functions.
type grant struct {
	privileges string
	on         []string
}

// The tables by content.
var (
	archive   = []string{"evento_arquivado"}
	keys      = []string{"estado_apagado", "estado_herdado"}
	state     = slices.Concat(keys, []string{"comissao"}) // a team's tables get the privileges of the first
	effects   = []string{"efeito_aplicado"}
	log       = []string{"efeito_ocorrencia"}
	decisions = []string{"efeito_revisao", "quatro_olhos", "efeito_continuidade", "efeito_duvida"}
	imports   = []string{"importacao"}
	ignored   = []string{"posicao_ignorada", "evento_origem"} // what else an import learns
	sources   = []string{"fonte", "fonte_mensagem", "fonte_decisao", "fonte_trecho"}
	replays   = []string{"reprocessamento"}
	progress  = []string{"reprocessamento_checkpoint", "reprocessamento_particao"}
	work      = []string{
		"reprocessamento_diff", "reprocessamento_projetado", "reprocessamento_dobrado",
		"reprocessamento_parte", "reprocessamento_falha", "reprocessamento_divergencia", "reprocessamento_ritmo",
		"reprocessamento_efeito", "reprocessamento_evento", "reprocessamento_remocao",
		"efeito_devido", "efeito_vinculo", "reprocessamento_comando", "reparo_plano", "reparo", "reparo_aceite",
		"reparo_linha", "reparo_transacao", "reparo_escrita",
		"efeito_cobertura", "efeito_sem_consumidor", "reprocessamento_aceite",
	}
	requests  = []string{"efeito_destino", "destino_maquina", "reparo_valor"} // functions write these
	verdicts  = []string{"verificacao"}
	changes   = []string{"mudanca", "mudanca_dia", "evento_chegada", "rodizio", "rodizio_linha"}
	overrides = []string{"excecao", "excecao_valor"} // whoever computes results reads these; functions write them
	schedule  = []string{"agenda_disparo", "agenda_decisao", "passada", "passada_agenda"}
	live      = []string{"ao_vivo", "ao_vivo_lacuna", "ao_vivo_rastro", "efeito_espera"} // a row makes a process send: senders add it
	stops     = []string{"efeito_parada"}
	processes = []string{"executor"}
	versions  = []string{"reprise_migracao", "ambiente", "expurgo_alvo", "mapeamento_anterior"} // every role reads these

	everything = slices.Concat(archive, ignored, state, effects, log, decisions, imports, replays, progress,
		work, schedule, live, processes, versions, verdicts, changes, overrides, sources, stops, requests)

	decide = []string{
		"efeito_decide(text, text, text, timestamptz, boolean, text, interval)",
		"efeito_recusa(text, text, text, timestamptz, boolean, text, text)",
		"efeito_desfaz(bigint, text, text)",
		"efeito_recibo(text, jsonb, text, text)",
		"efeito_consulta(text[], text[])", "efeito_falha_listada(text[], text[])",
		"reparo_corrige(text, text, jsonb)",
		"efeito_duvida_delimita(timestamptz, timestamptz, text[], text[], int8multirange, text[])",
		"efeito_duvida_anota(bigint, text[], text[], text[])", "efeito_duvida_aprovados(boolean)",
		"efeito_recupera(timestamptz, text, text)",
		"efeito_interrompe()",
		"semeadura_registra(text, text, text)", "semeadura_cobre(bigint, text, timestamptz, timestamptz)",
		"efeito_falta(text, interval)",
		"semeadura_grava(bigint, text[], text[], text[], text[], timestamptz[])",
		"semeadura_recibos(bigint, text[], text[])", "semeadura_emenda(bigint, text[], text[], text[])",
		"semeadura_reabre(bigint, json, jsonb)", "semeadura_desfaz(text, text)",
		"semeadura_duvida_abre(bigint, timestamptz, timestamptz, text[], text[])",
	}

	// send are the functions with which a role checks whether it may send, and withdraws what it may not.
	send = []string{
		"efeito_continuidade_vista()", "efeito_interrompe()", "reprocessamento_devedores(text[])",
		"efeito_detido(text, text)", "efeito_retira(text, text[], text[])", "efeito_seguido(text, text[])",
		"efeito_falta(text, interval)",
	}
	stop   = []string{"efeito_para(text[], text, text)", "efeito_libera(text, text, text)"}
	forget = []string{"ao_vivo_esquece(text, text)"} // it refuses an operator while effects wait
)

// override are the functions that record decided values. The roles that approve replays may call them.
var override = []string{
	"excecao_registra(text, jsonb, text, text, boolean)", "excecao_decide(bigint, boolean, text, text)",
	"excecao_guarda(bigint, text[], bigint[], jsonb[], boolean)",
}

// replan are the functions that give the rows of a repair file the values and the sequence of a newer plan.
var replan = []string{"reparo_regrava(text, bigint[], text[], timestamptz[])", "reparo_recomeca(text)"}

// agree is the function with which one of two people says yes to the plan of a repair file.
var agree = []string{"reparo_concorda(text, bigint, text, text[])"}

// noteKinds are the functions that tell the ledger where a handler's effects go, and noteSteps what a repair file
// sends.
var (
	noteKinds = []string{
		"efeito_destino_anota(text[], text[])", "efeito_destino_amostra(text, text[], text[])",
		"destino_maquina_anota(jsonb)",
	}
	noteSteps = []string{"reparo_anota_chamadas(text, timestamptz, text[], text[])"}
)

// refuse is the function that records a refused approval.
var refuse = []string{"reprocessamento_recusa(text, text, text, text)"}

// Internal are tables for their owner only.
var Internal = []string{"efeito_revisao_trava"}

const (
	read  = "select"
	write = "select, insert, update, delete"
)

// All are the roles that "reprise roles" creates.
var All = []Role{
	{
		Name: "owner",
		Does: bilingual.Text{
			"creates and upgrades the tables, sets the rules that need two people, purges old data; not for everyday work",
			"cria e atualiza as tabelas, define as regras que exigem duas pessoas, expurga dados antigos; não é para o dia a dia",
		},
		makes: true,
	},
	{
		Name: "runner",
		Does: bilingual.Text{
			"runs replays, schedules and sweeps; the only one that holds secrets of providers",
			"executa replays, agendas e varreduras; o único que tem segredos de provedores",
		},
		grants: []grant{
			{read, everything},
			{write, slices.Concat(state, replays, progress, work, schedule, processes)},
			{"insert, update", slices.Concat(effects, verdicts, changes)},
			{"delete", changes[1:]},
			{write, live},
			{"insert", slices.Concat(archive, ignored, []string{"fonte_mensagem"})},
			{"insert, update", []string{"fonte", "fonte_trecho"}},
			{"insert", log},
			{"execute", slices.Concat(refuse, send, stop, forget, override, replan, agree, noteKinds, noteSteps)},
		},
		queue: []string{"select", "insert", "update", "delete"}, pulls: true, addresses: true,
		projects: true, sends: true,
	},
	{
		Name: "operator",
		Does: bilingual.Text{
			"imports archives; queues, simulates, approves, pauses, resumes, cancels and reverts replays; sends nothing",
			"importa eventos; põe replays na fila, simula, aprova, pausa, retoma, cancela e reverte; não envia nada",
		},
		grants: []grant{
			{read, everything},
			{"insert", slices.Concat(archive, ignored, imports, sources)},
			{"update, delete", []string{"fonte", "fonte_mensagem", "fonte_trecho"}},
			{"insert, update, delete", replays},
			{"insert, update", verdicts},
			{"update", changes[:1]},          // to decide about a finding
			{"insert, update", changes[1:2]}, // to count it anew afterwards
			{"insert, update, delete", slices.Concat(state, progress, work, processes)},
			{"insert, update", []string{"agenda_disparo"}},
			{"insert", []string{"agenda_decisao"}},
			{"delete", []string{"efeito_espera"}}, // to resume a replay; a trigger allows no more
			{"execute", slices.Concat(send[:1], refuse, stop, forget, override, replan, agree, noteKinds)},
		},
		queue: []string{"select", "insert", "update", "delete"}, temp: true, pulls: true, addresses: true,
		projects: true,
	},
	{
		Name: "reviewer",
		Does: bilingual.Text{
			"settles effects that are uncertain, and says what went out, with a note, under its own name",
			"resolve efeitos incertos e diz o que saiu, com uma nota, em seu próprio nome",
		},
		grants: []grant{
			{read, everything},
			{"insert, update", []string{"efeito_vinculo"}}, // to bind a resend to the reviewer's configuration
			{"insert, delete", []string{"efeito_cobertura"}},
			{"execute", slices.Concat(decide, stop, forget)},
		},
		queue: []string{"select", "insert", "update"}, temp: true, projects: true,
	},
	{
		Name: "viewer",
		Does: bilingual.Text{
			"looks at the dashboard and the lists, changes nothing",
			"vê o painel e as listas, não muda nada",
		},
		grants: []grant{{read, slices.Concat(archive, ignored, state, effects, log, decisions, replays, progress,
			work, schedule, live, processes, versions, verdicts, changes, overrides, sources, stops, requests)}},
		queue: []string{"select"},
	},
	{
		Name: "auditor",
		Does: bilingual.Text{
			"reads everything and verifies it, changes nothing",
			"lê tudo e confere, não muda nada",
		},
		grants: []grant{{read, everything}},
		queue:  []string{"select"},
	},
	{
		Name: "consumer",
		Does: bilingual.Text{
			"the live consumer: Reprise's own, the library in a program of the team, or one that runs the original statements",
			"o consumidor ao vivo: o do Reprise, a biblioteca em um programa da equipe, ou um que executa os comandos originais",
		},
		grants: []grant{
			{read, slices.Concat(archive, ignored, versions, stops, overrides)},
			{"insert", archive},
			{"select, insert, update", slices.Concat(state, progress, processes)},
			{write, slices.Concat(effects, live)},
			{"select, insert", log},
			{"select, insert, update, delete", []string{"reprocessamento_diff", "reprocessamento_falha"}},
			{"select, insert", []string{"reprocessamento_divergencia"}},
			{"delete", slices.Concat(keys, processes)},
			{"execute", slices.Concat(send, forget, noteKinds)},
		},
		queue: []string{"select"}, addresses: true, projects: true, sends: true,
	},
}

// Find returns a role by name.
func Find(name string) (Role, bool) {
	i := slices.IndexFunc(All, func(r Role) bool { return r.Name == name })
	if i < 0 {
		return Role{}, false
	}
	return All[i], true
}
