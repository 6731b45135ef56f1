package query_test

import (
	"slices"
	"strings"
	"testing"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/query"
)

// TestEffects_Filters: each filter selects its effects, and pages follow one another without a gap.
func TestEffects_Filters(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Archive(1, 2, 3, 4, 5, 6)
	b.Exec(`insert into efeito_aplicado (chave, evento_id, tipo_efeito, execucao_id, estado, desfecho, resultado, atualizado_em)
		select 'ev-' || i || ':' || k, 'ev-' || i, k, case when i < 4 then 'fix-1' else 'ao-vivo' end, 'concluido',
			'recusado', jsonb_build_object('motivo', 'resposta-' || 400 + i % 2), now() - i / 2 * interval '1 minute'
		from generate_series(1, 6) i, unnest('{mail,push}'::text[]) k`)
	b.Exec(`insert into efeito_aplicado (chave, evento_id, tipo_efeito, execucao_id, estado, motivo)
		values ('ev-9:mail', 'ev-9', 'mail', 'fix-1', 'incerto', 'sem-resposta')`)
	list := func(q query.Effects) []query.Effect {
		t.Helper()
		all, err := b.Store().Effects(t.Context(), q)
		if err != nil {
			t.Fatal(err)
		}
		return all
	}
	order := list(query.Effects{Outcome: "refused", Text: "ev-3:mail"})[0].Order
	for _, c := range []struct {
		q    query.Effects
		want int
	}{
		{query.Effects{Outcome: "refused"}, 12},
		{query.Effects{Outcome: "uncertain"}, 1},
		{query.Effects{Outcome: "reserved"}, 0},
		{query.Effects{Outcome: "refused", Kind: "mail"}, 6},
		{query.Effects{Outcome: "refused", Execution: "fix-1"}, 6},
		{query.Effects{Outcome: "refused", Reason: "resposta-401"}, 6},
		{query.Effects{Outcome: "uncertain", Reason: "sem-resposta"}, 1},
		{query.Effects{Outcome: "refused", Text: "push"}, 6},
		{query.Effects{Outcome: "refused", Text: order}, 2},
		{query.Effects{Outcome: "refused", Text: "nothing"}, 0},
	} {
		if got := len(list(c.q)); got != c.want {
			t.Errorf("%+v: %d effects, want %d", c.q, got, c.want)
		}
	}
	var paged, whole []string
	for _, e := range list(query.Effects{Outcome: "refused"}) {
		whole = append(whole, e.Key)
	}
	q := query.Effects{Outcome: "refused", Limit: 5}
	for page := list(q); len(page) > 0; page = list(q) {
		for _, e := range page {
			paged = append(paged, e.Key)
		}
		q.After = &page[len(page)-1]
	}
	if !slices.Equal(paged, whole) {
		t.Errorf("in pages %s, at once %s", strings.Join(paged, " "), strings.Join(whole, " "))
	}
}
