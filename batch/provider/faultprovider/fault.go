package faultprovider

import (
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"reprise.dev/reprise/schema/bilingual"
)

// Fault is the provider's treatment of a request.
type Fault string

// The faults. Those that act count as a delivery, unless the provider deduplicates and knows the key.
const (
	OK          Fault = "ok"
	Refuse      Fault = "refuse"        // 422, before acting
	Unavailable Fault = "unavailable"   // 503, before acting
	Drop        Fault = "drop"          // resets the connection, before acting
	Hang        Fault = "hang"          // never answers, before acting
	ActThenFail Fault = "act-then-fail" // acts, then 500
	ActThenHang Fault = "act-then-hang" // acts, then never answers
	ActThenDrop Fault = "act-then-drop" // acts, then resets the connection
	Empty       Fault = "empty"         // acts, then 200 with an empty body
	Conflict    Fault = "conflict"      // deduplicates, but 409 if the key was acted on with another body
)

// Faults lists all faults.
var Faults = []Fault{OK, Refuse, Unavailable, Drop, Hang, ActThenFail, ActThenHang, ActThenDrop, Empty, Conflict}

// delay is the prefix of a rule that only slows down: delay=2s.
const delay = "delay="

func (f Fault) acts() bool {
	return f == OK || f == ActThenFail || f == ActThenHang || f == ActThenDrop || f == Empty
}

// answer returns the fault that a provider with stored answers repeats; none if it neither acted nor answered.
func (f Fault) answer() Fault {
	switch f {
	case Drop, Hang:
		return ""
	case ActThenDrop, ActThenHang:
		return OK
	}
	return f
}

// status returns the status of an error answer, else 0.
func (f Fault) status() int {
	switch f {
	case Refuse:
		return http.StatusUnprocessableEntity
	case Unavailable:
		return http.StatusServiceUnavailable
	case ActThenFail:
		return http.StatusInternalServerError
	case Conflict:
		return http.StatusConflict
	}
	return 0
}

// Rule applies a fault to the requests that match all of its conditions.
type Rule struct {
	Fault Fault         `json:"fault"`
	Share float64       `json:"share,omitempty"` // of requests, by a hash of seed, key, attempt; 0: all
	Every int           `json:"every,omitempty"` // every n-th request
	Match string        `json:"match,omitempty"` // only keys that contain this
	Times int           `json:"times,omitempty"` // only the first n requests of a key
	Delay time.Duration `json:"delay,omitempty"` // before the answer, added to the provider's own; nanoseconds in JSON
}

// ParseRule reads NAME[:SHARE[:MATCH]], e.g. act-then-hang:0.01, refuse:1:ev-17 or delay=2s:0.1.
func ParseRule(text string) (Rule, error) {
	name, rest, _ := strings.Cut(text, ":")
	share, match, _ := strings.Cut(rest, ":")
	r := Rule{Fault: Fault(name), Match: match}
	if wait, ok := strings.CutPrefix(name, delay); ok {
		d, err := time.ParseDuration(wait)
		if err != nil || d <= 0 {
			return r, bilingual.Errorf("fault %q: a duration, as in delay=2s", "falha %q: uma duração, como em delay=2s", name)
		}
		r.Fault, r.Delay = OK, d
	}
	if share != "" {
		n, err := strconv.ParseFloat(share, 64)
		if err != nil || n == 0 {
			return r, bilingual.Errorf(
				"share %q of fault %s: a number above 0, at most 1",
				"parte %q da falha %s: um número acima de 0, no máximo 1",
				share, name,
			)
		}
		r.Share = n
	}
	return r, r.check()
}

func (r Rule) check() error {
	switch {
	case !slices.Contains(Faults, r.Fault):
		return bilingual.Errorf(
			"fault %q: use one of %v or delay=DURATION",
			"falha %q: use uma de %v ou delay=DURAÇÃO",
			r.Fault, Faults,
		)
	case !(r.Share >= 0 && r.Share <= 1): // NaN fails too
		return bilingual.Errorf(
			"share %v of fault %s: a number above 0, at most 1",
			"parte %v da falha %s: um número acima de 0, no máximo 1",
			r.Share, r.Fault,
		)
	case r.Every < 0 || r.Times < 0 || r.Delay < 0:
		return bilingual.Errorf(
			"fault %s: every, times and delay are not negative",
			"falha %s: every, times e delay não podem ser negativos",
			r.Fault,
		)
	}
	return nil
}
