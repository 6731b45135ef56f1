package seed_test

import (
	"testing"

	"reprise.dev/reprise/batch/exports/seed"
	"reprise.dev/reprise/batch/record"
)

// TestP1_Seed_Amends: the same log with other settings replaces what a seed has recorded, and nothing else.
func TestP1_Seed_Amends(t *testing.T) {
	x := newTexts(t)
	for _, name := range []string{"corrected", "purged", "seeded", "sent"} {
		x.archive(name, 0, `{"to":"`+name+`","text":"right"}`)
	}
	must(x.pool.Exec(t.Context(), `
		insert into efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id, desfecho, conteudo)
		values ('0-sent:sms', '0-sent', 'sms', 'concluido', 'replay', 'aplicado', '{"text": "own"}'),
			('0-purged:sms', '0-purged', 'sms', 'concluido', 'semeadura/0', 'aplicado', expurgo_marca()),
			('0-corrected:fix~1', '0-corrected', 'fix', 'concluido', 'replay', 'aplicado', '{"text": "fixed"}')`))
	draft := byRecipient
	draft.Told = nil
	o := seed.Options{
		Logs: map[string]seed.Log{"sms": draft}, Rules: map[string]record.Rule{"sms": {Correction: "fix"}, "fix": {}},
		Files: []string{x.file("To,Body,SentDate\ncorrected,x,@1s\npurged,x,@1s\nseeded,x,@1s\nsent,x,@1s")},
	}
	must(x.seed(t, o))
	o.Logs["sms"] = byRecipient
	r, err := x.seed(t, o)
	const want = `corrected="fixed" corrected="right" purged= seeded="x" sent="own"`
	if got := x.ledger(); err != nil || got != want || r.Amended != 1 || r.Differ != 2 {
		t.Errorf("the ledger has %s: %v, %+v", got, err, r.Counts)
	}
}
