package teamrows

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"reflect"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/handler/state"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/change"
)

// Some consumers raise a row's version for every event, also for one that gives no state. Without a fold, such a row is
// normally not compared: the application may have changed it for that event, in a way that the handler does not know.
//
// That doubt does not apply to a value that was wrong before. For example, a check finds a fee of 99 at version 1,
// where 500 is right. A note on the order raises the row to version 2, and the fee is still 99. The row is then a
// raised row. Its fee is compared with the state of version 1, and its other columns are taken as they are.

// RaisedRow is a row that has kept a wrong value while events without a state have raised its version.
type RaisedRow struct {
	// State is the expected state of the row. It has the row's version, and the position of the event that gave it.
	State *projection.Event
	// StateVersion is the version of that event.
	StateVersion int64
	// IsRepairable says that the archive has the event of the row's version, and that the handler has processed each
	// later event. Otherwise such an event may yet give a state.
	IsRepairable bool

	// image has the row's values, from which State was made.
	image map[string]json.RawMessage
}

// ComparedVersionSQL is the version of the state with which a simulation has compared the row "diff". It is below the
// row's own version if the simulation shows a raised row.
const ComparedVersionSQL = `
	(case when (diff.antes_esperado->'Version')::bigint < diff.antes_versao
		then (diff.antes_esperado->'Version')::bigint else diff.depois_versao end)`

// movedRowsSQL finds the wrong rows of some simulations that have a later version now than the state with which they
// were compared. The template's value is the handler's state table.
var movedRowsSQL = state.ParseSQL(`
	select diff.pedido_id as key, `+ComparedVersionSQL+` as state_version, stored.{{.Version}} as stored_version,
		present.image, kept.columns as kept_columns,
		exists (select from evento_arquivado where pedido_id = diff.pedido_id and versao = stored.{{.Version}} offset 0)
			as is_archived,
		untaken.has_other_type, untaken.has_lost_type
	from reprocessamento_diff diff
	cross join lateral (select * from {{.Name}} stored where {{.MatchEvent "stored" "diff.pedido_id"}} offset 0) stored
	cross join lateral (select {{.ImageStored "stored"}} as image) present
	cross join lateral (select array(
		{{- if .Integer}}
		select @any_column::text where {{.Stored "stored"}} = diff.antes
		{{- else}}
		select shown.key from jsonb_each(diff.antes_estado) shown
		where shown.value is distinct from diff.depois_estado->shown.key and shown.value = present.image->shown.key
		{{- end}}) as columns) kept
	cross join lateral (
		select bool_or(not was_taken) is true as has_other_type, bool_or(was_taken) is true as has_lost_type
		from (
			select tipo = any(array(select distinct unnest(tipos) from mudanca where manipulador = @handler))
				as was_taken
			from evento_arquivado
			where pedido_id = diff.pedido_id and versao > `+ComparedVersionSQL+` and versao <= stored.{{.Version}}
				and tipo <> all(@types::text[]) offset 0) later) untaken
	where diff.execucao_id = any(@simulations::text[])
		and (@keys::text[] is null or diff.pedido_id = any(@keys::text[]))
		and (diff.antes, diff.antes_estado) is distinct from (diff.depois, diff.depois_estado)
		and stored.{{.Version}} > `+ComparedVersionSQL+`
		-- The row has kept a wrong value, or its wrong values have changed into others that are not the expected ones.
		and (kept.columns <> '{}' or (@with_changed::boolean and stored.{{.Version}} > diff.depois_versao and
		{{- if .Integer}} {{.Stored "stored"}} <> diff.depois
		{{- else}} exists (
			select from jsonb_each(diff.antes_estado) shown
			where shown.value <> diff.depois_estado->shown.key
				and present.image->shown.key <> diff.depois_estado->shown.key)
		{{- end}}))
	order by state_version`, nil)

