package send

import (
	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/ledger"
)

// outcomeByRule applies a kind's rule to an effect, and returns whether the effect is suppressed or superseded. If the
// effect may be sent, the result is outcomeUnsent.
func outcomeByRule(rule *record.Rule, event *projection.Event) effectOutcome {
	stateIsNewer := event.Fate == projection.Newer || event.Overtaken
	switch {
	case rule.Mode != record.ModeApply:
		return outcomeSuppressed
	case event.RowMarked:
		return outcomeSuperseded
	case rule.When == record.WhenWritten && stateIsNewer:
		return outcomeSuperseded
	}
	return outcomeUnsent
}

// dropIfRuledOut drops a task that the rule of its own kind suppresses or supersedes.
func (w *chunkWork) dropIfRuledOut(task *effectTask) {
	switch outcomeByRule(task.rule, w.eventOf(task)) {
	case outcomeSuppressed:
		task.drop(outcomeSuppressed, message.WithdrawnSuppressed)
	case outcomeSuperseded:
		task.drop(outcomeSuperseded, message.WithdrawnSuperseded)
	}
}

// wantedTasks returns a task for each effect that the chunk's events want and the rules allow.
func wantedTasks(execution string, rules map[string]record.Rule, chunk []projection.Event) []effectTask {
	if !record.Sends(rules) {
		return nil
	}
	total := 0
	for i := range chunk {
		total += len(chunk[i].Effects)
	}
	tasks := make([]effectTask, 0, total)
	sharedRules := map[string]*record.Rule{}
	for i := range chunk {
		event := &chunk[i]
		for _, wanted := range event.Effects {
			rule := sharedRules[wanted.Kind]
			if rule == nil {
				found, _ := record.RuleOf(rules, wanted.Kind)
				rule = &found
				sharedRules[wanted.Kind] = rule
			}
			if outcomeByRule(rule, event) != outcomeUnsent {
				continue
			}
			if rule.IsStep {
				rule = ruleOfStep(rules, rule, event)
			}
			tasks = append(tasks, effectTask{eventIndex: i, rule: rule, effect: ledger.Effect{
				EventID: event.ID, Kind: wanted.Kind, Part: wanted.Part, Execution: execution,
				Content: wanted.Content, Policy: rule.Policy,
			}})
		}
	}
	return tasks
}

// barDirectCorrections keeps a handler from returning corrections itself. It bars an effect if the effect's kind is
// configured as a correction or retraction. The key of such an effect could collide with the key of a real correction.
func barDirectCorrections(run *Run, tasks []effectTask) {
	if len(run.Corrections) == 0 {
		return
	}
	for i := range tasks {
		if kind := tasks[i].effect.Kind; run.Corrections[kind] != "" {
			tasks[i].bar(message.NewError(message.OnlyCorrects(kind, run.Corrections[kind])))
		}
	}
}

// barContradictions bars unsent effects that would contradict their order's state. After a change is accepted, a state
// may keep earlier numbers that the present code cannot produce. An effect from the present code would then tell its
// recipient different numbers.
func barContradictions(run *Run, chunk []projection.Event, tasks []effectTask) {
	for i := range tasks {
		task := &tasks[i]
		kind := record.StoredKind(run.Rules, task.effect.Kind)
		if chunk[task.eventIndex].Expectation(kind, task.effect.Part).Untold {
			task.bar(message.NewError(message.EffectHeld()))
		}
	}
}

// CountRuledOut counts, by kind, the effects of a chunk that are suppressed or superseded under the rule of their kind.
func CountRuledOut(rules map[string]record.Rule, chunk []projection.Event) map[string]record.EffectCounters {
	byKind := map[string]record.EffectCounters{}
	for i := range chunk {
		for _, wanted := range chunk[i].Effects {
			rule, _ := record.RuleOf(rules, wanted.Kind)
			if outcome := outcomeByRule(&rule, &chunk[i]); outcome != outcomeUnsent {
				counters := byKind[wanted.Kind]
				countOutcome(&counters, outcome)
				byKind[wanted.Kind] = counters
			}
		}
	}
	return byKind
}
