package service

import (
	"context"
	"encoding/json"
	"slices"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/ledger"
)

// Body returns what the provider would get for a planned effect. That is its content, but for a correction or a
// retraction it also has what was told.
func Body(ctx context.Context, l *ledger.Ledger, rules map[string]record.Rule, key string, content json.RawMessage) (
	json.RawMessage, error,
) {
	event, kind, _ := ledger.SplitKey(key)
	corrections := record.Corrections(rules)
	original, corrects := corrections[kind]
	if !corrects {
		return content, nil
	}
	rule := rules[original]
	kinds := record.KindNames(rules, original, rule.Correction, rule.Retraction)
	entries, err := l.Entries(ctx, slices.Repeat([]string{event}, len(kinds)), kinds)
	if err != nil {
		return nil, err
	}
	if kind == rule.Retraction {
		content = nil
	}
	threads := record.Threads(corrections, entries)
	for _, e := range entries {
		if _, isCorrection := corrections[e.Kind]; isCorrection {
			continue
		}
		thread := record.Thread{EventID: event, Kind: e.Kind, Part: e.Part, First: e.Content}
		thread.Follow(rules, threads)
		if next := thread.Next(rule, content, ""); next.Kind != "" && ledger.PartKey(event, next.Kind, next.Part) == key {
			return next.Body(), nil
		}
	}
	return record.Correction{Content: content}.Body(), nil
}
