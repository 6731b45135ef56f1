package earlier

import (
	"context"
	"encoding/json"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/accepted"
	"reprise.dev/reprise/batch/handler/state"
	"reprise.dev/reprise/batch/judge/check"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/change"
)

// This file finds the members in which the open verdicts from before a deploy still have wrong values. A verdict stays
// open for its last fault, so each value that its simulation lists is looked at by itself.

// isCorrectedSQL is true if a correction of the effect "sent.chave" with the content "sent.expected" has left. One of
// the replays in the relation "applies" has listed it, or the relation "simulation" has. The latter counts because a
// reviewer may have resent a correction of an earlier apply.
const isCorrectedSQL = `exists (
	select from (select id from applies union all select id from simulation) apply
	cross join lateral (
		select * from reprocessamento_divergencia where execucao_id = apply.id and chave = sent.chave limit 1) corrected
	cross join lateral (select * from efeito_aplicado where chave = corrected.correcao limit 1) entry
	where corrected.enviaria is not distinct from sent.expected and entry.desfecho in ('aplicado', 'confirmado')
		and (apply.id not in (select id from simulation) or entry.conteudo = sent.expected))`

const (
	openVerdictsSQL = `
		select simulation.id, simulation.politica as rules, verdict.restante as remaining,
			(verdict.sem_lista_em < @deployed_at) is true as unlisted
		from verificacao verdict join reprocessamento simulation on simulation.id = verdict.execucao_id
		where verdict.vigiada and verdict.estado = 'aberta' and simulation.manipulador = @handler
			-- The check ran before the oldest deploy with an open finding. So the check's faults cannot come from that
			-- deploy or a later one.
			and simulation.planejado_em < @deployed_at`

	// laterOverridesSQL reads the overrides that people have made since the check. A caller appends its conditions.
	laterOverridesSQL = `
		select kept.* from excecao_valor kept join excecao decision on decision.numero = kept.excecao
		where decision.manipulador = @handler and decision.mudanca is null and decision.suspensa_em is null
			and decision.vigente_em > (select planejado_em from reprocessamento where id = @check)`

	// otherValuesSQL reads the effects that a check found with other values, unless they have been corrected. Each
	// comes with the members that were accepted after it was told, and with those that an override keeps as told.
	otherValuesSQL = `
		with simulation as (select id, criado_em from reprocessamento where id = @check), applies as materialized (
			select id from reprocessamento
			where modo = 'aplicar' and manipulador = @handler and terminado_em >= (select criado_em from simulation))
		select sent.chave as key, coalesce(event.pedido_id, '') as row_key, sent.enviado as told, sent.expected,
			(select jsonb_agg(decision.membros) from excecao decision
				where decision.manipulador = @handler and decision.mudanca is not null and decision.suspensa_em is null
					and decision.vigente_em >= (
						select primeira_tentativa_em from efeito_aplicado where chave = sent.chave limit 1)
			) as accepted,
			array(select jsonb_array_elements_text(override.efeitos->sent.chave)
				from (` + laterOverridesSQL + ` and kept.chave = event.pedido_id) override) as overridden
		from (
			select chave, enviado, enviaria as expected from reprocessamento_divergencia
			where execucao_id = @check) sent
		left join lateral (
			select pedido_id, ` + check.IsErasedSQL + ` as is_erased
			from evento_arquivado where id = substring(sent.chave from '^(.*):') limit 1) event on true
		where event.is_erased is not true and not ` + isCorrectedSQL + `
		limit 100000`
)

