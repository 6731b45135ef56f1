package record

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"reprise.dev/reprise/ledger"
)

var correcting = Rule{Correction: "corrigir", Retraction: "retirar"}

// heard is a state of the search: the ledger's view of one effect with content "a", the correct content, and the
// content that the recipient received last. A provider that does not deduplicate acts on each request.
type heard struct {
	later  []ledger.Entry
	truth  string // "": there should be no effect
	last   string
	sent   map[string]int // requests by key
	steps  []string
	doubts int
}

func (w heard) step(name string) heard {
	w.later, w.steps = slices.Clone(w.later), append(slices.Clone(w.steps), name)
	sent := map[string]int{}
	for k, n := range w.sent {
		sent[k] = n
	}
	w.sent = sent
	return w
}

func (w heard) next() Correction {
	var truth json.RawMessage
	if w.truth != "" {
		truth = json.RawMessage(w.truth)
	}
	t := Thread{EventID: "ev", Kind: "avisar", First: json.RawMessage(`"a"`), Right: w.truth == `"a"`, Later: w.later}
	return t.Next(correcting, truth, "now")
}

// entry finds or creates the row of a correction.
func (w *heard) entry(c Correction) *ledger.Entry {
	for i := range w.later {
		if w.later[i].Kind == c.Kind && w.later[i].Part == c.Part {
			return &w.later[i]
		}
	}
	w.later = append(w.later, ledger.Entry{
		Key: ledger.PartKey("ev", c.Kind, c.Part), EventID: "ev", Kind: c.Kind, Part: c.Part, Execution: "before",
	})
	return &w.later[len(w.later)-1]
}

// TestModel_Corrections searches all sequences of nine steps for the corrections of one effect: the correct content
// changes, replays send corrections, answers get lost, people decide. No content is sent twice without a person, or
// repeated if it was the last one received. When nothing is in doubt, one more replay leaves every recipient with the
// correct content.
func TestModel_Corrections(t *testing.T) {
	t.Parallel()
	seen := map[string]bool{}
	queue := []heard{{truth: `"a"`, last: `"a"`}}
	for len(queue) > 0 {
		w := queue[0]
		queue = queue[1:]
		id := fmt.Sprint(w.truth, w.last, w.doubts)
		for _, e := range w.later {
			id += fmt.Sprint(e.Key, e.State, e.Result, e.MayHaveLeft, string(e.Content), w.sent[e.Key])
		}
		if seen[id] || len(w.steps) > 9 {
			continue
		}
		seen[id] = true
		queue = append(queue, w.after(t)...)
	}
	if len(seen) < 1000 {
		t.Errorf("only %d states", len(seen))
	}
}

