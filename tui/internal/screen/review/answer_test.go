package review

import (
	"testing"
	"time"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/tui/internal/screen"
)

func TestAnswerOf(t *testing.T) {
	t.Parallel()
	e := &screen.Env{Printer: text.NewPrinter(message.English, time.UTC)}
	for _, c := range []struct{ reason, gist, want string }{
		{ledger.ReasonUnknown, "Error: status 503", "answer 503"},
		{ledger.ReasonUnknown, "HTTPError: 502 Bad Gateway", "answer 502: HTTPError: 502 Bad Gateway"},
		{ledger.ReasonUnknown, "Error: socket hang up", "Error: socket hang up"},
		{ledger.ReasonUnknown, "E5031", "E5031"},
		{ledger.ReasonUnknown, "", "unknown error"},
		{"resposta-503", "overloaded", "answer 503: overloaded"},
		{"sem-resposta", "", "no answer"},
	} {
		if got := answerOf(e, ledger.UncertainEffect{Reason: c.reason, Answer: c.gist}); got != c.want {
			t.Errorf("%s with %q: got %q, want %q", c.reason, c.gist, got, c.want)
		}
	}
}
