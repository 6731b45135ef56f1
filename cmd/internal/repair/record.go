package repair

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/scopesql"
)

// Entry is one plan in the record of a repair. A plan that was approved twice has two entries.
type Entry struct {
	Plan    string
	ShownTo string
	ShownAt time.Time
	// HadOutdatedRows says that the plan was shown with the warning that today's rows give other contents.
	HadOutdatedRows bool      `json:",omitempty"`
	Functions       Functions `json:"-"`

	Apply    string           `json:",omitempty"`
	AgreedBy string           `json:",omitempty"`
	LeftOut  record.Exclusion `json:",omitzero"`
}

const shownPlansSQL = `
	select simulacao_id as plan, mostrado_a as shown_to, mostrado_em as shown_at, linhas_mudadas as had_outdated_rows,
		funcoes as functions
	from reparo_plano where reparo = $1 order by mostrado_em, simulacao_id`

// readRecord returns the shown plans of a repair, oldest first. replays are the repair's simulations and applies.
func readRecord(ctx context.Context, q db.Querier, name string, replays []record.Replay) ([]Entry, error) {
	shown, err := db.Collect(ctx, q, pgx.RowToStructByNameLax[Entry], shownPlansSQL, name)
	if err != nil {
		return nil, fmt.Errorf("the plans of %s: %w", name, err)
	}
	var record []Entry
	for _, entry := range shown {
		before := len(record)
		for _, apply := range replays {
			if apply.Simulation == entry.Plan {
				entry.Apply = apply.ID
				entry.AgreedBy = apply.ApprovedBy
				entry.LeftOut = exclusionOf(apply, replays)
				record = append(record, entry)
			}
		}
		if len(record) == before {
			record = append(record, entry)
		}
	}
	return record, nil
}

func find(replays []record.Replay, id string) *record.Replay {
	if i := slices.IndexFunc(replays, func(r record.Replay) bool { return r.ID == id }); i >= 0 {
		return &replays[i]
	}
	return nil
}

// exclusionOf returns what the approval of an apply has left out of its simulation, which is among the replays.
func exclusionOf(apply record.Replay, replays []record.Replay) record.Exclusion {
	return apply.LeftOutOf(*cmp.Or(find(replays, apply.Simulation), &record.Replay{}))
}

// noteShownSQL records that a plan was shown. If it was shown before, it keeps the digests of its functions, because a
// plan is shown again only while they are the same. It loses the reasons for which it was stopped, because this run
// judges it anew.
const noteShownSQL = `
	insert into reparo_plano (simulacao_id, reparo, linhas_mudadas, funcoes) values ($1, $2, $3, $4::jsonb)
	on conflict (simulacao_id) do update set mostrado_em = excluded.mostrado_em,
		linhas_mudadas = excluded.linhas_mudadas, paradas = excluded.paradas`

// NoteShown records that a repair has shown the plan of a simulation. Call it once the plan is printed.
func NoteShown(ctx context.Context, tx pgx.Tx, name, simulation string, age CopyAge, functions Functions) error {
	if _, err := tx.Exec(ctx, noteShownSQL, simulation, name, age.Outdated.Count > 0, db.JSON(functions)); err != nil {
		return fmt.Errorf("record the plan %s: %w", simulation, err)
	}
	return nil
}

// leftOutKeysSQL lists keys in a scope: those that the repair has left out, and those whose effects of some kinds the
// approval of another repair has left out.
var leftOutKeysSQL = `
	select distinct event.pedido_id from evento_arquivado event
	where event.pedido_id = any(@own_keys::text[] || array(
		select owed.pedido_id from efeito_dividas() debt
		join reprocessamento apply on apply.id = debt.execucao_id
		join evento_arquivado owed on owed.posicao = debt.posicao
		where debt.tipo_efeito = any(@kinds::text[]) and owed.pedido_id = any(apply.pedidos_excluidos)
			and not starts_with(apply.simulacao_id, @prefix))) and` + scopesql.HasEvent + `
	order by 1`

// leftOutKindsSQL lists those of some kinds that the approval of another repair has left out for events in a scope.
var leftOutKindsSQL = `
	select distinct debt.tipo_efeito from efeito_dividas() debt
	join reprocessamento apply on apply.id = debt.execucao_id
	cross join lateral (select * from evento_arquivado where posicao = debt.posicao offset 0) event
	where debt.tipo_efeito = any(@kinds::text[]) and apply.politica -> debt.tipo_efeito ->> 'Mode' <> 'aplicar'
		and not starts_with(apply.simulacao_id, @prefix) and` + scopesql.HasEvent

// LastingExclusion returns what a new plan leaves out, because an earlier approval did. What the approval of another
// repair has left out counts too, except the keys that the plan's scope names.
func (h History) LastingExclusion(ctx context.Context, q db.Querier, plan record.Replay) (record.Exclusion, error) {
	var wantedKinds []string
	if plan.Summary != nil {
		wantedKinds = slices.Collect(maps.Keys(plan.Summary.Effects))
	}
	var lasting record.Exclusion
	kinds, err := db.Collect(ctx, q, pgx.RowTo[string], leftOutKindsSQL,
		scopesql.Args(plan.Scope, pgx.StrictNamedArgs{"kinds": wantedKinds, "prefix": h.name + "-"}))
	if err != nil {
		return lasting, fmt.Errorf("kinds that earlier approvals have left out: %w", err)
	}
	isNotSent := func(kind string) bool { return plan.Rules[kind].Mode != record.ModeApply }
	kinds = slices.DeleteFunc(append(kinds, h.LeftOut.Kinds...), isNotSent)
	lasting.Kinds = slices.Compact(slices.Sorted(slices.Values(kinds)))
	if len(plan.Scope.Orders) > 0 {
		wantedKinds = nil
	}
	lasting.Orders, err = db.Collect(ctx, q, pgx.RowTo[string], leftOutKeysSQL,
		scopesql.Args(plan.Scope, pgx.StrictNamedArgs{"own_keys": h.LeftOut.Orders, "kinds": wantedKinds, "prefix": h.name + "-"}))
	if err != nil {
		return lasting, fmt.Errorf("keys that earlier approvals have left out: %w", err)
	}
	return lasting, nil
}
