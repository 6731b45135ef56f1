package record

import (
	"time"

	"reprise.dev/reprise/ledger"
)

// UnknownKinds returns the kinds of effect that a replay met without a rule.
func UnknownKinds(rules map[string]Rule, c Counters) []string {
	var unknown []string
	for kind := range c.Effects {
		if _, ok := rules[kind]; !ok {
			unknown = append(unknown, kind)
		}
	}
	return unknown
}

// Rule says how a replay treats one kind of effect.
type Rule struct {
	Mode          string // "aplicar" or "suprimir"
	When          string // "sempre" or "se-gravado"
	ledger.Policy        // how the ledger treats it
	Provider      string // name in the configuration
	// Correction and Retraction are the kinds of effect that follow an effect with wrong content, or one that should
	// not have been sent. "": none.
	Correction string `json:",omitempty"`
	Retraction string `json:",omitempty"`
	// After is the kind of effect of the same event that must be done first. "": none.
	After string `json:",omitempty"`
	// IsStep marks a step of a repair file. It follows the nearest kind before it that its event wants, and its request
	// may quote each of those kinds.
	IsStep bool `json:",omitempty"`
	// Recipient is the query for the recipient's row; "": none. It is not stored with a replay: a runner must not
	// execute SQL from whoever may queue one.
	Recipient string `json:"-"`
	// Tenant is the member of a content that names its tenant, or empty. It changes no result, so no replay stores it.
	Tenant string `json:"-"`
	// IsNotice says that the row which the statement of a correction inserts is a message, and books nothing. It is not
	// stored with a replay, so that setting it lets a partial apply go on.
	IsNotice bool `json:"-"`
	// LacksMode and LacksWhen say that the configuration is silent, so that Mode and When are only defaults. Like
	// ProvidersMemory, they are not stored with a replay, so that writing a key lets a partial apply go on.
	LacksMode, LacksWhen bool `json:"-"`
	// ProvidersMemory is how long the provider remembers a key. It is 0 if the provider does not deduplicate.
	ProvidersMemory time.Duration `json:"-"`
	// MaxAge is the age of an event beyond which its effect waits for a person. 0: none.
	MaxAge time.Duration `json:",omitempty"`
	// StoredAs is the first name of a renamed kind, which its keys keep. The rule is a copy of that one's.
	StoredAs string `json:",omitempty"`
}

// RuleOf returns the rule of a kind; a kind without a rule is suppressed.
func RuleOf(rules map[string]Rule, kind string) (Rule, bool) {
	r, ok := rules[kind]
	if !ok {
		return Rule{Mode: ModeSuppress, When: WhenAlways, Policy: ledger.Policy{OnFailure: ledger.Keep}}, false
	}
	return r, true
}

// Sends reports whether any rule allows effects to be sent.
func Sends(rules map[string]Rule) bool {
	for _, r := range rules {
		if r.Mode == ModeApply {
			return true
		}
	}
	return false
}

// Values of Rule.Mode and Rule.When.
const (
	ModeApply    = "aplicar"
	ModeSuppress = "suprimir"
	WhenAlways   = "sempre"     // for every event: the behaviour of the original consumer
	WhenWritten  = "se-gravado" // only if the event's state was written: no old amount is announced after a new one
)
