package query

import (
	"context"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/kept"
)

// This file adds what [record.Replay.Conclusion] needs from the ledger and the overrides. Only readers for people pay
// for it, and only for the few replays that had something left.

const replaysByIDSQL = `select ` + replayColumns + `
	from reprocessamento where id = any($1) order by criado_em desc, id`

// ReadWithConclusions reads some replays, newest first, with all that [record.Replay.Conclusion] needs.
func ReadWithConclusions(ctx context.Context, q db.Querier, ids []string) ([]record.Replay, error) {
	if len(ids) == 0 {
		return nil, nil
	}
	list, err := db.Collect(ctx, q, scanReplay, replaysByIDSQL, ids)
	if err != nil {
		return nil, fmt.Errorf("replays: %w", err)
	}
	return list, completeConclusions(ctx, q, list)
}

func completeConclusions(ctx context.Context, q db.Querier, list []record.Replay) error {
	if err := markSettled(ctx, q, list); err != nil {
		return fmt.Errorf("leftovers of applies: %w", err)
	}
	if err := countKept(ctx, q, list); err != nil {
		return fmt.Errorf("overrides of checks: %w", err)
	}
	return nil
}

// settledSQL starts from the unsettled effects, because a quiet ledger has none. An effect counts for the apply that
// reserved it, and for one that found it uncertain or refused.
const settledSQL = `
	with unsettled as materialized (
		select execucao_id, evento_id, tipo_efeito, criado_em from efeito_aplicado where estado = 'incerto'
		union all
		select execucao_id, evento_id, tipo_efeito, criado_em from efeito_aplicado where estado = 'reservado'
		union all
		select execucao_id, evento_id, tipo_efeito, criado_em from efeito_aplicado
		where desfecho = 'recusado' and motivo is distinct from 'retirado')
	select id from reprocessamento apply
	where id = any(@applies) and case
		when exists (select from efeito_aplicado where estado = 'incerto' and execucao_id = apply.id offset 0) then false
		when exists (select from unsettled where execucao_id = apply.id offset 0) then false
		when apply.id in (select execucao_id from efeito_dividas()) then false
		else not exists (
			select (select posicao from evento_arquivado where id = evento_id), tipo_efeito
			from unsettled where criado_em <= apply.terminado_em
			intersect
			select unnest(posicoes), tipo_efeito from reprocessamento_efeito
			where execucao_id = apply.id and destino in ('refused', 'uncertain')) end`

// lacksOnlyDecisions reports whether an apply is partial for no other reason than effects that a person settles.
func lacksOnlyDecisions(r record.Replay) bool {
	lacks := r.Lacks()
	return r.Mode == record.Apply && r.State == record.Partial && !r.Closed() && len(lacks) > 0 &&
		!slices.ContainsFunc(lacks, func(reason message.Message) bool { return !reason.Settles() })
}

func markSettled(ctx context.Context, q db.Querier, list []record.Replay) error {
	var applies []string
	for _, r := range list {
		if lacksOnlyDecisions(r) || (r.Verdict != nil && r.Undecided() > 0) {
			applies = append(applies, r.ID)
		}
	}
	if len(applies) == 0 {
		return nil
	}
	settled, err := db.Collect(ctx, q, pgx.RowTo[string], settledSQL, pgx.StrictNamedArgs{"applies": applies})
	for i, r := range list {
		if r.Verdict != nil {
			r.Verdict.HasUndecided = r.Undecided() > 0 && !slices.Contains(settled, r.ID)
		} else {
			list[i].Settled = slices.Contains(settled, r.ID)
		}
	}
	return err
}

const keptFaultsSQL = `
	select asked.id, kept.rows, kept.effects
	from unnest(@checks::text[]) asked(id),
		lateral (select * from reprocessamento where id = asked.id limit 1) simulation,
		lateral (select * from verificacao where execucao_id = asked.id and removida_em is null limit 1) verdict,
		lateral ` + kept.FaultsSQL + ` kept`

func countKept(ctx context.Context, q db.Querier, list []record.Replay) error {
	closed := map[string]*record.Verdict{}
	var checks []string
	for _, r := range list {
		if v := r.Verdict; v != nil && v.OpenedAt != nil && !v.Open() {
			closed[r.ID] = v
			checks = append(checks, r.ID)
		}
	}
	if len(checks) == 0 {
		return nil
	}
	type keptFaults struct {
		ID            string
		Rows, Effects int64
	}
	counts, err := db.Collect(ctx, q, pgx.RowToStructByName[keptFaults], keptFaultsSQL,
		pgx.StrictNamedArgs{"checks": checks})
	for _, count := range counts {
		closed[count.ID].KeptRows = count.Rows
		closed[count.ID].KeptEffects = count.Effects
	}
	return err
}
