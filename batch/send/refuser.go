package send

import (
	"context"
	"encoding/json"
	"errors"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/ledger"
)

// An effect that is too old, or that a later one has overtaken, waits for a person. The ledger records it as refused,
// without a request, so that no other run sends it. A reviewer resends or discards it like any other refusal.

// refusalReasons has the reason for each such effect, by its key.
type refusalReasons map[string]message.Word

func (s *Sender) findRefusals(ctx context.Context, work *chunkWork) (refusalReasons, error) {
	tooOld, err := s.findTooOld(ctx, work)
	if err != nil {
		return nil, err
	}
	overtaken, err := s.findOvertaken(ctx, work)
	reasons := refusalReasons{}
	for key := range tooOld {
		reasons[key] = message.TooOld
	}
	for key := range overtaken {
		reasons[key] = message.Overtaken
	}
	return reasons, err
}

const isInQuarantineSQL = `
	select exists (select from efeito_aplicado where chave = $1 and pode_ter_saido and quarentena_ate > now())`

// keepOvertakenInDoubt gives a forced resend back to its reviewer if it is overtaken. The ledger cannot record it as
// refused, because its earlier attempt may still arrive.
func (s *Sender) keepOvertakenInDoubt(ctx context.Context, run *Run, call *effectCall) (isKept bool, err error) {
	key := call.task.effect.Key()
	if standIn, isRefused := call.provider.(refuser); !isRefused || standIn.reasons[key] != message.Overtaken {
		return false, nil
	}
	if err := s.Pool.QueryRow(ctx, isInQuarantineSQL, key).Scan(&isKept); err != nil || !isKept {
		return false, err
	}
	return true, s.leaveToReviewer(ctx, run, &call.task, message.Overtaken)
}

// withoutRetry turns off automatic retries in the policy of such an effect. It is first reserved and then recorded as
// refused. A crash between these steps leaves a reservation that looks like an interrupted call, and a retry would send
// the effect after all.
func withoutRetry(policy ledger.Policy) ledger.Policy {
	policy.OnFailure = ledger.Keep
	policy.DedupWindow = 0
	return policy
}

// refusalLane is the provider name under which they are dispatched. No real provider has an empty name.
const refusalLane = ""

// refusalsAtOnce is the number of refusals that are stored concurrently, so that they can share a commit.
const refusalsAtOnce = 32

// refuser stands in for their providers. With the real provider, each refusal would count towards the rate limit and
// wait for the sending hours.
type refuser struct {
	reasons refusalReasons
	// places limits the number of concurrent refusals.
	places chan struct{}
}

func (r refuser) Acquire(ctx context.Context, _ string) (release func(), err error) {
	select {
	case r.places <- struct{}{}:
		return func() { <-r.places }, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

func (refuser) Check(context.Context, ledger.Effect) error { return nil }

func (r refuser) Call(_ context.Context, _ string, attempt ledger.Attempt) (json.RawMessage, error) {
	return nil, ledger.RefusedBy(string(r.reasons[attempt.Key]), nil)
}

func (refuser) LookUp(context.Context, string) (ledger.LookUpAnswer, error) {
	return ledger.LookUpAnswer{}, errors.ErrUnsupported
}

// refuseStatement runs in place of a provider's statement, for one effect.
func (r refuser) refuseStatement(_ context.Context, _ pgx.Tx, attempts []ledger.Attempt) ([]json.RawMessage, error) {
	return nil, ledger.RefusedBy(string(r.reasons[attempts[0].Key]), nil)
}
