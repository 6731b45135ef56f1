package approval

import (
	"context"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/replay"
)

// listCaveats lists what an approver must know beyond the numbers of a simulation: signs of a rename,
// and that the apply cannot be held to its effects.
func (s Approver) listCaveats(ctx context.Context, simulation record.Replay, h replay.Handler,
	sheet *record.ApprovalSheet,
) (list []message.Message, err error) {
	former, _, err := s.replays.FormerConsumer(ctx, h)
	if err != nil || simulation.Summary == nil {
		return nil, err
	}
	if !former.IsZero() {
		list = append(list, former)
	}
	for kind, n := range simulation.Summary.Orphans {
		list = append(list, message.Orphans(kind, n))
	}
	// The simulation's count of effects that wait is outdated once a reviewer has freed their way.
	counted := simulation.Summary.AllEffects()
	if !slices.ContainsFunc(sheet.Held, func(held record.HeldBack) bool { return held.Reason == record.HoldBehind }) {
		counted.Blocked = 0
	}
	list = append(list, message.OrderWarnings(counted.Blocked, counted.EarlierMissing, counted.LaterSent)...)
	if kept, err := s.Accepted(ctx, simulation.ID); err != nil {
		return nil, err
	} else if !kept.IsZero() {
		list = append(list, kept)
	}
	if overridden, err := s.OverriddenSince(ctx, simulation.ID); err != nil {
		return nil, err
	} else if !overridden.IsZero() {
		list = append(list, overridden)
	}
	var isListed bool
	err = db.LongTx(ctx, s.Pool, func(tx pgx.Tx) (err error) {
		isListed, err = query.Binds(ctx, tx, simulation)
		return err
	})
	if !isListed {
		list = append(list, message.ListGone(simulation.ID))
	}
	return list, err
}
