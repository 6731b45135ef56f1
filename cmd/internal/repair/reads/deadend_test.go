package reads

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
)

// askInTurns gives one row each of some answers, and returns the asker and the last result.
func askInTurns(t *testing.T, program string, bodies ...string) (*Asker, Result) {
	t.Helper()
	var requests atomic.Int64
	asker := askerWith(t, program, func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprint(w, bodies[requests.Add(1)-1])
	})
	var last Result
	for range bodies {
		results, err := asker.Ask(t.Context(), []json.RawMessage{[]byte(`{"id": 1}`)}, func(Result) {})
		if err != nil {
			t.Fatal(err)
		}
		last = results[0]
	}
	return asker, last
}

func TestP26_Ask_ANullIsNoEvidence(t *testing.T) {
	const usual = `{"id": 1, "data": {"refunded": false, "order": {"refunded": false}, "items": [{"refunded": false}]}}`
	const null = `{"id": 1, "data": null}`
	for _, row := range []struct {
		condition, body string
		isDoubted       bool
	}{
		{`.body.data.refunded`, null, true},
		{`.body.data.refunded != false`, null, true},
		{`.body.data as $order | $order["refunded"]`, null, true},
		{`.body as {data: {$refunded}} | $refunded`, null, true},
		{`(try .body.data.refunded)`, null, true},
		{`.body.data.refunded or (.body.data.note // false) or (.body.errors // false)`, null, true},
		{`(.body | has("data")) and .body.data.refunded`, null, true},
		{`.body.data != null and .body.data.order.refunded`, `{"data": {"order": null}}`, true},
		{`(.body.data // {}).order.refunded`, `{"data": {"order": null}}`, true},
		{`.body.data.items[0].refunded`, `{"data": {"items": null}}`, true},
		{`.body.data.items[0].refunded`, `{"data": {"items": [null]}}`, true},
		{`.body.data.refunded`, `{"data": {}}`, true},
		{`(.body.data | length) > 3`, null, true},

		{`(.body.data // [] | length) > 3`, null, false},
		{`.body.data != null and (.body.data | length) > 3`, null, false},
		{`.body.data.refunded // false`, null, false},
		{`.body.data.refunded?`, null, false},
		{`(.body.data // {}).refunded`, null, false},
		{`.body.data == null or .body.data.refunded`, null, false},
		{`.body.data and .body.data.refunded`, null, false},
		{`.body.data | type == "object" and .refunded`, null, false},
		{`.body.data | has("refunded") and .refunded`, `{"data": {}}`, false},
		{`.body.id == 2 or .body.data.refunded`, null, false},
		{`.body.data.refunded`, `{"data": {"refunded": null}}`, false},
		{`.body.data.items[0].refunded`, `{"data": {"items": []}}`, false},
		{`any(.body.data.items[]; .refunded)`, `{"data": {"items": [null, {"refunded": false}]}}`, false},
	} {
		program := "if " + row.condition + ` then "refunded" else {} end`
		if _, result := askInTurns(t, program, usual, row.body); result.HasFailed() != row.isDoubted {
			t.Errorf(`%s on %s: got %+v`, row.condition, row.body, result.Failure)
		}
	}
}

func TestP26_Ask_AnEmptyListRaisesNoDoubt(t *testing.T) {
	const empty = `{"data": []}`
	const filled = `{"data": [{"amount": 5}]}`
	for _, row := range []struct {
		cents  string
		bodies []string
		want   string
	}{
		{`[.body.data[] | {id, amount}] as $done | [$done[].amount] | add`, []string{empty, empty}, ""},
		{`.body.data | sort | .[0].amount`, []string{empty}, ""},
		{`.body.data[0].refund.amount`, []string{empty}, ""},
		{`[.body.data[].amont] | add`, []string{empty, filled, empty}, ".body.data[].amont"},
		{`.body.data | sort | .[0].amont`, []string{empty, filled}, ".amont"},
		{`.body.data[0].amount + .body.totl`, []string{empty}, ".body.totl"},
	} {
		asker, _ := askInTurns(t, "{cents: ("+row.cents+")}", row.bodies...)
		doubted := asker.UnseenMembers()
		if got := strings.Join(doubted, " "); got != row.want {
			t.Errorf("%s on %s: got %q, want %q", row.cents, row.bodies, got, row.want)
		}
	}
}

func TestAsk_AListedStatusIsAnAnswerByItself(t *testing.T) {
	asker := askerWith(t, `if .body.data.refunded then "refunded" else {} end`,
		func(w http.ResponseWriter, _ *http.Request) {
			w.WriteHeader(http.StatusNotFound)
			fmt.Fprint(w, `{"data": null}`)
		})
	asker.file.Reads[0].Provider.DoneStatuses = []int{http.StatusNotFound}
	results, err := asker.Ask(t.Context(), []json.RawMessage{[]byte(`{"id": 1}`)}, func(Result) {})
	if err != nil || !results[0].IsWanted() {
		t.Errorf("got %+v and %v", results, err)
	}
}
