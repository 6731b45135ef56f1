package record

// StaysReverted reports whether an apply was reverted, and not resumed since.
func (r Replay) StaysReverted() bool {
	return r.RevertedAt != nil && r.FinishedAt != nil && !r.RevertedAt.Before(*r.FinishedAt)
}

// Closed reports whether a replay owes nothing, whatever it lacks: it was cancelled, reverted or repaired.
func (r Replay) Closed() bool { return r.State == Cancelled || r.StaysReverted() || r.Repaired }
