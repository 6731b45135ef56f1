package send

import (
	"slices"
	"strings"

	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/ledger"
)

// The steps of a repair file are a chain with two differences. A row may skip a step, and a request may quote any
// earlier step by its name. The kind of a step is the repair's name, a dot, and that name.

// ruleOfStep returns the rule of a step for one event: it comes after the nearest earlier step that the event wants. A
// step that an approval has left out is still wanted, so its followers are barred as in any chain.
func ruleOfStep(rules map[string]record.Rule, rule *record.Rule, event *projection.Event) *record.Rule {
	after := rule.After
	isPrerequisite := func(wanted replay.Wanted) bool { return wanted.Kind == after }
	for range len(rules) {
		if after == "" || slices.ContainsFunc(event.Effects, isPrerequisite) {
			break
		}
		after = rules[after].After
	}
	if after == rule.After {
		return rule
	}
	shortened := *rule
	shortened.After = after
	return &shortened
}

// earlierSteps returns all steps of a row before a follower. The nearest one would not do, because an export may have
// shown that one as sent while another is still open. It returns none if this run does not send the nearest one.
func earlierSteps(rules map[string]record.Rule, siblings []effectTask, follower *effectTask) (earlier []*effectTask) {
	kinds := kindsInChain(rules, follower.rule.After)
	hasNearest := false
	for i := range siblings {
		if kind := siblings[i].effect.Kind; slices.Contains(kinds, kind) {
			earlier = append(earlier, &siblings[i])
			hasNearest = hasNearest || kind == follower.rule.After
		}
	}
	if !hasNearest {
		return nil
	}
	return earlier
}

// prefixOfStep begins the names of the values that describe a step, such as "refund_receipt".
func prefixOfStep(kind string) string {
	_, step, _ := strings.Cut(kind, ".")
	return step + "_"
}

// quotedSteps returns the earlier steps of a task's row whose key, answer or receipt its request uses.
func (s *Sender) quotedSteps(task *effectTask) (quoted []referredEffects) {
	provider, mayQuote := s.Providers[task.rule.Provider].(referringProvider)
	if !task.rule.IsStep || !mayQuote {
		return nil
	}
	for _, kind := range kindsInChain(s.Rules, task.rule.After) {
		prefix := prefixOfStep(kind)
		if provider.Reads(prefix+"key") || provider.Reads(prefix+"answer") || provider.Reads(prefix+"receipt") {
			key := ledger.Key(task.effect.EventID, kind)
			quoted = append(quoted, referredEffects{prefix: prefix, keys: []string{key}})
		}
	}
	return quoted
}

// stepProvider is a [Provider] that can serve a step.
type stepProvider interface {
	StoresKeys() bool
	IsInTestMode() bool
	NoteOutcome(apply string, outcome ledger.Outcome)
	StopOf(apply string) error
}

func (s *Sender) providerOfStep(task *effectTask) (stepProvider, bool) {
	if !task.rule.IsStep {
		return nil, false
	}
	provider, isOfStep := s.Providers[task.rule.Provider].(stepProvider)
	return provider, isOfStep
}
