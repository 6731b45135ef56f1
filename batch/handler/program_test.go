package handler

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"reprise.dev/reprise/batch/handler/commission"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/teamcode/jq"
)

// ours is the commission as a team would write it in jq.
var ours = func() string {
	text, err := os.ReadFile("../../scripts/handlers/testdata/jq/commission.jq")
	if err != nil {
		panic(err)
	}
	return string(text)
}()

func paid(n int, payload string) replay.Event {
	return replay.Event{
		Position: int64(n), ID: fmt.Sprintf("ev-%d", n), Type: commission.OrderPaid, OrderID: fmt.Sprintf("P-%d", n),
		Version: 1,
		Payload: json.RawMessage(payload), OccurredAt: time.Date(2026, 10, 14, 12, 30, 0, 120e6, time.UTC),
	}
}

func project(t *testing.T, program string, events ...replay.Event) []replay.Result {
	t.Helper()
	p, err := Compile("test.jq", program, false)
	if err != nil {
		t.Fatal(err)
	}
	results, err := p.Project(context.Background(), events)
	if err != nil {
		t.Fatal(err)
	}
	if len(results) != len(events) {
		t.Fatalf("%d results for %d events", len(results), len(events))
	}
	return results
}

// TestProgram_AgreesWithBuiltIn over the vectors that JavaScript computed, as far as doubles are exact: beyond
// 2^53 jq computes with whole numbers, which is another result than JavaScript's, and the better one.
func TestProgram_AgreesWithBuiltIn(t *testing.T) {
	text, err := os.ReadFile("commission/testdata/vectors.json")
	if err != nil {
		t.Fatal(err)
	}
	var vectors [][]any
	if err := json.Unmarshal(text, &vectors); err != nil {
		t.Fatal(err)
	}
	var events []replay.Event
	for i, v := range vectors {
		if v[1] == 100.0 {
			events = append(events, paid(i, v[0].(string)))
		}
	}
	builtIn, err := commission.New(commission.Options{}).Project(t.Context(), events)
	if err != nil {
		t.Fatal(err)
	}
	compared := 0
	for i, got := range project(t, ours, events...) {
		want, err := builtIn[i], builtIn[i].Err
		value, _ := want.State.(int64)
		tooBig := err != nil && strings.HasSuffix(err.Error(), "64 bits") // which a program's number may be
		switch {
		case tooBig || value >= 1<<53 || value <= -1<<53:
		case err != nil && got.Err == nil, err == nil && got.Err != nil:
			t.Errorf("%s: %v, the built-in handler says %v", events[i].Payload, got.Err, err)
		case err == nil && fmt.Sprintf("%s", got.State) != fmt.Sprintf(`{"valor_centavos":%d}`, value):
			t.Errorf("%s: %s, the built-in handler says %d", events[i].Payload, got.State, value)
		case err == nil && string(got.Effects[0].Content) != string(want.Effects[0].Content):
			t.Errorf("%s: %s, the built-in handler says %s", events[i].Payload, got.Effects[0].Content,
				want.Effects[0].Content)
		default:
			compared++
		}
	}
	if compared < 1000 {
		t.Errorf("only %d vectors were compared", compared)
	}
}

// TestProgramAndProcess_SameEvent: jq programs and processes receive the same event.
func TestProgramAndProcess_SameEvent(t *testing.T) {
	e := paid(1<<60, "{\n\"big\": 12345678901234567890, \"text\": \"a\\nb<\\u00e7\", \"list\": [1.10, null, true, {}]}")
	e.ID = "ev \"1\"\n\x01"
	line, err := AppendEvent([]byte("before "), e)
	if err != nil {
		t.Fatal(err)
	}
	line = line[len("before "):]
	if strings.ContainsAny(string(line), "\n") {
		t.Errorf("more than one line: %s", line)
	}
	read, err := jq.Decode(line)
	if err != nil {
		t.Fatal(err)
	}
	value, err := valueOf(e)
	if err != nil {
		t.Fatal(err)
	}
	a, _ := jq.Encode(read)
	b, _ := jq.Encode(value)
	if string(a) != string(b) || !strings.Contains(string(a), `"time":"2026-10-14T12:30:00.12Z"`) {
		t.Errorf("a process sees\n%s\na program\n%s", a, b)
	}
}

