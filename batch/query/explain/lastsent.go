package explain

import (
	"bytes"
	"encoding/json"
	"slices"
	"time"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/bilingual"
)

// Told is the last message sent about an order.
type Told struct {
	Kind        string          `json:"kind"` // of the original effect
	Version     int64           `json:"version"`
	Key         string          `json:"key"` // of the effect or its newest correction
	Execution   string          `json:"execution"`
	At          time.Time       `json:"at"`
	Content     json.RawMessage `json:"content"`     // null: a retraction, or unknown
	Corrections int64           `json:"corrections"` // number of sent corrections
}

// thread is an effect with its sent corrections, in order.
type thread struct {
	*Effect
	version int64
	later   []*Effect
}

// last returns the last effect that was sent; nil if there is none.
func (t thread) last() *Effect {
	if n := len(t.later); n > 0 {
		return t.later[n-1]
	}
	if t.Went() {
		return t.Effect
	}
	return nil
}

// threads attaches corrections to the effects that they correct, and clears divergences that a correction has resolved.
func (r *reader) threads() (all []thread) {
	for i := range r.Events {
		e := &r.Events[i]
		rank := map[string]int{}
		for j := range e.Effects {
			f := &e.Effects[j]
			if of := r.corrections[f.Kind]; of != "" {
				f.Corrects = ledger.PartKey(e.ID, of, record.Corrected(ledger.PartOf(f.Key)))
			} else {
				rank[f.Key] = len(rank)
			}
		}
		slices.SortStableFunc(e.Effects, func(a, b Effect) int { return rank[a.root()] - rank[b.root()] })
		for j := range e.Effects {
			f := &e.Effects[j]
			if n := len(all); f.Corrects == "" {
				all = append(all, thread{Effect: f, version: e.Version})
			} else if n > 0 && all[n-1].Key == f.Corrects && f.Went() {
				all[n-1].later = append(all[n-1].later, f)
			}
		}
	}
	for _, t := range all {
		if last := t.last(); t.Would != nil && len(t.later) > 0 && bytes.Equal(last.Content, t.Would.Content) {
			t.Would = nil
		}
	}
	return all
}

// root returns the key of the original effect.
func (e Effect) root() string {
	if e.Corrects != "" {
		return e.Corrects
	}
	return e.Key
}

// told describes the last message.
func (r *reader) told(all []thread) message.Message {
	var last *Effect
	var of thread
	for _, t := range all {
		if e := t.last(); e != nil && (last == nil || !e.At.Before(last.At)) {
			last, of = e, t
		}
	}
	if last == nil {
		for _, effect := range r.each() {
			if effect.State != ledger.Done {
				return message.Of(bilingual.New("nothing is known to have arrived", "não se sabe de nada que tenha chegado"))
			}
		}
		return message.NothingWentOut()
	}
	n := int64(len(of.later))
	r.Told = &Told{
		Kind: of.Kind, Version: of.version, Key: last.Key, Execution: last.Execution, At: last.At,
		Content: last.Content, Corrections: n,
	}
	if n == 0 {
		return message.WentOutLast(of.Kind, of.version, last.Execution, last.At, of.Would != nil)
	}
	return message.Corrected(of.Kind, of.version, of.Execution, of.At, n, last.Execution, last.At, of.Would != nil)
}
