package rotation

import (
	"context"
	"encoding/json"
	"slices"
	"time"

	"github.com/cespare/xxhash/v2"
	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/base/schedule"
	"reprise.dev/reprise/batch/judge/past"
	"reprise.dev/reprise/batch/record/lag"
)

// rowHistory is what earlier comparisons know of a row that differs now.
type rowHistory struct {
	// IsInOpenFinding says that an open verdict lists the row, and IsReportedAsItIs that it lists its present values.
	IsInOpenFinding, IsReportedAsItIs bool
	// WasPutOff says that a finding with the row's present values was acknowledged or tolerated.
	WasPutOff bool
	// WasChecked says that the check of a day has seen the key's newest event, and WasInLap that a whole lap has.
	WasChecked, WasInLap bool
	// HasNoCheck says that the schedule has gone past the day of that event without checking it.
	HasNoCheck bool
	// UnchangedFor is for how long the rotation has seen the row differ as it does now. It is nil if it has not.
	UnchangedFor *time.Duration
}

// rowFate is what a turn does with a row that differs.
type rowFate int

const (
	// The row is the business of the live consumer, of a coming check or of an open finding.
	leftToOthers rowFate = iota
	// A person has put the row off, or the check of its day is still to come. The status counts it.
	onlyCounted
	// The row has differed since before its first turn. It joins the finding at the end of the lap.
	awaitsEndOfLap
	hasGoneWrong
)

// fateOf decides about a row that differs.
//
// A table may have rows that were never right, because they are from before the present rules or their events were
// never meant to be processed. They make one finding when their lap ends, and not one in each night.
func fateOf(row past.DifferingRow, known rowHistory) rowFate {
	isUnchanged := known.UnchangedFor != nil
	mayGetItsEvent := row.IsAhead && (!isUnchanged || *known.UnchangedFor < lag.DefaultOfArchive)
	switch {
	case row.IsLagging, known.IsInOpenFinding, mayGetItsEvent:
		return leftToOthers
	case known.WasPutOff:
		return onlyCounted
	case known.WasChecked, known.WasInLap && (!isUnchanged || row.IsAhead):
		return hasGoneWrong
	case known.HasNoCheck:
		return awaitsEndOfLap
	}
	return onlyCounted
}

const (
	differingRowsSQL = `
		rows from (jsonb_to_recordset(@rows::jsonb) as (
			key text, position bigint, day timestamptz, measure bigint, state jsonb, version bigint, digest bigint,
			is_ahead boolean, has_failed boolean)
		) with ordinality differing`
	historySQL = `
		with findings as materialized (
			(select simulation.id, verdict.estado = 'aberta' as is_open, simulation.criado_em,
				coalesce(verdict.adiante, '{}') || coalesce(verdict.linhas_ignoradas, '{}') as versions
			from verificacao verdict join reprocessamento simulation on simulation.id = verdict.execucao_id
			where simulation.manipulador = @handler and simulation.id <> @except and verdict.removida_em is null
				and verdict.estado in ('aberta', 'reconhecida', 'em-ordem')
				and jsonb_path_exists(verdict.restante, '$ ? (@.Wrong > 0 || @.Absent > 0 || @.Unexplained > 0 || @.Ahead > 0
					|| @.Failures > 0)')
			order by is_open desc, verdict.numero desc limit 200)
			union all
			select simulation.id, false, simulation.criado_em, null
			from mudanca version join reprocessamento simulation on simulation.id = version.execucao_id
			where version.manipulador = @handler and version.estado = 'reconhecida')
		select coalesce(reported.is_open, false) as is_in_open_finding,
			coalesce(reported.is_open_as_it_is, false) as is_reported_as_it_is,
			coalesce(reported.was_put_off, false) as was_put_off,
			exists (
				select from verificacao verdict
				left join reprocessamento simulation
					on simulation.id = verdict.execucao_id and verdict.removida_em is null
				where verdict.agenda = any(@schedules) and verdict.dia = differing.day
					and verdict.julgada_em is not null and not verdict.restante ? 'Unfinished'
					and verdict.restante->'Lag' = '0'
					-- The handler and the positions of a simulation that was removed are unknown.
					and (simulation.id is null or (simulation.manipulador = @handler and simulation.tipos = '{}'
						and simulation.faixa @> differing.position))) as was_checked,
			(select min(dia) from verificacao where agenda = any(@schedules) and dia >= differing.day)
				> differing.day is true as has_no_check,
			(differing.position <= @covered::bigint) is true as was_in_lap,
			(select clock_timestamp() - desde from rodizio_linha
				where manipulador = @handler and chave = differing.key and resumo = differing.digest) as unchanged_for
		from` + differingRowsSQL + `
		cross join lateral (
			select bool_or(finding.is_open) as is_open, bool_or(finding.is_open and listed.is_same) as is_open_as_it_is,
				-- Whoever lifts an override takes back what was said of its row.
				bool_or(listed.is_same and not exists (
					select from excecao_valor kept join excecao decision on decision.numero = kept.excecao
					where kept.chave = differing.key and decision.suspensa_em > finding.criado_em)) as was_put_off
			from findings finding, lateral (
				select (antes, antes_estado) is not distinct from (differing.measure, differing.state) as is_same
				from reprocessamento_diff
				where execucao_id = finding.id and pedido_id = differing.key
					and (antes, antes_estado) is distinct from (depois, depois_estado)
					-- A finding from before the key's last event says nothing about the row that the event has left.
					and (@is_fold::boolean or (depois_versao < differing.version) is not true
						or (antes, antes_estado) is not distinct from (differing.measure, differing.state))
				union all
				select true from reprocessamento_falha
				where differing.has_failed and execucao_id = finding.id and pedido_id = differing.key
				union all
				select true where (finding.versions->>differing.key)::bigint = differing.version
				offset 0) listed) reported
		order by differing.ordinality`
	rememberSQL = `
		insert into rodizio_linha as known (manipulador, chave, resumo, volta, versao_adiante)
		select @handler, differing.key, differing.digest, @lap, case when differing.is_ahead then differing.version end
		from` + differingRowsSQL + `
		on conflict (manipulador, chave) do update set resumo = excluded.resumo, volta = excluded.volta,
			versao_adiante = excluded.versao_adiante,
			desde = case when known.resumo = excluded.resumo then known.desde else excluded.desde end`
)

