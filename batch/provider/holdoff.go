package provider

import (
	"context"
	"maps"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"time"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
)

// longestHoldOff limits how long a provider's request for a pause is respected.
const longestHoldOff = time.Hour

// hold is a pause that a provider asked for, with the status of that answer.
type hold struct {
	until  time.Time
	status int
}

// holds are the pauses that a provider has asked for, by the key of the effect that waits.
type holds struct {
	mu    sync.Mutex
	byKey map[string]hold
}

// everybody is the key of a pause for all effects.
const everybody = ""

// holdOff respects the Retry-After of an error answer, and reports whether there is one. again is the key of an effect
// that has failed before, else [everybody]. Such an effect waits alone, or it would pause the provider whenever its
// turn comes. Once as many wait alone as open the breaker, the provider means all.
func (w *web) holdOff(ctx context.Context, r reply, again string) bool {
	if r.status < http.StatusBadRequest {
		return false
	}
	wait := retryAfter(r.header)
	if wait <= 0 {
		return false
	}
	asked := hold{until: time.Now().Add(min(wait, longestHoldOff)), status: r.status}
	if w.limits.holdsOf(ctx).add(again, asked, w.BreakerAfter) {
		w.Log.Warn("provider asks to wait", "provider", w.Name, "status", r.status, "until", asked.until)
	}
	return true
}

// add records a pause, and reports whether it lengthens that of all effects. most is the number that may wait alone.
func (h *holds) add(key string, asked hold, most int) (forAll bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.byKey == nil {
		h.byKey = map[string]hold{}
	}
	now := time.Now()
	maps.DeleteFunc(h.byKey, func(_ string, old hold) bool { return !now.Before(old.until) })
	if len(h.byKey) >= most {
		key = everybody
	}
	if h.byKey[key].until.After(asked.until) {
		return false
	}
	h.byKey[key] = asked
	return key == everybody
}

// endFor returns when the pause of an effect, or that of all, ends or has ended.
func (h *holds) endFor(key string) time.Time {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.byKey[key].until
}

// on returns a [*record.ClosedError] during a pause of an effect, or of all.
func (h *holds) on(key string) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, key := range [...]string{everybody, key} {
		if asked, ok := h.byKey[key]; ok && time.Now().Before(asked.until) {
			return &record.ClosedError{Why: message.AskedToWait(asked.status, asked.until), Until: asked.until}
		}
	}
	return nil
}

// retryAfter returns the requested pause: given in seconds, or as an instant of the provider's clock.
func retryAfter(header http.Header) time.Duration {
	text := strings.TrimSpace(header.Get("Retry-After"))
	if seconds, err := strconv.ParseFloat(text, 64); err == nil && seconds >= 0 { // some write 1.5, or more than fits
		return time.Duration(min(seconds, longestHoldOff.Seconds()) * float64(time.Second))
	}
	until, err := http.ParseTime(text)
	if err != nil {
		return 0
	}
	now, err := http.ParseTime(header.Get("Date"))
	if err != nil {
		now = time.Now()
	}
	return until.Sub(now)
}