// TestPoison_CostsOneEvent: events before and after keep their results.
func TestPoison_CostsOneEvent(t *testing.T) {
	got := project(t, ours,
		paid(1, `{"valorCentavos":1000,"percentual":5}`), paid(2, `{"valorCentavos":"1000","percentual":5}`),
		paid(3, `{`), paid(4, `{"valorCentavos":2000,"percentual":5}`))
	if fmt.Sprintf("%s", got[0].State) != `{"valor_centavos":50}` ||
		fmt.Sprintf("%s", got[3].State) != `{"valor_centavos":100}` {
		t.Errorf("%s and %s", got[0].State, got[3].State)
	}
	for i, want := range map[int]string{1: "the program failed: payload de pedido.pago invalido", 2: "nao e JSON"} {
		if got[i].Err == nil || got[i].Err.Error() != want || got[i].State != nil || got[i].Effects != nil {
			t.Errorf("event %d: %+v, want %s", i+1, got[i], want)
		}
	}
	for program, want := range map[string]string{
		"empty":             "the program gave 0 results for the event; it must give one",
		"., .":              "the program gave 2 results for the event; it must give one",
		"{state: {a: nan}}": "the program failed: a number is infinite or not a number",
	} {
		if r := project(t, program, paid(1, `{}`))[0]; r.Err == nil || r.Err.Error() != want {
			t.Errorf("%s: %v, want %s", program, r.Err, want)
		}
	}
}

// BenchmarkProject compares a program with the built-in handler.
func BenchmarkProject(b *testing.B) {
	events := make([]replay.Event, 1000)
	for i := range events {
		events[i] = paid(i, `{"percentual": 7.25, "vendedorId": "V-123", "valorCentavos": 123456}`)
	}
	b.Run("built-in", func(b *testing.B) {
		h := commission.New(commission.Options{})
		b.ReportAllocs()
		for n := b.N; n > 0; n -= len(events) {
			if _, err := h.Project(b.Context(), events[:min(n, len(events))]); err != nil {
				b.Fatal(err)
			}
		}
	})
	b.Run("jq", func(b *testing.B) {
		p, err := Compile("ours", ours, false)
		if err != nil {
			b.Fatal(err)
		}
		b.ReportAllocs()
		for n := b.N; n > 0; n -= len(events) {
			results, err := p.Project(context.Background(), events[:min(n, len(events))])
			if err != nil || results[0].Err != nil {
				b.Fatal(err, results[0].Err)
			}
		}
	})
}

// TestTry_Fold: each key's events are processed in the order of their versions, regardless of the input's order.
func TestTry_Fold(t *testing.T) {
	p, err := Compile("balance", `{state: {cents: (($before.cents // 0) + .payload.cents)}}`, true)
	if err != nil {
		t.Fatal(err)
	}
	h := New("balance", []string{commission.OrderPaid}, nil, &replay.Table{Fold: true}, p)
	var events []replay.Event
	for _, version := range []int64{3, 1, 2} {
		e := paid(int(version), fmt.Sprintf(`{"cents":%d}`, version*10))
		e.OrderID, e.Version = "A-1", version
		events = append(events, e)
	}
	said, unstable, err := Try(t.Context(), h, events, nil)
	if err != nil || len(unstable) > 0 {
		t.Fatalf("%v, %v", unstable, err)
	}
	if got := fmt.Sprintf("%s", said); got != `[{"state":{"cents":60}} {"state":{"cents":10}} {"state":{"cents":30}}]` {
		t.Error(got)
	}
}

// TestState_NeedsTable: a state that nothing keeps would be lost without a word.
func TestState_NeedsTable(t *testing.T) {
	p, err := Compile("state", `{state: {a: 1}}`, false)
	if err != nil {
		t.Fatal(err)
	}
	got, err := New("mails", nil, nil, nil, p).Project(t.Context(), []replay.Event{paid(1, `{}`)})
	if err != nil || got[0].Err == nil || !strings.Contains(got[0].Err.Error(), "[handlers.mails.state]") {
		t.Errorf("%+v, %v", got, err)
	}
}

// TestCase_NothingExpected: no effects and no state may be said in any way.
func TestCase_NothingExpected(t *testing.T) {
	p, err := Compile("program", `{state: null, effects: []}`, false)
	if err != nil {
		t.Fatal(err)
	}
	h := New("none", []string{commission.OrderPaid}, nil, nil, p)
	for _, expect := range []string{`{}`, `{"effects":[]}`, `{"state":null}`, `{"state":null,"effects":[]}`} {
		differences, err := Case{Event: paid(1, `{}`), Expect: json.RawMessage(expect)}.Check(t.Context(), h)
		if err != nil || len(differences) > 0 {
			t.Errorf("%s: %v, %v", expect, differences, err)
		}
	}
}
