// Package earlier finds the faults that are older than a deploy, and that nobody has decided about. An acceptance
// stores values as they stand, so it must not take a member that has such a fault. The package only reads, and has no
// states of its own.
//
// For example, Monday's check finds a wrong total, and Tuesday's deploy changes how totals are rounded. Accepting
// "total" would make Monday's wrong value the expected one. [Faults] returns that member with Monday's check, and the
// acceptance is refused until the row is mended, overridden or acknowledged.
package earlier

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/change"
	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/internal/accepted"
	"reprise.dev/reprise/batch/internal/past"
	"reprise.dev/reprise/batch/replay"
)

// Fault is a member with a wrong value.
type Fault struct {
	Kind, Name string
	// Where names the check or the earlier change that found the fault. If the current deploy's comparison found it,
	// Where is the start time of the affected day.
	Where string
	// OfFix says that the fault is in the open finding of an earlier deploy that fixed a bug. For example, Monday's
	// deploy fixes the total, and its finding lists the totals that the bug had made wrong. On Tuesday other code is
	// deployed before anybody has repaired those totals. The remedy is to go back to Monday's code, repair the totals,
	// and only then deploy further code.
	OfFix bool
	// LacksRow says that a row is missing or outdated, so an acceptance has no right value to store for it.
	LacksRow bool
}

// Touches reports whether the fault is in the given member, so that accepting the member would make a wrong value the
// expected one.
func (f Fault) Touches(m change.Member) bool {
	if f.Kind != m.Kind || f.Name == change.New || m.Name == change.New {
		return false
	}
	areValues := f.Name != change.Whole && m.Name != change.Whole
	return f.Name == m.Name || (areValues && (f.Name == change.Any || m.Name == change.Any))
}

const (
	openVerdictsSQL = `
		select simulation.id, simulation.politica as rules, verdict.restante as remaining,
			(verdict.sem_lista_em < @deployed_at) is true as unlisted
		from verificacao verdict join reprocessamento simulation on simulation.id = verdict.execucao_id
		where verdict.vigiada and verdict.estado = 'aberta' and simulation.manipulador = @handler
			-- The check ran before all deploys whose findings are still open, so none of them can have caused the
			-- check's faults.
			and simulation.planejado_em < @deployed_at`

	wrongColumnsSQL = `
		select distinct coalesce(member.key, '*')
		from reprocessamento_diff diff
		left join jsonb_each(case when jsonb_typeof(diff.depois_estado) = 'object' then diff.depois_estado end) member on true
		where diff.execucao_id = @check and diff.antes_versao = diff.depois_versao
			-- A state that is a single integer is stored without the names of columns.
			and case when member.key is null then diff.antes <> diff.depois
				else diff.antes_estado->member.key <> member.value end
			-- A key that a person has overridden since the check is no fault any more.
			and not exists (
				select from excecao_valor kept join excecao decision on decision.numero = kept.excecao
				where kept.chave = diff.pedido_id and kept.versao >= diff.antes_versao
					and decision.manipulador = @handler
					and decision.mudanca is null and decision.suspensa_em is null
					and decision.vigente_em > (select planejado_em from reprocessamento where id = @check))`

	otherValuesSQL = `
		select chave as key, enviado as told, enviaria as expected from reprocessamento_divergencia
		where execucao_id = $1 limit 100000`

	findingOfFixSQL = `
		select 'change-' || numero, restante from mudanca
		where manipulador = @handler and vista_em >= @deployed_at and numero < @change
			-- A version with an open finding is normally in doubt, unless it gives the same results as a trusted
			-- version. In that case the code is taken to be right, and the ledger or the state to be wrong. So a
			-- version that has an open finding and is not in doubt counts as a bug fix.
			and estado = 'aberta' and not duvidosa
		order by numero desc limit 1`

	// earlierDifferencesSQL reads the differences that the deploy's own comparison has found in members which the
	// deploy did not change.
	earlierDifferencesSQL = `
		select to_char(day.dia at time zone 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS"Z"'), day.resultado->'Earlier'
		from mudanca_dia day
		where day.mudanca = @change and day.resultado->'Earlier' ? 'Members'
			-- The day has more such differences than a person has acknowledged in the findings of earlier deploys.
			and coalesce((day.resultado->>'Waived')::bigint, 0) < (
				select sum(counted.value::bigint) from jsonb_each(day.resultado->'Earlier') counted
				where jsonb_typeof(counted.value) = 'number')
			-- Nobody has acknowledged the day's latest check either.
			and (select verdict.estado from verificacao verdict
				join reprocessamento simulation
					on simulation.id = verdict.execucao_id and simulation.manipulador = @handler
				where verdict.dia = day.dia order by verdict.numero desc limit 1) is distinct from 'reconhecida'`

	// lacksRowSQL finds the open verdicts with a row that is missing or outdated for another reason than the deploy.
	lacksRowSQL = `
		select verdict.execucao_id
		from verificacao verdict
		join reprocessamento simulation on simulation.id = verdict.execucao_id and simulation.manipulador = @handler
		left join mudanca_dia day on day.mudanca = @change and day.dia = verdict.dia
		where verdict.vigiada and verdict.estado = 'aberta'
			-- Either the deploy's comparison has found a row that was already missing or outdated before the deploy.
			and ((day.resultado#>>'{Earlier,Absent}')::bigint > 0
				-- Or the day has missing rows, while the deploy's finding includes no missing row. The deploy then
				-- cannot be the reason why those rows are missing.
				or (@deploy_lacks_none
					and greatest((day.resultado#>>'{Presence,Absent}')::bigint, (verdict.restante->>'Absent')::bigint) > 0))
		order by verdict.numero`
)

