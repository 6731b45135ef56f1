// Package accepted reads and stores what people decided about a handler's results: the changes of code that they
// accepted, and the rows that they overrode. A decision stores values, never a permission to differ. Package projection
// lays these values over the handler's results, so that nothing else has to know of decisions.
//
// # The states of a decision
//
// An acceptance is in force at once, and for good. Until [StoreValues] has copied its values, they are read from the
// rows as they stand. An override may first wait for a second person. It is then in force until somebody lifts it.
//
// # An example
//
// A balance is 100, the rate doubles, and a person accepts that from now on. The acceptance stores 100 for the key at
// its present version. A later fold computes 200 up to that version, takes the stored 100 instead, and goes on from
// there. The ledger already has the values of the effects that were sent, so for those the acceptance only names the
// members.
package accepted

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/state"
)

// Members maps each kind of effect to a list of member names. The key "" holds the names of state columns.
type Members map[string][]string

// Changes is a filter that says which acceptances apply to a run. With the zero value, all of them apply. Overrides are
// not filtered, and always apply.
type Changes struct {
	// began is when the replay started. Acceptances that were made later are ignored, so that all slices of the replay
	// use the same values.
	began *time.Time
	// rewrites says that the replay was told to ignore all acceptances.
	rewrites bool
}

const ofReplaySQL = `select iniciado_em, reescreve from reprocessamento where id = $1`

// OfReplay returns the filter that says which acceptances apply to the given replay.
func OfReplay(ctx context.Context, q db.Querier, id string) (c Changes, err error) {
	err = q.QueryRow(ctx, ofReplaySQL, id).Scan(&c.began, &c.rewrites)
	if err != nil {
		return c, fmt.Errorf("accepted changes of %s: %w", id, err)
	}
	return c, nil
}

// Acceptance is one decision that a change of code is meant from now on.
type Acceptance struct {
	Number int64
	// Change is the number of the accepted change. One change may be accepted in several steps.
	Change  int64
	Members Members
	// UpTo is the archive's last position at the time of the decision.
	UpTo int64
	// Reached is the last position that the live consumer is known to have processed by then.
	Reached int64
	// Stored says that the accepted values have been copied from the team's table into Reprise's. Until then they are
	// read from the team's table.
	Stored bool

	// InForceSince is when the acceptance came into force. An effect that was first reserved after this time already
	// has the new code's values, so the acceptance does not apply to that effect. There is one exception. If the
	// acceptance has stored the key's row at the version of the effect's event or a later one, the acceptance applies
	// to the effect too, because the effect must agree with that row.
	InForceSince time.Time
}

// Override holds the values that a person has declared right for one key at one version. They come either from an
// override or from an acceptance.
type Override struct {
	Key      string
	Decision int64
	Version  int64
	// Values is a JSON object of columns. It is null if the key is to have no row.
	Values json.RawMessage
	// Effects maps an effect's key to the members whose sent values count as right.
	Effects Members
	// ByHand says that a person has overridden this key. Otherwise the values are part of an acceptance.
	ByHand bool
}

// Decisions holds a handler's acceptances, and the accepted or overridden values of the keys that were passed to
// [Changes.Read].
type Decisions struct {
	Acceptances []Acceptance
	Overrides   map[string][]Override // by key, in the order in which they are applied
}

// None reports whether there are no acceptances and no overrides, so that the handler's results can be used unchanged.
func (d Decisions) None() bool { return len(d.Acceptances) == 0 && len(d.Overrides) == 0 }

const (
	// isInForceSQL is the condition that an acceptance or an override applies to a run. It expects the table excecao
	// under the alias "decision".
	isInForceSQL = `
		decision.manipulador = @handler and decision.vigente_em is not null and decision.suspensa_em is null
		-- An override always applies. An acceptance does not apply if the replay was told to rewrite accepted values,
		-- or if the replay began before the acceptance was made.
		and (decision.mudanca is null
			or (not @rewrites::boolean and (decision.vigente_em < @began::timestamptz) is not false))`

	// decisionsSQL reads the acceptances that are in force. It adds one marker row with null members if any override is
	// in force. The overrides themselves are not read here, because there may be thousands.
	decisionsSQL = `
		select numero as number, mudanca as change, membros as members, ate as up_to,
			least(ate, alcancado) as reached, guardada_em is not null as stored, vigente_em as in_force_since
		from excecao decision where mudanca is not null and` + isInForceSQL + `
		union all
		(select 0, 0, null, 0, 0, true, vigente_em from excecao decision
		where mudanca is null and` + isInForceSQL + ` limit 1)`

	overridesSQL = `
		select kept.chave as key, kept.excecao as decision, kept.versao as version, kept.valores as values,
			kept.efeitos as effects, decision.mudanca is null as by_hand
		from unnest(@keys::text[]) asked(chave)
		cross join lateral (select * from excecao_valor where chave = asked.chave offset 0) kept
		join excecao decision on decision.numero = kept.excecao
		-- A value that a replay has rewritten on purpose no longer counts.
		where kept.regravado_por is null and` + isInForceSQL
)

