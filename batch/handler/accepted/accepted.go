// Package accepted reads and stores what people decided about a handler's results. A person can accept a change of
// code, or override rows. A decision stores the exact values that count as right. It never allows arbitrary
// differences. Package projection replaces the handler's values with the stored ones, so no other code has to know
// about decisions.
//
// # The states of a decision
//
// An acceptance takes effect immediately and is permanent. [StoreValues] copies the accepted values from the state's
// rows. Until that copy is made, the values are read directly from those rows. An override may have to wait for a
// second person. It is then in force until somebody lifts it.
//
// # An example
//
// A balance is 100. New code doubles the rate, and a person accepts that change from now on. The acceptance stores 100
// for the key at its current version. A later fold computes 200 at that version, replaces it with the stored 100, and
// continues from there. For sent effects, the acceptance stores only the names of the members, because the ledger
// already has their values.
package accepted

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/state"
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

	// InForceSince is when the acceptance came into force. Effects first reserved after this time already have the new
	// code's values, so the acceptance normally does not apply to them.
	//
	// However, an effect must agree with its key's row. The acceptance may have stored that row at the event's version
	// or a later one. In that case the acceptance applies to the effect too.
	InForceSince time.Time
}

// Override holds the values that a person has declared right for one key at one version. The type is used for both
// overrides and acceptances.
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

// KeepsNoColumn reports whether the override keeps only messages.
func (o Override) KeepsNoColumn() bool { return o.ByHand && string(o.Values) == "{}" }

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
		-- A person can approve an apply that rewrites accepted results. Skip the accepted values that such an apply has
		-- replaced.
		where kept.regravado_por is null and` + isInForceSQL
)

// Read reads a handler's acceptances. If the handler has an override or accepted state columns, Read also reads the
// overridden or accepted values. Only then does Read call keys, to learn which keys to look up. Pass a nil table for a
// handler without a state.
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
	if !hasValues {
		return d, nil
	}
	asked := slices.Compact(slices.Sorted(slices.Values(keys())))
	args["keys"] = asked
	overrides, err := db.Collect(ctx, q, pgx.RowToStructByName[Override], overridesSQL, args)
	if err != nil {
		return d, err
	}
	for _, a := range d.Acceptances {
		if a.Stored || !a.keepsColumns() || table == nil {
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

// KeepsRow reports whether the acceptance has stored values for the key's state row. Only values for the given version
// or a later one count.
func (d Decisions) KeepsRow(a Acceptance, key string, version int64) bool {
	return slices.ContainsFunc(d.Overrides[key], func(o Override) bool {
		return o.Decision == a.Number && o.Version >= version
	})
}

// SomeStepKeepsRow reports whether a key's row was stored when the change was accepted. A change can be accepted in
// several steps, and any step counts. The stored row must have the given version or a later one.
func (d Decisions) SomeStepKeepsRow(change int64, key string, version int64) bool {
	return slices.ContainsFunc(d.Acceptances, func(a Acceptance) bool {
		return a.Change == change && d.KeepsRow(a, key, version)
	})
}

// RowComesLater reports whether an event's row was still unwritten when a person accepted state columns of the change.
// That is the case if the live consumer had not processed the event yet. The acceptance then had no old values to store
// for that version, so the row gets the values of the new code. The arguments key, version and position describe the
// event.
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
