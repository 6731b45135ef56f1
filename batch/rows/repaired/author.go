package repaired

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/state"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/rows/teamrows"
)

// shownRowsSQL selects the rows of a simulation that differ, and that are as a repair has left them.
const shownRowsSQL = `
	select diff.pedido_id as key, author, diff.antes_versao is null as is_deleted
	from reparo_escrita written
	cross join lateral (
		select * from reprocessamento_diff where execucao_id = @simulation and pedido_id = written.chave offset 0) diff
	cross join reparo_autor(written.manipulador, written.chave, @is_fold, diff.antes, diff.antes_estado,
		diff.antes_versao, diff.depois_estado, ` + teamrows.ComparedVersionSQL + `) author
	where written.manipulador = @handler and author is not null
		and (diff.antes, diff.antes_estado) is distinct from (diff.depois, diff.depois_estado)`

const (
	inSimulationSQL = `
		select count(*) as count, coalesce(array_agg(distinct author), '{}') as repairs,
			coalesce((array_agg(key order by key))[:@most], '{}') as keys, bool_or(is_deleted) is true as has_deleted
		from (` + shownRowsSQL + `) shown`
	releaseSQL = `
		update reparo_escrita set reescrita_por = @apply
		where manipulador = @handler and (chave = any(@left_out::text[])) is not true
			and chave in (select key from (` + shownRowsSQL + `) shown)`

	// forgetRightSQL keeps a later version of a fold, or a later deploy, from being taken for the repair's difference.
	forgetRightSQL = `
		delete from reparo_escrita written
		where manipulador = @handler and escrita_em < (select criado_em from reprocessamento where id = @simulation)
			and exists (
				select from reprocessamento_diff where execucao_id = @simulation and pedido_id = written.chave
					and (antes, antes_estado) is not distinct from (depois, depois_estado) offset 0)`
	forgetKeysSQL = `delete from reparo_escrita where manipulador = $1 and chave = any($2::text[]) and escrita_em < $3`
)

// InSimulation counts the rows that an apply of a simulation leaves to a repair, and lists so many of their keys.
func InSimulation(ctx context.Context, tx pgx.Tx, simulation record.Replay, table *state.Table, mostKeys int) (
	record.OfRepairs, error,
) {
	if err := Collect(ctx, tx, simulation.Handler, table, nil); err != nil {
		return record.OfRepairs{}, err
	}
	found, err := db.One[record.OfRepairs](ctx, tx, inSimulationSQL, pgx.StrictNamedArgs{
		"simulation": simulation.ID, "handler": simulation.Handler, "is_fold": table.Folds(), "most": mostKeys,
	})
	if err != nil {
		return found, fmt.Errorf("rows of %s that a repair has written: %w", simulation.ID, err)
	}
	return found, nil
}

// Release records that a person has chosen to have an apply rewrite such rows of its simulation.
func Release(ctx context.Context, tx pgx.Tx, apply record.Replay, table *state.Table) error {
	if err := Collect(ctx, tx, apply.Handler, table, nil); err != nil {
		return err
	}
	_, err := tx.Exec(ctx, releaseSQL, pgx.StrictNamedArgs{
		"simulation": apply.Simulation, "handler": apply.Handler, "is_fold": table.Folds(), "apply": apply.ID,
		"left_out": apply.LeftOut,
	})
	return err
}

// ForgetRightRows forgets the rows that a simulation has found right. A later fault in them is not the repair's.
func ForgetRightRows(ctx context.Context, tx pgx.Tx, simulation record.Replay) error {
	_, err := tx.Exec(ctx, forgetRightSQL, pgx.StrictNamedArgs{"simulation": simulation.ID, "handler": simulation.Handler})
	return err
}

// ForgetKeys is [ForgetRightRows] for some keys that a comparison has found right since a time.
func ForgetKeys(ctx context.Context, tx pgx.Tx, handler string, keys []string, since time.Time) error {
	_, err := tx.Exec(ctx, forgetKeysSQL, handler, keys, since)
	return err
}

const (
	knownKeysSQL = `select chave, true from reparo_escrita where manipulador = $1 and chave = any($2::text[])`
	authorsSQL   = `
		select pedido_id, author from ` + givenRowsSQL + `,
			reparo_autor(@handler, pedido_id, @is_fold, antes, antes_estado, antes_versao,
				depois_estado, depois_versao) author
		where author is not null`
	// givenRowsSQL is the relation "diff" for some rows that are passed with [givenRows].
	givenRowsSQL = `(
		select pedido_id, antes, antes_versao, depois_versao, nullif(antes_estado, '')::jsonb as antes_estado,
			nullif(depois_estado, '')::jsonb as depois_estado, null::jsonb as antes_esperado
		from jsonb_to_recordset(@rows::jsonb) given(
			pedido_id text, antes bigint, antes_versao bigint, depois_versao bigint,
			antes_estado text, depois_estado text)) diff`
)

