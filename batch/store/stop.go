package store

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/ledger/canonical"
	"reprise.dev/reprise/schema/bilingual"
)

// StopSending stops the effects of a kind, or with "" all, for every host and client. Calls in flight finish, and the
// other effects wait. It returns false if that stop is in force already.
func (s *Store) StopSending(ctx context.Context, kind, note string) (stopped bool, err error) {
	if kind != "" {
		if err := ledger.ValidKind(kind); err != nil {
			return false, fmt.Errorf("%w: %w", err, replay.ErrUsage)
		}
	}
	err = s.pool.QueryRow(ctx, `select efeito_para($1, $2, $3)`, replay.KindNames(s.rules, kind), canonical.Text(note),
		s.origin).Scan(&stopped)
	if err != nil {
		return false, bilingual.Errorf("stop sending: %w", "parar o envio: %w", err)
	}
	return stopped, nil
}

// LiftStop ends the stop of a kind, or with "" the stop of all; those of single kinds then stay. It returns false if
// there is no such stop.
func (s *Store) LiftStop(ctx context.Context, kind, note string) (lifted bool, err error) {
	if strings.TrimSpace(note) == "" {
		return false, bilingual.Errorf("lift the stop: a note must say why: %w",
			"suspender a parada: uma nota precisa dizer por quê: %w", replay.ErrUsage)
	}
	// A host with another configuration may have stored the stop under another name of the kind.
	names := append(replay.KindNames(s.rules, canonical.Text(kind)), canonical.Text(kind))
	err = s.pool.QueryRow(ctx, `select bool_or(efeito_libera(n, $2, $3)) from unnest($1::text[]) n`, names,
		canonical.Text(note), s.origin).Scan(&lifted)
	if err != nil {
		return false, bilingual.Errorf("lift the stop: %w", "suspender a parada: %w", err)
	}
	return lifted, nil
}

// Kinds returns the configured kinds of effect, sorted.
func (s *Store) Kinds() []string { return slices.Sorted(maps.Keys(s.rules)) }