// Faults returns the members in which results were wrong before a change.
func Faults(ctx context.Context, q db.Querier, c change.Change) ([]Fault, error) {
	faults, err := readFaults(ctx, q, c)
	if err != nil {
		return nil, fmt.Errorf("faults from before %s: %w", c.Name(), err)
	}
	return faults, nil
}

func readFaults(ctx context.Context, q db.Querier, c change.Change) ([]Fault, error) {
	lineage, err := past.ReadLineage(ctx, q, c.Handler, c.Number)
	if err != nil {
		return nil, err
	}
	unsettledSince := lineage.UnsettledSince(c.SeenAt)
	checked, err := readVerdictFaults(ctx, q, c.Handler, unsettledSince)
	if err != nil {
		return nil, err
	}
	met, err := readTalliedFaults(ctx, q, earlierDifferencesSQL, pgx.StrictNamedArgs{"change": c.Number, "handler": c.Handler})
	if err != nil {
		return nil, err
	}
	lacking, err := db.Collect(ctx, q, func(row pgx.CollectableRow) (Fault, error) {
		fault := Fault{Name: change.Any, LacksRow: true}
		err := row.Scan(&fault.Where)
		return fault, err
	}, lacksRowSQL, pgx.StrictNamedArgs{
		"change": c.Number, "handler": c.Handler, "deploy_lacks_none": c.Differences.Absent == 0,
	})
	if err != nil {
		return nil, err
	}
	fixed, err := readTalliedFaults(ctx, q, findingOfFixSQL,
		pgx.StrictNamedArgs{"handler": c.Handler, "deployed_at": unsettledSince, "change": c.Number})
	for i := range fixed {
		fixed[i].OfFix = true
	}
	return slices.Concat(checked, met, lacking, fixed), err
}

// readTalliedFaults runs a query and returns a fault for each differing member that it lists. Each row of the query
// must have a value for [Fault.Where], followed by a [change.Tally] with the members.
func readTalliedFaults(ctx context.Context, q db.Querier, sql string, args ...any) (faults []Fault, err error) {
	type placedTally struct {
		Where string
		Tally change.Tally
	}
	tallies, err := db.Collect(ctx, q, pgx.RowToStructByPos[placedTally], sql, args...)
	for _, placed := range tallies {
		for _, m := range placed.Tally.Members {
			faults = append(faults, Fault{Kind: m.Kind, Name: m.Name, Where: placed.Where})
		}
	}
	return faults, err
}

type openVerdict struct {
	ID        string
	Rules     map[string]replay.Rule
	Remaining replay.Findings
	// Unlisted says that the check found wrong values before the deploy, but cannot tell which members they are in. The
	// values were written after the check's simulation ran, so the simulation does not list them.
	Unlisted bool
}

// unknownMembers handles a check that found wrong values but cannot say in which members. It returns faults with the
// wildcard name [change.Any], so that every member counts as wrong. There is one such fault for the state if rows are
// wrong, and one for each kind if effects are wrong.
func (v openVerdict) unknownMembers() (faults []Fault) {
	if v.Unlisted && v.Remaining.Wrong > 0 {
		faults = append(faults, Fault{Name: change.Any, Where: v.ID})
	}
	for kind := range v.Rules {
		if v.Unlisted && v.Remaining.OtherValue > 0 {
			faults = append(faults, Fault{Kind: replay.StoredKind(v.Rules, kind), Name: change.Any, Where: v.ID})
		}
	}
	return faults
}

func readVerdictFaults(ctx context.Context, q db.Querier, handler string,
	before time.Time,
) (faults []Fault, err error) {
	verdicts, err := db.Collect(ctx, q, pgx.RowToStructByName[openVerdict], openVerdictsSQL,
		pgx.StrictNamedArgs{"handler": handler, "deployed_at": before})
	if err != nil {
		return nil, err
	}
	for _, v := range verdicts {
		columns, err := v.wrongColumns(ctx, q, handler)
		if err != nil {
			return nil, err
		}
		members, err := v.wrongMembers(ctx, q)
		if err != nil {
			return nil, err
		}
		faults = slices.Concat(faults, columns, members, v.unknownMembers())
	}
	return faults, nil
}

func (v openVerdict) wrongColumns(ctx context.Context, q db.Querier, handler string) ([]Fault, error) {
	if v.Remaining.Wrong == 0 {
		return nil, nil
	}
	return db.Collect(ctx, q, func(row pgx.CollectableRow) (Fault, error) {
		fault := Fault{Where: v.ID}
		err := row.Scan(&fault.Name)
		return fault, err
	}, wrongColumnsSQL, pgx.StrictNamedArgs{"check": v.ID, "handler": handler})
}

func (v openVerdict) wrongMembers(ctx context.Context, q db.Querier) (faults []Fault, err error) {
	if v.Remaining.OtherValue+v.Remaining.Unwanted == 0 {
		return nil, nil
	}
	type otherValue struct {
		Key            string
		Told, Expected []byte
	}
	list, err := db.Collect(ctx, q, pgx.RowToStructByName[otherValue], otherValuesSQL, v.ID)
	seen := map[Fault]bool{}
	for _, d := range list {
		kind, _, _ := strings.Cut(d.Key[strings.LastIndexByte(d.Key, ':')+1:], "~")
		for _, difference := range accepted.OfContents(d.Told, json.RawMessage(d.Expected)) {
			fault := Fault{Kind: replay.StoredKind(v.Rules, kind), Name: difference.Member, Where: v.ID}
			if !seen[fault] {
				seen[fault] = true
				faults = append(faults, fault)
			}
		}
	}
	return faults, err
}
