// Package pace samples the progress of running replays. The samples give the rate, the time left and the charts, which
// are the same for all readers.
package pace

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
)

// dueSQL selects the running replays without a recent sample. The interval grows with the duration, up to a minute: a
// night has some hundreds.
const dueSQL = `
	select id from reprocessamento r
	where estado = 'executando' and planejado_em is not null and not exists (
		select from reprocessamento_ritmo s
		where s.execucao_id = r.id and s.geracao = r.geracao
		  and s.em > clock_timestamp()
			- least(greatest(interval '5 seconds', (clock_timestamp() - r.iniciado_em) / 60), interval '1 minute'))`

const insertSQL = `
	insert into reprocessamento_ritmo (execucao_id, em, geracao, etapa, feitos, total, efeitos)
	values ($1, $2, $3, $4, $5, $6, $7) on conflict (execucao_id, em) do nothing`

// Due returns the running replays that need a sample.
func Due(ctx context.Context, q db.Querier) ([]string, error) {
	due, err := db.Collect(ctx, q, pgx.RowTo[string], dueSQL)
	if err != nil {
		return nil, fmt.Errorf("sample the progress: %w", err)
	}
	return due, nil
}

// Record samples some replays. Several processes may call it concurrently.
func Record(ctx context.Context, pool *pgxpool.Pool, due []string) error {
	for _, id := range due {
		var p record.Progress
		err := db.Snapshot(ctx, pool, func(tx pgx.Tx) (err error) {
			p, err = query.ReadProgress(ctx, tx, id)
			return err
		})
		if err != nil {
			return fmt.Errorf("sample the progress: %w", err)
		}
		s := record.SampleOf(p)
		if _, err := pool.Exec(ctx, insertSQL, id, s.At, s.Generation, s.Stage, s.Done, s.All, s.Effects); err != nil {
			return fmt.Errorf("sample the progress of %s: %w", id, err)
		}
	}
	return nil
}
