package repair

import (
	"slices"

	"reprise.dev/reprise/batch/base/process"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
)

// IsUnfinished reports whether running an apply again may do more. An apply counts as finished if it only waits for a
// person's decisions, or has events that failed, because going on from either needs a new simulation.
func IsUnfinished(r record.Replay) bool {
	switch {
	case r.State == record.Done || r.State == record.Cancelled || r.RevertedAt != nil || r.Repaired:
		return false
	case r.State != record.Partial || r.Summary == nil:
		return true
	}
	effects := r.Summary.AllEffects()
	return effects.Pending > effects.Barred || slices.ContainsFunc(r.Summary.Missing, message.Message.EndsRun)
}

// IsAttended reports whether a process works a replay in the foreground.
func IsAttended(r record.Replay) bool { return r.Holder != "" && !process.IsDead(r.Holder) }

// IsAtCanary reports whether an apply with a limit has ended, and has more to send.
func IsAtCanary(apply record.Replay) bool {
	return apply.Limits.Effects > 0 && apply.State == record.Partial && IsUnfinished(apply)
}

// HasMetLimit reports whether running a canary again would begin no further effect.
func HasMetLimit(apply record.Replay) bool {
	return IsAtCanary(apply) && slices.ContainsFunc(apply.Summary.Missing, message.Message.IsLimit)
}
