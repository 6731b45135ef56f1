package repair

import (
	"slices"

	"reprise.dev/reprise/batch/base/process"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/replay"
)

// IsUnfinished reports whether running an apply again may do more. An apply counts as finished if it only waits for a
// person's decisions, or has events that failed, because going on from either needs a new simulation.
func IsUnfinished(r replay.Replay) bool {
	switch {
	case r.State == replay.Done || r.State == replay.Cancelled || r.RevertedAt != nil || r.Repaired:
		return false
	case r.State != replay.Partial || r.Summary == nil:
		return true
	}
	effects := r.Summary.AllEffects()
	return effects.Pending > effects.Barred || slices.ContainsFunc(r.Summary.Missing, message.Message.EndsRun)
}

// IsAttended reports whether a process works a replay in the foreground.
func IsAttended(r replay.Replay) bool { return r.Holder != "" && !process.IsDead(r.Holder) }

// IsAtCanary reports whether an apply with a limit has ended, and has more to send.
func IsAtCanary(apply replay.Replay) bool {
	return apply.Limits.Effects > 0 && apply.State == replay.Partial && IsUnfinished(apply)
}

// HasMetLimit reports whether running a canary again would begin no further effect.
func HasMetLimit(apply replay.Replay) bool {
	return IsAtCanary(apply) && slices.ContainsFunc(apply.Summary.Missing, message.Message.IsLimit)
}
