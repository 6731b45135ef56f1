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
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/state"
	"reprise.dev/reprise/batch/judge/past"
	"reprise.dev/reprise/batch/record/change"
)

// Fault describes a member that already had a wrong value before the deploy.
type Fault struct {
	Kind, Name string
	// Where names the check or the earlier change that found the fault. If only the current deploy's comparison has
	// found it, Where is the start time of the affected day.
	Where string
	// Key is one of the keys that have the fault. It is empty if only their number is known.
	Key string
	// WasLifted says that the value is that of a lifted override, which Where then names.
	WasLifted bool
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
	findingOfFixSQL = `
		select 'change-' || numero as where, restante as tally, true as of_fix from mudanca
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
				else to_char(day.dia at time zone 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS"Z"') end as where,
			day.resultado->'Earlier' as tally, coalesce((day.resultado->>'Waived')::bigint, 0) as waived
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
		select verdict.execucao_id as where, '*' as name, true as lacks_row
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

// Faults returns the members that already had wrong values before the given change. The handler's table shows which
// values have been mended since. If it is nil, a mended value may still count.
func Faults(ctx context.Context, q db.Querier, c change.Change, table *state.Table) ([]Fault, error) {
	lineage, err := past.ReadLineage(ctx, q, c.Handler, c.Number)
	if err != nil {
		return nil, err
	}
	unsettledSince := lineage.UnsettledSince(c.SeenAt)
	checked, err := readVerdictFaults(ctx, q, c.Handler, table, unsettledSince)
	if err != nil {
		return nil, err
	}
	lifted, err := db.Collect(ctx, q, pgx.RowToStructByNameLax[Fault], liftedValuesSQL(table),
		pgx.StrictNamedArgs{"handler": c.Handler, "deployed_at": unsettledSince})
	if err != nil {
		return nil, err
	}
	met, err := readTalliedFaults(ctx, q, earlierDifferencesSQL, pgx.StrictNamedArgs{"change": c.Number, "handler": c.Handler})
	if err != nil {
		return nil, err
	}
	lacking, err := db.Collect(ctx, q, pgx.RowToStructByNameLax[Fault], lacksRowSQL, pgx.StrictNamedArgs{
		"change": c.Number, "handler": c.Handler, "deploy_lacks_none": c.Differences.Absent == 0,
	})
	if err != nil {
		return nil, err
	}
	fixed, err := readTalliedFaults(ctx, q, findingOfFixSQL,
		pgx.StrictNamedArgs{"handler": c.Handler, "deployed_at": unsettledSince, "change": c.Number})
	return slices.Concat(lacking, lifted, checked, met, fixed), err
}

// readTalliedFaults reads faults with the given SQL. The SQL selects what these faults have in common, a
// [change.Tally], and the number of its differences that people have acknowledged. Each member in a tally becomes one
// fault, unless all of the tally's differences are acknowledged.
func readTalliedFaults(ctx context.Context, q db.Querier, sql string, args ...any) (faults []Fault, err error) {
	type placedTally struct {
		Fault
		Tally  change.Tally
		Waived int64
	}
	tallies, err := db.Collect(ctx, q, pgx.RowToStructByNameLax[placedTally], sql, args...)
	for _, placed := range tallies {
		if placed.Tally.Count() <= placed.Waived {
			continue
		}
		for _, m := range placed.Tally.Members {
			faults = append(faults, Fault{Kind: m.Kind, Name: m.Name, Where: placed.Where, OfFix: placed.OfFix})
		}
	}
	return faults, err
}
