package cmd

import (
	"slices"
	"strings"
	"testing"

	"reprise.dev/reprise/schema/pgtest"
	"reprise.dev/reprise/schema/roles"
)

// TestP14_Roles_LeastRights: no role can change data that the promises rely on, beyond its own work.
func TestP14_Roles_LeastRights(t *testing.T) {
	t.Parallel()
	super := pgtest.New(t)
	place, err := roles.Here(t.Context(), super)
	if err != nil {
		t.Fatal(err)
	}
	prefix := dropRolesAfter(t, super)
	if err := roles.Apply(t.Context(), super, roles.SQL(place, prefix, roles.All)); err != nil {
		t.Fatal(err)
	}
	// Rights that an earlier version, or a person, gave are taken back.
	for _, r := range roles.All[1:] {
		if _, err := super.Exec(t.Context(), `grant all on all tables in schema public to `+prefix+r.Name); err != nil {
			t.Fatal(err)
		}
	}
	if err := roles.Apply(t.Context(), super, roles.SQL(place, prefix, roles.All)); err != nil {
		t.Fatal(err)
	}
	for what, who := range map[string]string{
		"efeito_aplicado insert":             "runner consumer",
		"efeito_aplicado update":             "runner consumer",
		"efeito_aplicado delete":             "consumer", // its own reservations
		"efeito_aplicado truncate":           "",
		"efeito_aplicado trigger":            "",
		"efeito_revisao insert":              "",
		"efeito_revisao update":              "",
		"efeito_revisao delete":              "",
		"efeito_revisao_trava select":        "",
		"efeito_revisao_trava update":        "",
		"efeito_ocorrencia update":           "",
		"efeito_ocorrencia delete":           "",
		"quatro_olhos insert":                "",
		"quatro_olhos update":                "",
		"quatro_olhos delete":                "",
		"excecao insert":                     "",
		"excecao update":                     "",
		"excecao delete":                     "",
		"excecao_valor insert":               "",
		"excecao_valor update":               "",
		"excecao_valor delete":               "",
		"evento_arquivado insert":            "runner operator consumer",
		"fonte update":                       "runner operator",
		"fonte_decisao insert":               "operator",
		"evento_arquivado update":            "",
		"evento_arquivado delete":            "",
		"ao_vivo_lacuna insert":              "runner consumer",
		"ao_vivo_lacuna update":              "runner consumer",
		"efeito_espera insert":               "runner consumer",
		"efeito_espera update":               "runner consumer",
		"importacao insert":                  "operator",
		"importacao update":                  "",
		"importacao select":                  "runner operator reviewer auditor",
		"reprocessamento insert":             "runner operator",
		"reprocessamento update":             "runner operator",
		"comissao update":                    "runner operator consumer",
		"reprise_migracao insert":            "",
		"reprocessamento_checkpoint trigger": "",
	} {
		table, privilege, _ := strings.Cut(what, " ")
		for _, r := range roles.All[1:] {
			var may bool
			if err := super.QueryRow(t.Context(), `select has_table_privilege($1, $2, $3)`, prefix+r.Name, table,
				privilege).Scan(&may); err != nil {
				t.Fatal(err)
			}
			if want := slices.Contains(strings.Fields(who), r.Name); may != want {
				t.Errorf("%s of %s: %v, want %v", r.Name, what, may, want)
			}
		}
	}
	const destinations = " efeito_destino_amostra efeito_destino_anota "
	functions := map[string]string{
		"reviewer": "ao_vivo_esquece efeito_consulta efeito_decide efeito_desfaz efeito_duvida_anota " +
			"efeito_duvida_aprovados efeito_duvida_delimita efeito_falha_listada efeito_falta " +
			"efeito_interrompe efeito_libera efeito_para efeito_recibo efeito_recupera " +
			"efeito_recusa reparo_corrige semeadura_cobre semeadura_desfaz semeadura_duvida_abre semeadura_emenda semeadura_grava " +
			"semeadura_reabre semeadura_recibos semeadura_registra",
		"operator": "ao_vivo_esquece destino_maquina_anota efeito_continuidade_vista" + destinations +
			"efeito_libera efeito_para excecao_decide " +
			"excecao_guarda excecao_registra reparo_concorda reparo_recomeca reparo_regrava reprocessamento_recusa",
		"runner": "ao_vivo_esquece destino_maquina_anota efeito_continuidade_vista" + destinations +
			"efeito_detido efeito_falta efeito_interrompe efeito_libera efeito_para " +
			"efeito_retira efeito_seguido excecao_decide excecao_guarda excecao_registra reparo_anota_chamadas " +
			"reparo_concorda reparo_recomeca reparo_regrava reprocessamento_devedores reprocessamento_recusa",
		"consumer": "ao_vivo_esquece destino_maquina_anota efeito_continuidade_vista" + destinations +
			"efeito_detido efeito_falta efeito_interrompe efeito_retira efeito_seguido " +
			"reprocessamento_devedores",
	}
	for _, r := range roles.All[1:] {
		may := column(t, super, `select proname::text from pg_proc where pronamespace = current_schema()::regnamespace and prosecdef
			and has_function_privilege('`+prefix+r.Name+`', oid, 'execute') order by 1`)
		if got := strings.Join(may, " "); got != functions[r.Name] {
			t.Errorf("%s runs with the owner's rights: %s, want %s", r.Name, got, functions[r.Name])
		}
	}
}
