package ledger

import (
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/schema/pgtest"
)

// witnessingSender has relayed enough effects to hold the witness of a passed check.
type witnessingSender struct {
	*Ledger
	t     *testing.T
	calls int
}

func newWitnessingSender(t *testing.T, pool *pgxpool.Pool) *witnessingSender {
	s := &witnessingSender{Ledger: New(pool, Options{}), t: t}
	t.Cleanup(s.Close)
	s.must(errors.Join(s.relay("first"), s.relay("second")))
	if s.place.passedWitness.Load() == nil {
		t.Fatal("it has no witness")
	}
	return s
}

func (s *witnessingSender) relay(id string) error {
	call := func(context.Context, Attempt) (json.RawMessage, error) {
		s.calls++
		return nil, nil
	}
	_, err := s.Relay(s.t.Context(), Effect{
		EventID: id, Kind: "x", Execution: Live, Content: json.RawMessage(`1`),
		Policy: Policy{OnFailure: Keep, CallTimeout: time.Second},
	}, call, func() bool { return false })
	return err
}

func (s *witnessingSender) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func (s *witnessingSender) execute(statement string) {
	s.t.Helper()
	_, err := s.pool.Exec(s.t.Context(), statement)
	s.must(err)
}

func (s *witnessingSender) wantInterrupted() {
	s.t.Helper()
	s.calls = 0
	err := s.relay("refused")
	var reserved int
	const reservedSQL = `select count(*) from efeito_aplicado where evento_id = 'refused'`
	s.must(s.pool.QueryRow(s.t.Context(), reservedSQL).Scan(&reserved))
	if !errors.Is(err, ErrInterrupted) || s.calls+reserved > 0 {
		s.t.Fatalf("%d calls and %d reservations after a restore: %v", s.calls, reserved, err)
	}
}

// otherServerSQL gives the server another identity, and changes nothing of the witness.
const otherServerSQL = `
	create or replace function efeito_servidor(out sistema bigint, out linha int) language sql as 'select 7::bigint, 7'`

func TestP1_Witness_RestoreIsStillNoticed(t *testing.T) {
	t.Parallel()
	for name, restore := range map[string]func(*witnessingSender){
		"an earlier place of the log":    func(s *witnessingSender) { s.place.note(1<<60, 0) },
		"another process has noticed it": func(s *witnessingSender) { s.execute(`select efeito_interrompe()`) },
		"the stored row is gone": func(s *witnessingSender) {
			s.must(pgtest.Unguarded(s.t.Context(), s.pool, `delete from efeito_continuidade`))
		},
		// Both databases are copies of one template, so their rows have the same transaction id.
		"a copy on the same server": func(s *witnessingSender) {
			s.pool = pgtest.New(s.t)
			s.execute(otherServerSQL)
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newWitnessingSender(t, pgtest.New(t))
			restore(s)
			s.wantInterrupted()
		})
	}
}

func TestP1_Witness_LastsUntilTheServerStarts(t *testing.T) {
	t.Parallel()
	s := newSnapshotSite(t)
	s.execute(otherServerSQL)
	s.must(s.relay("the function is not asked"))

	s.restart(func() error { return nil })
	s.wantInterrupted()
}

func TestP1_Witness_Withheld(t *testing.T) {
	t.Parallel()
	owner := pgtest.New(t)
	limited, _ := pgtest.As(t, owner, `grant all on all tables in schema public to %s`,
		`grant execute on all functions in schema public to %s`)
	s := newWitnessingSender(t, limited)
	var log strings.Builder
	s.Logger = slog.New(slog.NewTextHandler(&log, &slog.HandlerOptions{Level: slog.LevelDebug}))
	_, err := owner.Exec(t.Context(), `revoke execute on function pg_relation_filepath from public`)
	s.must(err)

	s.must(errors.Join(s.relay("third"), s.relay("fourth")))
	if refusals := strings.Count(log.String(), "permission denied"); refusals != 1 || s.calls != 4 {
		t.Errorf("%d refused groups and %d calls, want 1 and 4", refusals, s.calls)
	}
	s.execute(`select efeito_interrompe()`)
	s.wantInterrupted()
}
