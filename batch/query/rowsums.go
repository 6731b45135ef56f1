package query

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/base/money"
	"reprise.dev/reprise/batch/handler/state"
	"reprise.dev/reprise/batch/record"
)

// withCurrenciesSQL joins each row "diff" with its "stored" row, and with its "currency" before and after.
const withCurrenciesSQL = `
	left join lateral (
		select * from {{.Name}} stored where {{.MatchEvent "stored" "diff.pedido_id"}} offset 0) stored on true
	cross join lateral (
		select {{.Currency "diff.antes_estado" "stored" "diff.pedido_id"}} as before,
			case when diff.depois_estado = 'null' then {{.Currency "diff.antes_estado" "stored" "diff.pedido_id"}}
				else {{.Currency "diff.depois_estado" "stored" "diff.pedido_id"}} end as after) currency`

// rowGroupsSQL sums up the changed and the new rows of a diff by their currencies, apart from the keys @without. With
// @looks_ahead it also says which of them an apply would no longer write.
var rowGroupsSQL = state.ParseSQL(`
	select diff.antes is null and diff.antes_estado is null as is_new,
		(diff.depois_estado = 'null') is true as is_deleted,
		coalesce(case when partly.members is null then currency.before else present.currency end, '') as currency_before,
		coalesce(case when partly.members ? @currency::text then present.currency else currency.after end, '')
			as currency_after,
		case when not @looks_ahead::boolean then ''
			-- The row has the simulated values by now.
			when case when diff.depois_estado = 'null' then stored.{{.Version}} is null
				{{- if .Integer}} else {{.Stored "stored"}} = diff.depois end
				{{- else}} else {{.ImageStored "stored"}} = diff.depois_estado end{{end}} then 'right'
			-- An apply of a fold goes on to the row's newest event, so it may well write a newer row.
			{{- if not .Folds}}
			when coalesce(stored.{{.Version}}, {{.Tombstone "diff.pedido_id"}}) > diff.depois_versao
				-- An event that has left the wrong values as they were has only raised the row, and the apply mends it.
				and ({{if .Integer}}{{.Stored "stored"}} = diff.antes{{else}}{{.ImageStored "stored"}} = diff.antes_estado{{end}}
					and exists (select from evento_arquivado
						where pedido_id = diff.pedido_id and versao = stored.{{.Version}} offset 0)) is not true
				then 'newer'
			{{- end}}
			when diff.pedido_id in (select chave from overridden) and exists (
				select from overridden kept
				where kept.chave = diff.pedido_id and kept.versao >= diff.depois_versao and case
					when kept.valores = 'null' then stored.{{.Version}} is null
					when kept.valores = '{}' then false
					when diff.depois_estado is null or diff.depois_estado = 'null' then true
					else diff.depois_estado || kept.valores = {{.ImageStored "stored"}} end) then 'overridden'
			{{- if .Required}}
			when stored.{{.Version}} is null then 'rowless'
			{{- end}}
			else '' end as hindrance,
		{{- if .Folds}}
		-- Only the handler could say what a fold makes of a further event, or of a value that was kept before its last.
		@looks_ahead and (stored.{{.Version}} > greatest(diff.antes_versao, diff.depois_versao)
			or diff.pedido_id in (select chave from partly) and partly.members is null) is true
		{{- else}} false{{end}} as has_new_basis,
		count(*) as rows,
		coalesce(sum(case when partly.members is null then diff.antes else present.measure end), 0)::text as before,
		coalesce(sum(case when partly.members ? @measure::text then present.measure else diff.depois end), 0)::text
			as after
	from reprocessamento_diff diff
	`+withCurrenciesSQL+`
	-- The apply writes the other members of a row of which only some were overridden.
	left join partly on @looks_ahead and partly.chave = diff.pedido_id and partly.versao >= diff.depois_versao
	cross join lateral (
		select ({{.MeasureStored "stored"}})::bigint as measure,
			{{.Currency (.ImageStored "stored") "stored" "diff.pedido_id"}} as currency) present
	where diff.execucao_id = @replay and (diff.pedido_id = any(@without::text[])) is not true
		and (diff.antes, diff.antes_estado) is distinct from (diff.depois, diff.depois_estado)
	group by 1, 2, 3, 4, 5, 6`, nil)

// withOverriddenSQL has the values that people have kept since the replay began.
const withOverriddenSQL = `
	with overridden as materialized (
		select kept.chave, kept.versao, kept.valores from reprocessamento simulation
		join excecao decision on decision.manipulador = simulation.manipulador and decision.mudanca is null
			and decision.vigente_em > simulation.iniciado_em and decision.suspensa_em is null
		join excecao_valor kept on kept.excecao = decision.numero and kept.efeitos is not null
		where simulation.id = @replay
	), partly as materialized (
		select chave, max(versao) as versao, jsonb_object_agg(member.key, member.value) as members
		from overridden, jsonb_each(nullif(valores, 'null')) member group by chave)`

