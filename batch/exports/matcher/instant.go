package matcher

import (
	"math"
	"time"
)

// Instant counts the microseconds since 1970, in a third of the memory of a [time.Time]. Zero is unknown.
type Instant int64

// Forever is later than any line. Durations can still be added to it.
const Forever Instant = math.MaxInt64 / 4

// At returns zero for the zero time.
func At(t time.Time) Instant {
	if t.IsZero() {
		return 0
	}
	return Instant(t.UnixMicro())
}

// Time returns the zero time for zero.
func (i Instant) Time() time.Time {
	if i == 0 {
		return time.Time{}
	}
	return time.UnixMicro(int64(i)).UTC()
}

// Add returns the instant that is some time later.
func (i Instant) Add(d time.Duration) Instant { return i + Instant(d.Microseconds()) }

// second returns the beginning of its second, because most lists have nothing finer.
func (i Instant) second() Instant { return i - i%1_000_000 }

// Span is a time with both its ends.
type Span struct{ From, Until Instant }

// Has is false for an unknown instant.
func (s Span) Has(at Instant) bool { return at != 0 && s.From <= at && at <= s.Until }

// With returns the span that also has an instant. The zero span has none yet.
func (s Span) With(at Instant) Span {
	switch {
	case at == 0:
		return s
	case s.From == 0:
		return Span{at, at}
	}
	return Span{min(s.From, at), max(s.Until, at)}
}

const (
	// Skew is how far a provider's clock may differ from the database's.
	Skew = time.Minute
	// Nearby is the time before an attempt in which a line, or another attempt, is too close to be told from it.
	Nearby = time.Hour
	// leastReach is how far outside its span a line may still be of an event: a queue stands for hours, and so much a
	// wrong time zone shifts a line.
	leastReach = 24 * time.Hour
	// latestBounce is how long after a message its failure is looked for. Mail servers try for some three days.
	latestBounce = 4 * 24 * time.Hour
)

// Timing says how a list's times relate to those of the events.
type Timing struct {
	// Within is the longest time from an event to its message.
	Within time.Duration
	// HasOnlyDates says that each line stands at the first instant of its day.
	HasOnlyDates bool
}

// lead is how long a line may precede its event.
func (t Timing) lead() time.Duration {
	if t.HasOnlyDates {
		return 24*time.Hour - time.Microsecond
	}
	return Skew
}

func (t Timing) span() time.Duration { return t.Within + Skew }

func (t Timing) reach() time.Duration {
	if t.HasOnlyDates {
		return max(t.Within, leastReach) + t.lead()
	}
	return max(t.Within, leastReach)
}

func (t Timing) bounce() time.Duration { return max(latestBounce, t.span()) }

// SpanOf returns the time in which the message of an event has left.
func (t Timing) SpanOf(event Instant) Span { return Span{event.Add(-t.lead()), event.Add(t.span())} }

// EventsOf returns the time of the events on which the lines of a time may bear.
func (t Timing) EventsOf(lines Span) Span {
	return Span{lines.From.Add(-t.span() - t.reach()), lines.Until.Add(t.reach())}
}

// AttemptsOf is [Timing.EventsOf] for the attempts, which may have failed since.
func (t Timing) AttemptsOf(lines Span) Span {
	return Span{lines.From.Add(-t.bounce()), lines.Until.Add(t.lead())}
}
