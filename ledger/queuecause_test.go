package ledger_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"reprise.dev/reprise/ledger"
)

// openWithStoredErrors has the failures of a team's own consumer, as the clients for Node and Python record them.
func openWithStoredErrors(t *testing.T) *ledger.Ledger {
	t.Helper()
	l, pool := open(t, ledger.Options{})
	for i, failure := range []struct{ kind, detail string }{
		{ledger.LogAmbiguous, "Error: status 502"},
		{ledger.LogAmbiguous, "Error: status 502"},
		{ledger.LogAmbiguous, "Error: status 503"},
		{ledger.LogAmbiguous, "HTTPError: 502 Server Error for url: https://pay.example/customers/ann"},
		{ledger.LogAmbiguous, "HTTPError: 502 Server Error for url: https://pay.example/customers/bob"},
		{ledger.LogAmbiguous, "TimeoutError: req_8502 of cus_AbCdEf at 2026-10-14T12:30:45.502Z after 417 ms"},
		{ledger.LogAmbiguous, "TimeoutError: req_9f of cus_x9YzWv at 2026-10-15T01:02:03.004Z after 5020 ms"},
		{ledger.LogAmbiguous, "Error: connection refused by 10.0.0.1:50213"},
		{ledger.LogRefused, "Error: card of order 404 has expired"},
		{ledger.LogAmbiguous, "Error: status 500"},
	} {
		execSQL(t, pool, fmt.Sprintf(`select efeito_falha(chave, dono, '%s', '', '%s')
			from efeito_reserva('%c', 'charge', '{}')`, failure.kind, failure.detail, 'a'+i))
	}
	// The last effect was tried again, and that attempt has left no word.
	execSQL(t, pool, `update efeito_aplicado set tentativa_em = clock_timestamp() where evento_id = 'j'`)
	return l
}

func TestReviewQueue_GroupsByTheStoredError(t *testing.T) {
	t.Parallel()
	l := openWithStoredErrors(t)
	byAnswer := ledger.UncertainQuery{Set: ledger.UncertainAndRefused, CountsAnswers: true}
	counts, err := l.UncertainCounts(t.Context(), byAnswer)
	if err != nil {
		t.Fatal(err)
	}
	got := map[string]string{}
	for _, count := range counts {
		got[count.Answer] = eventsInQueue(t, l, ledger.UncertainQuery{Answer: &count.Answer})
		if listed := len(strings.Fields(got[count.Answer])); int64(listed) != count.Effects {
			t.Errorf("the group %q counts %d effects, and lists %d", count.Answer, count.Effects, listed)
		}
	}
	want := map[string]string{
		"Error: status 502":                        "a b",
		"Error: status 503":                        "c",
		"HTTPError: 502 Server Error for url: …":   "d e",
		"TimeoutError: … of … at …:…:… after … ms": "f g",
		"Error: connection refused by …:…":         "h",
		"Error: card of order … has expired":       "i",
		"":                                         "j",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("the groups (-want +got):\n%s", diff)
	}
	page, err := l.Uncertain(t.Context(), ledger.UncertainQuery{Set: ledger.UncertainAndRefused, ReadsAnswers: true})
	if err != nil || len(page) != 10 {
		t.Fatalf("got %d effects and %v, want 10", len(page), err)
	}
	for _, effect := range page {
		if !strings.Contains(want[effect.Answer], effect.EventID) {
			t.Errorf("the row of %s has the answer %q, which is not that of its group", effect.EventID, effect.Answer)
		}
	}
}

func TestReviewQueue_SearchesTheStoredError(t *testing.T) {
	t.Parallel()
	l := openWithStoredErrors(t)
	for search, want := range map[string]string{
		"502": "a b d e", "503|expired": "c i", "!502": "c f g h i j", "502 !status": "d e", "timeout": "f g",
		"req_8502": "f", "req_850": "", "50213": "", "10.0.0.1:50213": "h", "500": "", "refused": "i", "connection": "h",
		"!refused": "a b c d e f g h j", "(|.*": "",
	} {
		var q ledger.UncertainQuery
		for word := range strings.FieldsSeq(search) {
			word, isNegated := strings.CutPrefix(word, "!")
			q.Search = append(q.Search, ledger.SearchTerm{Texts: strings.Split(word, "|"), IsNegated: isNegated})
		}
		if got := eventsInQueue(t, l, q); got != want {
			t.Errorf("%s finds %q, want %q", search, got, want)
		}
	}
}

func eventsInQueue(t *testing.T, l *ledger.Ledger, q ledger.UncertainQuery) string {
	t.Helper()
	q.Set = ledger.UncertainAndRefused
	page, err := l.Uncertain(t.Context(), q)
	if err != nil {
		t.Fatal(err)
	}
	var events []string
	for _, effect := range page {
		events = append(events, effect.EventID)
	}
	return strings.Join(events, " ")
}
