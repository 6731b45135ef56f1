package roundtrip_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/base/roundtrip"
	"reprise.dev/reprise/schema/pgtest"
)

// The statements of one batch have one transaction, and so the same number.
func TestTogether_StepsShareTheirRoundTrips(t *testing.T) {
	t.Parallel()
	var numbers [3][]int64
	asking := func(step, times int) roundtrip.Step {
		return func(q db.Querier) error {
			for range times {
				found, err := db.Collect(t.Context(), q, pgx.RowTo[int64], `select txid_current() + @none::int`,
					pgx.StrictNamedArgs{"none": 0})
				if err != nil {
					return err
				}
				numbers[step] = append(numbers[step], found...)
			}
			return nil
		}
	}
	if err := roundtrip.Together(t.Context(), pgtest.New(t), asking(0, 2), asking(1, 0), asking(2, 3)); err != nil {
		t.Fatal(err)
	}
	if len(slices.Compact(slices.Clone(numbers[2]))) != 3 || !slices.Equal(numbers[0], numbers[2][:2]) {
		t.Errorf("the transactions of the steps are %v", numbers)
	}
}

func TestTogether_AFailureSpoilsNoOtherStep(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	running := func(sql string) roundtrip.Step {
		return func(q db.Querier) error { return db.Exec(t.Context(), q, sql) }
	}
	var failure, absence error
	err := roundtrip.Together(t.Context(), pool, running(`create table before ()`),
		func(q db.Querier) error {
			failure = q.QueryRow(t.Context(), `select 1 / n from generate_series(1, 0, -1) n`).Scan(new(int))
			absence = q.QueryRow(t.Context(), `select 1 where false`).Scan(new(int))
			return failure
		},
		running(`select from nowhere`), running(`create table after ()`))
	if err == nil || !strings.Contains(err.Error(), "division by zero") || !db.IsNoRows(absence) {
		t.Errorf("got %v, and %v for a query without rows", err, absence)
	}
	if err := db.Exec(t.Context(), pool, `select from before, after`); err != nil {
		t.Error(err)
	}
}