// Among returns those of some keys whose rows a repair has written.
func Among(ctx context.Context, q db.Querier, handler string, keys []string) (map[string]bool, error) {
	return db.Pairs[string, bool](ctx, q, knownKeysSQL, handler, keys)
}

func givenRows(rows []record.DiffRow) any {
	given := make([]map[string]any, len(rows))
	for i, row := range rows {
		given[i] = map[string]any{
			"pedido_id": row.OrderID, "antes": row.Before, "antes_versao": row.BeforeVersion, "depois_versao": row.AfterVersion,
			"antes_estado": string(row.BeforeState), "depois_estado": string(row.AfterState),
		}
	}
	return db.JSON(given)
}

// Authors takes rows that differ, each with the version of the event that gives its state. It returns, by key, the
// repairs that have written them, and those that may have.
func Authors(ctx context.Context, tx pgx.Tx, handler string, table *state.Table, rows []record.DiffRow) (
	authors, suspects map[string]string, err error,
) {
	keys := make([]string, len(rows))
	for i, row := range rows {
		keys[i] = row.OrderID
	}
	if err := Collect(ctx, tx, handler, table, keys); err != nil {
		return nil, nil, err
	}
	given := givenRows(rows)
	authors, err = db.Pairs[string, string](ctx, tx, authorsSQL,
		pgx.StrictNamedArgs{"rows": given, "handler": handler, "is_fold": table.Folds()})
	if err != nil {
		return nil, nil, err
	}
	suspects, err = db.Pairs[string, string](ctx, tx, untoldGivenSQL(table), untoldArgs(handler, table, pgx.StrictNamedArgs{"rows": given}))
	return authors, suspects, err
}

const (
	writtenSinceSQL = `
		select exists (
			select from reparo_escrita written
			where manipulador = @handler and escrita_em > @queued and exists (
				select from reprocessamento_diff where execucao_id = @simulation and pedido_id = written.chave
					and (antes, antes_estado) is distinct from (depois, depois_estado) offset 0))`
	keysOfRepairSQL = `
		select chave from reparo_escrita where manipulador = $1 and reparo in ($2, $2 || '` + undoSuffix + `') order by chave`

	// lastWriteSQL leaves out what an apply has rewritten since.
	lastWriteSQL = `
		select reparo as repair, versao as version, resumos is null as is_deletion, (versao = @version and resumos = (
			select jsonb_object_agg(key, hashtextextended(value::text,
				0)) from jsonb_each(@image::jsonb))) is true as stands
		from reparo_escrita where manipulador = @handler and chave = @key and reescrita_por is null`
)

// HasWrittenSince reports whether a repair has written one of a simulation's wrong rows after that was queued.
func HasWrittenSince(ctx context.Context, tx pgx.Tx, simulation record.Replay) (has bool, err error) {
	err = tx.QueryRow(ctx, writtenSinceSQL, pgx.StrictNamedArgs{
		"simulation": simulation.ID, "handler": simulation.Handler, "queued": simulation.CreatedAt,
	}).Scan(&has)
	return has, err
}

// KeysOf returns the keys of the rows that a repair has written last.
func KeysOf(ctx context.Context, q db.Querier, handler, repair string) ([]string, error) {
	return db.Collect(ctx, q, pgx.RowTo[string], keysOfRepairSQL, handler, repair)
}

// Write is what a repair has done to a row.
type Write struct {
	Repair     string
	Version    int64
	IsDeletion bool
	// Stands says that the row still has that version, and all of those values.
	Stands bool
}

// LastWrite returns the last write of a repair to a row, or the zero value. The image of a missing row is nil.
func LastWrite(ctx context.Context, q db.Querier, handler string, row state.Stored) (Write, error) {
	write, err := db.One[Write](ctx, q, lastWriteSQL, pgx.StrictNamedArgs{
		"handler": handler, "key": row.Key, "version": row.Version, "image": cmp.Or(string(row.Image), "{}"),
	})
	if db.IsNoRows(err) {
		err = nil
	}
	return write, err
}
