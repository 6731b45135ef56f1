package check

import (
	"context"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/state"
	"reprise.dev/reprise/batch/judge/past"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/scopesql"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/rows/repaired"
)

// mostSiftedKeys limits the keys that a check lists. With more, it simulates its whole day, in parallel partitions.
const mostSiftedKeys = 50_000

const (
	toleranceSQL = `
		select tolerancia, ` + repaired.MayExistSQL + ` from verificacao where execucao_id = $1 and removida_em is null`
	// repairedKeysSQL finds the day's rows that a repair file has written. They are forgotten once a diff shows them right.
	repairedKeysSQL = `
		select chave from reparo_escrita
		where manipulador = @handler and exists (
			select from evento_arquivado event where event.pedido_id = chave and` + scopesql.HasEventOfKey + ` offset 0)`
)

// Sift compares the day of a check with ledger and state, and returns the keys that need a simulation. It returns nil
// for any other simulation, and for a day without events.
func Sift(ctx context.Context, pool *pgxpool.Pool, reader *query.Reader, handler replay.Handler, run record.Replay,
	watch func(events int64),
) (*past.Sifted, error) {
	var tolerance record.Tolerance
	var mayHaveRepairs bool
	err := pool.QueryRow(ctx, toleranceSQL, run.ID).Scan(&tolerance, &mayHaveRepairs)
	if db.IsNoRows(err) || len(run.Scope.Orders) > 0 {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	table, err := reader.Table(ctx, handler)
	var repairedKeys []string
	if err == nil && mayHaveRepairs && table != nil {
		repairedKeys, err = readRepairedKeys(ctx, pool, run, table)
	}
	if err != nil {
		return nil, err
	}
	rules := reader.RulesSince(run.Rules)
	effects := past.NewLedger(pool, rules, nil)
	defer effects.Close()
	comparer := past.Comparer{
		Pool: pool, Ledger: effects, Handler: handler, Handlers: reader.Handlers(), Table: table, Rules: rules,
	}
	day, err := comparer.Sift(ctx, past.Query{Scope: run.Scope, Lag: tolerance.Lag, Watch: watch}, repairedKeys,
		mostSiftedKeys)
	if err != nil || day.Events == 0 {
		return nil, err
	}
	return &day, nil
}

func readRepairedKeys(ctx context.Context, pool *pgxpool.Pool, run record.Replay, table *state.Table,
) (keys []string, err error) {
	err = db.LongTx(ctx, pool, func(tx pgx.Tx) error {
		if err := repaired.Collect(ctx, tx, run.Handler, table, nil); err != nil {
			return err
		}
		keys, err = db.Collect(ctx, tx, pgx.RowTo[string], repairedKeysSQL,
			scopesql.Args(run.Scope, pgx.StrictNamedArgs{"handler": run.Handler}))
		return err
	})
	return keys, err
}

// NoteSifted stores the result of [Sift]. Call it in the transaction that plans the check.
func NoteSifted(ctx context.Context, tx pgx.Tx, run record.Replay, day *past.Sifted) error {
	if err := day.Store(ctx, tx, run.ID); err != nil || len(run.Scope.Types) > 0 || len(day.Types) > mostCountedTypes {
		return err
	}
	_, err := tx.Exec(ctx, countTypesSQL,
		pgx.StrictNamedArgs{"check": run.ID, "known": db.JSON(day.Types), "most": mostCountedTypes})
	return err
}
