package gapsearch

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record"
)

const (
	heldSQL = `select count(*) from evento_arquivado where posicao between $1 and $2`
	// MissingPositionsSQL finds a gap before each event or ignored range that begins after the end of all earlier ones.
	// The position after $2 closes the last gap.
	MissingPositionsSQL = `
	select coberta + 1 as first, de - 1 as last, (sum(de - 1 - coberta) over ())::bigint as missing
	from (select de, greatest(max(ate) over (order by de rows between unbounded preceding and 1 preceding),
			$1::bigint - 1) as coberta
		from ((select posicao as de, posicao as ate from evento_arquivado where posicao between $1 and $2 order by 1)
			union all (select de, ate from posicao_ignorada where de between $1::bigint & -1024 and $2 order by 1)
			union all select $2::bigint + 1, null) e) p
	where de - 1 > coberta
	order by de limit $3`
)

// MissingPositions counts the positions from first to last that have no event and that no import ignored, and lists
// the first ranges of them, up to most, which is at least 1.
func MissingPositions(ctx context.Context, q db.Querier, first, last int64, most int) (gaps []record.Gap, missing int64,
	err error,
) {
	last = min(last, record.MaxPosition)
	var held int64
	if err := q.QueryRow(ctx, heldSQL, first, last).Scan(&held); err != nil {
		return nil, 0, fmt.Errorf("gaps: %w", err)
	}
	if held == last-first+1 {
		return nil, 0, nil
	}
	type row struct {
		record.Gap
		Missing int64
	}
	rows, err := db.Collect(ctx, q, pgx.RowToStructByName[row], MissingPositionsSQL, first, last, most)
	if err != nil {
		return nil, 0, fmt.Errorf("gaps: %w", err)
	}
	for _, r := range rows {
		gaps, missing = append(gaps, r.Gap), r.Missing
	}
	return gaps, missing, nil
}
