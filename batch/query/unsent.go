package query

import (
	"context"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/bilingual"
)

// missingOutcome is the word for what a simulation counts as applied: nobody has sent those effects.
const missingOutcome = "missing"

// missing refuses an apply, because the same counter has the effects that it has sent.
func (s *Reader) missing(ctx context.Context, q Effects) ([]Effect, error) {
	if q.Execution == "" || q.Execution == ledger.Live {
		return nil, bilingual.Errorf("outcome %q is of one check or simulation, name it: %w",
			"resultado %q é de uma só verificação ou simulação, diga qual: %w", q.Outcome, record.ErrUsage)
	}
	run, err := s.Replay(ctx, q.Execution)
	if err != nil {
		return nil, err
	}
	if run.Mode != record.Simulate {
		return nil, bilingual.Errorf("%s is no simulation; the outcome applied has what it sent, and owed what it did not: %w",
			"%s não é uma simulação; o resultado applied tem o que ele enviou, e owed o que não enviou: %w", run.ID,
			record.ErrUsage)
	}
	q.Outcome = "applied"
	return s.Effects(ctx, q)
}
