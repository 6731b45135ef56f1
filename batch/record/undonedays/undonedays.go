// Package undonedays finds the days that a schedule should have applied, and that nothing has applied since.
//
// A slot that is missed or fails stores what its apply was to cover. Its day is undone until an apply covers all of
// that, or a person closes it. Nothing marks the slot as done, so the day comes back if that apply is cancelled.
package undonedays

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
)

// Day is an undone day of a schedule.
type Day struct {
	Schedule string
	// Date is in the schedule's zone, such as 2026-10-14.
	Date string
	// Slot is the first one that was to apply the day.
	Slot time.Time
	// Failure and FailureCode are the text and the coded form of the last failure. They are empty if no slot failed.
	Failure     string
	FailureCode []byte
}

const listSQL = `
	with owed as (
		select tarefa, dia, janela, manipulador, tipos, min(previsto_para) as first_slot,
			max(previsto_para) as last_slot, max(reivindicado_em) as recorded_at,
			max(previsto_para) filter (where estado = 'falhou') as failed_slot
		from agenda_disparo where dia is not null group by tarefa, dia, janela, manipulador, tipos)
	select distinct on (owed.tarefa, owed.dia) owed.tarefa as schedule, to_char(owed.dia, 'YYYY-MM-DD') as date,
		first_slot as slot, coalesce(failed.detalhe, '') as failure, failed.detalhe_msg as failure_code
	from owed left join lateral (
		select detalhe, detalhe_msg from agenda_disparo
		where tarefa = owed.tarefa and previsto_para = failed_slot limit 1) failed on true
	where not exists (
			select from agenda_decisao closed
			where closed.tarefa = owed.tarefa and closed.dia = owed.dia and closed.criada_em >= recorded_at)
		-- An apply that is unfinished, partial or failed counts, because the status tells of it by itself.
		and not exists (
			select from reprocessamento apply
			where apply.modo = 'aplicar' and apply.estado <> 'cancelado'
				and (apply.agenda = owed.tarefa or apply.manipulador = owed.manipulador
					and (apply.tipos = '{}' or owed.tipos <> '{}' and apply.tipos @> owed.tipos))
				and apply.janela_de <= lower(owed.janela) and apply.janela_ate >= upper(owed.janela)
				and apply.posicao_de is null and apply.pedidos = '{}'
				and coalesce(apply.pedidos_excluidos, '{}') = '{}'
				-- A replay from earlier in the day has not seen the events that the slot would have.
				and coalesce((select criado_em from reprocessamento where id = apply.simulacao_id), apply.criado_em)
					>= least(last_slot, upper(owed.janela))
			offset 0)
	order by owed.tarefa, owed.dia, first_slot`

// List returns the undone days, by schedule and date.
func List(ctx context.Context, q db.Querier) ([]Day, error) {
	days, err := db.Collect(ctx, q, pgx.RowToStructByName[Day], listSQL)
	if err != nil {
		return nil, fmt.Errorf("days that schedules have not applied: %w", err)
	}
	return days, nil
}
