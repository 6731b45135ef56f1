package decode

import (
	"bytes"
	"encoding/json"
	"testing"

	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/events/input"
)

var nativeLines = []string{
	`{"posicao":1,"id":"ev-1","tipo":"t","pedido_id":"P","versao":1,"payload":{"a":[1.5e2,-0,true,null,"\ud83d\ude00é"]},"ocorrido_em":"2026-10-14T12:30:05.123456789-03:00"}`,
	`{"posicao":1,"id":"\u0000","tipo":"\ud800","pedido_id":"P","versao":1e400,"payload":{"a":1,"a":2},"ocorrido_em":"infinity"}`,
	`[[[[{"":{}}]]]]`, `1e-400`, `"\u12"`, `{"a":01}`, "\"\xff\"", `tru`, `{"a":1,}`, `-`, `1.`, `1e`, "{\"a\":\"\t\"}",
	`"\x"`, `{"a" 1}`, `[1 2]`, ` `, `0e-99999`,
}

// FuzzNative: encoding/json reads an accepted line like the decoder.
func FuzzNative(f *testing.F) {
	for _, l := range nativeLines {
		f.Add([]byte(l))
	}
	d := Decoder{Format: Native}
	f.Fuzz(func(t *testing.T, text []byte) {
		d.Decode(input.Line{Text: text, Number: 1}, func(r Row, fault *value.Fault) {
			if fault != nil {
				return
			}
			var e struct {
				Posicao    int64           `json:"posicao"`
				ID         string          `json:"id"`
				Tipo       string          `json:"tipo"`
				PedidoID   string          `json:"pedido_id"`
				Versao     int64           `json:"versao"`
				Payload    json.RawMessage `json:"payload"`
				OcorridoEm string          `json:"ocorrido_em"`
			}
			if err := json.Unmarshal(text, &e); err != nil {
				t.Fatalf("%q: %v", text, err)
			}
			if e.Posicao != r.Position || e.Versao != r.Version || e.ID != string(r.ID) || e.Tipo != string(r.Kind) ||
				e.PedidoID != string(r.Order) ||
				!bytes.Equal(e.Payload, r.Payload) || r.Position < 1 || r.Version < 1 ||
				r.At.Micros < value.FirstMicro || r.At.Micros >= value.EndMicro {
				t.Errorf("%q became %+v", text, r)
			}
		})
	})
}
