package send

import (
	"context"
	"errors"
	"time"

	"reprise.dev/reprise/batch/provider"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/ledger"
)

// A provider with a table look_up is asked about an effect as soon as that is uncertain. If the effect has arrived, the
// later steps of its row go on in the same run. During an outage the look-up is repeated, and no call is made.

// Search asks a provider about an uncertain effect by its values, and records what follows. trouble says why the answer
// shows nothing.
type Search func(ctx context.Context, p *provider.Provider, rule record.Rule, key string) (
	verdict ledger.LookUpVerdict, trouble, err error)

// AnsweredReasons are those of the effects whose doubt lies in an answer that the provider has given, or that went to
// another provider. Their lines would confirm what that answer puts in doubt.
var AnsweredReasons = []string{
	provider.ReasonPending, provider.ReasonSaidNo, provider.ReasonUnknownStatus, provider.ReasonNotUnderstood,
	ledger.ReasonProvider,
}

// searcherOf returns nil for a rule whose provider has no such table.
func (s *Sender) searcherOf(rule record.Rule) *provider.Provider {
	if p, isReal := s.Providers[rule.Provider].(*provider.Provider); isReal && p.HasSearch() && s.Search != nil {
		return p
	}
	return nil
}

// holdCallsAfter keeps the next call from starting once this one has had no answer. It comes before the call gives up
// its place. A provider that deduplicates gets a retry instead.
func (s *Sender) holdCallsAfter(call *effectCall, failure error) {
	p := s.searcherOf(*call.task.rule)
	if p != nil && !p.Deduplicates && call.resumeCalls == nil && errors.As(failure, new(*ledger.AmbiguousError)) {
		call.resumeCalls = p.HoldCalls()
	}
}

// longestProbePause bounds the time by which a run outlasts an outage.
const longestProbePause = 5 * time.Second

// searchAfter looks up the effect of a call that has ended uncertain, and returns the outcome that holds then. It waits
// for a provider that is down as long as a request may still act there.
func (s *Sender) searchAfter(ctx context.Context, run *Run, call *effectCall, result ledger.Outcome) (
	ledger.Outcome, error,
) {
	p := s.searcherOf(*call.task.rule)
	if p == nil || result.Did != ledger.DidUncertain {
		return result, nil
	}
	key := call.task.effect.Key()
	giveUpAt := time.Now().Add(p.ActsWithin)
	for pause := longestProbePause / 16; ; pause = min(2*pause, longestProbePause) {
		verdict, trouble, err := s.Search(ctx, p, *call.task.rule, key)
		isDown := errors.Is(trouble, provider.ErrDown)
		switch {
		case verdict == ledger.Found:
			result.Did = ledger.DidApply
			result.Status = ledger.Status{Standing: ledger.Mine}
			result.Err = nil
			return result, err
		case err != nil || !isDown:
			call.isExplainedByOutage = call.hasMetOutage
			return result, err
		case !call.hasMetOutage && run.Queue != nil:
			s.Log.Warn("provider is down; calls wait until its look-up answers", "provider", p.Name, "why", trouble)
		}
		call.hasMetOutage = true
		if run.Queue == nil || run.isStopped() || time.Now().After(giveUpAt) {
			return result, nil
		}
		select {
		case <-time.After(pause):
		case <-s.Stopping:
			return result, nil
		case <-ctx.Done():
			return result, nil
		}
	}
}
