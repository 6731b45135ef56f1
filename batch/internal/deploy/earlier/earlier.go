// Package earlier finds faults that existed before a deploy and still need a person's decision. An acceptance declares
// a member's current values right, so a member with such a fault must not be accepted. The package only reads, and
// stores nothing of its own.
//
// For example, Monday's check finds a wrong total, and Tuesday's deploy changes how totals are rounded. Accepting
// "total" would make Monday's wrong value the expected one. [Faults] therefore returns "total" together with Monday's
// check. The acceptance is refused until the row is repaired, overridden or acknowledged.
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
	"reprise.dev/reprise/batch/internal/check"
	"reprise.dev/reprise/batch/internal/past"
	"reprise.dev/reprise/batch/replay"
)

// Fault describes a member that already had a wrong value before the deploy.
type Fault struct {
	Kind, Name string
	// Where names the check or the earlier change that found the fault. If only the current deploy's comparison has
	// found it, Where is the start time of the affected day.
	Where string
	// OfFix says that the fault was found when an earlier deploy fixed a bug. That deploy's finding is still open.
	//
	// For example, Monday's deploy fixes how totals are computed, and its finding lists the wrong totals. On Tuesday
	// other code is deployed before anybody has repaired them. The remedy is to go back to Monday's code, repair the
	// totals, and only then deploy Tuesday's code.
	OfFix bool
	// LacksRow says that a state row is missing or outdated. An acceptance stores rows as they stand, so it cannot get
	// the right values for this row.
	LacksRow bool
}

