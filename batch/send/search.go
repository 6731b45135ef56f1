package send

import (
	"context"
	"errors"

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

// searchAfter looks up the effect of a call that has ended uncertain, and returns the outcome that holds then.
func (s *Sender) searchAfter(ctx context.Context, call *effectCall, result ledger.Outcome) ledger.Outcome {
	p := s.searcherOf(*call.task.rule)
	if p == nil || result.Did != ledger.DidUncertain {
		return result
	}
	key := call.task.effect.Key()
	rule := s.Rules[call.task.effect.Kind] // The rule that a replay has stored lacks the query for the recipient.
	ask := func(ctx context.Context) (isFound, isDown bool) {
		verdict, trouble, err := s.Search(ctx, p, rule, key)
		// The effect is uncertain in the ledger, and a later run or sweep asks again.
		if err != nil && ctx.Err() == nil {
			s.Log.Warn("the look-up has failed", "effect", key, "error", err)
		}
		return verdict == ledger.Found, errors.Is(trouble, provider.ErrDown)
	}
	isFound, isDown := ask(ctx)
	if isDown && call.resumeCalls != nil {
		call.isExplainedByOutage = call.resumeCalls(func(ctx context.Context) bool {
			_, isDown := ask(ctx)
			return isDown
		})
		call.resumeCalls = nil
	}
	if isFound {
		result.Did = ledger.DidApply
		result.Status = ledger.Status{Standing: ledger.Mine}
		result.Err = nil
	}
	return result
}
