package status

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/base/money"
	"reprise.dev/reprise/batch/query/account"
)

// This file reads the values of a repair file's rows: their sums, and the rows one by one.

// isUndoneSQL is true for an "entry" that its undo has taken back. The event of that undo has the key's next version.
const isUndoneSQL = `(entry.tipo_efeito = any(@undone_kinds::text[]) and exists (
	select from evento_arquivado event, lateral (
		select id from evento_arquivado where pedido_id = event.pedido_id and versao = event.versao + 1 offset 0) next,
		lateral (select * from efeito_aplicado where chave = next.id || ':' || entry.tipo_efeito || '.undo' offset 0) undo
	where event.id = entry.evento_id and undo.desfecho in ('aplicado', 'confirmado')))`

// stepSumsSQL adds up each number of the done steps' rows. It keeps apart whatever may name a currency, and leaves it
// to [money.CurrencyOf] to say which does.
const stepSumsSQL = `
	select done.tipo_efeito as kind, member.key as member, coalesce(currencies, '{}') as currencies,
		sum(member.value::numeric)::text as total
	from (select entry.tipo_efeito, conteudo from ` + doneStepsSQL + ` and ` + outcomeOfEntrySQL + ` = 'done'
			and not ` + isUndoneSQL + `) done,
		jsonb_array_elements(case when jsonb_typeof(conteudo -> 'rows') = 'array' then conteudo -> 'rows'
			else jsonb_build_array(conteudo) end) planned(cells),
		lateral (select case when jsonb_typeof(cells) = 'object' then cells end) checked(object),
		lateral (select jsonb_object_agg(key, value) from jsonb_each_text(object) where key ~* 'curr|ccy|moeda') named(currencies),
		jsonb_each(object) member
	where jsonb_typeof(member.value) = 'number'
	group by 1, 2, 3`

func (r *Repair) readSums(ctx context.Context, tx pgx.Tx) error {
	type stepSum struct {
		Kind, Member, Total string
		Currencies          map[string]any
	}
	undoneKinds := []string{}
	for _, step := range r.Steps {
		if step.Undone > 0 {
			undoneKinds = append(undoneKinds, step.Kind)
		}
	}
	sums, err := db.Collect(ctx, tx, pgx.RowToStructByName[stepSum], stepSumsSQL,
		pgx.StrictNamedArgs{"kinds": r.kinds(), "undone_kinds": undoneKinds})
	if err != nil {
		return fmt.Errorf("add up the steps of repair %s: %w", r.Name, err)
	}
	for _, sum := range sums {
		if step := r.step(sum.Kind); !slices.Contains(step.unsummed, sum.Member) && sum.Member != step.Per {
			currency := money.CurrencyOf(sum.Member, slices.Sorted(maps.Keys(sum.Currencies)))
			content := map[string]any{sum.Member: json.Number(sum.Total)}
			if currency != "" && currency != sum.Member {
				content[currency] = fmt.Sprint(cmp.Or(sum.Currencies[currency], any("")))
			}
			written, _ := json.Marshal(content) // Numbers and texts always have a JSON form.
			step.Sums.Add(written)
		}
	}
	return nil
}

// RepairRow is a planned row of a repair file.
type RepairRow struct {
	// Position orders the rows as their plan does.
	Position int64
	ID       string
	// Key is the row's name in "reprise explain".
	Key string
	// Standing is that of the last account. It is empty if none has the row.
	Standing account.Standing
	// Outcomes has what became of each step, by its name: "done", "uncertain", "refused", "given-up", "unended", or a
	// word of the account. The ledger gives those of the row's own steps, and the last account those of its groups.
	Outcomes map[string]string
}

const repairRowsSQL = `
	select event.posicao as position, substr(event.pedido_id, length(nome) + 2) as id, event.pedido_id as key,
		coalesce(line.situacao, '') as standing,
		coalesce(line.desfechos, '{}') || coalesce((
			select jsonb_object_agg(substr(kind, length(nome) + 2), ` + outcomeOfEntrySQL + `)
			from jsonb_object_keys(passos) kind,
				lateral (select * from efeito_aplicado where chave = event.id || ':' || kind offset 0) entry
			-- The ledger has these as done, and only the account knows more.
			where coalesce(line.desfechos ->> substr(kind, length(nome) + 2), '') not in ('undone', 'sent-before')
		), '{}') as outcomes
	from reparo, lateral (
		select * from evento_arquivado
		where posicao between greatest(primeira, @after::bigint + 1) and primeira + (listas #>> '{rows,Events}')::bigint - 1
		order by posicao limit @most) event
	left join lateral (select * from reparo_linha where posicao = event.posicao offset 0) line on true
	where nome = @name order by event.posicao`

// ReadRepairRows returns a page of a repair's rows. after is nil for the first one.
func ReadRepairRows(ctx context.Context, q db.Querier, name string, after *RepairRow, most int) ([]RepairRow, error) {
	position := int64(math.MinInt64)
	if after != nil {
		position = after.Position
	}
	rows, err := db.Collect(ctx, q, pgx.RowToStructByName[RepairRow], repairRowsSQL,
		pgx.StrictNamedArgs{"name": name, "after": position, "most": most})
	if err != nil {
		return nil, fmt.Errorf("read the rows of repair %s: %w", name, err)
	}
	return rows, nil
}
