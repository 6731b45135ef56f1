package importer_test

import (
	"fmt"
	"strings"
	"testing"

	"reprise.dev/reprise/batch/events/importer"
)

const besideKey = `[columns]
	id.from = "id"
	tipo.value = "Paid"
	payload.from = "data"
	ocorrido_em.from = "at"
	`

func TestMapping_PartsAreChecked(t *testing.T) {
	t.Parallel()
	for line, want := range map[string]string{
		`pedido_id.parts = []`:                                  "two or more",
		`pedido_id.parts = ["a"]`:                               "two or more",
		`pedido_id.parts = ["a", "b.@this"]`:                    "keys joined by dots",
		`pedido_id = { parts = ["a", "b"], from = "c" }`:        "parts excludes",
		`pedido_id = { parts = ["a", "b"], prefix_from = "c" }`: "parts excludes",
		"pedido_id.from = 'a'\nversao = { parts = ['a', 'b'] }": "does not apply",
	} {
		_, err := importer.NewStream(nil, "outbox", importer.Options{Mapping: mapping(t, besideKey+line)})
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", line, err, want)
		}
	}
}

func BenchmarkMapping_Key(b *testing.B) {
	documents := make([][]byte, 1000)
	for i := range documents {
		documents[i] = fmt.Appendf(nil,
			`{"id":%d,"tenant":"north","order":%[1]d,"data":{"cents":5},"at":"2026-10-14T12:00:00Z"}`, i)
	}
	for name, key := range map[string]string{"one": `from = "order"`, "two": `parts = ["tenant", "order"]`} {
		b.Run(name, func(b *testing.B) {
			o := importer.Options{Mapping: mapping(b, besideKey+"pedido_id."+key), IgnoreExtras: true}
			stream, err := importer.NewStream(nil, "outbox", o)
			for err == nil && b.Loop() {
				_, err = stream.Decode(b.Context(), documents, "")
			}
			if err != nil {
				b.Fatal(err)
			}
		})
	}
}
