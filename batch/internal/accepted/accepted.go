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

// Members names members by kind of effect. The columns of the state are under "".
type Members map[string][]string

// Changes selects the accepted changes that a run respects. The zero value selects all. Overrides always hold.
type Changes struct {
	// began is when the replay started. Later acceptances do not count, so that all its slices use the same values.
	began *time.Time
	// rewrites says that the replay was told to ignore all acceptances.
	rewrites bool
}

const ofReplaySQL = `select iniciado_em, reescreve from reprocessamento where id = $1`

// OfReplay selects the accepted changes that a replay respects.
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

	// InForceSince separates the effects whose values were accepted from those that were first reserved afterwards.
	InForceSince time.Time
}

// Override has the decided values of a key at one of its versions.
type Override struct {
	Key      string
	Decision int64
	Version  int64
	// Values is a JSON object of columns. It is null if the key is to have no row.
	Values json.RawMessage
	// Effects names, by the key of each effect, the members that are right as they were sent.
	Effects Members
	// ByHand says that a person has overridden this key. Otherwise the values are part of an acceptance.
	ByHand bool
}

// Decisions are the decisions that hold for some keys of a handler.
type Decisions struct {
	Acceptances []Acceptance
	Overrides   map[string][]Override // by key, in the order in which they are applied
}

// None reports whether the handler's results hold as they are.
func (d Decisions) None() bool { return len(d.Acceptances) == 0 && len(d.Overrides) == 0 }

const (
	// isInForceSQL selects the rows "decision" that a run has to respect.
	isInForceSQL = `
		decision.manipulador = @handler and decision.vigente_em is not null and decision.suspensa_em is null
		-- An override always counts. An acceptance counts unless the replay rewrites accepted values, or began before
		-- it.
		and (decision.mudanca is null
			or (not @rewrites::boolean and (decision.vigente_em < @began::timestamptz) is not false))`

	// decisionsSQL reads the acceptances. There may be thousands of overrides, so a single row without members stands
	// for all of them.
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

// Read reads the decisions about a handler. It calls the function keys only if some decision has values for rows. The
// table is nil for a handler without a state.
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

// KeepsRow reports whether an acceptance has stored a key's row at a version or a later one.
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

// RowComesLater reports whether the live consumer had not yet processed an event when the change's columns were
// accepted. The acceptance then had no old value to keep for it, so the event's row gets the values of the new code.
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
