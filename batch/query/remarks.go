package query

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/batch/record/replayid"
)

// This file adds to verdicts and changes what depends on other records. The text of [SelectReplaysSQL] is released, so
// a verdict cannot gain these members there.

const (
	remarksSQL = `
		select verdict.execucao_id as replay, verdict.omitido as omits, verdict.comparado as compared,
			simulation.manipulador as handler
		from unnest(@checks::text[]) asked(id),
			lateral (select * from reprocessamento where id = asked.id limit 1) simulation,
			lateral (select * from verificacao where execucao_id = asked.id and removida_em is null limit 1) verdict`
	// checkedCodeSQL relates the code with which each check ran, the finder, to the present code of its handler.
	checkedCodeSQL = `
		select simulation.id as replay, simulation.politica as rules, present.numero as present,
			exists (select from reprocessamento where simulacao_id = simulation.id) as was_approved,
			exists (
				select from reprocessamento
				where simulacao_id = simulation.id and estado = 'concluido' and pedidos_excluidos <> '{}') as has_left_out_rows,
			(select min(coalesce(cardinality(pedidos_excluidos), 0)) from reprocessamento apply
				where simulacao_id = simulation.id and revertido_em is null and apply.politica = simulation.politica
					and (estado = 'concluido' or estado = 'parcial' and coalesce((limites ->> 'Effects')::bigint, 0) = 0)
			) as fewest_left_out,
			-- A consumer that has stopped leaves most rows behind, so the first ones show it.
			exists (
				select from (select * from reprocessamento_diff where execucao_id = simulation.id limit 1000) diff
				where nullif(diff.antes_versao, 0) < diff.depois_versao) as had_rows_behind,
			present.duvidosa is true as is_doubted, (present.codigo <> finder.codigo) is true as has_other_code,
			(present.numero > finder.numero and coalesce(stance.name <> 'agrees', finder.duvidosa)) is true as is_outdated,
			((present.duvidosa or present.estado = 'aberta') and (finder.duvidosa or finder.estado = 'aberta')
				-- The day has no difference that the deploy is known not to have caused.
				and not exists (
					select from mudanca_dia
					where mudanca = present.numero and dia = simulation.janela_de and resultado ? 'Earlier')
			) is true as awaits_deploy,
			jsonb_build_array(finder.achado - 'Hours', present.achado - 'Hours') as of_deploys
		from unnest(@checks::text[]) asked(id)
		cross join lateral (select * from reprocessamento where id = asked.id limit 1) simulation
		left join mudanca present on present.manipulador = simulation.manipulador and present.substituida_em is null
		left join lateral (
			select * from mudanca
			where manipulador = simulation.manipulador and vista_em <= simulation.planejado_em and erro is null
			order by numero desc limit 1) finder on true
		left join lateral (
			select nullif(other->>'Stance', 'unknown') as name from jsonb_array_elements(present.versoes) other
			where (other->>'Number')::bigint = finder.numero) stance on true`
	// repairedRowsSQL serves the advice alone, so it knows only the rows that were collected already.
	repairedRowsSQL = `
		select count(*) as count, coalesce(array_agg(distinct author), '{}') as repairs,
			coalesce((array_agg(written.chave order by written.chave))[:20], '{}') as keys, false as has_deleted
		from reprocessamento simulation
		join reparo_escrita written on written.manipulador = simulation.manipulador
		cross join lateral (
			select * from reprocessamento_diff
			where execucao_id = simulation.id and pedido_id = written.chave offset 0) diff
		cross join reparo_autor(written.manipulador, written.chave,
			simulation.significado ->> ('handlers.' || simulation.manipulador || '.state')
				like '%"Fold":true%',
			diff.antes, diff.antes_estado, diff.antes_versao, diff.depois_estado, diff.depois_versao) author
		where simulation.id = @simulation and author is not null
			and (diff.antes, diff.antes_estado) is distinct from (diff.depois, diff.depois_estado)`
	// lacksCorrectionsSQL is true if a simulation has found other values, and has no correction left to send for any.
	lacksCorrectionsSQL = `
		select exists (select from reprocessamento_divergencia where execucao_id = @simulation and correcao is null)
			and not exists (
				select from reprocessamento_divergencia where execucao_id = @simulation and correcao is not null
					and not exists (select from efeito_aplicado where chave = correcao and estado = 'concluido' offset 0)),
			exists (select from reprocessamento_divergencia listed
				where execucao_id = @simulation and correcao is null and listed.pedido_id in (
					select pedido_id from reprocessamento_falha where execucao_id = @simulation))`
	simulatedRulesSQL = `select (select politica from reprocessamento where id = $1)`
)

// checkedCode is what is known of the code behind an open verdict.
type checkedCode struct {
	Replay  string
	Rules   map[string]record.Rule
	Present *int64
	// FewestLeftOut counts the keys that an apply has left out, if one has tried all kinds of effect, and stands.
	FewestLeftOut *int64

	WasApproved, HasLeftOutRows, HadRowsBehind, IsDoubted, HasOtherCode, IsOutdated bool
	// AwaitsDeploy says that the check's code and the present one are both undecided.
	AwaitsDeploy bool
	// OfDeploys has what the deploys of these two have found.
	OfDeploys []change.Tally
}

