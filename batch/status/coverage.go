package status

import (
	"context"

	"reprise.dev/reprise/batch/internal/effects/hold"
)

func (r *reader) coverage(ctx context.Context) (err error) {
	if kinds := hold.CoverableKinds(r.rules); len(kinds) > 0 {
		r.Covered, err = hold.ReadCoverage(ctx, r.from, kinds)
	}
	return err
}