// movedRow is a raised row if it has kept a wrong value, and none of its later events gives a state.
type movedRow struct {
	Key                         string
	StateVersion, StoredVersion int64
	Image                       map[string]json.RawMessage
	KeptColumns                 []string
	IsArchived                  bool
	// HasOtherType says that the handler has never taken the type of a later event. The application may then have set
	// the very value that was wrong before, as when a refund zeroes a fee that a bug had left at zero.
	HasOtherType bool
	// HasLostType says that only earlier code took such a type. Its name may be misspelt now, which mends no row.
	HasLostType bool
}

// movedRowsQuery selects moved rows. Nil keys stand for all keys.
type movedRowsQuery struct {
	simulations, keys []string
	// withChanged asks also for the rows that have kept none of their wrong values.
	withChanged bool
}

func (r *Rows) readMovedRows(ctx context.Context, q db.Querier, wanted movedRowsQuery) (map[string]movedRow, error) {
	hasNoKeys := wanted.keys != nil && len(wanted.keys) == 0
	if len(wanted.simulations) == 0 || hasNoKeys || r.Events.Table.Folds() {
		return nil, nil
	}
	shown, err := db.Collect(ctx, q, pgx.RowToStructByName[movedRow], movedRowsSQL(r.Events.Table), pgx.NamedArgs{
		"simulations": wanted.simulations, "keys": wanted.keys, "with_changed": wanted.withChanged,
		"any_column": change.Any, "types": r.Events.Types, "handler": r.Events.Handler.Name(),
	})
	if err != nil {
		return nil, fmt.Errorf("wrong rows that have moved on: %w", err)
	}
	// Several simulations may show a row. Those with its newest state count, and they come last.
	moved := map[string]movedRow{}
	for _, row := range shown {
		if earlier := moved[row.Key]; earlier.StateVersion == row.StateVersion {
			row.KeptColumns = append(row.KeptColumns, earlier.KeptColumns...)
		}
		moved[row.Key] = row
	}
	return moved, nil
}

// MayBeRaised reports whether [Rows.Raised] may find a row. Unlike that method, it does not call the handler.
func (r *Rows) MayBeRaised(ctx context.Context, q db.Querier, simulations, keys []string) (bool, error) {
	moved, err := r.readMovedRows(ctx, q, movedRowsQuery{simulations: simulations, keys: keys})
	return len(moved) > 0, err
}

// Raised returns the raised rows among those that some simulations have found wrong. Nil keys stand for all keys.
func (r *Rows) Raised(ctx context.Context, q db.Querier, simulations, keys []string) (map[string]RaisedRow, error) {
	found, err := r.findRaised(ctx, q, movedRowsQuery{simulations: simulations, keys: keys})
	return found.raised, err
}

// LockRaised locks some rows that [Rows.Raised] has returned, without waiting and without calling the handler. It
// returns the keys of the rows that are in use, or that have other values by now.
func (r *Rows) LockRaised(ctx context.Context, tx pgx.Tx, simulations []string, raised map[string]RaisedRow,
) (unwritable []string, err error) {
	keys := slices.AppendSeq([]string{}, maps.Keys(raised))
	inUse, err := db.Collect(ctx, tx, pgx.RowTo[string], r.Events.Table.Claim, keys)
	if err != nil {
		return nil, fmt.Errorf("lock raised rows: %w", err)
	}
	locked, err := r.readMovedRows(ctx, tx, movedRowsQuery{simulations: simulations, keys: keys})
	for _, key := range inUse {
		delete(locked, key)
	}
	isUnchanged := func(key string) bool { return reflect.DeepEqual(locked[key].Image, raised[key].image) }
	return slices.DeleteFunc(keys, isUnchanged), err
}

// StillWrong returns the keys of a simulation's wrong rows that later events have not mended. It also counts the wrong
// rows that cannot be compared any more, because later events without a state may have changed them.
func (r *Rows) StillWrong(ctx context.Context, q db.Querier, simulation string) (
	keys []string, changed int64, err error,
) {
	found, err := r.findRaised(ctx, q, movedRowsQuery{simulations: []string{simulation}, withChanged: true})
	return slices.AppendSeq(found.uncomputed, maps.Keys(found.raised)), found.changed, err
}

