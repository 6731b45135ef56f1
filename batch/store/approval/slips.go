package approval

import (
	"context"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/base/money"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/slips"
	"reprise.dev/reprise/schema/bilingual"
)

const plannedKindsSQL = `select distinct tipo_efeito from reprocessamento_efeito where execucao_id = $1 order by 1`

// eachSlipRecord visits the steps of a simulation that an approval with some rules would send.
func eachSlipRecord(ctx context.Context, q db.Querier, simulation string, rules map[string]record.Rule,
	visit func(kind string, record slips.Record) error,
) error {
	kinds, err := db.Collect(ctx, q, pgx.RowTo[string], plannedKindsSQL, simulation)
	for _, kind := range kinds {
		if rules[kind].Mode != record.ModeApply {
			continue
		}
		record, err := slips.ReadRecord(ctx, q, kind)
		if err == nil {
			err = visit(kind, record)
		}
		if err != nil {
			return err
		}
	}
	return err
}

func (s Approver) warnOfSlips(ctx context.Context, preview *record.ApprovalPreview) error {
	if !preview.Simulation.Abilities().HasSlips {
		return nil
	}
	warn := func(kind string, record slips.Record) error {
		for _, found := range record.Found {
			preview.Warnings = withMessage(preview.Warnings, found.Explain())
		}
		return s.warnOfRequestSums(ctx, preview, kind)
	}
	return eachSlipRecord(ctx, s.Pool, preview.Simulation.ID, preview.Rules, warn)
}

const requestSumsSQL = `
	select jsonb_agg(sum)
	from reparo, jsonb_path_query(passos -> @kind::text, '$.RequestsToDo[*] ? (exists(@.Total))') sum where nome = @repair`

// warnOfRequestSums is for a step whose requests compute their own numbers. A preview has only the sums of the columns.
func (s Approver) warnOfRequestSums(ctx context.Context, preview *record.ApprovalPreview, kind string) error {
	var sums money.Sums
	names := pgx.StrictNamedArgs{"repair": preview.Simulation.Handler, "kind": kind}
	if err := s.Pool.QueryRow(ctx, requestSumsSQL, names).Scan(&sums); err != nil || sums == nil {
		return err
	}
	var amounts []message.Message
	for _, sum := range sums {
		total := sum.Total.String()
		amounts = append(amounts, money.NotationOf(sum.Member, "", sum.Currency, total).Amount(total).Message())
	}
	preview.Warnings = withMessage(preview.Warnings, bilingual.Errorf(
		"the requests of %s carry other numbers than its columns; all that are still to be sent add up to %s",
		"as chamadas de %s levam números diferentes das colunas; todas as que faltam enviar somam %s", kind,
		message.Join(amounts)))
	return nil
}

// withMessage adds a text once, although each step of a plan has all its findings.
func withMessage(all []message.Message, added error) []message.Message {
	if said := message.Of(added); !slices.ContainsFunc(all, said.Equal) {
		return append(all, said)
	}
	return all
}

// countingNamesSQL leaves out, where two people have to agree to a repair, the names that they have not both accepted.
const countingNamesSQL = `
	select name from unnest(@accepted::text[]) name
	where not exists (select from quatro_olhos where acao = 'reparar')
		or (select count(*) from reparo_acordos(@simulation) where name = any(aceitos)) >= 2`

// acceptSlips refuses a plan with a finding that stops it. Otherwise it records what the approver has accepted, for the
// findings that only the statements will show.
func acceptSlips(ctx context.Context, tx pgx.Tx, apply record.Replay, accepted []string) error {
	accepted, err := db.Collect(ctx, tx, pgx.RowTo[string], countingNamesSQL,
		pgx.StrictNamedArgs{"simulation": apply.Simulation, "accepted": accepted})
	if err != nil {
		return err
	}
	var refusals []message.Message
	err = eachSlipRecord(ctx, tx, apply.Simulation, apply.Rules, func(kind string, record slips.Record) error {
		record.Accepted = accepted
		if !slices.Contains(accepted, string(slips.OtherRepair)) {
			if err := refuseOvertakenPlan(ctx, tx, apply, kind); err != nil {
				return err
			}
		}
		for _, found := range record.Stopping() {
			refusal := found.Explain()
			if !found.Name.IsFault() {
				refusal = bilingual.Errorf(`%w. If it is meant, add --accept %s to "reprise repair" or "reprise replay approve"`,
					`%w. Se é de propósito, acrescente --accept %s a "reprise repair" ou "reprise replay approve"`, refusal, found.Name)
			}
			refusals = withMessage(refusals, refusal)
		}
		return record.Store(ctx, tx, kind)
	})
	switch {
	case err != nil:
		return err
	case refusals != nil:
		return message.Refuse(message.Lines(refusals), record.ErrNotAllowed)
	}
	_, err = tx.Exec(ctx, noteAnswersSQL, apply.Simulation, accepted)
	return err
}

const noteAnswersSQL = `
	update reparo_plano set respostas = array(select distinct unnest(respostas || $2::text[]) order by 1)
	where simulacao_id = $1`

// newerRelativeSQL finds another repair that was approved after a plan was last shown, and that has a step with the
// same URL or table as one of that plan. A canary goes by the plan of its list.
const newerRelativeSQL = `
	select min(other.nome) from reparo own, reparo other, jsonb_each(other.passos) step
	where own.nome = @repair and other.nome <> own.nome and not (own.passos -> @kind::text) @> '{"IsUndo": true}'
		and (step.value -> 'Addresses' ? (own.passos -> @kind::text ->> 'Address')
			or step.value -> 'Tables' ?| array(select jsonb_array_elements_text(own.passos -> @kind::text -> 'Tables')))
		and exists (select from reprocessamento where manipulador = other.nome and modo = 'aplicar' and criado_em > (
			select max(list.mostrado_em) from reparo_plano shown, reparo_plano list
			where shown.simulacao_id = @simulation and list.reparo = regexp_replace(shown.reparo, '\.canary$', '')))`

// refuseOvertakenPlan stands in for the comparison of requests, which only the file's own command can make.
func refuseOvertakenPlan(ctx context.Context, tx pgx.Tx, apply record.Replay, kind string) error {
	var other *string
	repair, _, _ := strings.Cut(kind, ".")
	err := tx.QueryRow(ctx, newerRelativeSQL,
		pgx.StrictNamedArgs{"repair": repair, "kind": kind, "simulation": apply.Simulation}).Scan(&other)
	if err != nil || other == nil {
		return err
	}
	return bilingual.Errorf(
		`%s: repair %s was approved after this plan was shown, and may do the same work; run "reprise repair" again to compare them`,
		`%s: o reparo %s foi aprovado depois de este plano ser mostrado, e pode fazer o mesmo trabalho; repita "reprise repair" para compará-los`,
		slips.OtherRepair, *other).Because(record.ErrNotAllowed)
}
