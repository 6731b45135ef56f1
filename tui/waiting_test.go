package tui

import (
	"context"
	"testing"
	"time"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/tui/internal/screen"
	"reprise.dev/reprise/tui/internal/tuitest"
)

// blocked has effects that wait behind each row of the review queue.
type blocked struct{ *tuitest.Store }

func (blocked) Thread(context.Context, string) (query.Thread, error) {
	return query.Thread{Behind: 1200}, nil
}

func (blocked) Effects(_ context.Context, q query.Effects) ([]query.Effect, error) {
	if q.Outcome != "waiting" || q.After != nil {
		return nil, nil
	}
	wait := &query.Wait{Behind: "ev-1:charge", BehindPosition: new(int64(1))}
	return []query.Effect{{Key: "ev-2:refund", Reason: message.AwaitsPerson, Wait: wait}}, nil
}

func TestP19_ShowsWhatWaits(t *testing.T) {
	r := newRig(t, rigOptions{w: 200, h: 50, data: func(s *tuitest.Store) Data { return blocked{s} }})
	r.open(screen.Review, "")
	r.advance(time.Second)
	r.sees("wait for this one: 1,200")
	r.open(screen.Effects, "")
	r.press("right", "right", "right")
	r.advance(time.Second)
	r.sees("[waiting]", "ev-2:refund", "blocked", "ev-1:charge")
}