// Read reads a handler's acceptances, and the accepted or overridden values of the keys that the callback returns. The
// callback is called only if there is an override, or an acceptance of state columns. The table is nil for a handler
// without a state.
func (c Changes) Read(ctx context.Context, q db.Querier, handler string, table *state.Table, keys func() []string) (
	Decisions, error,
) {
	d, err := c.readDecisions(ctx, q, handler, table, keys)
	if err != nil {
		return d, fmt.Errorf("decisions about %s: %w", handler, err)
	}
	return d, nil
}

func (c Changes) readDecisions(ctx context.Context, q db.Querier, handler string, table *state.Table,
	keys func() []string,
) (d Decisions, err error) {
	args := pgx.StrictNamedArgs{"handler": handler, "rewrites": c.rewrites, "began": c.began}
	all, err := db.Collect(ctx, q, pgx.RowToStructByName[Acceptance], decisionsSQL, args)
	if err != nil {
		return d, err
	}
	isOverride := func(a Acceptance) bool { return a.Members == nil }
	hasValues := slices.ContainsFunc(all, func(a Acceptance) bool { return isOverride(a) || a.keepsColumns() })
	d.Acceptances = slices.DeleteFunc(all, isOverride)
	if table == nil || !hasValues {
		return d, nil
	}
	asked := slices.Compact(slices.Sorted(slices.Values(keys())))
	args["keys"] = asked
	overrides, err := db.Collect(ctx, q, pgx.RowToStructByName[Override], overridesSQL, args)
	if err != nil {
		return d, err
	}
	for _, a := range d.Acceptances {
		if a.Stored || !a.keepsColumns() {
			continue
		}
		standing, err := a.standingValues(ctx, q, table, asked)
		if err != nil {
			return d, err
		}
		overrides = append(overrides, standing...)
	}
	slices.SortFunc(overrides, func(a, b Override) int {
		return cmp.Or(cmp.Compare(a.Version, b.Version), cmp.Compare(a.Decision, b.Decision))
	})
	d.Overrides = make(map[string][]Override, len(overrides))
	for _, o := range overrides {
		d.Overrides[o.Key] = append(d.Overrides[o.Key], o)
	}
	return d, nil
}

// KeepsRow reports whether the acceptance has stored the key's row at the given version or a later one.
func (d Decisions) KeepsRow(a Acceptance, key string, version int64) bool {
	return slices.ContainsFunc(d.Overrides[key], func(o Override) bool {
		return o.Decision == a.Number && o.Version >= version
	})
}

// SomeStepKeepsRow reports whether any acceptance of a change has stored a key's row at the given version or a later
// one.
func (d Decisions) SomeStepKeepsRow(change int64, key string, version int64) bool {
	return slices.ContainsFunc(d.Acceptances, func(a Acceptance) bool {
		return a.Change == change && d.KeepsRow(a, key, version)
	})
}

// RowComesLater reports whether a person accepted state columns of the given change before the live consumer had
// processed the event with the given key, version and position. In that case the row for the event had not been written
// yet, and the acceptance had no old values to store for that version. So the row gets the values of the new code.
func (d Decisions) RowComesLater(change int64, key string, version, position int64) (comesLater bool) {
	for _, a := range d.Acceptances {
		if a.Change != change || !a.keepsColumns() {
			continue
		}
		if position <= a.Reached || d.KeepsRow(a, key, version) {
			return false
		}
		comesLater = true
	}
	return comesLater
}

func (a Acceptance) keepsColumns() bool { return len(a.Members[""]) > 0 }
