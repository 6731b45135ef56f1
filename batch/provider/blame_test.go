package provider

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/ledger"
)

func wantOpen(t *testing.T, p *Provider) {
	t.Helper()
	mustAcquire(t, p)()
}

func wantClosedFor(t *testing.T, p *Provider, words ...string) {
	t.Helper()
	_, err := p.Acquire(t.Context(), "a")
	closed, ok := errors.AsType[*record.ClosedError](err)
	if !ok || !closed.Failing || !message.Provider("p", closed.Why).Troubled() {
		t.Fatalf("got %v, want a provider that fails", err)
	}
	for _, want := range words {
		if !strings.Contains(closed.Why.String(), want) {
			t.Errorf("%q lacks %q", closed.Why, want)
		}
	}
}

func keyed(key string) ledger.Attempt {
	a := attempt
	a.Key = key
	return a
}

// An effect that has failed may take the probe, but only other ones can keep the breaker open.
func TestP8_Breaker_ProbesWithAnotherEffect(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := Config{BreakerAfter: 2, BreakerWait: time.Minute, NotSentStatuses: []int{429}}
		p := openPiped(t, c, func(w http.ResponseWriter, r *http.Request) {
			if r.Header.Get("Idempotency-Key") != "good" {
				w.WriteHeader(http.StatusTooManyRequests)
			}
		})
		send := func(key string) {
			defer mustAcquire(t, p)()
			_, _ = p.Call(t.Context(), "k", keyed(key))
		}
		send("a")
		send("b")
		time.Sleep(time.Minute + time.Second)
		send("a")
		send("c")
		send("d")
		wantClosedFor(t, p, "failed 4 times")
		time.Sleep(time.Minute + time.Second)
		send("c")
		send("e")
		if p.Trouble() == nil {
			t.Error("the provider counts as well before a success")
		}
		send("good")
		defer mustAcquire(t, p)()
		wantOpen(t, p) // two at once
	})
}

// A breaker that refusals have opened stays open if the probe fails in another way.
func TestP8_Breaker_FailedProbe(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		status := http.StatusNotFound
		c := Config{BreakerAfter: 2, BreakerWait: time.Minute, RefusedStatuses: []int{404}}
		p := openPiped(t, c, func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(status) })
		for i := range 4 {
			_, _ = p.Call(t.Context(), "k", keyed(strconv.Itoa(i)))
		}
		time.Sleep(time.Minute + time.Second)
		status = http.StatusBadGateway
		_, _ = p.Call(t.Context(), "k", keyed("probe"))
		wantClosedFor(t, p, "502")
	})
}

func TestP8_RetryAfter_OfOneEffect(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var requests atomic.Int64
		c := Config{BreakerAfter: 2, NotSentStatuses: []int{429}}
		p := openPiped(t, c, func(w http.ResponseWriter, _ *http.Request) {
			requests.Add(1)
			w.Header().Set("Retry-After", "60")
			w.WriteHeader(http.StatusTooManyRequests)
		})
		again := WithTry(t.Context(), Try{Again: true})
		for _, key := range []string{"a", "a", "b", "b"} {
			_, err := p.Call(again, "k", keyed(key))
			wantNotSent(t, err)
			wantOpen(t, p)
		}
		if n := requests.Load(); n != 2 {
			t.Errorf("%d requests for two effects that were asked to wait", n)
		}
		_, _ = p.Call(again, "k", keyed("c"))
		wantClosed(t, p, false, time.Now().Add(time.Minute))
	})
}

