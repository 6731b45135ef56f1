package teamrows

import (
	"context"
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/handler/state"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/scopesql"
)

// Standing says how a row stands to the version of an expected state.
type Standing int

// The standings of a row.
const (
	// Missing says that the key has no row.
	Missing Standing = iota
	// Behind says that the row has an earlier version.
	Behind
	// Level says that the row has the version of the state.
	Level
	// Newer says that the row has a later version. [Rows.Follow] replaces it by one of the next four.
	Newer
	// Raised says that only events without a state lie between, so the state still holds.
	Raised
	// Superseded says that a later event has given the row another state, or has deleted it.
	Superseded
	// Obscured says that the handler fails on a later event, so nobody knows whether the state still holds.
	Obscured
	// Ahead says that no archived event has the row's version.
	Ahead
	// Marked says that the application has marked the row as deleted.
	Marked
)

// LacksEvent reports whether the row has yet to get the event of the state.
func (s Standing) LacksEvent() bool { return s == Missing || s == Behind }

// ComparedRow is a row that lacks the version or the values of an expected state.
type ComparedRow struct {
	record.DiffRow
	// Differs says that the row is missing, has other values, or should be gone.
	Differs bool
	// DeletedAt is the version at which Reprise has deleted a missing row.
	DeletedAt *int64
	Standing  Standing `db:"-"`
	// State is the expected state. For a raised row it has the row's version.
	State *projection.Event `db:"-"`
}

// Compare looks up the rows of some states, one for each key, and returns those that are not just as expected.
func (r *Rows) Compare(ctx context.Context, q db.Querier, states []*projection.Event) ([]ComparedRow, error) {
	if len(states) == 0 {
		return nil, nil
	}
	_, given := projection.Given(r.Events.Table, deletionsLast(states))
	rows, err := db.Collect(ctx, q, pgx.RowToStructByName[ComparedRow], r.Events.Table.Compare, given...)
	if err != nil || len(rows) == 0 {
		return nil, err
	}
	byKey := make(map[string]*projection.Event, len(states))
	for _, expected := range states {
		byKey[expected.Order] = expected
	}
	for i := range rows {
		rows[i].State = byKey[rows[i].OrderID]
		rows[i].Standing = rows[i].standingByVersion()
	}
	return rows, nil
}

func deletionsLast(states []*projection.Event) []*projection.Event {
	deletes := func(e *projection.Event) bool { return e.Delete }
	if !slices.ContainsFunc(states, deletes) {
		return states
	}
	keeps := func(e *projection.Event) bool { return !e.Delete }
	return append(slices.DeleteFunc(slices.Clone(states), deletes), slices.DeleteFunc(slices.Clone(states), keeps)...)
}

func (c ComparedRow) standingByVersion() Standing {
	switch {
	case c.DeletedAt != nil && *c.DeletedAt == state.MarkedVersion:
		return Marked
	case c.DeletedAt != nil && *c.DeletedAt > *c.AfterVersion:
		return Superseded
	case c.BeforeVersion == nil:
		return Missing
	case *c.BeforeVersion < *c.AfterVersion:
		return Behind
	case *c.BeforeVersion > *c.AfterVersion:
		return Newer
	}
	return Level
}

// laterEventsSQL outlines the events that a row holds beyond some version.
const laterEventsSQL = `
	select held.key, coalesce(later.newest, held.above) = held.version as is_archived,
		later.has_handled is true as has_handled
	from unnest(@keys::text[], @above::bigint[], @versions::bigint[]) held(key, above, version), lateral (
		select max(versao) as newest, bool_or(tipo = any(@types::text[])) as has_handled from evento_arquivado
		where pedido_id = held.key and versao > held.above and versao <= held.version) later`

