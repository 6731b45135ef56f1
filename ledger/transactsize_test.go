package ledger

import (
	"context"
	"testing"
	"time"
)

// DoTogether begins some effects in one transaction, however slow the machine is.
func (t *Transactor) DoTogether(ctx context.Context, effects []Effect) (did map[Did]int, err error) {
	var part []*transacting
	for _, e := range effects {
		request, err := t.ledger.newReserving(ctx, e)
		if err != nil {
			return nil, err
		}
		part = append(part, &transacting{reserving: request, of: t, key: e.Key()})
	}
	t.persist(part)
	did = map[Did]int{}
	for _, q := range part {
		if q.err != nil {
			err = t.ledger.explained(q.err)
		} else {
			did[q.outcome.Did]++
		}
	}
	return did, err
}

func TestP24_Transact_GroupsAreSizedByTime(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ most, effects, milliseconds, want int64 }{
		{1, 1, 2, 2},
		{16, 16, 40, 32},
		{16, 16, 70, 16},
		{16, 16, 150, 8},
		{1, 1, 5000, 1},
		{128, 128, 5, 256},
		{64, 64, 8, 96},
		{128, 3, 2, 128},
		{128, 128, 16, 96},
		{128, 128, 25, 64},
		{128, 128, 80, 64},
		{256, 256, 3000, 64},
	} {
		if got := nextGroupSize(c.most, c.effects, time.Duration(c.milliseconds)*time.Millisecond); got != c.want {
			t.Errorf("%+v: got %d", c, got)
		}
	}
}
