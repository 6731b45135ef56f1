package accepted

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/state"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/schema/bilingual"
)

// keysAtOnce is how many keys one statement of [StoreValues] takes.
const keysAtOnce = 20_000

const (
	// standingSQL reads the values that an acceptance has to keep. It takes them from the current rows in the team's
	// table. The statement is a format string for [standingRows]. The expression "posicao + 0" makes the planner use
	// the index on keys instead of the index on positions.
	standingSQL = `
		select standing.key, standing.image,
			-- A row of version 0 is from before its consumer wrote versions. It holds the events that the consumer has
			-- passed, and without a checkpoint all that are archived.
			case when standing.version <> 0 then standing.version else coalesce((
				select max(event.versao) from evento_arquivado event
				where event.pedido_id = standing.key and (event.tipo = any(@types::text[])) is not false
					and event.posicao + 0 <= @reached), 0) end as version
		from (%s) standing
		where case when %t
			-- For a fold, the acceptance stores a row's values if the row's key already had an archived event when the
			-- acceptance was made.
			then exists (select from evento_arquivado event where event.pedido_id = standing.key
				and event.posicao + 0 <= @up_to offset 0)
			-- For any other state, the acceptance looks at the event that wrote the row. If that event was archived
			-- after the acceptance, the row is skipped. Otherwise the row's values are stored.
			else not exists (select from evento_arquivado event
				where event.pedido_id = standing.key and event.versao = standing.version and event.posicao + 0 > @up_to
				offset 0) end`

	storeValuesSQL = `
		select excecao_guarda(@decision, array_agg(key), array_agg(version::bigint), array_agg(image), @is_last_page)
		from (%s) page`

	unstoredSQL = `
		select numero as number, membros as members, ate as up_to, least(ate, coalesce(alcancado,
			(select ultima_posicao from reprocessamento_checkpoint where execucao_id = $2))) as reached
		from excecao where manipulador = $1 and guardada_em is null order by numero`

	// keysSQL reads the next page of keys for an acceptance. A key is included if it already had an event for the
	// handler when the change was accepted.
	keysSQL = `
		select distinct pedido_id from evento_arquivado
		where pedido_id > $1 and tipo = any($2::text[]) and posicao + 0 <= $3 order by pedido_id limit $4`
)

func standingRows(table *state.Table) string {
	// The numbered parameter in table.States is replaced by a named one, because standingSQL uses named parameters and
	// a statement cannot mix the two.
	states := strings.Replace(table.States, "$1::", "@keys::", 1)
	return fmt.Sprintf(standingSQL, states, table.Folds())
}

func validKeys(table *state.Table, keys []string) []string {
	return slices.DeleteFunc(slices.Clone(keys), func(key string) bool { return table.CheckKey(key) != nil })
}

// standingValues reads the current values of the accepted columns from the team's table, for the given keys. They are
// used until the acceptance has stored its own copy.
func (a Acceptance) standingValues(ctx context.Context, q db.Querier, table *state.Table, keys []string) (
	[]Override, error,
) {
	rows, err := db.Collect(ctx, q, pgx.RowToStructByName[state.Stored], standingRows(table),
		pgx.StrictNamedArgs{"keys": validKeys(table, keys), "up_to": a.UpTo, "reached": a.Reached, "types": nil})
	if err != nil {
		return nil, err
	}
	overrides := make([]Override, len(rows))
	for i, row := range rows {
		values, err := Pick(row.Image, a.Members[""])
		if err != nil {
			return nil, err
		}
		overrides[i] = Override{Key: row.Key, Decision: a.Number, Version: row.Version, Values: values}
	}
	return overrides, nil
}

// Pick takes a row as a JSON object, and returns an object with only the given columns. The wildcard [change.Any]
// selects all columns.
func Pick(image json.RawMessage, columns []string) (json.RawMessage, error) {
	var all map[string]json.RawMessage
	if err := json.Unmarshal(image, &all); err != nil {
		return nil, fmt.Errorf("columns of a row: %w", err)
	}
	if !slices.Contains(columns, change.Any) {
		maps.DeleteFunc(all, func(name string, _ json.RawMessage) bool { return !slices.Contains(columns, name) })
	}
	return json.Marshal(all)
}

// StoreValues stores the values that a handler's acceptances keep. For each acceptance, it copies the accepted columns
// from the team's table as they are now. It skips an acceptance whose values are already stored. Pass a nil table for a
// handler without a state. The optional callback watch receives the number of keys processed so far.
func StoreValues(ctx context.Context, tx pgx.Tx, handler string, types []string, table *state.Table,
	watch func(keys int64),
) error {
	unstored, err := db.Collect(ctx, tx, pgx.RowToStructByNameLax[Acceptance], unstoredSQL, handler,
		record.LiveCheckpoint(handler))
	if err == nil && len(unstored) > 0 {
		err = db.RaiseLimits(ctx, tx)
	}
	for i := 0; err == nil && i < len(unstored); i++ {
		err = unstored[i].storeValues(ctx, tx, handler, types, table, watch)
	}
	if err != nil {
		return bilingual.Errorf("keep the accepted values of %s: %w", "guardar os valores aceitos de %s: %w", handler, err)
	}
	return nil
}

func (a Acceptance) storeValues(ctx context.Context, tx pgx.Tx, handler string, types []string, table *state.Table,
	watch func(int64),
) error {
	if table == nil || !a.keepsColumns() {
		_, err := tx.Exec(ctx, `select excecao_guarda($1, null, null, null, true)`, a.Number)
		return err
	}
	if err := a.refuseUnversionedLag(ctx, tx, handler, types, table); err != nil {
		return err
	}
	var passed int64
	for after := ""; ; {
		keys, err := db.Collect(ctx, tx, pgx.RowTo[string], keysSQL, after, types, a.UpTo, keysAtOnce)
		if err != nil {
			return err
		}
		isLast := len(keys) < keysAtOnce
		// wasOpen is false if another runner has stored the values in the meantime.
		var wasOpen bool
		err = tx.QueryRow(ctx, fmt.Sprintf(storeValuesSQL, standingRows(table)), pgx.StrictNamedArgs{
			"keys": validKeys(table, keys), "up_to": a.UpTo, "decision": a.Number, "is_last_page": isLast,
			"reached": a.Reached, "types": types,
		}).Scan(&wasOpen)
		if err != nil || isLast || !wasOpen {
			return err
		}
		after = keys[len(keys)-1]
		passed += int64(len(keys))
		if watch != nil {
			watch(passed)
		}
	}
}
