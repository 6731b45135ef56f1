package send

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/ledger"
)

// An effect whose event is older than the max_age of its kind waits for a person. The ledger records it as refused,
// without a call, so that every path finds it settled, and a reviewer resends or discards it like any other refusal.

// tooOldSQL finds the effects whose events are beyond their ages, in microseconds. Outside the archive the first
// reservation stands for the event. An effect that a person has released goes, and so does the retry of one that may
// have left: only its provider can settle that.
const tooOldSQL = `
	select u.chave, true from unnest($1::text[], $2::text[], $3::bigint[]) u(chave, evento, idade)
	left join lateral (select * from evento_arquivado where id = u.evento offset 0) event on true
	left join lateral (select * from efeito_aplicado where chave = u.chave offset 0) entry on true
	where coalesce(event.ocorrido_em, entry.criado_em) < clock_timestamp() - u.idade * interval '1 microsecond'
		and (entry.reenvio or entry.reaberto or entry.pode_ter_saido) is not true`

// findTooOld returns the keys of the work's open effects that are too old now. It takes the ages from this host: a
// replay of an earlier release has none, and any other is worked only by a host with its own.
func (s *Sender) findTooOld(ctx context.Context, w *work) (map[string]bool, error) {
	var keys, events []string
	var ages []int64
	for i := range w.tasks {
		t := &w.tasks[i]
		if age := s.Rules[t.effect.Kind].MaxAge; age > 0 && t.outcome == undecided {
			keys, events = append(keys, t.effect.Key()), append(events, t.effect.EventID)
			ages = append(ages, age.Microseconds())
		}
	}
	if len(keys) == 0 {
		return nil, nil
	}
	tooOld, err := db.Pairs[string, bool](ctx, s.Pool, tooOldSQL, keys, events, ages)
	if err != nil {
		return nil, fmt.Errorf("ages of effects: %w", err)
	}
	return tooOld, nil
}

// withoutRetry returns the policy under which a too-old effect is reserved. If the process dies before it has recorded
// the refusal, the reservation looks like a call that may have left, and a retry of that would pass the greatest age.
func withoutRetry(policy ledger.Policy) ledger.Policy {
	policy.OnFailure = ledger.Keep
	policy.DedupWindow = 0
	return policy
}

// tooOldLane is the lane of those effects. No provider has an empty name.
const tooOldLane = ""

// refusalsAtOnce is enough for their records to share commits.
const refusalsAtOnce = 32

// ageRefuser stands in for the provider of effects that are too old, so that they use none of its rate or hours. It
// has an element for each refusal that is being recorded.
type ageRefuser chan struct{}

func (places ageRefuser) Acquire(ctx context.Context, _ string) (release func(), err error) {
	select {
	case places <- struct{}{}:
		return func() { <-places }, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

func (ageRefuser) Check(context.Context, ledger.Effect) error { return nil }

func (ageRefuser) Call(context.Context, string, ledger.Attempt) (json.RawMessage, error) {
	return nil, ledger.RefusedBy(string(message.TooOld), nil)
}

// refuseTooOld stands in for a statement in the same way.
func refuseTooOld(context.Context, pgx.Tx, []ledger.Attempt) ([]json.RawMessage, error) {
	return nil, ledger.RefusedBy(string(message.TooOld), nil)
}

func (ageRefuser) LookUp(context.Context, string) (ledger.LookUpAnswer, error) {
	return ledger.LookUpAnswer{}, errors.ErrUnsupported
}