// Touches reports whether the fault is in the given member. If so, accepting that member would make a wrong value count
// as right.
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
			-- The check ran before the oldest deploy with an open finding. So the check's faults cannot come from that
			-- deploy or a later one.
			and simulation.planejado_em < @deployed_at`

	wrongColumnsSQL = `
		select distinct coalesce(member.key, '*')
		from reprocessamento_diff diff
		-- A row that was behind was compared at its due version, and unless it lagged, with its last event too.
		cross join lateral (
			select diff.antes_esperado->'State' as state, (diff.antes_esperado->'Measure')::bigint as measure
			where diff.antes_esperado is not null
			union all
			select diff.depois_estado, diff.depois where diff.antes_esperado->'Lagged' is distinct from 'true') expected
		left join jsonb_each(case when jsonb_typeof(expected.state) = 'object' then expected.state end) member on true
		where diff.execucao_id = @check and ((diff.antes_versao = diff.depois_versao or diff.antes_esperado is not null)
				-- The verdict counts this row of a fold, so it is not just behind by its consumer's lag.
				or diff.pedido_id in (
					select (select pedido_id from evento_arquivado where posicao = counted.posicao limit 1)
					from verificacao verdict, unnest(verdict.linhas_contadas) counted(posicao)
					where verdict.execucao_id = @check and verdict.removida_em is null))
			-- If the state is a single integer, it has no column names and member.key is null. Compare the integers
			-- directly in that case.
			and case when member.key is null then diff.antes <> expected.measure
				else diff.antes_estado->member.key <> member.value end
			-- If a person has overridden the row since the check, its difference no longer counts as a fault.
			and not exists (
				select from excecao_valor kept join excecao decision on decision.numero = kept.excecao
				where kept.chave = diff.pedido_id and kept.versao >= diff.antes_versao
					and decision.manipulador = @handler
					and decision.mudanca is null and decision.suspensa_em is null
					and decision.vigente_em > (select planejado_em from reprocessamento where id = @check))`

	// otherValuesSQL reads the effects that a check found with other values. Each comes with the members that were
	// accepted after it was told.
	otherValuesSQL = `
		select chave as key, enviado as told, enviaria as expected, (
			select jsonb_agg(decision.membros) from excecao decision
			where decision.manipulador = @handler and decision.mudanca is not null and decision.suspensa_em is null
				and decision.vigente_em >= (
					select primeira_tentativa_em from efeito_aplicado where chave = listed.chave limit 1)) as accepted
		from reprocessamento_divergencia listed
		where execucao_id = @check and not exists (
			select from evento_arquivado where id = substring(listed.chave from '^(.*):') and ` + check.IsErasedSQL + `
			offset 0)
		limit 100000`

	findingOfFixSQL = `
		select 'change-' || numero, restante, 0 as waived from mudanca
		where manipulador = @handler and vista_em >= @deployed_at and numero < @change
			-- This condition recognizes a bug fix. An open finding normally puts a version in doubt. But if the version
			-- gives the same results as a trusted one, its code is taken to be right. The finding then means that the
			-- ledger or the state is wrong.
			and estado = 'aberta' and not duvidosa
		order by numero desc limit 1`

	// earlierDifferencesSQL reads the differences that are older than the deploy. The deploy's comparison found them,
	// but the deploy did not change the affected members.
	earlierDifferencesSQL = `
		select case when latest.estado = 'aberta' then latest.execucao_id
				else to_char(day.dia at time zone 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS"Z"') end,
			day.resultado->'Earlier', coalesce((day.resultado->>'Waived')::bigint, 0) as waived
		from mudanca_dia day left join lateral (
			select verdict.execucao_id, verdict.estado from verificacao verdict
			join reprocessamento simulation on simulation.id = verdict.execucao_id and simulation.manipulador = @handler
			where verdict.dia = day.dia order by verdict.numero desc limit 1) latest on true
		where day.mudanca = @change and day.resultado->'Earlier' ? 'Members'
			-- Nobody has acknowledged the day's latest check.
			and latest.estado is distinct from 'reconhecida'`

	// lacksRowSQL finds the open verdicts that have a missing or outdated row. It ignores faults that the deploy
	// caused.
	lacksRowSQL = `
		select verdict.execucao_id
		from verificacao verdict
		join reprocessamento simulation on simulation.id = verdict.execucao_id and simulation.manipulador = @handler
		left join mudanca_dia day on day.mudanca = @change and day.dia = verdict.dia
		where verdict.vigiada and verdict.estado = 'aberta'
			-- There are two cases. In the first, the deploy's comparison shows that a row was already missing or
			-- outdated before the deploy.
			and ((day.resultado#>>'{Earlier,Absent}')::bigint > 0
				-- Or the day has missing rows that the deploy cannot have caused, because the deploy's finding counts
				-- zero missing rows.
				or (@deploy_lacks_none
					and greatest((day.resultado#>>'{Presence,Absent}')::bigint, (verdict.restante->>'Absent')::bigint) > 0))
		order by verdict.numero`
)

// Faults returns the members that already had wrong values before the given change.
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
	return slices.Concat(lacking, checked, met, fixed), err
}

// readTalliedFaults reads faults with the given SQL. The SQL must select three columns: a value for [Fault.Where], a
// [change.Tally], and the number of its differences that people have acknowledged. Each member in a tally becomes one
// fault, unless all of the tally's differences are acknowledged.
func readTalliedFaults(ctx context.Context, q db.Querier, sql string, args ...any) (faults []Fault, err error) {
	type placedTally struct {
		Where  string
		Tally  change.Tally
		Waived int64
	}
	tallies, err := db.Collect(ctx, q, pgx.RowToStructByPos[placedTally], sql, args...)
	for _, placed := range tallies {
		if placed.Tally.Count() <= placed.Waived {
			continue
		}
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
		members, err := v.wrongMembers(ctx, q, handler)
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

func (v openVerdict) wrongMembers(ctx context.Context, q db.Querier, handler string) (faults []Fault, err error) {
	if v.Remaining.OtherValue+v.Remaining.Unwanted == 0 {
		return nil, nil
	}
	type otherValue struct {
		Key            string
		Told, Expected []byte
		Accepted       []accepted.Members
	}
	list, err := db.Collect(ctx, q, pgx.RowToStructByName[otherValue], otherValuesSQL,
		pgx.StrictNamedArgs{"check": v.ID, "handler": handler})
	seen := map[Fault]bool{}
	for _, d := range list {
		kind, _, _ := strings.Cut(d.Key[strings.LastIndexByte(d.Key, ':')+1:], "~")
		for _, difference := range accepted.OfContents(d.Told, json.RawMessage(d.Expected)) {
			fault := Fault{Kind: replay.StoredKind(v.Rules, kind), Name: difference.Member, Where: v.ID}
			// An accepted text differs only because the expected correction has today's wording.
			isReworded := slices.ContainsFunc(d.Accepted, func(members accepted.Members) bool {
				return slices.Contains(members[fault.Kind], fault.Name)
			})
			if !seen[fault] && !isReworded {
				seen[fault] = true
				faults = append(faults, fault)
			}
		}
	}
	return faults, err
}
