package send

import (
	"context"
	"encoding/json"
	"testing"
	"time"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/pgtest"
)

// meddling is a provider that does something else during each call, and then succeeds.
type meddling struct {
	Provider
	meanwhile func()
}

func (meddling) Check(context.Context, ledger.Effect) error { return nil }

func (p meddling) Call(context.Context, string, ledger.Attempt) (json.RawMessage, error) {
	p.meanwhile()
	return nil, nil
}

// TestCall_AnswerNotRecorded: an effect whose answer the ledger did not take stays pending, lets no later effect pass,
// and frees its place at the provider.
func TestCall_AnswerNotRecorded(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		meanwhile string
		fails     bool
	}{
		"another process took it over": {`update efeito_aplicado set dono = 'another'`, false},
		"the statement fails":          {`alter table efeito_aplicado rename resultado to gone`, true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			pool := pgtest.New(t)
			var s Sender
			s.Pool, s.Ledger = pool, ledger.New(pool, ledger.Options{})
			t.Cleanup(s.Ledger.Close)
			call := &effectCall{task: effectTask{rule: &record.Rule{}, effect: ledger.Effect{
				EventID: "ev-1", Kind: "mail", Execution: "r", Content: json.RawMessage(`{}`),
				Policy: ledger.Policy{OnFailure: ledger.Keep, CallTimeout: time.Minute},
			}}}
			one := &call.task
			calls, released := 0, 0
			call.provider = meddling{meanwhile: func() {
				calls++
				if _, err := pool.Exec(t.Context(), c.meanwhile); err != nil {
					t.Error(err)
				}
			}}
			err := s.makeCall(t.Context(), &Run{}, call, func() bool { released++; return false })
			if (err != nil) != c.fails || one.outcome != outcomePending || one.isSentForGood() ||
				calls != 1 || released != 1 {
				t.Errorf("outcome %v after %d calls, %d places freed: %v", one.outcome, calls, released, err)
			}
		})
	}
}
