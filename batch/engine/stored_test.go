package engine_test

import (
	"context"
	"testing"
	"time"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
)

// TestMessages_StoredBesideTheirText: messages of a replay are stored as a code, with the English text for psql; a row
// without a code, or with a changed text, shows its text.
func TestMessages_StoredBesideTheirText(t *testing.T) {
	t.Parallel()
	ctx, b := context.Background(), batchtest.New(t)
	b.Event(1, "P-1", 1, `{"percentual":5}`)
	b.Archive(2)
	r := b.Replay(record.Apply, 2)
	b.WantState(r, record.Partial)
	said := func() (missing, reason string) {
		t.Helper()
		r, err := b.Store().Replay(ctx, r.ID)
		failures, err2 := b.Store().Failures(ctx, r.ID, nil, 10)
		if err != nil || err2 != nil || len(failures) != 1 || len(r.Summary.Missing) != 1 {
			t.Fatalf("%+v, %v, %+v, %v", r.Summary, err, failures, err2)
		}
		return r.Summary.Missing[0].In(message.Portuguese, time.UTC),
			failures[0].Reason.In(message.Portuguese, time.UTC)
	}
	if missing, reason := said(); missing != "1 evento não pôde ser processado" ||
		reason != "payload de pedido.pago inválido: valorCentavos ausente" {
		t.Errorf("%q, %q", missing, reason)
	}
	text := batchtest.Scan[string](b, `
		select (resumo->'Missing'->>0) || '; ' || motivo || '; ' || (resumo_msg->0->>'codigo') || '; ' || (motivo_msg->>'codigo')
		from reprocessamento join reprocessamento_falha on execucao_id = id`)
	if text != "1 event could not be processed; payload de pedido.pago invalido: valorCentavos ausente; nao-processados; payload-invalido" {
		t.Errorf("stored: %s", text)
	}

	// A program of before writes the text alone.
	b.Exec(`update reprocessamento set resumo = jsonb_set(resumo, '{Missing}', '["something else"]')`)
	b.Exec(`update reprocessamento_falha set motivo = 'another'`)
	if missing, reason := said(); missing != "something else" || reason != "another" {
		t.Errorf("%q, %q", missing, reason)
	}
	b.Exec(`update reprocessamento set resumo_msg = null`)
	b.Exec(`update reprocessamento_falha set motivo_msg = null`)
	if missing, reason := said(); missing != "something else" || reason != "another" {
		t.Errorf("%q, %q", missing, reason)
	}

	if err := b.Store().WaitFor(ctx, r.ID, message.Provider("avisos", message.Probing())); err != nil {
		t.Fatal(err)
	}
	waiting, err := b.Store().Replay(ctx, r.ID)
	if want := `provedor "avisos" falhou, e está sendo tentado de novo`; err != nil ||
		waiting.Waiting.In(message.Portuguese, nil) != want {
		t.Errorf("waits for %q, %v", waiting.Waiting.In(message.Portuguese, nil), err)
	}
}
