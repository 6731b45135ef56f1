package provider

import (
	"fmt"
	"strings"
	"testing"

	"reprise.dev/reprise/batch/record/slips"
	"reprise.dev/reprise/ledger"
)

func TestP1_Like_APartialBatchIsUncertain(t *testing.T) {
	const sent = `{"ErrorCode": 0, "Message": "OK", "MessageID": "m"}`
	const inactive = `{"ErrorCode": 406, "Message": "Inactive."}`
	for _, path := range []string{"/email/batch", "/email/batchWithTemplates"} {
		for answer, want := range map[string]string{
			"200 [" + sent + "," + sent + "]":                             "accepted",
			"200 [" + sent + "," + inactive + "]":                         "uncertain",
			"200 [" + inactive + "," + sent + "]":                         "uncertain",
			`200 [{"ErrorCode": 0, "Message": "` + partlyInactive + `"}]`: "uncertain",
			`200 {"message": "maintenance"}`:                              "uncertain",
			"200 [1]":                                                     "uncertain",
			"200":                                                         "uncertain",
			"500":                                                         "uncertain",
			"413 too large":                                               "refused",
			`422 {"ErrorCode": 410}`:                                      "refused",
			`422 {"ErrorCode": 405}`:                                      "not sent",
		} {
			// No list may take a part of the batch for all of it.
			c := Config{Like: "postmark", URL: path, RefusedAnswers: []Sign{"0.ErrorCode=406"}}
			if _, got := callOnce(t, openAgainst(t, c, answer)); got != want {
				t.Errorf("%s, %s: got %q, want %q", path, answer, got, want)
			}
		}
	}
}

func TestLike_OwnKeysOutrankTheFallback(t *testing.T) {
	const expired = `200 {"ok": false, "error": "token_expired"}`
	const batch = "/email/batch"
	const slack = "/api/chat.postMessage"
	for _, tried := range []struct {
		Config
		answer, want string
	}{
		{Config{Like: "postmark", URL: batch, Answer: `{receipt: "own"}`}, `200 [{"ErrorCode": 406}]`, "accepted own"},
		{Config{Like: "postmark", URL: batch, Answer: "null"}, `200 [{"ErrorCode": 406}]`, "accepted"},
		{Config{Like: "postmark", URL: batch, Answer: "{uncertain: true}"}, "422", "uncertain"},
		{Config{Like: "hubspot", URL: "/crm/v3/objects/contacts"}, "409", "refused"},
		{Config{Like: "hubspot", URL: "/crm/v3/objects/contacts", Answer: "{receipt: 7}"}, "409 {}", "done 7"},
		{Config{Like: "hubspot", URL: "/crm/v3/objects/contacts", RefusedStatuses: []int{400}}, "409", "uncertain"},
		{Config{Like: "sendgrid", URL: "/v3/mail/send", RefusedStatuses: []int{403}}, "403", "refused"},
		{Config{Like: "slack", URL: slack, Answer: "{uncertain: true}"}, expired, "uncertain"},
		{Config{Like: "slack", URL: slack, RefusedAnswers: []Sign{"ok=false"}}, expired, "refused"},
		{Config{Like: "slack", URL: slack, NotSentAnswers: []Sign{"odd"}}, expired, "uncertain"},
		{Config{Like: "slack", URL: "/api/chat.update"}, expired, "not sent"},
	} {
		if _, got := callOnce(t, openAgainst(t, tried.Config, tried.answer)); got != tried.want {
			t.Errorf("%s with %q, %s: got %q, want %q", tried.URL, tried.Answer, tried.answer, got, tried.want)
		}
	}
}

func TestLike_ASearchHasItsOwnRate(t *testing.T) {
	for request, want := range map[string]float64{`{method: "POST", path: "/search"}`: 3, `{path: "/7"}`: 6} {
		c := Config{Like: "hubspot", URL: "/crm/v3/objects/contacts", Request: request, IsRead: true}
		p := openAgainst(t, c, "200 {}")
		if _, err := p.Read(t.Context(), []byte("{}")); err != nil || p.Rate != want {
			t.Errorf("%s has the rate %v: %v", request, p.Rate, err)
		}
	}
}

func TestStep_StopsAtEqualErrorsOfASuccess(t *testing.T) {
	c := Config{Like: "slack", URL: "/api/chat.postMessage", Step: &slips.Step{}}
	p := openAgainst(t, c, "200")
	for i, code := range []string{"other", "unheard_of", "unheard_of", "unheard_of"} {
		if p.StopOf("apply") != nil {
			t.Errorf("it stops after %d answers", i)
		}
		failure := &ledger.AmbiguousError{Reason: ReasonNoReceipt, Answer: fmt.Appendf(nil, `{"error": %q}`, code)}
		p.NoteOutcome("apply", ledger.Outcome{Attempt: 1, Err: failure})
	}
	// The line replaces the contract's list, so it must have all of that.
	stop := fmt.Sprint(p.StopOf("apply"))
	if !strings.Contains(stop, "token_expired") || !strings.Contains(stop, "=unheard_of") {
		t.Errorf("got %s", stop)
	}
}