func (w heard) after(t *testing.T) (all []heard) {
	t.Helper()
	for _, truth := range []string{``, `"a"`, `"b"`} {
		if truth != w.truth {
			n := w.step("true is " + truth)
			n.truth = truth
			all = append(all, n)
		}
	}
	for i, e := range w.later {
		if e.State != ledger.Uncertain {
			continue
		}
		for _, result := range []ledger.Result{ledger.Confirmed, ledger.Discarded} {
			if (result == ledger.Confirmed) != (w.last == said(e)) {
				continue // the decision follows the facts
			}
			n := w.step("a person: " + string(result))
			n.later[i].State, n.later[i].Result = ledger.Done, result
			all = append(all, n)
		}
	}
	c := w.next()
	settled := !slices.ContainsFunc(w.later, func(e ledger.Entry) bool { return e.State != ledger.Done })
	if c.Kind == "" {
		if settled && w.last != w.truth {
			t.Fatalf("%q was heard, %q is true, and nothing follows:\n%s", w.last, w.truth, strings.Join(w.steps, "\n"))
		}
		return all
	}
	now := w.step("")
	e := now.entry(c)
	if e.State == ledger.Done {
		if w.last != w.truth && e.WasSent() {
			t.Fatalf("%q was heard, %q is true, and %s was sent before:\n%s", w.last, w.truth, e.Key, strings.Join(w.steps, "\n"))
		}
		return all
	}
	if e.State == ledger.Uncertain {
		return all
	}
	if n := len(w.later); n > 0 && e.Part != w.later[n-1].Part && w.later[n-1].State == ledger.Done &&
		!w.later[n-1].WasSent() && said(w.later[n-1]) == w.truth {
		t.Fatalf("%q was refused, or a person discarded it, and it is told again:\n%s", w.truth, strings.Join(w.steps, "\n"))
	}
	retry := e.State == ledger.Reserved && e.MayHaveLeft
	if retry && !bytes.Equal(e.Content, c.Content) {
		t.Fatalf("%s may have told %s and is sent with %s:\n%s", e.Key, e.Content, c.Content, strings.Join(w.steps, "\n"))
	}
	if !retry && !c.Behind && said(ledger.Entry{Kind: c.Kind, Content: c.Content}) == w.last {
		t.Fatalf("%q was heard and is told again:\n%s", w.last, strings.Join(w.steps, "\n"))
	}
	ends := []string{"acts", "acts, no answer", "no answer", "refuses", "not sent", "acts, to be retried", "to be retried"}
	for _, end := range ends {
		if end == "refuses" && w.sent[e.Key] > 0 {
			continue // a provider that acted on a key does not refuse it afterwards
		}
		n := w.step(c.Kind + c.Part + " " + string(c.Content) + ": " + end)
		e := n.entry(c)
		e.Content = c.Content
		if e.Content == nil {
			e.Content = json.RawMessage("null")
		}
		sum := sha256.Sum256(e.Content)
		e.Hash, e.MayHaveLeft = sum[:], true
		if strings.HasPrefix(end, "acts") && (!retry || n.sent[e.Key] == 0) { // a retried provider deduplicates
			n.last = said(*e)
			if n.sent[e.Key]++; n.sent[e.Key] > 1 {
				t.Fatalf("%s was delivered twice:\n%s", e.Key, strings.Join(n.steps, "\n"))
			}
		}
		switch end {
		case "acts":
			e.State, e.Result = ledger.Done, ledger.Applied
		case "refuses":
			e.State, e.Result = ledger.Done, ledger.Refused
		case "acts, to be retried", "to be retried":
			e.State = ledger.Reserved
		case "not sent":
			if retry {
				continue // an earlier attempt may have left still
			}
			e.State, e.MayHaveLeft = ledger.Reserved, false
		default:
			e.State = ledger.Uncertain
		}
		all = append(all, n)
	}
	return all
}

// said returns the content of a correction; "" is a retraction.
func said(e ledger.Entry) string {
	if e.Kind == correcting.Retraction {
		return ""
	}
	return string(e.Content)
}

// TestThread_Parts: each part of an effect has its own corrections, for any name of the part.
func TestThread_Parts(t *testing.T) {
	t.Parallel()
	of := Corrections(map[string]Rule{"avisar": correcting, "corrigir": {}, "retirar": {}})
	keys := map[string]bool{}
	for _, part := range []string{"", "1", "1.1", "a.2", "loja 1", "."} {
		thread := Thread{EventID: "ev", Kind: "avisar", Part: part}
		for range 11 {
			c := thread.Next(correcting, json.RawMessage(fmt.Sprint(len(thread.Later))), "now")
			key := ledger.PartKey("ev", c.Kind, c.Part)
			if keys[key] {
				t.Errorf("%s is the correction of two effects", key)
			}
			keys[key] = true
			entries := append(slices.Clone(thread.Later), ledger.Entry{
				EventID: "ev", Kind: c.Kind, Part: c.Part, State: ledger.Done, Result: ledger.Applied, Hash: []byte{1},
				Content: c.Content,
			})
			slices.Reverse(entries)
			if thread.Later = Threads(of, entries)[thread.Key()]; len(thread.Later) != len(entries) {
				t.Fatalf("%q: %d of %d corrections", part, len(thread.Later), len(entries))
			}
			if !bytes.Equal(thread.Later[len(entries)-1].Content, c.Content) {
				t.Errorf("%q: the last is not the last", part)
			}
		}
	}
}
