package ledger_test

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"strings"
	"testing"

	"reprise.dev/reprise/ledger"
)

func TestReviewQueue_HasRefusedEffectsOnRequest(t *testing.T) {
	t.Parallel()
	l, pool := open(t, ledger.Options{})
	execSQL(t, pool, `
		insert into efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id, motivo, desfecho, resultado,
			conteudo, atualizado_em)
		select id || ':a', id, 'a', state, 'run', reason, outcome, answer::jsonb, content::jsonb, timestamptz '2026-01-01' + place * interval '1 second'
		from (values
			('u1', 1, 'incerto', 'resposta-500', null, null, '{"id": 99999, "cents": 70, "to": "Ann@example.com"}'),
			('r1', 2, 'concluido', null, 'recusado', '{"motivo": "resposta-402", "resposta": {"error": {"code": "no_funds"}}}', '{"cents": 500}'),
			('u2', 3, 'incerto', 'sem-resposta', null, null, '{"zip": 88888, "items": 9000, "total": "12.50", "to": "bob@example.com"}'),
			('r2', 4, 'concluido', null, 'recusado', '{"motivo": "resposta-402", "resposta": "ch_12 is disputed"}', '{"rows": [{"cents": 300}, {"cents": 400}]}'),
			('r3', 5, 'concluido', null, 'recusado', '{"motivo": "resposta-402", "resposta": "ch_77 is disputed"}', '[]'),
			('gone', 6, 'concluido', 'retirado', 'recusado', '{"motivo": "resposta-402"}', '{}')
		) given(id, place, state, reason, outcome, answer, content)`)
	digest := fmt.Sprintf("%x", sha256.Sum256([]byte("u1:a")))
	both := ledger.UncertainAndRefused
	search := func(isNegated bool, texts ...string) []ledger.SearchTerm {
		return []ledger.SearchTerm{{Texts: texts, IsNegated: isNegated}}
	}
	for _, c := range []struct {
		query ledger.UncertainQuery
		want  string
	}{
		{ledger.UncertainQuery{}, "u1 u2"},
		{ledger.UncertainQuery{Set: both}, "u1 r1 u2 r2 r3"},
		{ledger.UncertainQuery{Set: both, Backwards: true}, "r3 r2 u2 r1 u1"},
		{ledger.UncertainQuery{Set: both, Sort: ledger.ByOrder}, "r1 r2 r3 u1 u2"},
		{ledger.UncertainQuery{Set: both, Sort: ledger.ByAmount}, "r2 r1 u1 u2 r3"},
		{ledger.UncertainQuery{Set: both, Sort: ledger.ByAmount, Backwards: true}, "r3 u2 u1 r1 r2"},
		{ledger.UncertainQuery{Set: both, Reason: "resposta-402", Answer: new("… is disputed")}, "r2 r3"},
		{ledger.UncertainQuery{Set: both, Search: search(false, "ann@", "no_funds")}, "u1 r1"},
		{ledger.UncertainQuery{Set: both, Search: search(true, "example.com")}, "r1 r2 r3"},
		{ledger.UncertainQuery{Search: search(false, digest[:12])}, "u1"},
		{ledger.UncertainQuery{Search: search(false, digest[:4])}, ""},
		{ledger.UncertainQuery{Set: both, Search: search(false, ".*", "(")}, ""},
	} {
		var got []string
		for q := c.query; ; {
			q.Limit = 2
			page, err := l.Uncertain(t.Context(), q)
			if err != nil {
				t.Fatal(err)
			}
			if len(page) == 0 {
				break
			}
			for _, e := range page {
				got = append(got, e.EventID)
				q.After = &ledger.Cursor{Version: e.Version, Order: e.Order, Amount: e.Amount, Key: e.Key}
			}
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%+v: got %s, want %s", c.query, got, c.want)
		}
	}
	counts, err := l.UncertainCounts(t.Context(), ledger.UncertainQuery{Set: ledger.OnlyRefused, CountsAnswers: true})
	byAnswer := map[string]int64{}
	for _, count := range counts {
		byAnswer[count.Answer] = count.Effects
	}
	if want := map[string]int64{"no_funds": 1, "… is disputed": 2}; err != nil || !maps.Equal(byAnswer, want) {
		t.Errorf("the groups are %v (%v), want %v", byAnswer, err, want)
	}
	if e, isFound, err := l.RefusedByKey(t.Context(), "r1:a"); err != nil || !isFound || e.QuarantineLeft != 0 || e.Reason != "resposta-402" {
		t.Errorf("by its key a refused effect is %+v (%v)", e, err)
	}
}
