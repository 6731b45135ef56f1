package reads

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"reprise.dev/reprise/batch/config"
	"reprise.dev/reprise/cmd/internal/repair/file"
)

func askerOf(tb testing.TB, provider http.HandlerFunc) *Asker {
	tb.Helper()
	return askerWith(tb, "{cents: .body.cents}", provider)
}

func askerWith(tb testing.TB, columns string, provider http.HandlerFunc) *Asker {
	tb.Helper()
	server := httptest.NewServer(provider)
	tb.Cleanup(server.Close)
	path := filepath.Join(tb.TempDir(), "asked.toml")
	text := fmt.Sprintf(`rows = "select 1 as id"
		read = [{url = %q, columns = %q}]
		step = [{name = "note", statement = "select @cents"}]`, server.URL, columns)
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		tb.Fatal(err)
	}
	file, err := file.Load(path, new(config.Default()))
	if err != nil {
		tb.Fatal(err)
	}
	return NewAsker(file)
}

func TestAsk_TriesAgain(t *testing.T) {
	var requests atomic.Int64
	asker := askerOf(t, func(w http.ResponseWriter, _ *http.Request) {
		if requests.Add(1) == 1 {
			w.WriteHeader(http.StatusTooManyRequests)
		}
		fmt.Fprint(w, `{"cents": 12345678901234567.80}`)
	})
	results, err := asker.Ask(t.Context(), []json.RawMessage{[]byte(`{"id": 1}`)}, func(Result) {})
	if err != nil || string(results[0].Values) != `{"id": 1,"cents":12345678901234567.80}` || requests.Load() != 2 {
		t.Errorf("got %+v and %v after %d requests", results, err, requests.Load())
	}
}

func TestP26_Ask_MembersThatTheAnswerLacks(t *testing.T) {
	const list = `{"data": [{"amount": 5}]}`
	const greeting = `{"message": "Internal server error"}`
	for _, row := range []struct{ condition, body, want string }{
		{`.body.data | length > 0`, greeting, "failed"},
		{`.body as $answer | $answer.data | length > 0`, greeting, "failed"},
		{`.body | .data | length > 0`, greeting, "failed"},
		{`.body | .data | length > 0`, `{"data": []}`, ""},
		{`any(.body[]; .amount > 0)`, `[]`, ""},
		{`any(.body[]; .amount > 0)`, `[{"cents": 5}]`, "failed"},
		{`any((.body.data // [])[]; .amount > 0)`, `{}`, ".body.data[].amount"},
		{`.body.deleted // false`, greeting, ""},
		{`any(.body.data[]; .amount == .cents)`, list, ".body.data[].cents"},
		{`.content as $row | any(.body.data[]; .amount == $row.cents)`, list, ""},
		{`(.content | .cents) == .body.data[0].amount`, list, ""},
		{`.body | .data and "refunded: by support? see https://example.com"`, greeting, "failed"},
		{`.body | .data # data: or {} // null?` + "\n", greeting, "failed"},
		{`.body | .data or (.currency // false)`, greeting, "failed"},
		{`.body | (select(.data) | true) // false`, greeting, "failed"},
		{`.body | {data: .data} | length > 1`, greeting, "failed"},
		{`.body | .data`, `{"error": {"data": 1}}`, "failed"},
		{`.body["data"]`, greeting, "failed"},
		{`.body as {$data} | $data`, greeting, "failed"},
		{`.body | "\(.data)" != "null"`, greeting, "failed"},
		{`(.content | .id) > 0 and (.body | .cents) > 0`, greeting, "failed"},
		{`any(.body.data[]?; true)`, greeting, "failed"},
		{`(try .body.data)`, greeting, "failed"},
		{`(try .body.data.refunded catch false)`, greeting, "failed"},
		{`.body | try .data catch false`, greeting, "failed"},
		{`(.body.data)?`, greeting, "failed"},
		{`.body | type == "array" or .data`, `[]`, ""},
		{`.body | any(.data[]?; true)`, `{}`, ".body.data"},
		{`(.body.data) // false`, greeting, ""},
		{`.body | .data // false`, greeting, ""},
		{`.body.data and ".body.gone" # .body.lost` + "\n", list, ""},
		{`.body.data and .body["note"]`, list, "failed"},
		{`.body | {data, note} | .data`, list, "failed"},
		{`.body | to_entries | any(.value == 1)`, list, ""},
		{`.body.note //= 0 | .body.note and .body.data and .headers.etag`, list, ""},
	} {
		asker := askerWith(t, "if "+row.condition+` then "refunded" else {} end`,
			func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, row.body) })
		values := []json.RawMessage{[]byte(`{"id": 1, "cents": 5}`)}
		results, err := asker.Ask(t.Context(), values, func(Result) {})
		if err != nil {
			t.Fatal(err)
		}
		got := strings.Join(asker.UnseenMembers(), " ")
		if results[0].HasFailed() {
			got = "failed"
		}
		if got != row.want {
			t.Errorf("%s on %s: got %q, want %q", row.condition, row.body, got, row.want)
		}
	}
}

