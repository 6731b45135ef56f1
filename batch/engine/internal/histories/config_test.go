package histories_test

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"pgregory.net/rapid"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/ledger"
)

// The kinds of effect. A payment can have parts, a correction and a retraction; a mail can come after it.
const (
	pay  = "pay"
	mail = "mail"
	fix  = "fix"
	void = "void"
)

var kinds = [...]string{pay, mail, fix, void}

// dedupWindow outlasts the minutes that pass in a history, but not a day.
const dedupWindow = 12 * time.Hour

// maxAge does so too.
const maxAge = 12 * time.Hour

// rule is the drawn part of a kind's configuration.
type rule struct{ suppressed, ifWritten, recipient bool }

// config is the configuration of all hosts. Its zero value is the simplest one, towards which a history shrinks.
type config struct {
	ordered, mails, chain, parts bool
	corrections, retractions     bool
	fold, fourEyes, live         bool
	stateless                    bool // unless it folds
	lines                        bool // the state has child rows
	putOff                       bool // the provider never takes the payments of one event
	ages                         bool // payments have a greatest age
	query                        bool // the handler is one, if it has no state
	statement                    bool // the provider is one
	marks                        bool // the application may mark a row as deleted
	tenants                      bool // the key has two columns, unless the state has child rows
	longPast                     bool // each key has many earlier events of another type
	strict                       bool // the database is serializable by default, in another time zone

	policy     int // index of policies
	partitions int // beyond the first
	program    int // version of the handler
	rules      [len(kinds)]rule
}

var policies = []ledger.OnFailure{ledger.Keep, ledger.Release, ledger.LookUp}

// uniform draws a number below n. Rapid's own numbers favour the small ones, which would starve the rare pairs.
func uniform(t *rapid.T, n int) int {
	x := 0
	for range 16 {
		x *= 2
		if rapid.Bool().Draw(t, "bit") {
			x++
		}
	}
	return x % n
}

func chance(t *rapid.T, percent int) bool { return uniform(t, 100) < percent }

func drawConfig(t *rapid.T) config {
	c := config{
		ordered: chance(t, 55), mails: chance(t, 50), chain: chance(t, 70), parts: chance(t, 25),
		corrections: chance(t, 75), retractions: chance(t, 75), fold: chance(t, 30), fourEyes: chance(t, 25),
		live: chance(t, 65), policy: uniform(t, len(policies)), partitions: uniform(t, 4) / 3, stateless: chance(t, 45),
		program: uniform(t, programs),
	}
	for i := range c.rules {
		c.rules[i] = rule{suppressed: chance(t, 8), ifWritten: chance(t, 20), recipient: chance(t, 12)}
	}
	c.putOff, c.lines, c.ages = chance(t, 20), chance(t, 50), chance(t, 25)
	if c.fold && chance(t, 40) { // The team's own consumer takes its place.
		c.live = false
	}
	return c
}

// switches names what is on or off, for printing and shrinking.
func (c *config) switches() map[string]*bool {
	all := map[string]*bool{
		"ordered": &c.ordered, "mails": &c.mails, "chain": &c.chain, "parts": &c.parts, "corrections": &c.corrections,
		"retractions": &c.retractions, "fold": &c.fold, "four-eyes": &c.fourEyes, "live": &c.live,
		"stateless": &c.stateless, "put-off": &c.putOff, "lines": &c.lines, "ages": &c.ages,
		"query": &c.query, "statement": &c.statement, "marks": &c.marks, "tenants": &c.tenants,
		"long-past": &c.longPast, "strict": &c.strict,
	}
	for i, kind := range kinds {
		r := &c.rules[i]
		all[kind+".suppressed"], all[kind+".if-written"] = &r.suppressed, &r.ifWritten
		all[kind+".recipient"] = &r.recipient
	}
	return all
}

func (c config) String() string {
	var on []string
	for name, value := range sorted(c.switches()) {
		if *value {
			on = append(on, name)
		}
	}
	return fmt.Sprintf("%s; on failure %s, %d partitions, program %d", strings.Join(on, " "), policies[c.policy],
		c.partitions+1, c.program)
}

func (c config) has(kind string) bool {
	return map[string]bool{pay: true, mail: c.mails, fix: c.corrections, void: c.retractions}[kind]
}

func (c config) rule(kind string) rule {
	for i := range kinds {
		if kinds[i] == kind {
			return c.rules[i]
		}
	}
	return rule{}
}

// lacksWhen reports whether the configuration leaves the overtaken effects of a kind to a person.
func (c config) lacksWhen(kind string) bool { return !c.rule(kind).ifWritten && !c.ordered }

func (c config) chained() bool      { return c.mails && c.chain }
func (c config) deduplicates() bool { return policies[c.policy] == ledger.Release }

// productRules translates the configuration for the product.
func (c config) productRules() map[string]record.Rule {
	rules := map[string]record.Rule{}
	for i, kind := range kinds {
		if !c.has(kind) {
			continue
		}
		r := record.Rule{
			Mode: record.ModeApply, When: record.WhenAlways, Provider: "p",
			Policy: ledger.Policy{OnFailure: policies[c.policy], CallTimeout: 10 * time.Second},
		}
		if c.deduplicates() {
			r.DedupWindow, r.ProvidersMemory = dedupWindow, dedupWindow
		}
		if c.rules[i].suppressed {
			r.Mode = record.ModeSuppress
		}
		if c.rules[i].ifWritten {
			r.When = record.WhenWritten
		}
		r.LacksWhen = c.lacksWhen(kind)
		if c.rules[i].recipient {
			r.Recipient = `select id from address where id = @event_key`
		}
		if kind == pay && c.ages {
			r.MaxAge = maxAge
		}
		if kind == pay && c.corrections {
			r.Correction = fix
		}
		if kind == pay && c.retractions {
			r.Retraction = void
		}
		if kind == mail && c.chain {
			r.After = pay
		}
		rules[kind] = r
	}
	return rules
}

// meanings keeps a host from working a replay that was queued with another handler or other rules.
func (c config) meanings() map[string]record.Meaning {
	m := record.Meaning{"handlers." + handlerName + ".program": strconv.Itoa(c.program)}
	m["handlers."+handlerName+".events"] = fmt.Sprintf("[%q]", eventType)
	for kind, r := range c.productRules() {
		m["effects."+kind+".mode"], m["effects."+kind+".when"] = r.Mode, r.When
		m["effects."+kind+".correction"], m["effects."+kind+".retraction"] = r.Correction, r.Retraction
	}
	return map[string]record.Meaning{handlerName: m}
}