// Follow finds out what the newer ones among some rows hold, and compares the raised ones at their own versions.
// stateless may say, by key, up to which version the handler is known to give no further state.
func (r *Rows) Follow(ctx context.Context, q db.Querier, rows []ComparedRow, stateless map[string]int64) error {
	newer := map[string]*ComparedRow{}
	spans := map[string]versionSpan{}
	var keys []string
	var above, versions []int64
	for i := range rows {
		if row := &rows[i]; row.Standing == Newer {
			known := row.State.Version
			if upTo, isKnown := stateless[row.OrderID]; isKnown && upTo <= *row.BeforeVersion {
				known = upTo
			}
			newer[row.OrderID] = row
			spans[row.OrderID] = versionSpan{above: known, below: *row.BeforeVersion + 1}
			keys = append(keys, row.OrderID)
			above = append(above, known)
			versions = append(versions, *row.BeforeVersion)
		}
	}
	if len(keys) == 0 {
		return nil
	}
	type laterEvents struct {
		Key                    string
		IsArchived, HasHandled bool
	}
	outlines, err := db.Collect(ctx, q, pgx.RowToStructByName[laterEvents], laterEventsSQL,
		pgx.StrictNamedArgs{"keys": keys, "above": above, "versions": versions, "types": r.Events.Types})
	if err != nil {
		return fmt.Errorf("later events of rows: %w", err)
	}
	for _, later := range outlines {
		row := newer[later.Key]
		switch {
		case !later.IsArchived:
			row.Standing = Ahead
		case later.HasHandled && r.Events.Table.Folds():
			row.Standing = Superseded
		default:
			row.Standing = Raised
		}
		if row.Standing != Raised || !later.HasHandled {
			delete(spans, later.Key)
		}
	}
	deciding, err := r.findNewest(ctx, q, record.Scope{}, spans, (*projection.Event).Decides)
	if err != nil {
		return err
	}
	for key, event := range deciding {
		newer[key].Standing = Superseded
		if !event.Leads() && !event.Purged() {
			newer[key].Standing = Obscured
		}
	}
	maps.DeleteFunc(newer, func(_ string, row *ComparedRow) bool { return row.Standing != Raised })
	return r.raise(ctx, q, newer)
}

// raise gives the states of raised rows the versions of those rows. It compares a row again if a person has decided on
// its values in between.
func (r *Rows) raise(ctx context.Context, q db.Querier, raised map[string]*ComparedRow) error {
	versions := make(map[*projection.Event]int64, len(raised))
	for _, row := range raised {
		row.State = new(*row.State)
		row.AfterVersion = row.BeforeVersion
		versions[row.State] = *row.BeforeVersion
	}
	if err := r.Events.Raise(ctx, q, versions); err != nil {
		return err
	}
	var decided []*projection.Event
	for _, row := range raised {
		if isDecided, _ := row.State.StateDecided(); !row.State.Leads() {
			row.Standing = Obscured
		} else if isDecided {
			row.Differs = false
			decided = append(decided, row.State)
		}
	}
	again, err := r.Compare(ctx, q, decided)
	for _, row := range again {
		raised[row.OrderID].DiffRow = row.DiffRow
		raised[row.OrderID].Differs = row.Differs
	}
	return err
}

// WrongRaised returns the raised rows that differ from some states.
func (r *Rows) WrongRaised(ctx context.Context, q db.Querier, states []*projection.Event) ([]ComparedRow, error) {
	rows, err := r.Compare(ctx, q, states)
	if err == nil {
		err = r.Follow(ctx, q, rows, nil)
	}
	return slices.DeleteFunc(rows, func(row ComparedRow) bool { return row.Standing != Raised || !row.Differs }), err
}

// CarryStates lets events without a state stand for their keys' last states, where those are from before the scope and
// the rows differ from them. The consumer has written such a row for an event in scope, so a replay of that mends it.
func (r *Rows) CarryStates(ctx context.Context, q db.Querier, scope record.Scope, chunk []projection.Event) error {
	newest := map[string]*projection.Event{}
	if !slices.ContainsFunc(chunk, func(e projection.Event) bool { return e.Fate == projection.Stateless }) {
		return nil
	}
	for i := range chunk {
		event := &chunk[i]
		known := newest[event.Order]
		if event.Fate != projection.Passed && (known == nil || known.Version < event.Version) {
			newest[event.Order] = event
		}
	}
	maps.DeleteFunc(newest, func(_ string, event *projection.Event) bool { return event.Fate != projection.Stateless })
	versions, err := db.Pairs[string, int64](ctx, q, r.Events.Table.Versions, slices.Collect(maps.Keys(newest)))
	if err != nil {
		return err
	}
	spans := map[string]versionSpan{}
	for key, version := range versions {
		if version >= newest[key].Version {
			spans[key] = versionSpan{above: math.MinInt64, below: newest[key].Version}
		}
	}
	earlier, err := r.findNewest(ctx, q, record.Scope{}, spans, (*projection.Event).Decides)
	if err != nil {
		return err
	}
	maps.DeleteFunc(earlier, func(_ string, event *projection.Event) bool {
		return !event.Leads() || scopesql.Has(scope, event.Position, event.At, event.Type)
	})
	wrong, err := r.WrongRaised(ctx, q, slices.Collect(maps.Values(earlier)))
	for _, row := range wrong {
		newest[row.OrderID].Carry(earlier[row.OrderID])
	}
	return err
}
