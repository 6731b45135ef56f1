package base

import (
	"maps"
	"slices"

	"reprise.dev/reprise/batch/record"
)

// SuppressKinds returns the rules with some kinds suppressed.
func SuppressKinds(rules map[string]record.Rule, kinds []string) map[string]record.Rule {
	narrowed := maps.Clone(rules)
	for _, kind := range kinds {
		rule := narrowed[kind]
		rule.Mode = record.ModeSuppress
		narrowed[kind] = rule
	}
	return narrowed
}

// SuppressedKinds returns the kinds that some rules do not send, sorted.
func SuppressedKinds(rules map[string]record.Rule) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(rules)), func(kind string) bool {
		return rules[kind].Mode == record.ModeApply
	})
}

// Kinds returns the configured kinds of effect, sorted.
func (e *Env) Kinds() []string { return slices.Sorted(maps.Keys(e.Rules)) }
