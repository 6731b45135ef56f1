package input

import (
	"bytes"
	"math/big"
	"testing"
	"time"

	"github.com/twmb/avro"
	"github.com/twmb/avro/ocf"
)

// TestAvro_Values: values without a JSON type are written in their usual notation.
func TestAvro_Values(t *testing.T) {
	t.Parallel()
	schema := avro.MustParse(`{"type": "record", "name": "e", "fields": [
		{"name": "body", "type": "bytes"},
		{"name": "picture", "type": "bytes"},
		{"name": "amount", "type": {"type": "bytes", "logicalType": "decimal", "precision": 9, "scale": 2}},
		{"name": "at", "type": ["null", {"type": "long", "logicalType": "timestamp-millis"}]},
		{"name": "position", "type": "long"}]}`)
	var file bytes.Buffer
	w, err := ocf.NewWriter(&file, schema, ocf.WithCodec(ocf.SnappyCodec()))
	if err != nil {
		t.Fatal(err)
	}
	for _, at := range []any{time.Date(2026, 10, 14, 12, 30, 5, 0, time.UTC), nil} {
		if err := w.Encode(map[string]any{
			"body": []byte(`{"nome":"José & filhos"}`), "picture": []byte{0xff, 0xd8},
			"amount": big.NewRat(15990, 100), "at": at, "position": int64(1<<62 + 1),
		}); err != nil {
			t.Fatal(err)
		}
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	s := &Source{Name: "day.avro"}
	if err := s.begin(t.Context(), &file, nil); err != nil {
		t.Fatal(err)
	}
	for _, at := range []string{`"2026-10-14T12:30:05Z"`, `null`} {
		want := `{"amount":159.9,"at":` + at + `,"body":"{\"nome\":\"José & filhos\"}","picture":"/9g=","position":4611686018427387905}`
		if l, err := s.Read(); err != nil || string(l.Text) != want {
			t.Errorf("%s, %v", l.Text, err)
		}
	}
}
