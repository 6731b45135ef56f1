package seed

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/record"
)

const amendSQL = `select semeadura_emenda($1, $2, $3, $4)`

// amend gives the effects of logs that an earlier seed has recorded their present contents, and returns their keys.
// Otherwise the members of a first draft of the handler would count as told, and be corrected. Without a record it only
// lists them.
func (o *Options) amend(ctx context.Context, pool *pgxpool.Pool, seedID *int64, p *page, report *Report) (
	amended []string, err error,
) {
	hasLog := map[string]bool{}
	for kind := range report.Logs {
		hasLog[record.StoredKind(o.Rules, kind)] = true
	}
	var keys []string
	var contents []*string
	for i, kind := range p.kinds {
		if hasLog[kind] {
			keys, contents = append(keys, p.keys[i]), append(contents, p.contents[i])
		}
	}
	if len(keys) == 0 {
		return nil, nil
	}
	corrections := slices.Collect(maps.Keys(record.Corrections(o.Rules)))
	if err := pool.QueryRow(ctx, amendSQL, seedID, keys, contents, corrections).Scan(&amended); err != nil {
		return nil, fmt.Errorf("amend the sent effects: %w", err)
	}
	return amended, nil
}
