package ledger

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/schema/pgtest"
)

// newSenderOnOneConnection has a pool such as a team's own program may have: it keeps its connection after an obsolete
// plan. With one connection, every statement meets the plan that it has left there.
func newSenderOnOneConnection(t *testing.T) *witnessingSender {
	settings := pgtest.New(t).Config()
	settings.MaxConns = 1
	settings.ConnConfig.Tracer = nil
	pool, err := pgxpool.NewWithConfig(t.Context(), settings)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(pool.Close)
	return newWitnessingSender(t, pool)
}

func TestTypeChange_LookAnswersAtOnce(t *testing.T) {
	t.Parallel()
	s := newSenderOnOneConnection(t)
	sent := Effect{
		EventID: "first", Kind: "x", Execution: Live, Content: json.RawMessage(`1`),
		Policy: Policy{OnFailure: Keep, CallTimeout: time.Second},
	}
	unsent := sent
	unsent.EventID = "unsent"
	for _, columnType := range []string{"text", "varchar", "varchar", "text"} {
		s.execute(`alter table efeito_aplicado alter column ao_falhar type ` + columnType)
		statuses, err := s.Look(t.Context(), []Effect{unsent, sent})
		s.must(err)
		if statuses[0].Standing != Absent || statuses[1].Standing != AlreadyDone {
			t.Errorf("with %s: %+v", columnType, statuses)
		}
	}
}

func TestTypeChange_WitnessIsKept(t *testing.T) {
	t.Parallel()
	s := newSenderOnOneConnection(t)
	s.execute(`alter table efeito_continuidade alter column vez type bigint`)
	// A migration must also define the function anew, because its variables have the old type.
	s.execute(`do $$ begin execute pg_get_functiondef('efeito_continua'::regproc); end $$`)
	s.must(s.relay("meets the obsolete plan"))
	s.must(s.relay("has a new plan"))
	if witness := s.place.passedWitness.Load(); witness == nil || s.calls != 4 {
		t.Errorf("%d calls and the witness %v, want 4 and a witness", s.calls, witness)
	}
}
