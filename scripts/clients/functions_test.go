package clients

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	"pgregory.net/rapid"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/ledger/canonical"
	"reprise.dev/reprise/schema/pgtest"
)

func TestP1_Functions(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	pgtest.Partition(t, b.Pool) // the conformance test has the plain table
	const owner = `'00000000-0000-4000-8000-000000000001'`

	t.Run("keys and contents are those of Go", rapid.MakeCheck(func(t *rapid.T) {
		text := rapid.StringN(0, 20, -1).Filter(func(s string) bool { return !strings.Contains(s, "\x00") })
		part := text.Draw(t, "part")
		content := must(json.Marshal([]any{
			rapid.MapOf(text, text).Draw(t, "texts"), rapid.Float64().Draw(t, "number"), json.Number("1.50e1"),
		}))
		got := batchtest.Scan[string](b, `select efeito_chave('e', 'k', $1) || efeito_canonico($2)`, part, string(content))
		if want := ledger.PartKey("e", "k", part) + string(must(canonical.JSON(content))); got != want {
			t.Fatalf("%q, want %q", got, want)
		}
	}))

	t.Run("commits are synchronous", func(t *testing.T) {
		for _, function := range []string{
			`efeito_reserva('a', 'k', '1')`, `efeito_conclui('a:k', ` + owner + `)`,
			`efeito_falha('a:k', ` + owner + `, 'recusado')`,
		} {
			var setting string
			err := pgx.BeginFunc(t.Context(), b.Pool, func(tx pgx.Tx) error {
				must(tx.Exec(t.Context(), `set local synchronous_commit = off; set local search_path = ''; select public.`+function))
				return tx.QueryRow(t.Context(), `show synchronous_commit`).Scan(&setting)
			})
			if setting != "on" {
				t.Errorf("%s: %q, %v", function, setting, err)
			}
		}
	})

	t.Run("a call must end inside lease and window", func(t *testing.T) {
		const reserve = `select inicio_ms from efeito_reserva('b', 'k', '1', ` + owner +
			`, p_ao_falhar => 'liberar', p_validade_ms => 9020000, p_janela_ms => 1020000)`
		first := batchtest.Scan[float64](b, reserve)
		b.Exec(`select efeito_falha('b:k', ` + owner + `, 'falha-ambigua')`)
		if retry := batchtest.Scan[float64](b, reserve); first != 9e6 || retry <= 0 || retry >= 1e6 {
			t.Errorf("the first attempt has %v ms to begin, the retry %v", first, retry)
		}
	})

	t.Run("of two who retake, one wins", func(t *testing.T) {
		const reserve = `select situacao from efeito_reserva('c', 'k', '1')`
		b.Exec(`select efeito_falha(chave, dono, 'nao-enviado') from efeito_reserva('c', 'k', '1')`)
		tx, second := must(b.Pool.Begin(t.Context())), make(chan string, 1)
		defer tx.Rollback(t.Context())
		must(tx.Exec(t.Context(), `select from efeito_aplicado where chave = 'c:k' for update`))
		go func() { second <- batchtest.Scan[string](b, reserve) }()
		b.Until(`select exists (select from pg_stat_activity where datname = current_database() and wait_event_type = 'Lock')`)
		must(tx.Exec(t.Context(), reserve))
		if err, got := tx.Commit(t.Context()), <-second; err != nil || got != pending {
			t.Errorf("the second: %s, %v", got, err)
		}
	})

	t.Run("the first outcome stands", func(t *testing.T) {
		got := batchtest.Scan[string](b, `select concat_ws(' ', (efeito_falha(chave, dono, 'recusado')).situacao,
			efeito_conclui(chave, dono), (efeito_falha(chave, dono, 'falha-ambigua')).situacao)
			from efeito_reserva('d', 'k', '1')`)
		if got != "recusado resposta-tardia resposta-tardia" {
			t.Error(got)
		}
	})

	t.Run("bad arguments", func(t *testing.T) {
		for _, function := range []string{
			`efeito_reserva(null, 'k', '1')`, `efeito_reserva('e', null, '1')`, `efeito_conclui('e:k', null)`,
			`efeito_reserva('e', 'k', '1', p_execucao => '')`, `efeito_conclui('e', ` + owner + `)`,
			`efeito_falha('e:k', ` + owner + `, 'timeout')`,
		} {
			if _, err := b.Pool.Exec(t.Context(), `select `+function); err == nil || code(err) != invalid {
				t.Errorf("%s: %v", function, err)
			}
		}
	})
}
