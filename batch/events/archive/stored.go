package archive

import (
	"context"
	"fmt"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/events/decode"
)

const pastSQL = `select count(*) > 0, coalesce(bool_or(nome = any($1)), false) from mapeamento_anterior`

// PastOf tells whether earlier releases have archived events through the mapping with these names, or through others.
func PastOf(ctx context.Context, q db.Querier, names ...string) (decode.Past, error) {
	var some, this bool
	switch err := q.QueryRow(ctx, pastSQL, names).Scan(&some, &this); {
	case err != nil:
		return 0, fmt.Errorf("read the mappings of earlier releases: %w", err)
	case this:
		return decode.ThisMapping, nil
	case some:
		return decode.OtherMapping, nil
	}
	return decode.NoMapping, nil
}