// lacksEvent reports whether a row is missing, or has not reached its key's newest event.
func lacksEvent(row past.DifferingRow) bool {
	isBehind := row.BeforeVersion == nil || (*row.BeforeVersion != 0 && *row.BeforeVersion < *row.AfterVersion)
	return row.IsLagging || (isBehind && !row.HasFailed)
}

// digestOf is the same for all rows that lack an event. Such a row has not gone wrong by waiting longer, or by catching
// up in part, and a repair without effects must not take it past that event.
func digestOf(row past.DifferingRow) int64 {
	if lacksEvent(row) {
		return 0
	}
	stored, _ := json.Marshal([]any{row.Before, row.BeforeState, row.BeforeVersion}) // These came from the database.
	return int64(xxhash.Sum64(stored))
}

// encodeRows returns the argument of [differingRowsSQL].
func (t *nightTurn) encodeRows(rows []past.DifferingRow) any {
	encoded := make([]map[string]any, len(rows))
	for i, row := range rows {
		encoded[i] = map[string]any{
			"key": row.OrderID, "position": row.Position, "day": schedule.DayOf(row.At, t.Zone).Start(),
			"measure": row.Before, "state": row.BeforeState, "version": row.BeforeVersion,
			"digest": digestOf(row), "is_ahead": row.IsAhead, "has_failed": row.HasFailed,
		}
	}
	return db.JSON(encoded)
}

// readHistories returns the history of each row. It leaves one check out.
func (t *nightTurn) readHistories(ctx context.Context, rows []past.DifferingRow, except string) ([]rowHistory, error) {
	if len(rows) == 0 {
		return nil, nil
	}
	return db.Collect(ctx, t.tx, pgx.RowToStructByName[rowHistory], historySQL, pgx.StrictNamedArgs{
		"rows": t.encodeRows(rows), "handler": t.Handler, "schedules": t.Schedules, "covered": t.CoveredPosition,
		"except": except, "is_fold": t.comparer.Table.Folds(),
	})
}

// sortOut notes the rows that have gone wrong for the turn's check, and returns how many are only counted.
//
// It remembers no row of a finding. Such a row may be repaired, and then be spoiled in the same way before its next
// turn.
func (t *nightTurn) sortOut(ctx context.Context, rows []past.DifferingRow) (counted int64, err error) {
	histories, err := t.readHistories(ctx, rows, "")
	if err != nil {
		return 0, err
	}
	var remembered []past.DifferingRow
	for i, row := range rows {
		fate := fateOf(row, histories[i])
		if fate == hasGoneWrong {
			t.spoiled[row.OrderID] = row.Position
			continue
		}
		if fate == onlyCounted || fate == awaitsEndOfLap {
			counted++
		}
		if row.IsAhead || (!histories[i].IsInOpenFinding && !histories[i].WasPutOff) {
			remembered = append(remembered, row)
		}
	}
	if len(remembered) > 0 {
		_, err = t.tx.Exec(ctx, rememberSQL,
			pgx.StrictNamedArgs{"rows": t.encodeRows(remembered), "handler": t.Handler, "lap": t.Lap})
	}
	return counted, err
}

// awaitingKeysSQL returns the keys of the rows that this lap has remembered.
const awaitingKeysSQL = `
	select chave from rodizio_linha where manipulador = @handler and volta = @lap order by chave limit @most`

// takeAwaiting notes the rows that have awaited the end of the lap for the turn's check, and returns how many they are.
// Beyond the size of one check, the others wait for another lap.
func (t *nightTurn) takeAwaiting(ctx context.Context) (taken int64, err error) {
	const mostTaken = 100_000
	keys, err := db.Collect(ctx, t.tx, pgx.RowTo[string], awaitingKeysSQL,
		pgx.StrictNamedArgs{"handler": t.Handler, "lap": t.Lap, "most": mostTaken})
	if err != nil {
		return 0, err
	}
	for page := range slices.Chunk(keys, eventsAtOnce) {
		rows, _, err := t.comparer.CompareRows(ctx, page, t.Lag)
		if err != nil {
			return 0, err
		}
		histories, err := t.readHistories(ctx, rows, "")
		if err != nil {
			return 0, err
		}
		for i, row := range rows {
			if _, isNoted := t.spoiled[row.OrderID]; !isNoted && fateOf(row, histories[i]) >= awaitsEndOfLap {
				t.spoiled[row.OrderID] = row.Position
				taken++
			}
		}
	}
	return taken, nil
}