func TestP8_SMTP_Blame(t *testing.T) {
	t.Parallel()
	usual, _ := serveMail(t, "starttls")
	usual.BreakerAfter, usual.BreakerWait = 3, time.Hour
	for to, want := range map[string]struct {
		outcome string
		calls   int // until the provider is closed; 0: not within five
		words   string
	}{
		"typo":  {"not sent", 0, ""},
		"full":  {"not sent", 0, ""},
		"plain": {"not sent", 0, ""},
		"grey":  {"not sent", 0, ""},
		"dns":   {"not sent", 0, ""},
		"gone":  {"refused", 0, ""},
		"echo":  {"refused", 0, ""},
		"disk":  {"not sent", 3, "452 4.3.1 Insufficient system storage"},
		"helo":  {"not sent", 1, "need fully-qualified hostname"},
		"gmail": {"not sent", 1, "takes nothing from this sender; last answer: 550 5.4.5 Daily"},
		"365":   {"not sent", 1, "SubmissionQuotaExceededException"},
		"login": {"not sent", 1, "535"},
	} {
		t.Run(to, func(t *testing.T) {
			c := usual
			c.Request = fmt.Sprintf(`.content + {to: "%s@example.com"}`, to)
			if to == "login" {
				c.User = "other"
			}
			p := open(t, c)
			for i := range 5 {
				wantOpen(t, p)
				a := mailAttempt("take")
				a.Key = strconv.Itoa(i)
				_, err := p.Call(t.Context(), "mail", a)
				if outcome, _ := outcomeOf(err); outcome != want.outcome {
					t.Fatalf("%s: %v", outcome, err)
				}
				if i+1 == want.calls {
					wantClosedFor(t, p, want.words)
					return
				}
			}
		})
	}
	t.Run("a login that fails again", func(t *testing.T) {
		c := usual
		c.User = "other"
		p := open(t, c)
		_, _ = p.Call(WithTry(t.Context(), Try{Again: true}), "mail", mailAttempt("take"))
		wantClosedFor(t, p, "535")
	})
	t.Run("a sender that is refused for one recipient", func(t *testing.T) {
		c := usual
		c.Request = `.content + {to: "helo@example.com"}`
		p := open(t, c)
		_, _ = p.Call(WithTry(t.Context(), Try{Again: true}), "mail", mailAttempt("take"))
		wantOpen(t, p)
	})
}

func TestWords_NameNoMailbox(t *testing.T) {
	got := wordsOf(ledger.NotSent(errors.New("450 <ana.silva@exmple.com>:\n\"a b\"@x.example " + strings.Repeat("é", 300))))
	if text := got.String(); !strings.HasPrefix(text, "450 <…@exmple.com>: …@x.example é") || len(text) > LongestWords {
		t.Error(text)
	}
}

func TestP8_DeepAnswer_MayBeBroken(t *testing.T) {
	t.Parallel()
	broken := "[\x00" + strings.Repeat("[", 20_000) + `"\u`
	url := serve(t, func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, broken) })
	_, err := open(t, Config{URL: url, Answer: "null", Timeout: time.Minute}).Call(t.Context(), "mail", mailAttempt("other"))
	unclear, isUnclear := errors.AsType[*ledger.AmbiguousError](err)
	if !isUnclear || unclear.Reason != ReasonNotUnderstood || !json.Valid(unclear.Answer) {
		t.Errorf("got %.200v", err)
	}
}

// With a scan for each level, these answers would take minutes.
func TestP8_DeepAnswer_HasAnOutcome(t *testing.T) {
	t.Parallel()
	deep := strings.Repeat("[", 400_000) + strings.Repeat("]", 400_000)
	url := serve(t, func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, deep) })
	end := commandEnd(t)
	script := `echo '{"id":"k","result":{"receipt":` + deep + `}}'`
	if err := os.WriteFile(filepath.Join(end.Folder, "answer"), []byte(script), 0o600); err != nil {
		t.Fatal(err)
	}
	for want, c := range map[string]Config{
		ReasonNotUnderstood: {URL: url, Answer: `{receipt: true}`},
		ReasonNoReceipt:     {URL: url, Receipt: "0.0.id"},
		ReasonGarbled:       end.Config,
		"":                  {URL: url},
	} {
		c.Timeout = time.Minute
		_, err := open(t, c).Call(t.Context(), "mail", mailAttempt("other"))
		if _, reason := outcomeOf(err); reason != want {
			t.Errorf("%v, want %q", err, want)
		}
	}
}