// rowGroup is a row of [rowGroupsSQL].
type rowGroup struct {
	IsNew, IsDeleted, HasNewBasis bool
	CurrencyBefore, CurrencyAfter string
	Hindrance                     record.HoldReason
	Rows                          int64
	Before, After                 string
}

func readRowGroups(ctx context.Context, q db.Querier, table *state.Table, id string, without []string,
	looksAhead bool,
) ([]rowGroup, error) {
	groups, err := db.Collect(ctx, q, pgx.RowToStructByName[rowGroup], withOverriddenSQL+rowGroupsSQL(table),
		pgx.StrictNamedArgs{
			"replay": id, "without": without, "looks_ahead": looksAhead, "measure": table.MeasureColumn(),
			"currency": table.CurrencyColumn(),
		})
	if err != nil {
		return nil, fmt.Errorf("sums of the rows of %s: %w", id, err)
	}
	return groups, nil
}

// sumUpRows adds up the groups that nothing hinders.
func sumUpRows(groups []rowGroup) record.RowsToWrite {
	rows := record.RowsToWrite{ChangedIn: map[string]int64{}, NewIn: map[string]int64{}}
	for _, group := range groups {
		switch {
		case group.Hindrance != "":
		case group.IsNew:
			rows.New += group.Rows
			rows.NewIn[group.CurrencyAfter] += group.Rows
			rows.NewSums = rows.NewSums.Plus(money.Shifts{{Currency: group.CurrencyAfter, Before: "0", After: group.After}})
		default:
			rows.Changed += group.Rows
			rows.ChangedIn[group.CurrencyAfter] += group.Rows
			rows.ChangedSums = rows.ChangedSums.Plus(
				money.ShiftOf(group.Before, group.CurrencyBefore, group.After, group.CurrencyAfter))
			if group.IsDeleted {
				rows.Deleted += group.Rows
			}
		}
	}
	return rows
}

// tableOfReplay returns nil if the replay's handler has no table, or is not known here.
func (s *Reader) tableOfReplay(ctx context.Context, id string) (*state.Table, error) {
	var name string
	err := s.pool.QueryRow(ctx, `select manipulador from reprocessamento where id = $1`, id).Scan(&name)
	if handler, isKnown := s.handlers[name]; isKnown {
		return s.Table(ctx, handler)
	}
	if db.IsNoRows(err) {
		return nil, nil
	}
	return nil, err
}

// splitByCurrency completes the totals of a diff whose rows name their currencies.
func (s *Reader) splitByCurrency(ctx context.Context, totals *record.DiffTotals, id string, without []string) error {
	if totals.Shape.Currency == "" {
		return nil
	}
	table, err := s.tableOfReplay(ctx, id)
	if err != nil || table == nil {
		return err
	}
	return db.LongTx(ctx, s.pool, func(tx pgx.Tx) error {
		groups, err := readRowGroups(ctx, tx, table, id, without, false)
		rows := sumUpRows(groups)
		totals.ChangedByCurrency = rows.ChangedSums.IfNamed()
		totals.NewByCurrency = rows.NewSums.IfNamed()
		return err
	})
}

var currenciesOfRowsSQL = state.ParseSQL(`
	select diff.pedido_id, array[coalesce(currency.before, ''), coalesce(currency.after, '')]
	from unnest(@keys::text[], @before::jsonb[], @after::jsonb[]) diff(pedido_id, antes_estado, depois_estado)`+
	withCurrenciesSQL, nil)

// noteCurrencies gives the rows of a page their currencies.
func (s *Reader) noteCurrencies(ctx context.Context, id string, page []record.DiffRow) error {
	table, err := s.tableOfReplay(ctx, id)
	if err != nil {
		return nil //nolint:nilerr // A diff is stored, and can be read although its table has changed or is gone.
	}
	return NoteCurrencies(ctx, s.pool, table, page)
}

// NoteCurrencies gives some rows of a table their currencies, if it has a column for that. table may be nil.
func NoteCurrencies(ctx context.Context, q db.Querier, table *state.Table, rows []record.DiffRow) error {
	if table == nil || table.CurrencyColumn() == "" || len(rows) == 0 {
		return nil
	}
	var keys []string
	var before, after [][]byte
	for _, row := range rows {
		keys = append(keys, row.OrderID)
		before = append(before, row.BeforeState)
		after = append(after, row.AfterState)
	}
	currencies, err := db.Pairs[string, [2]string](ctx, q, currenciesOfRowsSQL(table),
		pgx.StrictNamedArgs{"keys": keys, "before": before, "after": after})
	if err != nil {
		return fmt.Errorf("currencies of some rows: %w", err)
	}
	for i, row := range rows {
		rows[i].BeforeCurrency = currencies[row.OrderID][0]
		rows[i].AfterCurrency = currencies[row.OrderID][1]
	}
	return nil
}
