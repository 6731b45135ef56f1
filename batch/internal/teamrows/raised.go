package teamrows

import (
	"context"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"text/template"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/projection"
	"reprise.dev/reprise/batch/replay"
)

// Some consumers raise a row's version for every event, also for one that gives no state. Without a fold, such a row is
// normally not compared: the application may have changed it for that event, in a way that the handler does not know.
//
// That doubt does not apply to a value that was wrong before. For example, a check finds a fee of 99 at version 1, where
// 500 is right. A note on the order raises the row to version 2, and the fee is still 99. The row is then a raised row,
// and is compared at version 2 with the state of version 1.

// RaisedRow is a row that has kept a wrong value while events without a state have raised its version.
type RaisedRow struct {
	// State is the expected state of the row. It has the row's version, and the position of the event that gave it.
	State *projection.Event
	// StateVersion is the version of that event.
	StateVersion int64
	// IsAsShown says that a simulation shows the row with exactly the values that it has now.
	IsAsShown bool
	// IsArchived says that the archive has the event of the row's version. Otherwise that event may yet give a state.
	IsArchived bool
}

// suspectsSQL finds the rows that have a later version than the state with which a simulation compared them, and still
// have a value that it found wrong. The template's value is the handler's state table.
var suspectsSQL = template.Must(template.New("suspects").Parse(`
	select diff.pedido_id as key, max(compared.version) as state_version, stored.{{.Version}} as stored_version,
		bool_or({{if .Integer}}true{{else}}{{.ImageStored "stored"}} = diff.antes_estado{{end}}) as is_as_shown,
		exists (select from evento_arquivado where pedido_id = diff.pedido_id and versao = stored.{{.Version}} offset 0)
			as is_archived
	from reprocessamento_diff diff
	-- The simulation may have shown the row as a raised row already.
	cross join lateral (select case when (diff.antes_esperado->'Version')::bigint < diff.antes_versao
		then (diff.antes_esperado->'Version')::bigint else diff.depois_versao end as version) compared
	cross join lateral (select * from {{.Name}} stored where {{.MatchEvent "stored" "diff.pedido_id"}} offset 0) stored
	where diff.execucao_id = any(@simulations::text[]) and (@keys::text[] is null or diff.pedido_id = any(@keys::text[]))
		and (diff.antes, diff.antes_estado) is distinct from (diff.depois, diff.depois_estado)
		and stored.{{.Version}} > compared.version and
		{{- if .Integer}} {{.Stored "stored"}} = diff.antes
		{{- else}} exists (
			select from jsonb_each(diff.antes_estado) shown
			where shown.value is distinct from diff.depois_estado->shown.key
				and shown.value = {{.ImageStored "stored"}}->shown.key)
		{{- end}}
	group by diff.pedido_id, stored.{{.Version}}`))

// suspectRow is a raised row, unless one of its later events gives a state.
type suspectRow struct {
	Key                         string
	StateVersion, StoredVersion int64
	IsAsShown, IsArchived       bool
}

func (r *Rows) readSuspects(ctx context.Context, q db.Querier, simulations, keys []string) ([]suspectRow, error) {
	hasNoKeys := keys != nil && len(keys) == 0
	if len(simulations) == 0 || hasNoKeys || r.Events.Table.Folds() {
		return nil, nil
	}
	var sql strings.Builder
	if err := suspectsSQL.Execute(&sql, r.Events.Table); err != nil {
		return nil, err
	}
	suspects, err := db.Collect(ctx, q, pgx.RowToStructByName[suspectRow], sql.String(),
		pgx.NamedArgs{"simulations": simulations, "keys": keys})
	if err != nil {
		return nil, fmt.Errorf("wrong rows that have moved on: %w", err)
	}
	return suspects, nil
}

// MayBeRaised reports whether [Rows.Raised] may find a row. Unlike that method, it does not call the handler.
func (r *Rows) MayBeRaised(ctx context.Context, q db.Querier, simulations, keys []string) (bool, error) {
	suspects, err := r.readSuspects(ctx, q, simulations, keys)
	return len(suspects) > 0, err
}

// Raised returns the raised rows among those that some simulations have found wrong. Nil keys stand for all keys.
func (r *Rows) Raised(ctx context.Context, q db.Querier, simulations, keys []string) (map[string]RaisedRow, error) {
	suspects, err := r.readSuspects(ctx, q, simulations, keys)
	if err != nil {
		return nil, err
	}
	// An event on which the handler fails, or whose payload is purged, may have given a state.
	mayGiveState := func(e *projection.Event) bool { return e.Leads() || e.Fate == projection.Poison }
	raised := map[string]RaisedRow{}
	for page := range slices.Chunk(suspects, foldedAtOnce) {
		spans := map[string]versionSpan{}
		for _, row := range page {
			spans[row.Key] = versionSpan{above: row.StateVersion - 1, below: row.StoredVersion + 1}
		}
		newest, err := r.findNewest(ctx, q, replay.Scope{}, spans, math.MaxInt, mayGiveState)
		if err != nil {
			return nil, err
		}
		versions := map[*projection.Event]int64{}
		for _, row := range page {
			state := newest[row.Key]
			if state != nil && state.Version == row.StateVersion {
				versions[state] = row.StoredVersion
				raised[row.Key] = RaisedRow{state, row.StateVersion, row.IsAsShown, row.IsArchived}
			}
		}
		if err := r.Events.Raise(ctx, q, versions); err != nil {
			return nil, err
		}
	}
	maps.DeleteFunc(raised, func(_ string, row RaisedRow) bool { return !row.State.Leads() })
	return raised, nil
}

// CompareRaised returns those raised rows that differ from their expected states, sorted by key.
func (r *Rows) CompareRaised(ctx context.Context, q db.Querier, raised map[string]RaisedRow) ([]replay.DiffRow, error) {
	if len(raised) == 0 {
		return nil, nil
	}
	states := map[string]*projection.Event{}
	for key, row := range raised {
		states[key] = row.State
	}
	return r.compareWith(ctx, q, states)
}

// Finding is the simulation of an open finding that shows wrong rows.
type Finding struct {
	Simulation string
	// First and Last are the lowest and the highest position of its events.
	First, Last int64
}

// Findings are the evidence from which [Rows.Raised] knows that a value was wrong before its row was raised.
type Findings []Finding

const openFindingsSQL = `
	select simulation.id as simulation, lower(simulation.faixa) as first, upper(simulation.faixa) - 1 as last
	from (select execucao_id from verificacao where vigiada and estado = 'aberta'
		union
		select execucao_id from mudanca where manipulador = @handler and estado = 'aberta') finding
	cross join lateral (select * from reprocessamento where id = finding.execucao_id limit 1) simulation
	where simulation.manipulador = @handler and (simulation.resumo->>'Changed')::bigint > 0`

// OpenFindings reads the findings of a handler's checks and deploys.
func OpenFindings(ctx context.Context, q db.Querier, handler string) (Findings, error) {
	findings, err := db.Collect(ctx, q, pgx.RowToStructByName[Finding], openFindingsSQL,
		pgx.StrictNamedArgs{"handler": handler})
	if err != nil {
		return nil, fmt.Errorf("open findings of %s: %w", handler, err)
	}
	return findings, nil
}

// Between returns the simulations that may have events between two positions, both included.
func (f Findings) Between(first, last int64) (simulations []string) {
	for _, finding := range f {
		if finding.First <= last && finding.Last >= first {
			simulations = append(simulations, finding.Simulation)
		}
	}
	return simulations
}
