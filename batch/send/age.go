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
// without a request, so that no other run sends it. A reviewer resends or discards it like any other refusal.

const tooOldSQL = `
	select asked.key, true
	from unnest(@keys::text[], @events::text[], @max_ages::bigint[]) asked(key, event_id, max_age)
	left join lateral (select * from evento_arquivado where id = asked.event_id offset 0) event on true
	left join lateral (select * from efeito_aplicado where chave = asked.key offset 0) entry on true
	-- If the event is not in the archive, the age is measured from the effect's first reservation.
	where coalesce(event.ocorrido_em, entry.criado_em) < clock_timestamp() - asked.max_age * interval '1 microsecond'
		-- An effect is exempt from the age limit if a person has released it. A retry is also exempt if the effect may
		-- already have been sent.
		and (entry.reenvio or entry.reaberto or entry.pode_ter_saido) is not true`

// findTooOld returns the keys of the unsent effects that are too old now.
//
// It always takes max_age from this host's rules, because a replay's stored rules may lack that setting. The two cannot
// conflict. If a replay has stored max_age, it runs only on hosts with the same rules.
func (s *Sender) findTooOld(ctx context.Context, work *chunkWork) (map[string]bool, error) {
	var keys, eventIDs []string
	var maxAges []int64
	for i := range work.tasks {
		task := &work.tasks[i]
		if maxAge := s.Rules[task.effect.Kind].MaxAge; maxAge > 0 && task.outcome == outcomeUnsent {
			keys = append(keys, task.effect.Key())
			eventIDs = append(eventIDs, task.effect.EventID)
			maxAges = append(maxAges, maxAge.Microseconds())
		}
	}
	if len(keys) == 0 {
		return nil, nil
	}
	tooOld, err := db.Pairs[string, bool](ctx, s.Pool, tooOldSQL,
		pgx.StrictNamedArgs{"keys": keys, "events": eventIDs, "max_ages": maxAges})
	if err != nil {
		return nil, fmt.Errorf("ages of effects: %w", err)
	}
	return tooOld, nil
}

// withoutRetry turns off automatic retries in the policy of an effect that is too old. Such an effect is first reserved
// and then recorded as refused. A crash between these steps leaves a reservation that looks like an interrupted call,
// and a retry would send the effect despite its age.
func withoutRetry(policy ledger.Policy) ledger.Policy {
	policy.OnFailure = ledger.Keep
	policy.DedupWindow = 0
	return policy
}

// tooOldLane is the provider name under which too-old effects are dispatched. No real provider has an empty name.
const tooOldLane = ""

// refusalsAtOnce is the number of refusals that are stored concurrently, so that they can share a commit.
const refusalsAtOnce = 32

// ageRefuser is a stand-in provider that refuses effects for being too old. With the real provider, each refusal would
// count towards the rate limit and wait for the sending hours. The channel limits the number of concurrent refusals.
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

func (ageRefuser) LookUp(context.Context, string) (ledger.LookUpAnswer, error) {
	return ledger.LookUpAnswer{}, errors.ErrUnsupported
}

// refuseTooOld runs in place of a provider's statement for an effect that is too old.
func refuseTooOld(context.Context, pgx.Tx, []ledger.Attempt) ([]json.RawMessage, error) {
	return nil, ledger.RefusedBy(string(message.TooOld), nil)
}
