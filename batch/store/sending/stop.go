package sending

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/ledger/canonical"
	"reprise.dev/reprise/schema/bilingual"
)

// StopSending stops the effects of a kind, or with "" all, for every host and client. Calls in flight finish, and the
// other effects wait. It returns false if that stop is in force already.
func (s Reviewer) StopSending(ctx context.Context, kind, note string) (stopped bool, err error) {
	if kind != "" {
		if err := ledger.ValidKind(kind); err != nil {
			return false, fmt.Errorf("%w: %w", err, record.ErrUsage)
		}
	}
	names, err := s.namesOfKind(ctx, kind)
	if err == nil {
		err = s.Pool.QueryRow(ctx, `select efeito_para($1, $2, $3)`, names, canonical.Text(note), s.Origin).
			Scan(&stopped)
	}
	if err != nil {
		return false, bilingual.Errorf("stop sending: %w", "parar o envio: %w", err)
	}
	return stopped, nil
}

// LiftStop ends the stop of a kind, or with "" the stop of all; those of single kinds then stay. It returns false if
// there is no such stop.
func (s Reviewer) LiftStop(ctx context.Context, kind, note string) (lifted bool, err error) {
	if strings.TrimSpace(note) == "" {
		return false, bilingual.Errorf("lift the stop: a note must say why: %w",
			"suspender a parada: uma nota precisa dizer por quê: %w", record.ErrUsage)
	}
	// A host with another configuration may have stored the stop under another name of the kind.
	names, err := s.namesOfKind(ctx, canonical.Text(kind))
	if err == nil {
		err = s.Pool.QueryRow(ctx, `select bool_or(efeito_libera(n, $2, $3)) from unnest($1::text[]) n`,
			append(names, canonical.Text(kind)), canonical.Text(note), s.Origin).Scan(&lifted)
	}
	if err != nil {
		return false, bilingual.Errorf("lift the stop: %w", "suspender a parada: %w", err)
	}
	return lifted, nil
}

// recordedRulesSQL returns the rules of the newest replay that knows the kind $1.
const recordedRulesSQL = `
	select politica from (select * from reprocessamento order by criado_em desc limit 1000) newest
	where politica ? $1 and experimento is null order by criado_em desc limit 1`

// namesOfKind returns all names of a kind, the stored one first. Your own consumers reserve under that one. For a kind
// that this host does not have, the replays in the database tell them.
func (s Reviewer) namesOfKind(ctx context.Context, kind string) ([]string, error) {
	rules := s.Rules
	if _, isConfigured := rules[kind]; kind != "" && !isConfigured {
		rules = nil
		if err := s.Pool.QueryRow(ctx, recordedRulesSQL, kind).Scan(&rules); err != nil && !db.IsNoRows(err) {
			return nil, err
		}
	}
	return record.KindNames(rules, kind), nil
}

// recordedKindsSQL returns the kinds that the newest replays and the processes have.
const recordedKindsSQL = `
	select jsonb_object_keys(nullif(politica, 'null'))
	from (select politica from reprocessamento order by criado_em desc limit 1000) newest
	union
	select substring(key from '^effects\.(.*)\.mode$')
	from executor, jsonb_each(nullif(significado, 'null')) settings(handler, meaning), jsonb_object_keys(meaning) key
	where key like 'effects.%.mode'`

// KnownKinds returns the kinds of effect that this host or the database knows of, sorted.
func (s Reviewer) KnownKinds(ctx context.Context) ([]string, error) {
	recorded, err := db.Collect(ctx, s.Pool, pgx.RowTo[string], recordedKindsSQL)
	if err != nil {
		return nil, fmt.Errorf("kinds of effect: %w", err)
	}
	return slices.Compact(slices.Sorted(slices.Values(append(recorded, s.Kinds()...)))), nil
}
