// Package earlier finds the faults that are older than a deploy, and that nobody has decided about. An acceptance
// stores values as they stand, so it must not take a member that has such a fault.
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
	Where      string // the check or the change that has it, or else the start of its day
	OfFix      bool   // it is in the finding of a fix, which a further deploy has replaced
	LacksRow   bool   // a row is missing or behind, so an acceptance has no right value to store for it
}

// Touches reports whether accepting a member would keep the fault.
func (f Fault) Touches(m change.Member) bool {
	if f.Kind != m.Kind || f.Name == change.New || m.Name == change.New {
		return false
	}
	areValues := f.Name != change.Whole && m.Name != change.Whole
	return f.Name == m.Name || (areValues && (f.Name == change.Any || m.Name == change.Any))
}

const (
	// The verdicts that settled code has made have no difference of the deploy. $2: when the first unsettled version
	// came.
	openVerdictsSQL = `
		select simulation.id, simulation.politica as rules, verdict.restante as left,
			(verdict.sem_lista_em < $2) is true as unlisted
		from verificacao verdict join reprocessamento simulation on simulation.id = verdict.execucao_id
		where verdict.vigiada and verdict.estado = 'aberta' and simulation.manipulador = $1 and simulation.planejado_em < $2`

	// A table with a single integer has no images. A key that was overridden since is decided about.
	wrongColumnsSQL = `
		select distinct coalesce(member.key, '*')
		from reprocessamento_diff diff
		left join jsonb_each(case when jsonb_typeof(diff.depois_estado) = 'object' then diff.depois_estado end) member on true
		where diff.execucao_id = $1 and diff.antes_versao = diff.depois_versao
			and case when member.key is null then diff.antes <> diff.depois
				else diff.antes_estado->member.key <> member.value end
			and not exists (
				select from excecao_valor kept join excecao decision on decision.numero = kept.excecao
				where kept.chave = diff.pedido_id and kept.versao >= diff.antes_versao and decision.manipulador = $2
					and decision.mudanca is null and decision.suspensa_em is null
					and decision.vigente_em > (select planejado_em from reprocessamento where id = $1))`

	toldOtherwiseSQL = `
		select chave as key, enviado as told, enviaria as expected from reprocessamento_divergencia
		where execucao_id = $1 limit 100000`

	// Code with an open finding that is not in doubt agrees with settled code, so what it found are faults. $2: when
	// the first unsettled version came; $3: the change.
	ofFixSQL = `
		select 'change-' || numero, restante from mudanca
		where manipulador = $1 and vista_em >= $2 and numero < $3 and estado = 'aberta' and not duvidosa
		order by numero desc limit 1`

	// The comparison itself has met these, in members that the deploy did not change on that day.
	metSQL = `
		select to_char(day.dia at time zone 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS"Z"'), day.resultado->'Earlier'
		from mudanca_dia day
		where day.mudanca = $1 and day.resultado->'Earlier' ? 'Members' and coalesce(day.resultado->>'Waived', '0') = '0'
			and (select verdict.estado from verificacao verdict
				join reprocessamento simulation on simulation.id = verdict.execucao_id and simulation.manipulador = $2
				where verdict.dia = day.dia order by verdict.numero desc limit 1) is distinct from 'reconhecida'`

	// The open verdicts with a row that is missing or behind, unless that is the deploy's doing. A verdict counts a row
	// that is behind as wrong, so the comparison of its day has to say that. $3: the deploy makes no row missing.
	lacksRowSQL = `
		select verdict.execucao_id
		from verificacao verdict
		join reprocessamento simulation on simulation.id = verdict.execucao_id and simulation.manipulador = $2
		left join mudanca_dia day on day.mudanca = $1 and day.dia = verdict.dia
		where verdict.vigiada and verdict.estado = 'aberta' and ((day.resultado#>>'{Earlier,Absent}')::bigint > 0
			or $3 and greatest((day.resultado#>>'{Presence,Absent}')::bigint, (verdict.restante->>'Absent')::bigint) > 0)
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
	checked, err := ofVerdicts(ctx, q, c.Handler, unsettledSince)
	if err != nil {
		return nil, err
	}
	met, err := ofTallies(ctx, q, metSQL, c.Number, c.Handler)
	if err != nil {
		return nil, err
	}
	lacking, err := db.Collect(ctx, q, func(row pgx.CollectableRow) (Fault, error) {
		fault := Fault{Name: change.Any, LacksRow: true}
		err := row.Scan(&fault.Where)
		return fault, err
	}, lacksRowSQL, c.Number, c.Handler, c.Differences.Absent == 0)
	if err != nil {
		return nil, err
	}
	fixed, err := ofTallies(ctx, q, ofFixSQL, c.Handler, unsettledSince, c.Number)
	for i := range fixed {
		fixed[i].OfFix = true
	}
	return slices.Concat(checked, met, lacking, fixed), err
}

// ofTallies returns the members of the tallies that a query selects, each after the name of its place.
func ofTallies(ctx context.Context, q db.Querier, sql string, args ...any) (faults []Fault, err error) {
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
	ID    string
	Rules map[string]replay.Rule
	Left  replay.Findings
	// Unlisted: the consumer wrote some of the wrong values after the simulation, which therefore lacks their members.
	// Values that were first seen after the deploy do not count, since a lagging consumer writes them with the new
	// code.
	Unlisted bool
}

// unknownMembers returns a fault in any member, if nothing says which ones are wrong.
func (v openVerdict) unknownMembers() (faults []Fault) {
	if v.Unlisted && v.Left.Wrong > 0 {
		faults = append(faults, Fault{Name: change.Any, Where: v.ID})
	}
	for kind := range v.Rules {
		if v.Unlisted && v.Left.OtherValue > 0 {
			faults = append(faults, Fault{Kind: replay.StoredKind(v.Rules, kind), Name: change.Any, Where: v.ID})
		}
	}
	return faults
}

func ofVerdicts(ctx context.Context, q db.Querier, handler string, before time.Time) (faults []Fault, err error) {
	verdicts, err := db.Collect(ctx, q, pgx.RowToStructByName[openVerdict], openVerdictsSQL, handler, before)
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
	if v.Left.Wrong == 0 {
		return nil, nil
	}
	return db.Collect(ctx, q, func(row pgx.CollectableRow) (Fault, error) {
		fault := Fault{Where: v.ID}
		err := row.Scan(&fault.Name)
		return fault, err
	}, wrongColumnsSQL, v.ID, handler)
}

func (v openVerdict) wrongMembers(ctx context.Context, q db.Querier) (faults []Fault, err error) {
	if v.Left.OtherValue+v.Left.Unwanted == 0 {
		return nil, nil
	}
	type divergence struct {
		Key            string
		Told, Expected []byte
	}
	list, err := db.Collect(ctx, q, pgx.RowToStructByName[divergence], toldOtherwiseSQL, v.ID)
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
