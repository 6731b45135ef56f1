package send

import (
	"time"

	"reprise.dev/reprise/batch/message"
)

// longestPollPause limits the growing pause between two polls of a waiting effect, by the reason for waiting.
// AwaitsAnswer and AwaitsRetry have short pauses, because polling for them only reads the ledger.
var longestPollPause = map[message.Word]time.Duration{
	message.AwaitsAnswer: time.Second, message.AwaitsRetry: time.Second, message.AwaitsData: 30 * time.Second,
}

// These are the pauses of an effect that its provider puts off. Each pause is four times the one before. A replay has a
// lower maximum than a live consumer, because it gives up after some minutes.
const (
	firstPutOffPause   = time.Second
	longestLivePause   = 5 * time.Minute
	longestReplayPause = 30 * time.Second
)

// wasPutOff reports whether the provider put off the effect's last try. Such an effect normally has the reason
// AwaitsDelivery. If the provider has closed since, the reason is AwaitsProvider, and a nonzero Retries shows that the
// effect was put off.
func (e waitingEffect) wasPutOff() bool {
	return e.Reason == message.AwaitsDelivery || (e.Reason == message.AwaitsProvider && e.Retries > 0)
}

func (e waitingEffect) hasSameCause(other waitingEffect) bool {
	return e.Reason == other.Reason && e.BlockerPosition == other.BlockerPosition && e.BlockerKey == other.BlockerKey
}

// scheduleRetry sets the count of retries and the next pause of a waiting effect, given its former row in the queue.
func (r *Run) scheduleRetry(effect *waitingEffect, former waitingEffect) {
	if effect.hasSameCause(former) {
		effect.Retries = former.Retries + 1
	}
	effect.PauseSeconds = min(100*time.Millisecond<<min(effect.Retries, 10), longestPollPause[effect.Reason]).Seconds()
	switch {
	case effect.Reason == message.AwaitsProvider && former.wasPutOff():
		effect.Retries = max(former.Retries, 1)
	case effect.Reason == message.AwaitsDelivery:
		longest := longestReplayPause
		if r.Live {
			longest = longestLivePause
		}
		if former.wasPutOff() {
			effect.Retries = former.Retries + 1
		}
		effect.PauseSeconds = min(firstPutOffPause<<(2*min(effect.Retries, 10)), longest).Seconds()
	}
}
