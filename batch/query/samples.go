package query

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record"
)

// recent is how many samples tell the speed of a running replay: at least the last quarter of an hour.
const recent = 200

const samplesSQL = `
	select * from (
		select em as at, geracao as generation, etapa as stage, feitos as done, total as all, efeitos as effects
		from reprocessamento_ritmo where execucao_id = $1 order by em desc limit nullif($2, 0)) s
	order by at`

// Samples returns the newest samples of a replay's progress, oldest first; with most = 0 all.
func Samples(ctx context.Context, q db.Querier, id string, most int) ([]record.Sample, error) {
	list, err := db.Collect(ctx, q, pgx.RowToStructByName[record.Sample], samplesSQL, id, most)
	if err != nil {
		return nil, fmt.Errorf("samples of %s: %w", id, err)
	}
	return list, nil
}
