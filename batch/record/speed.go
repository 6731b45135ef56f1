package record

import "time"

// Sample is the progress of a replay at a moment.
type Sample struct {
	At         time.Time
	Generation int       // of the replay: a pause or a restart raises it
	Stage      Stage     // of an apply
	Done, All  int64     // in this stage
	Effects    int64     // attempted so far
	Moved      time.Time `json:"-" db:"-"` // when an event was last settled; zero if unknown
}

// SampleOf returns a sample of a replay's progress. It has both events and calls, whichever its completion counts.
func SampleOf(p Progress) Sample {
	d := completionOfEvents(p.Replay, &p)
	s := Sample{At: p.At, Generation: p.Replay.Generation, Stage: d.Stage, Done: d.Part, All: d.Whole}
	s.Effects = p.Total.AllEffects().Calls()
	for _, part := range p.Partitions {
		if s.Stage != Writing && part.MovedAt.After(s.Moved) {
			s.Moved = part.MovedAt
		}
	}
	return s
}

// Speed is the rate of a replay. The zero value is unknown.
type Speed struct {
	PerSecond float64       // events, or shards of a simulated fold, in the current stage; 0 while nothing moves
	Effects   float64       `json:",omitempty"` // per second
	Left      time.Duration // until the end of the stage; 0 while nothing moves
	Still     time.Duration // how long nothing has moved; 0 while something does
}

const (
	window = 30 * time.Second // period for an average; three times as long where samples are rare
	soon   = 3 * time.Second  // no rate until this long after the first sample
	stands = 10 * time.Second // without progress: nothing moves
	never  = 100 * 24 * time.Hour
)

// Moves reports whether the replay makes progress.
func (v Speed) Moves() bool { return v.PerSecond > 0 || v.Effects > 0 }

// trickle is the rate, in events or calls per second, below which a replay that waits for a failing provider does not
// move: events without effects, and attempts whether the provider answers again, still pass.
const trickle = 1

// SpeedOf computes the speed of a running replay from its progress and samples.
func SpeedOf(p Progress) Speed {
	v := SpeedAt(SampleOf(p), p.Samples)
	rate := v.PerSecond
	// Most events may have nothing to send, so their rate says nothing about the effects that are open.
	if open := CompletionOf(p.Replay, &p).Sending.Open; open > 0 {
		rate = v.Effects
		v.Left = timeFor(open, rate)
	}
	if p.Replay.Waiting.Troubled() && rate < trickle {
		return Speed{Still: v.Still}
	}
	return v
}

// timeFor returns how long an amount takes at a rate, or 0 if it has no end in sight.
func timeFor(amount int64, perSecond float64) time.Duration {
	if seconds := float64(amount) / perSecond; perSecond > 0 && seconds < never.Seconds() {
		return time.Duration(seconds * float64(time.Second))
	}
	return 0
}

// SpeedAt computes the speed from earlier samples, oldest first. It ignores other stages and generations, so a pause
// does not lower the rate.
func SpeedAt(now Sample, before []Sample) Speed {
	var from *Sample
	first, moved := now.At, now.At
	for i := len(before) - 1; i >= 0; i-- {
		s := &before[i]
		if s.Generation != now.Generation || s.Stage != now.Stage || s.Done > now.Done {
			break
		}
		if s.Done == now.Done {
			moved = s.At
		}
		age := now.At.Sub(s.At)
		if from == nil || age <= window || age <= 3*window && now.At.Sub(from.At) < window/2 {
			from = s
		}
		first = s.At
	}
	if !now.Moved.IsZero() { // samples end with the process that takes them
		moved = now.Moved
		if moved.Before(first) {
			moved = first
		}
	}
	still := max(now.At.Sub(moved), 0)
	if still >= stands {
		return Speed{Still: still}
	}
	if from == nil || now.At.Sub(from.At) < soon {
		return Speed{}
	}
	seconds := now.At.Sub(from.At).Seconds()
	v := Speed{
		PerSecond: float64(now.Done-from.Done) / seconds,
		Effects:   float64(max(0, now.Effects-from.Effects)) / seconds,
	}
	v.Left = timeFor(now.All-now.Done, v.PerSecond)
	return v
}

// Rates returns the rates between samples since the last pause or change of stage, at most n. They are of calls if the
// completion counts effects, and else of events.
func Rates(d Completion, samples []Sample, n int) []float64 {
	var out []float64
	for i := max(1, len(samples)-n); i < len(samples); i++ {
		from, to := samples[i-1], samples[i]
		seconds := to.At.Sub(from.At).Seconds()
		if to.Generation != from.Generation || to.Stage != from.Stage || to.Done < from.Done || seconds <= 0 {
			out = nil
			continue
		}
		done := to.Done - from.Done
		if d.CountsEffects() {
			done = max(to.Effects-from.Effects, 0)
		}
		out = append(out, float64(done)/seconds)
	}
	return out
}
