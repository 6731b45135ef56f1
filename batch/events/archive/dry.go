package archive

import (
	"context"
	"errors"

	"github.com/jackc/pgx/v5"
)

const (
	// importacao_arquivo is the real archive, and importacao_tudo what it would be.
	rehearseSQL = `
		create temporary view importacao_arquivo as select ` + columns + ` from evento_arquivado;
		create temporary table evento_arquivado (like evento_arquivado including all) on commit drop;
		create temporary table posicao_ignorada (like posicao_ignorada including all) on commit drop;
		create temporary view importacao_tudo as
			table importacao_arquivo union all select ` + columns + ` from evento_arquivado;
		set local idle_in_transaction_session_timeout = 0` // while waiting for input

	shadowedSQL = `select relpersistence = 't' from pg_class where oid = 'evento_arquivado'::regclass`

	// The report counts known events too.
	copyKnownSQL = `
		insert into evento_arquivado (` + columns + `)
		select * from importacao_arquivo where posicao = any($1::bigint[]) on conflict do nothing`
)

// Rehearse shadows the archive with a temporary table, to which a dry [Appender] writes.
func Rehearse(ctx context.Context, tx pgx.Tx) error {
	if _, err := tx.Exec(ctx, rehearseSQL); err != nil {
		return err
	}
	var shadowed bool
	if err := tx.QueryRow(ctx, shadowedSQL).Scan(&shadowed); err != nil || shadowed {
		return err
	}
	return errors.New("temporary tables do not come first in the search_path")
}