// explains reports whether a deploy can have caused all that a check has found. It can if it has caused faults of each
// sort. Nobody can say more until the deploy is decided, and the verdict then stands by itself again.
func (c checkedCode) explains(found record.Findings) bool {
	var caused change.Tally
	for _, tally := range c.OfDeploys {
		caused.Add(tally)
	}
	// A check counts a row that lacks an event as wrong. A changed column need not differ in any compared row.
	if caused.Absent > 0 || slices.ContainsFunc(caused.Members, func(m change.Member) bool { return m.Kind == "" }) {
		caused.Wrong++
	}
	hasOtherCause := slices.ContainsFunc(record.Faults(), func(fault record.Fault) bool {
		return found.Of(fault) > 0 && *caused.Of(fault) == 0
	})
	lacksEvents := found.Usual > 0 || found.Vanished != nil || found.Unfinished
	return c.AwaitsDeploy && !hasOtherCause && !lacksEvents
}

// completeVerdicts adds what the checks left out, and how open ones stand to the present code. Some may be nil.
func completeVerdicts(ctx context.Context, q db.Querier, verdicts []*record.Verdict) error {
	byID := map[string]*record.Verdict{}
	for _, verdict := range verdicts {
		if verdict != nil && !verdict.Removed {
			byID[verdict.Replay] = verdict
		}
	}
	if len(byID) == 0 {
		return nil
	}
	type verdictRemark struct {
		Replay, Handler string
		Omits           *record.Omissions
		Compared        *record.Compared
	}
	remarks, err := db.Collect(ctx, q, pgx.RowToStructByName[verdictRemark], remarksSQL,
		pgx.StrictNamedArgs{"checks": slices.Collect(maps.Keys(byID))})
	handlersOfOpen := map[string]string{}
	for _, remark := range remarks {
		byID[remark.Replay].Omits = remark.Omits
		byID[remark.Replay].Compared = remark.Compared
		if byID[remark.Replay].Open() {
			handlersOfOpen[remark.Replay] = remark.Handler
		}
	}
	if err == nil && len(handlersOfOpen) > 0 {
		err = completeOpenVerdicts(ctx, q, byID, handlersOfOpen)
	}
	if err != nil {
		return fmt.Errorf("verdicts: %w", err)
	}
	return nil
}

func completeOpenVerdicts(ctx context.Context, q db.Querier, byID map[string]*record.Verdict,
	handlers map[string]string,
) error {
	codes, err := db.Collect(ctx, q, pgx.RowToStructByName[checkedCode], checkedCodeSQL,
		pgx.StrictNamedArgs{"checks": slices.Collect(maps.Keys(handlers))})
	for _, code := range codes {
		verdict := byID[code.Replay]
		verdict.Outdated = code.IsOutdated
		verdict.Repair.HasOtherCode = code.HasOtherCode
		verdict.Repair.HasTriedAll = code.FewestLeftOut != nil && *code.FewestLeftOut <= sparedRows(verdict.Left)
		verdict.Repair.MendsNothing = !verdict.Left.Repairable(code.Rules)
		hasOnlyMessages := !verdict.Left.Repairable(nil)
		if hasOnlyMessages && !verdict.Repair.MendsNothing && err == nil {
			// One kind may have a correction, while the faults that are left are of another.
			err = q.QueryRow(ctx, lacksCorrectionsSQL, pgx.StrictNamedArgs{"simulation": code.Replay}).
				Scan(&verdict.Repair.MendsNothing, &verdict.Repair.CannotSend)
		}
		verdict.Repair.HasRowsBehind = code.HadRowsBehind && verdict.Left.Missing > 0
		if code.IsDoubted {
			verdict.Doubted = handlers[code.Replay]
		}
		if code.explains(verdict.Left) {
			verdict.Under = change.Change{Number: *code.Present}.Name()
		}
		switch {
		case !code.WasApproved || err != nil:
		case verdict.Left.Repaired != nil, code.HasLeftOutRows: // The earlier apply has ended well without those rows.
			verdict.Repair.ApplyID, err = replayid.Free(ctx, q, record.NameOfApply(code.Replay, "apply"))
		default:
			verdict.Repair.ApplyID, err = replayid.OfNextApply(ctx, q, code.Replay)
		}
	}
	return err
}

// sparedRows counts the rows that an approval leaves out without being asked.
func sparedRows(found record.Findings) (count int64) {
	if found.Repaired != nil {
		count += found.Repaired.Count
	}
	if found.Doubtful != nil {
		count += found.Doubtful.Count()
	}
	return count
}

// completeChange adds whether the simulation of an open finding can repair it.
func completeChange(ctx context.Context, q db.Querier, c *change.Change) error {
	if !c.NeedsPerson() || c.Simulation == "" {
		return nil
	}
	var rules map[string]record.Rule
	err := q.QueryRow(ctx, simulatedRulesSQL, c.Simulation).Scan(&rules)
	c.Repair.MendsNothing = !c.Differences.Repairable(rules)
	if err != nil {
		return err
	}
	c.Repair.ApplyID, err = replayid.OfNextApply(ctx, q, c.Simulation)
	if err != nil {
		return err
	}
	rows, err := db.One[record.OfRepairs](ctx, q, repairedRowsSQL, pgx.StrictNamedArgs{"simulation": c.Simulation})
	c.Repair.Repaired = rows.OrNil()
	return err
}
