package tui

import (
	"context"
	"testing"
	"time"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/batch/status/remedy"
	"reprise.dev/reprise/tui/internal/tuitest"
)

// stoppedConsumer has a silent consumer, and a check that lists its undone work.
type stoppedConsumer struct{ *tuitest.Store }

func (stoppedConsumer) Status(context.Context) (status.Status, error) {
	since := tuitest.Noon.Add(-16 * time.Hour)
	undone := status.OfVerdict(record.Verdict{
		Replay: "nightly-14", State: record.VerdictOpen, Left: record.Findings{Missing: 32},
	})
	undone.Follows = true
	silent := status.Finding{
		Kind: status.LiveLag, Subject: "shop", Since: &since, What: message.LiveSilent("shop", since),
		Ways: remedy.ForSilence("shop"),
	}
	return status.Status{At: tuitest.Noon, Passes: &status.Passes{}, Needs: []status.Finding{silent, undone}}, nil
}

func TestP28_Overview_CountsAStoppedConsumerOnce(t *testing.T) {
	r := newRig(t, rigOptions{night: true, data: func(s *tuitest.Store) Data { return stoppedConsumer{s} }})
	r.resize(80, 24)
	r.advance(time.Second)
	r.sees("1 thing needs a person", "has done nothing", "32 effects are missing", "therefore")
}
