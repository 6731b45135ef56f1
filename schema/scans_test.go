package schema_test

import (
	"testing"

	"reprise.dev/reprise/schema/pgtest"
)

// mayScanSQL names the functions on the ledger's path that read a table, and leave the planner its choice. They are
// the ledger's triggers, and what a sender or a client calls for its effects. A function that one of them calls has
// its caller's settings. Without "jit = off" the server would compile each plan that has no way around a scan.
const mayScanSQL = `
	select string_agg(proname, ' ' order by proname) from pg_proc
	where pronamespace = 'public'::regnamespace
		and (oid in (select tgfoid from pg_trigger where tgrelid = any('{efeito_aplicado,efeito_ocorrencia}'::regclass[]))
			or proname = any('{efeito_reserva, efeito_conclui, efeito_falha, efeito_decide, efeito_espera_atras,
				efeito_destino_anota, efeito_destino_amostra, destino_maquina_anota, reparo_anota_chamadas,
				reparo_parecidos, reparo_usou}'))
		and prosrc ~ '(from|join|update) public\.\w+(?![\w(])'
		and not proconfig @> '{enable_seqscan=off,jit=off}'`

// TestLedgersPath_ChoosesNoScan: a scan that suits a table today reads all of the site's past in a year.
func TestLedgersPath_ChoosesNoScan(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	if loose := query[*string](t, pool, mayScanSQL); loose != nil {
		t.Errorf("these lack enable_seqscan = off or jit = off: %s", *loose)
	}
	exec(t, pool, `alter function efeito_aplicado_portao reset enable_seqscan`)
	if loose := query[*string](t, pool, mayScanSQL); loose == nil {
		t.Error("the search does not find a function without the setting")
	}
}
