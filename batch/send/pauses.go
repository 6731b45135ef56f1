package send

import (
	"time"

	"reprise.dev/reprise/batch/message"
)

// longestPollPause maps each reason for waiting to the longest pause between two polls of an effect. The pause grows
// until it reaches this limit. AwaitsAnswer and AwaitsRetry have low limits, because their polls only read the ledger.
var longestPollPause = map[message.Word]time.Duration{
	message.AwaitsAnswer: time.Second, message.AwaitsRetry: time.Second, message.AwaitsData: 30 * time.Second,
}

// When a provider puts an effect off, the sender pauses before each retry. Each pause is four times as long as the
// previous one, up to a maximum. The maximum is lower for a replay than for a live consumer, because a replay gives up
// after some minutes.
const (
	firstPutOffPause   = time.Second
	longestLivePause   = 5 * time.Minute
	longestReplayPause = 30 * time.Second
)

// longestTenantPause is the longest pause that a tenant may ask for without counting as failing.
const longestTenantPause = time.Minute

// wasPutOff reports whether the provider put off the effect's last try. Such an effect normally has the reason
// AwaitsDelivery. If the provider has closed since, the reason is AwaitsProvider or AwaitsTenant, and a nonzero
// Retries shows that the effect was put off.
func (e waitingEffect) wasPutOff() bool {
	return e.Reason == message.AwaitsDelivery || (e.meetsClosure() && e.Retries > 0)
}

func (e waitingEffect) meetsClosure() bool {
	return e.Reason == message.AwaitsProvider || e.Reason == message.AwaitsTenant
}

func (e waitingEffect) hasSameCause(other waitingEffect) bool {
	return e.Reason == other.Reason && e.BlockerPosition == other.BlockerPosition && e.BlockerKey == other.BlockerKey
}

// scheduleRetry sets a waiting effect's retry count, and the pause before its next try. The argument former is the
// effect's previous row in the queue.
func (r *Run) scheduleRetry(effect *waitingEffect, former waitingEffect) {
	if effect.hasSameCause(former) {
		effect.Retries = former.Retries + 1
	}
	effect.PauseSeconds = min(100*time.Millisecond<<min(effect.Retries, 10), longestPollPause[effect.Reason]).Seconds()
	if closure := effect.tenantClosure; closure != nil {
		// Even a pause that is over puts the effect behind those of the other tenants.
		effect.PauseSeconds = min(max(time.Until(closure.Until), time.Millisecond), longestLivePause).Seconds()
	}
	switch {
	case effect.meetsClosure() && former.wasPutOff():
		effect.Retries = max(former.Retries, 1)
	case effect.meetsClosure():
		effect.Retries = 0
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
