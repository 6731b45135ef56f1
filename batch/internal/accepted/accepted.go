// Package accepted has the one rule for results from before a change of code that is meant from now on: such a result
// is right as it is, if it differs only in the members that the change altered. Comparisons and replays both ask here.
package accepted

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/change"
	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/projection"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/state"
)

// Members are the members that a change altered, by kind of effect; those of the state are under "".
type Members map[string][]string

// Of returns the members of a finding.
func Of(t change.Tally) Members {
	members := Members{}
	for _, m := range t.Members {
		members[m.Kind] = append(members[m.Kind], m.Name)
	}
	return members
}

// Change is an accepted change.
type Change struct {
	Position int64 // of the last event before it
	Members  Members
}

// Changes are the accepted changes of a handler. The zero value accepts nothing.
type Changes []Change

const (
	ofHandlerSQL = `
		select aceito_ate as position, aceito as members from mudanca where manipulador = $1 and aceito is not null`
	// A replay keeps the rule that it began under, so that all of its slices agree.
	ofReplaySQL = `
		select m.aceito_ate as position, m.aceito as members
		from reprocessamento r join mudanca m on m.manipulador = r.manipulador and m.aceito is not null
		where r.id = $1 and not r.reescreve and (m.aceita_em < r.iniciado_em) is not false`
)

// OfHandler reads the accepted changes of a handler.
func OfHandler(ctx context.Context, q db.Querier, handler string) (Changes, error) {
	return read(ctx, q, ofHandlerSQL, handler)
}

// OfReplay reads the accepted changes that a replay respects.
func OfReplay(ctx context.Context, q db.Querier, id string) (Changes, error) {
	return read(ctx, q, ofReplaySQL, id)
}

func read(ctx context.Context, q db.Querier, sql, of string) (Changes, error) {
	list, err := db.Collect(ctx, q, pgx.RowToStructByName[Change], sql, of)
	if err != nil {
		return nil, fmt.Errorf("accepted changes of %s: %w", of, err)
	}
	return list, nil
}

// Rule is [Changes] for the events of one chunk.
type Rule struct {
	changes Changes
	first   map[string]int64 // the first position of each key of a fold
}

const firstSQL = `
	select u.chave, (select min(posicao + 0) from evento_arquivado where pedido_id = u.chave)
	from unnest($1::text[]) u(chave)`

// For returns the rule for a chunk. Each result of a fold depends on all earlier events of its key, so it is from
// before a change if the key is.
func (c Changes) For(ctx context.Context, q db.Querier, t *state.Table, chunk []projection.Event) (Rule, error) {
	if len(c) == 0 || t == nil || !t.Folds() {
		return Rule{changes: c}, nil
	}
	keys := make([]string, len(chunk))
	for i := range chunk {
		keys[i] = chunk[i].Order
	}
	slices.Sort(keys)
	first, err := db.Pairs[string, int64](ctx, q, firstSQL, slices.Compact(keys))
	if err != nil {
		return Rule{}, fmt.Errorf("first events of keys: %w", err)
	}
	return Rule{c, first}, nil
}

// Before reports whether the results of an event are from before an accepted change.
func (r Rule) Before(p *projection.Event) bool {
	return slices.ContainsFunc(r.changes, func(c Change) bool { return r.position(p) <= c.Position })
}

func (r Rule) position(p *projection.Event) int64 {
	if first, folded := r.first[p.Order]; folded {
		return first
	}
	return p.Position
}

// Allows reports whether a result of an event is right although it has these differences. kind is "" for the state.
func (r Rule) Allows(p *projection.Event, kind string, differences []Difference) bool {
	return r.Before(p) && len(r.Left(p, kind, differences)) == 0
}

// Left returns the differences of a result that no change accepts.
func (r Rule) Left(p *projection.Event, kind string, differences []Difference) []Difference {
	var members []string
	for _, c := range r.changes {
		if r.position(p) <= c.Position {
			members = append(members, c.Members[kind]...)
		}
	}
	values := slices.ContainsFunc(members, func(m string) bool { return m != change.Whole })
	return slices.DeleteFunc(slices.Clone(differences), func(d Difference) bool {
		switch d.Member {
		case change.Whole:
			return slices.Contains(members, change.Whole)
		case change.Any: // nothing tells where it differs; a retracted effect is as good as missing
			return values && d.Recorded != "null"
		}
		return slices.Contains(members, d.Member) || slices.Contains(members, change.Any)
	})
}

// OfRow returns the columns in which a row differs that has the version of its event.
func OfRow(t *state.Table, d replay.DiffRow) []Difference {
	if t.Integer() {
		return []Difference{{t.Columns[0].Name, strconv.FormatInt(*d.Before, 10), strconv.FormatInt(d.After, 10)}}
	}
	return OfStates(d.BeforeState, d.AfterState)
}

// SameVersion reports whether a row was written for the very event that now gives another state. Any other row is
// missing that event's state, and no change accepts that.
func SameVersion(d replay.DiffRow) bool {
	return d.BeforeVersion != nil && *d.BeforeVersion == *d.AfterVersion && !d.Deleted()
}

// KeepStates replaces the new values of a chunk's states by the stored ones, where those are accepted.
func (c Changes) KeepStates(ctx context.Context, q db.Querier, t *state.Table, chunk []projection.Event) error {
	if len(c) == 0 || t == nil {
		return nil
	}
	rule, err := c.For(ctx, q, t, chunk)
	if err != nil {
		return err
	}
	newest := map[string]*projection.Event{}
	for i := range chunk {
		p := &chunk[i]
		if p.Leads() && rule.Before(p) && (newest[p.Order] == nil || newest[p.Order].Version < p.Version) {
			newest[p.Order] = p
		}
	}
	if len(newest) == 0 {
		return nil
	}
	_, given := projection.GivenBy(t, newest)
	rows, err := db.Collect(ctx, q, pgx.RowToStructByName[replay.DiffRow], t.Wrong, given...)
	if err != nil {
		return fmt.Errorf("read accepted states: %w", err)
	}
	for _, d := range rows {
		if !SameVersion(d) {
			continue
		}
		if err := rule.keep(t, newest[d.OrderID], d); err != nil {
			return fmt.Errorf("accepted state of %s: %w", d.OrderID, err)
		}
	}
	return nil
}

// keep gives an event's state the stored values of the columns that are accepted.
func (r Rule) keep(t *state.Table, p *projection.Event, d replay.DiffRow) error {
	all := OfRow(t, d)
	left := r.Left(p, "", all)
	if len(left) == len(all) {
		return nil
	}
	if t.Integer() {
		p.Value = *d.Before
		return nil
	}
	var columns map[string]json.RawMessage
	if err := json.Unmarshal(d.BeforeState, &columns); err != nil {
		return err
	}
	for _, wrong := range left {
		columns[wrong.Member] = json.RawMessage(wrong.Computed)
	}
	image, err := json.Marshal(columns)
	if err == nil {
		p.Value, p.Values, err = t.FromStored(image)
	}
	return err
}
