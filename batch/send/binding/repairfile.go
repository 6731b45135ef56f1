package binding

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
)

// All steps of a repair file are bound to the file of its newest plan, whoever has approved or resent them.

// NewestFile returns the configuration of a repair's newest plan. It is nil if no plan has recorded one.
func NewestFile(ctx context.Context, q db.Querier, repair string) (newest record.Meaning, err error) {
	err = q.QueryRow(ctx, `select (select significado from reparo where nome = $1)`, repair).Scan(&newest)
	if err != nil {
		return nil, fmt.Errorf("read the file of repair %s: %w", repair, err)
	}
	return newest, nil
}

// RefuseReplacedFile returns an error if some differences from the [NewestFile] are those of the file. The others come
// from a host's main configuration.
func RefuseReplacedFile(repair string, differences []record.Difference) error {
	isOfFile := func(difference record.Difference) bool {
		table, _, _ := strings.Cut(difference.Key, ".")
		return table != "ledger" && table != "review"
	}
	at := slices.IndexFunc(differences, isOfFile)
	if at < 0 {
		return nil
	}
	return message.Refuse(message.FileReplaced(repair, differences[at].Key), record.ErrNotAllowed)
}

// unreadExportSQL relies on this: a step's export has the zero time until the ledger has what it shows.
const unreadExportSQL = `
	select key from reparo, jsonb_each(passos) where nome = $1 and value -> 'MatchedAt' = $2::jsonb`

// KindsWithUnreadExport returns the steps of a repair for which an export was given that no run has recorded yet.
func KindsWithUnreadExport(ctx context.Context, q db.Querier, repair string) ([]string, error) {
	kinds, err := db.Collect(ctx, q, pgx.RowTo[string], unreadExportSQL, repair, db.JSON(time.Time{}))
	if err != nil {
		return nil, fmt.Errorf("read the exports of repair %s: %w", repair, err)
	}
	return kinds, nil
}

const noteFileSQL = `
	insert into efeito_vinculo (chave, execucao_id, enviado_sob, comando)
	select key, @execution, file, efeito_comando(file, substring(key from '[^:]*$'))
	from unnest(@keys::text[]) key, (select @meanings::jsonb -> @repair::text as file) host order by key
	on conflict (chave) do update
	set execucao_id = excluded.execucao_id, enviado_sob = excluded.enviado_sob, comando = excluded.comando`

// NoteFile records the file under which a sweep is about to send steps in the name of an apply, which may have had
// another one. meanings is the host's configuration as JSON.
func NoteFile(ctx context.Context, pool *pgxpool.Pool, execution, repair string, keys []string, meanings any) error {
	_, err := pool.Exec(ctx, noteFileSQL,
		pgx.StrictNamedArgs{"execution": execution, "repair": repair, "keys": keys, "meanings": meanings})
	if err != nil {
		return fmt.Errorf("record the file for steps of %s: %w", execution, err)
	}
	return nil
}