// wrongColumnsSQL reads the columns that still have a value which a check found wrong, each with one of its keys. The
// template's value is the handler's state table, or nil.
var wrongColumnsSQL = state.ParseSQL(`
	with verdict as (select linhas_contadas from verificacao where execucao_id = @check and removida_em is null)
	select @check::text as where, coalesce(member.key, '*') as name, min(diff.pedido_id) as key
	from reprocessamento_diff diff
	-- A row that was behind was compared at its due version, and unless it lagged, with its last event too.
	cross join lateral (
		select diff.antes_esperado->'State' as state, (diff.antes_esperado->'Measure')::bigint as measure
		where diff.antes_esperado is not null
		union all
		select diff.depois_estado, diff.depois where diff.antes_esperado->'Lagged' is distinct from 'true') expected
	left join jsonb_each(case when jsonb_typeof(expected.state) = 'object' then expected.state end) member on true
	-- If the state is a single integer, it has no column names and member.key is null.
	cross join lateral (
		select coalesce(member.value, to_jsonb(expected.measure)) as expected,
			case when member.key is null then to_jsonb(diff.antes) else diff.antes_estado->member.key end as found) cell
	where diff.execucao_id = @check and cell.found <> cell.expected
		-- The verdict of a fold lists the rows that it still counts. Where that list is missing or incomplete, each row
		-- counts that was not just behind by its consumer's lag.
		and (((diff.antes_versao = diff.depois_versao or diff.antes_esperado is not null)
				and not exists (select from verdict where cardinality(linhas_contadas) >= @faulty_rows::bigint))
			or diff.pedido_id in (
				select (select pedido_id from evento_arquivado where posicao = counted.posicao limit 1)
				from verdict, unnest(verdict.linhas_contadas) counted(posicao)))
		-- No person has said since that this column is right, or that the key is to have no row.
		and not exists (`+laterOverridesSQL+` and kept.chave = diff.pedido_id and kept.versao >= diff.antes_versao
			and kept.valores <> '{}' and (member.key is null or kept.valores = 'null' or kept.valores ? member.key))
	{{- if .}}
		and not exists (
			select from {{.Name}} stored, lateral (
				select {{if .Integer}}to_jsonb({{.Stored "stored"}})
					{{- else}}({{.ImageStored "stored"}})->member.key{{end}} as value) present
			where {{.MatchEvent "stored" "diff.pedido_id"}}
				-- The column has been mended.
				and ((stored.{{.Version}} <= diff.depois_versao and present.value = cell.expected)
				{{- if not .Folds}}
					-- Or a later event has replaced the wrong value. A fold would have built on it.
					or (stored.{{.Version}} > diff.antes_versao and present.value <> cell.found)
				{{- end}})
			offset 0)
	{{- end}}
	group by member.key`, nil)

type openVerdict struct {
	ID        string
	Rules     map[string]record.Rule
	Remaining record.Findings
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
			faults = append(faults, Fault{Kind: record.StoredKind(v.Rules, kind), Name: change.Any, Where: v.ID})
		}
	}
	return faults
}

func readVerdictFaults(ctx context.Context, q db.Querier, handler string, table *state.Table,
	before time.Time,
) (faults []Fault, err error) {
	verdicts, err := db.Collect(ctx, q, pgx.RowToStructByName[openVerdict], openVerdictsSQL,
		pgx.StrictNamedArgs{"handler": handler, "deployed_at": before})
	if err != nil {
		return nil, err
	}
	for _, v := range verdicts {
		columns, err := v.wrongColumns(ctx, q, handler, table)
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

func (v openVerdict) wrongColumns(ctx context.Context, q db.Querier, handler string,
	table *state.Table,
) ([]Fault, error) {
	if v.Remaining.Wrong == 0 {
		return nil, nil
	}
	args := pgx.StrictNamedArgs{"check": v.ID, "handler": handler, "faulty_rows": v.Remaining.Wrong + v.Remaining.Absent}
	return db.Collect(ctx, q, pgx.RowToStructByNameLax[Fault], wrongColumnsSQL(table), args)
}

func (v openVerdict) wrongMembers(ctx context.Context, q db.Querier, handler string) (faults []Fault, err error) {
	if v.Remaining.OtherValue+v.Remaining.Unwanted == 0 {
		return nil, nil
	}
	type otherValue struct {
		Key, RowKey    string
		Told, Expected []byte
		Accepted       []accepted.Members
		Overridden     []string
	}
	list, err := db.Collect(ctx, q, pgx.RowToStructByName[otherValue], otherValuesSQL,
		pgx.StrictNamedArgs{"check": v.ID, "handler": handler})
	seen := map[Fault]bool{}
	for _, d := range list {
		kind, _, _ := strings.Cut(d.Key[strings.LastIndexByte(d.Key, ':')+1:], "~")
		for _, difference := range accepted.OfContents(d.Told, json.RawMessage(d.Expected)) {
			fault := Fault{Kind: record.StoredKind(v.Rules, kind), Name: difference.Member, Where: v.ID}
			// An accepted text differs only because the expected correction has today's wording.
			isReworded := slices.ContainsFunc(d.Accepted, func(members accepted.Members) bool {
				return slices.Contains(members[fault.Kind], fault.Name)
			})
			if !seen[fault] && !isReworded && !slices.Contains(d.Overridden, fault.Name) {
				seen[fault] = true
				fault.Key = d.RowKey
				faults = append(faults, fault)
			}
		}
	}
	return faults, err
}
