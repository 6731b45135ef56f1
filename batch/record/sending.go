package record

// Sending is how far an apply has come with its effects. The zero value stands for a replay that is not at that stage,
// or that has nothing to send.
type Sending struct {
	Sent int64
	// Approved counts the effects that the approval covers. It is 0 without one, because nothing has counted them then.
	Approved int64 `json:",omitempty"`
	// Limit is set if the limit of effects will end the apply before its work does.
	Limit int64 `json:",omitempty"`
	// Open counts the effects that are still to go, up to the limit. It is 0 if their number is unknown.
	Open int64 `json:",omitempty"`

	// Uncertain, Refused and Held count what the apply has met and cannot finish by itself. Waiting ones stay open.
	Uncertain, Refused, Held, Waiting int64 `json:",omitempty"`
	// Unneeded counts the approved effects that turned out to be done already, or not to be wanted any more.
	Unneeded int64 `json:",omitempty"`
}

// Goal returns the number of effects that the apply works towards, or 0 if that is unknown.
func (s Sending) Goal() int64 {
	if s.Limit > 0 {
		return s.Limit
	}
	return s.Approved
}

// Calls counts the effects that a replay has attempted, as far as its counters tell.
func (c EffectCounters) Calls() int64 { return c.Applied + c.Refused - c.RefusedBefore + c.Uncertain }

// SentEffects adds up the counters of the kinds that a replay sends. The counters may be those of its simulation.
func (r Replay) SentEffects(c Counters) (sum EffectCounters) {
	for kind, counted := range c.Effects {
		if r.Rules[kind].Mode == ModeApply {
			sum = sum.Plus(counted)
		}
	}
	return sum
}

// sendingOf describes an apply in its last stage. events is its completion by events.
func sendingOf(r Replay, p *Progress, events Completion) Sending {
	met := r.SentEffects(p.Total)
	s := Sending{
		Sent: met.Applied, Uncertain: met.Uncertain, Refused: met.Refused, Held: met.Barred, Waiting: met.Waiting,
	}
	limit := r.Limits.Effects
	if p.Approved.Applied <= 0 {
		// The apply ends with its events or at its limit, so the one that is nearer counts.
		isLimitNearer := float64(met.Calls())*float64(events.Whole) > float64(events.Part)*float64(limit)
		if limit > 0 && isLimitNearer {
			s.Limit = limit
			s.Open = max(limit-met.Calls(), 0)
		}
		return s
	}
	// The counters include the effects that were uncertain or barred in the simulation, and so were never approved.
	called := met.Calls() - min(met.Uncertain, p.Approved.Uncertain)
	held := max(met.Barred-p.Approved.Barred, 0)
	// An effect that has left since the simulation, or is no longer wanted, has no counter of its own. But no more can
	// be open than those that the apply has yet to meet, and those that it has put off.
	unmet := max(p.Approved.all()-met.all(), 0)
	if p.Total.Read >= events.Whole {
		unmet = 0
	}
	s.Approved = max(p.Approved.Applied, s.Sent)
	s.Open = max(min(s.Approved-called-held, unmet+met.Pending-met.Barred), 0)
	s.Unneeded = max(s.Approved-s.Open-met.Calls()-met.Barred, 0)
	if limit > 0 && limit < s.Approved {
		s.Limit = limit
		s.Open = min(s.Open, max(limit-called, 0))
	}
	return s
}

// all counts each effect once, whatever has become of it.
func (c EffectCounters) all() int64 { return c.Kept() + c.Barred + c.Waiting }
