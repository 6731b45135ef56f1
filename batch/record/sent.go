package record

import (
	"maps"
	"slices"
)

// Sent counts the effects of one kind that a replay sent. They cannot be undone.
type Sent struct {
	Kind       string
	Sent       int64
	Unsure     int64  // may have been sent as well
	Correction string // kind of effect that can correct them; "": none
}

// SentBy returns the effects that a replay sent, by kind.
func SentBy(r Replay, c Counters) (list []Sent) {
	corrects := Corrections(r.Rules)
	for _, kind := range slices.Sorted(maps.Keys(c.Effects)) {
		e := c.Effects[kind]
		if e.Applied+e.Uncertain == 0 {
			continue
		}
		by := r.Rules[kind].Correction
		if corrects[kind] != "" {
			by = kind // a correction is followed by another correction
		}
		list = append(list, Sent{Kind: kind, Sent: e.Applied, Unsure: e.Uncertain, Correction: by})
	}
	return list
}