// A greeting is refused, or else the program is doubted. The advice for that doubt makes it refused.
func TestP26_Ask_NoGreetingPassesInSilence(t *testing.T) {
	refusesGreeting := func(program string) bool {
		greet := func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, `{"message": "maintenance"}`) }
		row := []json.RawMessage{[]byte(`{"id": 1, "cents": 5}`)}
		results, err := askerWith(t, program, greet).Ask(t.Context(), row, func(Result) {})
		if err != nil {
			t.Fatal(err)
		}
		return results[0].HasFailed()
	}
	for _, condition := range []string{
		`.body.refunded`, `.body.refunded?`, `(try .body.refunded)`, `.body.refunded // false`,
		`.body | getpath(["refunded"])`, `.body | contains({refunded: true})`, `(.body // {}) | .refunded`,
		`.body | has("refunded")`, `.body | length > 1`, `.body | tostring | test("refunded")`,
		`any(.. | objects; .refunded)`, `.body | to_entries | any(.key == "refunded")`,
		`.body | with_entries(.) | .refunded`, `.body | with_entries(.) | .cents == 0`,
	} {
		program := "if " + condition + ` then "refunded" else {} end`
		if !refusesGreeting(program) && !TakesAnyAnswer(program) {
			t.Errorf("%s: the greeting passes, and nothing is doubted", condition)
		}
		if mended := ".body.id as $id | " + program; !refusesGreeting(mended) || TakesAnyAnswer(mended) {
			t.Errorf("%s: the advice does not help", condition)
		}
	}
	if TakesAnyAnswer(`if .status == 404 then {} else "found" end`) {
		t.Error("a program that goes by the status alone is doubted")
	}
}

func TestP26_Ask_AGreetingThatSharesAMember(t *testing.T) {
	var requests atomic.Int64
	asker := askerWith(t, `if .body.refunded then .body.message else {} end`,
		func(w http.ResponseWriter, _ *http.Request) {
			if requests.Add(1) == 1 {
				fmt.Fprint(w, `{"refunded": false, "message": "paid"}`)
			} else {
				fmt.Fprint(w, `{"message": "maintenance"}`)
			}
		})
	isWanted := func() bool {
		results, err := asker.Ask(t.Context(), []json.RawMessage{[]byte(`{"id": 1}`)}, func(Result) {})
		if err != nil {
			t.Fatal(err)
		}
		return results[0].IsWanted()
	}
	got := fmt.Sprint(isWanted(), isWanted(), asker.UnseenMembers())
	if want := "true false [.body.message .body.refunded]"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestP26_Ask_DoubtsAProgramThatRefusesMostAnswers(t *testing.T) {
	for program, want := range map[string]string{
		`if .body.message or .body.refunded? then "refunded" else {} end`: ".body.message",
		`if .body.refunded then "refunded" else {} end`:                   "",
	} {
		var requests atomic.Int64
		asker := askerWith(t, program, func(w http.ResponseWriter, _ *http.Request) {
			if requests.Add(1) == 1 {
				fmt.Fprint(w, `{"message": "maintenance"}`)
			} else {
				fmt.Fprint(w, `{"refunded": false}`)
			}
		})
		rows := slices.Repeat([]json.RawMessage{[]byte(`{"id": 1}`)}, 3)
		if _, err := asker.Ask(t.Context(), rows, func(Result) {}); err != nil {
			t.Fatal(err)
		}
		if got := strings.Join(asker.UnseenMembers(), " "); got != want {
			t.Errorf("%s: got %q, want %q", program, got, want)
		}
	}
}

func TestAsk_BoundsTheBytesUnderWay(t *testing.T) {
	const concurrency = 16
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	var requests atomic.Int64
	long := fmt.Sprintf(`{"cents": 5, "rest": %q}`, strings.Repeat("x", mostDecodedBytes))
	asker := askerOf(t, func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprint(w, long)
		if requests.Add(1) == concurrency {
			cancel()
		}
	})
	// While a program works on any other answer, a long one waits, and its place gets no further request.
	asker.decoding.TryAcquire(1)
	rows := slices.Repeat([]json.RawMessage{[]byte(`{"id": 1}`)}, 3*concurrency)
	results, err := asker.Ask(ctx, rows, func(Result) {})
	isWanted := func(result Result) bool { return result.IsWanted() }
	if err != nil || slices.ContainsFunc(results, isWanted) || requests.Load() != concurrency {
		t.Errorf("a long answer was decoded beside another, or %d requests were made: %v", requests.Load(), err)
	}
	asker.decoding.Release(1)
	results, err = asker.Ask(t.Context(), rows[:3], func(Result) {})
	if err != nil || len(slices.DeleteFunc(results, isWanted)) > 0 {
		t.Errorf("long answers do not pass one after the other: %v", err)
	}
}

// BenchmarkAsk reports the reads a second as a share of what 16 places allow at 50 ms an answer.
func BenchmarkAsk(b *testing.B) {
	const latency = 50 * time.Millisecond
	const concurrency = 16
	asker := askerOf(b, func(w http.ResponseWriter, _ *http.Request) {
		time.Sleep(latency)
		fmt.Fprintf(w, `{"cents": 5, "description": "%020000d"}`, 0)
	})
	page := slices.Repeat([]json.RawMessage{[]byte(`{"id": 1}`)}, 1024)
	hasFailed := func(result Result) bool { return !result.IsWanted() }
	for b.Loop() {
		results, err := asker.Ask(b.Context(), page, func(Result) {})
		if err != nil || slices.ContainsFunc(results, hasFailed) {
			b.Fatal("a read has failed:", err)
		}
	}
	b.ReportMetric(float64(b.N*len(page))/b.Elapsed().Seconds()/(concurrency/latency.Seconds()), "of-ceiling")
}