// judgedRows says what has become of moved rows. It leaves out a row to which a later event has given another state.
type judgedRows struct {
	raised map[string]RaisedRow
	// uncomputed has the keys of rows that have kept a wrong value, and for which the present code gives no state at
	// all. A deploy that breaks or loses their events has not mended them.
	uncomputed []string
	changed    int64
}

func (r *Rows) findRaised(ctx context.Context, q db.Querier, wanted movedRowsQuery) (judgedRows, error) {
	moved, err := r.readMovedRows(ctx, q, wanted)
	if err != nil {
		return judgedRows{}, err
	}
	found := judgedRows{raised: map[string]RaisedRow{}}
	for keys := range slices.Chunk(slices.Collect(maps.Keys(moved)), foldedAtOnce) {
		states, hasFailure, err := r.lastStates(ctx, q, moved, keys)
		if err != nil {
			return judgedRows{}, err
		}
		versions := map[*projection.Event]int64{}
		for _, key := range keys {
			row := moved[key]
			switch state := states[key]; {
			case state == nil && len(row.KeptColumns) > 0:
				found.uncomputed = append(found.uncomputed, key)
			case state != nil && state.Version == row.StateVersion:
				versions[state] = row.StoredVersion
			}
		}
		if err := r.Events.Raise(ctx, q, versions); err != nil {
			return judgedRows{}, err
		}
		for state := range versions {
			row := moved[state.Order]
			if r.keepOtherColumns(state, row) {
				isRepairable := row.IsArchived && !row.HasLostType && !hasFailure[row.Key]
				found.raised[row.Key] = RaisedRow{state, row.StateVersion, isRepairable, row.Image}
			} else if row.IsArchived {
				found.changed++
			}
		}
	}
	return found, nil
}

// lastStates returns the newest state of each of some moved rows, from the version with which the row was compared up
// to its present one. hasFailure says, by key, that the handler fails on an event after that state.
func (r *Rows) lastStates(ctx context.Context, q db.Querier, moved map[string]movedRow, keys []string) (
	states map[string]*projection.Event, hasFailure map[string]bool, err error,
) {
	spans := map[string]versionSpan{}
	for _, key := range keys {
		spans[key] = versionSpan{above: moved[key].StateVersion - 1, below: moved[key].StoredVersion + 1}
	}
	hasFailure = map[string]bool{}
	// A purged event may have given a state, and nobody can find out. A failed event is passed over, so that the row
	// counts until a fix of the handler shows what that event gives.
	mayGiveState := func(event *projection.Event) bool {
		if event.Fate == projection.Poison && !event.Purged() {
			hasFailure[event.Order] = true
			return false
		}
		return event.Leads() || event.Fate == projection.Poison
	}
	states, err = r.findNewest(ctx, q, record.Scope{}, spans, math.MaxInt, mayGiveState)
	return states, hasFailure, err
}

// keepOtherColumns gives a state the row's own values, except in the columns that have kept a wrong value. It reports
// whether the state can then be compared with the row. A row is deleted only if none of its values has changed.
func (r *Rows) keepOtherColumns(state *projection.Event, row movedRow) (isComparable bool) {
	others := maps.Clone(row.Image)
	maps.DeleteFunc(others, func(column string, _ json.RawMessage) bool {
		return slices.Contains(row.KeptColumns, column) || slices.Contains(row.KeptColumns, change.Any)
	})
	switch {
	case len(row.KeptColumns) == 0 || row.HasOtherType || !state.Leads():
		return false
	case state.Delete:
		return len(others) == 0
	}
	object, err := json.Marshal(others)
	if err == nil {
		state.Value, state.Values, err = r.Events.Table.Overlay(state.Value, state.Values, object)
	}
	return err == nil
}

// CompareRaised returns those raised rows that differ from their expected states, sorted by key.
func (r *Rows) CompareRaised(ctx context.Context, q db.Querier, raised map[string]RaisedRow) ([]record.DiffRow, error) {
	if len(raised) == 0 {
		return nil, nil
	}
	states := map[string]*projection.Event{}
	for key, row := range raised {
		states[key] = row.State
	}
	return r.compareWith(ctx, q, states)
}
