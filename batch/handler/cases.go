package handler

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"slices"
	"time"

	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/ledger/canonical"
	"reprise.dev/reprise/schema/bilingual"
)

// input is an event in the format of a program or of a native archive line.
type input struct {
	Position   int64           `json:"position"`
	Posicao    int64           `json:"posicao"`
	ID         string          `json:"id"`
	Type       string          `json:"type"`
	Tipo       string          `json:"tipo"`
	Key        string          `json:"key"`
	PedidoID   string          `json:"pedido_id"`
	Version    int64           `json:"version"`
	Versao     int64           `json:"versao"`
	Time       moment          `json:"time"`
	OcorridoEm moment          `json:"ocorrido_em"`
	Payload    json.RawMessage `json:"payload"`
	Before     json.RawMessage `json:"before"`
	Metadata   json.RawMessage `json:"metadata"`
}

func (in input) event(n int) (replay.Event, error) {
	e := replay.Event{
		Position: cmp.Or(in.Position, in.Posicao, int64(n)), ID: cmp.Or(in.ID, fmt.Sprintf("event-%d", n)),
		Type: cmp.Or(in.Type, in.Tipo), OrderID: cmp.Or(in.Key, in.PedidoID), Version: cmp.Or(in.Version, in.Versao, 1),
		Payload: in.Payload, OccurredAt: time.Time(in.Time), Before: in.Before, Metadata: in.Metadata,
	}
	if e.OccurredAt.IsZero() {
		e.OccurredAt = time.Time(in.OcorridoEm)
	}
	if e.Type == "" {
		return e, bilingual.Errorf("event %d has no type", "o evento %d não tem type", n)
	}
	if len(e.Payload) == 0 {
		return e, bilingual.Errorf("event %d has no payload", "o evento %d não tem payload", n)
	}
	return e, nil
}

// ReadEvents reads events in the format of a program or of a native archive. Only type and payload are required; other
// fields have defaults.
func ReadEvents(r io.Reader, encoding string) (events []replay.Event, err error) {
	err = each(r, encoding, func(n int, in input) error {
		e, err := in.event(n)
		events = append(events, e)
		return err
	})
	return events, err
}

// Case is a test case: an event and its expected result.
type Case struct {
	Name   string
	Event  replay.Event
	Expect json.RawMessage // in the format of [Said]
}

// ReadCases reads cases: objects with a name, an event and the expected result.
func ReadCases(r io.Reader, encoding string) (cases []Case, err error) {
	type written struct {
		Name   string          `json:"name"`
		Event  input           `json:"event"`
		Expect json.RawMessage `json:"expect"`
	}
	err = each(r, encoding, func(n int, w written) error {
		e, err := w.Event.event(n)
		if err != nil {
			return err
		}
		if len(w.Expect) == 0 {
			return bilingual.Errorf("expect is missing", "falta expect")
		}
		expect, err := canonical.JSON(w.Expect)
		cases = append(cases, Case{Name: cmp.Or(w.Name, e.ID), Event: e, Expect: expect})
		return err
	})
	return cases, err
}

// Check runs a handler on a case, and returns the differences, each with its path.
func (c Case) Check(ctx context.Context, h replay.Handler) ([]error, error) {
	if !slices.Contains(h.Types(), c.Event.Type) {
		return []error{bilingual.Errorf("%s does not take events of type %s", "%s não aceita eventos do tipo %s", h.Name(),
			c.Event.Type)}, nil
	}
	said, err := try(ctx, h, []replay.Event{c.Event}, nil)
	if err != nil {
		return nil, err
	}
	var want, got any
	for text, value := range map[*json.RawMessage]*any{&c.Expect: &want, &said[0]: &got} {
		decoder := json.NewDecoder(bytes.NewReader(*text))
		decoder.UseNumber()
		if err := decoder.Decode(value); err != nil {
			return nil, err
		}
	}
	if result, ok := want.(map[string]any); ok { // as a program may say it
		maps.DeleteFunc(result, func(name string, v any) bool {
			none, list := v.([]any)
			return name == "state" && v == nil || name == "delete" && v == false ||
				name == "effects" && list && len(none) == 0
		})
	}
	return differences("", want, got), nil
}

// differences lists where two JSON values differ.
func differences(path string, want, got any) []error {
	switch w := want.(type) {
	case map[string]any:
		if g, ok := got.(map[string]any); ok {
			all := maps.Clone(w)
			maps.Copy(all, g)
			var list []error
			for _, name := range slices.Sorted(maps.Keys(all)) {
				inner := name
				if path != "" {
					inner = path + "." + name
				}
				a, wanted := w[name]
				b, given := g[name]
				switch {
				case !given:
					list = append(list, bilingual.Errorf("%s: expected %s, missing", "%s: esperado %s, falta", inner, short(a)))
				case !wanted:
					list = append(list, bilingual.Errorf("%s: not expected, got %s", "%s: não esperado, veio %s", inner, short(b)))
				default:
					list = append(list, differences(inner, a, b)...)
				}
			}
			return list
		}
	case []any:
		if g, ok := got.([]any); ok && len(g) == len(w) {
			var list []error
			for i := range w {
				list = append(list, differences(fmt.Sprintf("%s[%d]", path, i), w[i], g[i])...)
			}
			return list
		}
	}
	if a, b := short(want), short(got); a != b {
		return []error{bilingual.Errorf("%s: expected %s, got %s", "%s: esperado %s, veio %s", cmp.Or(path, "result"), a, b)}
	}
	return nil
}

func short(v any) string {
	text, err := json.Marshal(v)
	if err != nil {
		return err.Error()
	}
	return string(text)
}
