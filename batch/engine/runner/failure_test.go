package runner_test

import (
	"errors"
	"fmt"
	"testing"

	"github.com/jackc/pgerrcode"
	"github.com/jackc/pgx/v5/pgconn"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/engine/runner"
)

// TestFailure_WhatPassesIsTriedOn: an order that another writer created at the same moment sounds like a refusal of the
// database, and fails no replay.
func TestFailure_WhatPassesIsTriedOn(t *testing.T) {
	t.Parallel()
	taken := &pgconn.PgError{Code: pgerrcode.UniqueViolation}
	for name, c := range map[string]struct {
		err  error
		want int
	}{
		"a constraint":           {fmt.Errorf("write: %w", taken), runner.LastingTries},
		"another writer's order": {fmt.Errorf("write: %w: %w", db.ErrMoved, taken), runner.PassingTries},
		"no connection":          {errors.New("connection refused"), runner.PassingTries},
	} {
		if got := runner.MostTries(c.err); got != c.want {
			t.Errorf("%s: %d tries, want %d", name, got, c.want)
		}
	}
}
