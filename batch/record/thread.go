package record

import (
	"cmp"
	"encoding/json"
	"slices"
	"strconv"
	"strings"

	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/ledger/canonical"
)

// Thread is one effect with all of its corrections.
//
// Each correction is an effect of its own, with a number as its part. Its key is unique, so the ledger allows only one
// correction after each message, for all processes. The key does not depend on the content, so a value can also change
// back to an earlier one.
type Thread struct {
	EventID, Kind, Part string          // of the effect
	First               json.RawMessage // original content; nil: unknown
	Right               bool            // the original content is still correct
	Later               []ledger.Entry  // its corrections, by number

	rules map[string]Rule // for the former names of kinds
}

// Key is the key of the original effect.
func (t Thread) Key() string { return ledger.PartKey(t.EventID, t.Kind, t.Part) }

// Follow takes the thread's corrections from the result of [Threads], whichever name of its kind the effect has.
func (t *Thread) Follow(rules map[string]Rule, threads map[string][]ledger.Entry) {
	t.rules, t.Later = rules, threads[ledger.PartKey(t.EventID, StoredKind(rules, t.Kind), t.Part)]
}

// Correction is the next correction that a thread needs.
type Correction struct {
	Of      string          // key of the effect that it corrects
	Kind    string          // "": nothing to send
	Part    string          // its number
	Told    json.RawMessage // the content sent last; null: it was retracted; nil: unknown
	Content json.RawMessage // the correct content; nil: the effect should not have been sent
	Differs bool            // the content sent last is wrong
	// Behind: the correction repeats the content of an earlier, unfinished attempt, and is itself outdated. It is
	// finished before the next one follows.
	Behind bool
	Truth  json.RawMessage
}

// Corrections maps each kind of correcting effect to the kind that it corrects.
func Corrections(rules map[string]Rule) map[string]string {
	var of map[string]string
	for kind, rule := range rules {
		for _, by := range KindNames(rules, rule.Correction, rule.Retraction) {
			if of == nil {
				of = map[string]string{}
			}
			of[by] = StoredKind(rules, kind)
		}
	}
	return of
}

// Next returns the correction that a thread needs for the correct content; nil means that no effect should exist.
// Corrections that the same execution sent count as not sent, so that a resumed replay reports the same numbers.
func (t Thread) Next(rule Rule, truth json.RawMessage, execution string) Correction {
	retracts := func(e ledger.Entry) bool { return StoredKind(t.rules, e.Kind) == rule.Retraction }
	says := func(e ledger.Entry) bool {
		if truth == nil || retracts(e) {
			return truth == nil && retracts(e)
		}
		if e.ContentUnknown() { // nothing shows that it was right; the run that it waited in does not try another
			return !e.WasSent() && e.Execution == execution
		}
		return e.HasContent(truth)
	}
	c := Correction{Of: t.Key(), Content: truth, Truth: truth, Differs: !t.Right}
	if !canonical.IsPurged(t.First) {
		c.Told = t.First
	}
	told := func(e ledger.Entry) {
		if e.WasSent() {
			c.Told, c.Differs = content(e), !says(e)
			if retracts(e) { // also after a purge
				c.Told = json.RawMessage("null")
			}
		}
	}
	kind, number := rule.Correction, 1
	if truth == nil {
		kind = rule.Retraction
	}
	if n := len(t.Later); n > 0 {
		for _, e := range t.Later[:n-1] {
			told(e)
		}
		last := t.Later[n-1]
		_, number = splitNumber(last.Part)
		switch {
		case last.State == ledger.Uncertain || last.State == ledger.Reserved && last.MayHaveLeft:
			c.Kind, c.Part = last.Kind, last.Part
			if last.Content != nil {
				c.Content, c.Behind = last.Content, !says(last)
			}
			return c
		case last.State == ledger.Done && says(last):
			if last.Execution != execution {
				told(last)
			}
			c.Kind, c.Part = last.Kind, last.Part
			return c
		case last.State == ledger.Done || last.Kind != kind:
			told(last)
			number++
		}
	}
	if c.Differs && kind != "" {
		c.Kind, c.Part = kind, withNumber(t.Part, number)
	}
	return c
}

// Threads groups corrections by the key of the effect that they correct. of is the result of [Corrections].
func Threads(of map[string]string, entries []ledger.Entry) map[string][]ledger.Entry {
	threads := map[string][]ledger.Entry{}
	for _, e := range entries {
		if kind, corrects := of[e.Kind]; corrects {
			part, _ := splitNumber(e.Part)
			key := ledger.PartKey(e.EventID, kind, part)
			threads[key] = append(threads[key], e)
		}
	}
	for _, list := range threads {
		slices.SortFunc(list, func(a, b ledger.Entry) int {
			_, first := splitNumber(a.Part)
			_, second := splitNumber(b.Part)
			return cmp.Or(cmp.Compare(first, second), a.Since.Compare(b.Since))
		})
	}
	return threads
}

// Body is the request content of a correction: {"told": …, "true": …}, always the same bytes. told is null after a
// retraction, and "unknown" if the ledger lacks it: a provider that books differences must not take that for nothing.
func (c Correction) Body() json.RawMessage {
	told := c.Told
	if len(told) == 0 {
		told = json.RawMessage(`"unknown"`)
	}
	body := []byte(`{"told":`)
	for i, content := range []json.RawMessage{told, c.Content} {
		if i > 0 {
			body = append(body, `,"true":`...)
		}
		text, err := canonical.JSON(content)
		if err != nil {
			text = json.RawMessage("null") // unknown to the ledger
		}
		body = append(body, text...)
	}
	return append(body, '}')
}

// content returns the content of an effect; nil if it is not stored any more.
func content(e ledger.Entry) json.RawMessage {
	if canonical.IsPurged(e.Content) {
		return nil
	}
	return e.Content
}

// Corrected returns the part of the corrected effect, given the part of the correction.
func Corrected(numbered string) string {
	part, _ := splitNumber(numbered)
	return part
}

// withNumber returns the part of an effect's n-th correction: the effect's own part, if any, and the number.
func withNumber(part string, n int) string {
	if part != "" {
		part += "."
	}
	return part + strconv.Itoa(n)
}

func splitNumber(numbered string) (part string, n int) {
	dot := strings.LastIndexByte(numbered, '.')
	if dot >= 0 {
		part = numbered[:dot]
	}
	n, _ = strconv.Atoi(numbered[dot+1:]) // 0: not a correction's part
	return part, n
}
