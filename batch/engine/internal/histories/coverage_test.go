package histories_test

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"

	"reprise.dev/reprise/batch/handler"
)

// features are counted where they take part in a history, not where they are merely configured.
var features = []string{
	"suppressed", "superseded", "retry", "look-up", "order", "chain", "parts", "correction", "retraction", "recipient",
	"fold", "four-eyes", "late event", "live", "changed handler", "changed rule", "approval", "lost list", "canary",
	"pause", "resume", "cancel", "revert", string(notSent), string(refused), string(acted), string(notActed), "confirm",
	"resend", "discard", "undo", "withdrawal", "sweep", "seed", "purge", "erasure", "restore", "day", "emergency stop",
	"accepted change", "put off", "closed provider", "child rows", "busy row", "throttle", "edited row",
	"lagging consumer", "desk", "left out", "too old", "query", "statement", "marked row", "two key columns",
	"strict isolation", "bounce",
}

// exclusive are the pairs that no configuration has: two policies on failure, and two consumers. An erasure would end
// a fold, which the second consumer needs. A statement is never in doubt, and a query has no state.
var exclusive = [][2]string{
	{"retry", "look-up"},
	{"live", "lagging consumer"},
	{"fold", "erasure"},
	{"erasure", "lagging consumer"},
	{"bounce", "statement"},
	{"retry", "statement"},
	{"look-up", "statement"},
	{string(acted), "statement"},
	{string(notActed), "statement"},
	{"superseded", "query"},
	{"fold", "query"},
	{"child rows", "query"},
	{"busy row", "query"},
	{"throttle", "query"},
	{"edited row", "query"},
	{"lagging consumer", "query"},
	{"suppressed", "query"},
	{"query", "marked row"},
	{"query", "two key columns"},
	{"child rows", "two key columns"},
}

// meet counts a feature, unless it comes only with the remedies at the end, which every history has.
func (w *world) meet(feature string) {
	if !slices.Contains(features, feature) {
		panic("not a feature: " + feature)
	}
	if !w.concluding {
		w.met[feature] = true
	}
}

func (w *world) meetRequest(r *request, k knowledge) {
	run, replayed := w.runs[r.by]
	earlier := func(e *event) bool { return e.key == r.key && e.version < r.event.version && e.archived > 0 }
	overtook := func(e *event) bool { return e.position > r.position && 0 < e.archived && e.archived < r.archived }
	for feature, met := range map[string]bool{
		"retry":      k.last != nil && k.last.answer.ambiguous() && !k.allowed,
		"order":      w.ordered && slices.ContainsFunc(w.events, earlier),
		"chain":      r.sort == mail && w.chained(),
		"parts":      r.part != "",
		"correction": r.sort == fix,
		"retraction": r.sort == void,
		"recipient":  w.rule(r.sort).recipient,
		"fold":       w.fold && slices.ContainsFunc(w.events, earlier),
		"four-eyes":  w.fourEyes && (replayed || k.allowed),
		"late event": slices.ContainsFunc(w.events, overtook),
		"live":       !replayed && !r.reviewed,
		"approval":   run.simulation != "",
		"canary":     run.limit > 0 && run.begun+1 >= run.limit,
		"resend":     k.allowed,
		"put off":    w.putsOff(r.name),
		"query":      handler.QueryOf(w.handler()) != nil,
		"statement":  w.statement,

		"strict isolation": w.strict && (w.statement || w.hasTwoKeyColumns()),
	} {
		if met {
			w.meet(feature)
		}
	}
	if r.answer != ok {
		w.meet(string(r.answer))
	}
}

// meetRules counts the rules that keep a wanted effect from leaving, in an event whose state a run has written, and
// the emergency stops that hold an owed one.
func (w *world) meetRules() {
	for d := range w.debts {
		if w.stops[""] || w.stops[d.sort] {
			w.meet("emergency stop")
		}
	}
	for _, e := range w.events {
		for _, t := range w.threads(e) {
			switch {
			case e.archived == 0 || w.versions[e.key] < e.version || w.truth(t) == nothing || w.told(t) != nothing:
			case w.rule(t.kind).suppressed:
				w.meet("suppressed")
			case w.superseded(t.kind, e):
				w.meet("superseded")
			}
		}
	}
}

// coverage counts the histories that met two features; a feature with itself is its own count.
type coverage map[[2]string]int

func (c coverage) add(met map[string]bool) {
	for i, a := range features {
		for _, b := range features[i:] {
			if met[a] && met[b] {
				c[[2]string{a, b}]++
			}
		}
	}
}

// longRun is the number of histories from which each pair must have been met.
const longRun = 5000

func (c coverage) report(t *testing.T, played int) {
	var single, least []string
	var pairs [][2]string
	for i, a := range features {
		single = append(single, fmt.Sprintf("%s: %d", a, c[[2]string{a, a}]))
		for _, b := range features[i+1:] {
			if pair := [2]string{a, b}; !slices.Contains(exclusive, pair) {
				pairs = append(pairs, pair)
			}
		}
	}
	slices.SortStableFunc(pairs, func(a, b [2]string) int { return cmp.Compare(c[a], c[b]) })
	never := 0
	for i, pair := range pairs {
		if c[pair] == 0 {
			never++
		}
		if i < 20 || c[pair] == 0 && played >= longRun {
			least = append(least, fmt.Sprintf("%s + %s: %d", pair[0], pair[1], c[pair]))
		}
	}
	t.Logf("of %d histories, so many met each feature:\n%s", played, strings.Join(single, "\n"))
	t.Logf("%d of %d pairs were never met; the rarest:\n%s", never, len(pairs), strings.Join(least, "\n"))
	if never > 0 && played >= longRun {
		t.Errorf("%d pairs of features were never met", never)
	}
}
