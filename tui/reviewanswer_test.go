package tui

import (
	"context"
	"regexp"
	"testing"
	"time"

	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/tui/internal/screen"
	"reprise.dev/reprise/tui/internal/tuitest"
)

// failedMails is a queue with an error of a team's own consumer, and with a refusal.
type failedMails struct{ *tuitest.Store }

const (
	uncertainMail = "ev-1042:notificar-vendedor"
	refusedMail   = "ev-1043:notificar-vendedor"
)

func (s failedMails) Uncertain(ctx context.Context, q ledger.UncertainQuery) ([]ledger.UncertainEffect, error) {
	page, err := s.Store.Uncertain(ctx, q)
	for i := range page {
		answer := "Error: status 503"
		page[i].Reason = ledger.ReasonUnknown
		page[i].Content = []byte(`{"to":"ann@example.com","cents":500}`)
		if page[i].Key == refusedMail {
			page[i].Reason = "resposta-422"
			page[i].IsRefused = true
			answer = "mailbox full"
		}
		if q.ReadsAnswers {
			page[i].Answer = answer
		}
	}
	return page, err
}

func (s failedMails) UncertainByKey(ctx context.Context, key string) (ledger.UncertainEffect, bool, error) {
	page, err := s.Uncertain(ctx, ledger.UncertainQuery{Limit: 2})
	if key == refusedMail {
		return page[1], true, err
	}
	return page[0], true, err
}

func (failedMails) UncertainCounts(context.Context, ledger.UncertainQuery) ([]ledger.UncertainCount, error) {
	return []ledger.UncertainCount{
		{Kind: "notificar-vendedor", Reason: ledger.ReasonUnknown, Effects: 1, Oldest: tuitest.Noon},
		{Kind: "notificar-vendedor", Reason: "resposta-422", IsRefused: true, Effects: 1, Oldest: tuitest.Noon},
	}, nil
}

func (failedMails) Thread(context.Context, string) (query.Thread, error) {
	refusal := []byte(`{"motivo":"resposta-422","repetida":true,"resposta":{"error":"mailbox full"}}`)
	return query.Thread{Exchanges: map[string]ledger.Exchange{refusedMail: {Answer: refusal}}}, nil
}

func TestReview_LeadsWithOrderRecipientAndAnswer(t *testing.T) {
	t.Parallel()
	r := newRig(t, rigOptions{
		world: tuitest.Options{Uncertain: 2}, data: func(s *tuitest.Store) Data { return failedMails{s} },
	})
	r.open(screen.Review, "")
	r.advance(time.Second)
	seesRow := func(pattern string) {
		t.Helper()
		if frame := r.frame(); !regexp.MustCompile(`(?m)^[▌ ] ` + pattern).MatchString(frame) {
			t.Fatalf("no row begins with %q:\n%s", pattern, frame)
		}
	}
	seesRow(`P-1042 +ann@example.com +answer 503 `)
	r.sees("1 answer 503")
	r.seesNot("unknown error")

	r.resize(140, 40)
	seesRow(`P-1042 +ann@example.com +answer 503 .* ` + uncertainMail)
	seesRow(`P-1043 +ann@example.com +refused: 422: mailbox full `)
	r.seesNot("unknown error")

	r.press("down")
	r.advance(time.Second)
	r.sees("answer 422; the provider has repeated an earlier answer", `"error": "mailbox full"`)
	r.seesNot("motivo", "resposta", "repetida")
}
