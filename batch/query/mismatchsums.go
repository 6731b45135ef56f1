package query

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/replay"
)

// toldSumsSQL sums up each top-level number of the contents that differs now. The parameters are those of
// [fromTold].
const toldSumsSQL = `
	select m.key as name, sum(m.value::numeric)::text as told, sum((d.enviaria -> m.key)::numeric)::text as true,
		substring(d.chave from ':([^:~]*)[^:]*$') as kind
	from (select *` + fromTold + `) d
	cross join lateral jsonb_each(case jsonb_typeof(d.enviado) when 'object' then d.enviado else '{}' end) m
	where jsonb_typeof(m.value) = 'number'
		and jsonb_typeof(d.enviaria -> m.key) = 'number' and d.enviaria -> m.key <> m.value
	group by kind, m.key order by kind, m.key limit 10`

// ToldSums sums up the numbers that were sent with another value than a replay would send, by their kinds and their
// names in the contents; at most ten.
func (s *Reader) ToldSums(ctx context.Context, id string) ([]replay.ToldSum, error) {
	return s.toldSums(ctx, id, replay.Exclusion{})
}

func (s *Reader) toldSums(ctx context.Context, id string, x replay.Exclusion) ([]replay.ToldSum, error) {
	sums, err := db.Collect(ctx, s.pool, pgx.RowToStructByName[replay.ToldSum], toldSumsSQL, id, x.Orders, x.Kinds)
	if err != nil {
		return nil, fmt.Errorf("sums of what was sent with another value in %s: %w", id, err)
	}
	return sums, nil
}
