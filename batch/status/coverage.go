package status

import (
	"context"

	"reprise.dev/reprise/batch/send/hold"
)

func (r *reader) coverage(ctx context.Context) (err error) {
	if len(hold.CoverableKinds(r.rules)) > 0 {
		r.Covered, err = hold.ReadCoverage(ctx, r.from, r.rules)
	}
	return err
}
