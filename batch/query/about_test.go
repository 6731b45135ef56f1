package query_test

import (
	"testing"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/record"
)

// TestAbout_WouldSendNow: a reviewer learns the order of an effect, and what today's code would send in its place, from
// the newest replay over its event.
func TestAbout_WouldSendNow(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Archive(1, 2, 3)
	b.Exec(`insert into efeito_aplicado (chave, evento_id, tipo_efeito, execucao_id, estado, motivo, conteudo,
			conteudo_hash)
		select id || ':' || $1, id, $1, 'ao-vivo', 'incerto', 'sem-resposta', '{"valorCentavos": 1}', '\x00'
		from evento_arquivado where posicao < 3`, batchtest.Notify)
	keys := []string{"ev-2:" + batchtest.Notify, "ev-1:" + batchtest.Notify, "ev-99:" + batchtest.Notify}
	about, err := b.Store().About(t.Context(), keys)
	if err != nil || len(about) != 3 || about[0].Key != keys[0] || about[0].Order == "" || about[0].Now != nil ||
		about[2].Order != "" || about[0].Measure.Column != "valor_centavos" {
		t.Fatalf("%+v, %v", about, err)
	}
	id := b.Replay(record.Simulate, 3).ID
	if about, err = b.Store().About(t.Context(), keys); err != nil || about[0].Now == nil ||
		about[0].Now.Replay != id || len(about[0].Now.Content) == 0 {
		t.Errorf("%+v, %v", about, err)
	}
}
