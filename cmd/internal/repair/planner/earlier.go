package planner

import (
	"context"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"reprise.dev/reprise/batch/provider"
	"reprise.dev/reprise/cmd/internal/repair"
	"reprise.dev/reprise/cmd/internal/repair/file"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/ledger/canonical"
)

// departure is a way in which what has happened for a row or group differs from what today's file would do.
type departure struct {
	// kind is the step that was something else. It is empty if the planned value of column was, or any value
	// that came through the view or function which column then names.
	kind, column string
	// today is what today's file has in its place. It is empty for a column of the query.
	today string
	// restatedIn is the apply that has run another statement for the effect with this key. It is nil for a request.
	restatedIn *fileVersion
	key        string
}

// pastJudge compares events with today's file.
type pastJudge struct {
	repair  *Repair
	history *fileHistory
	// usersOfChanges has, for each earlier query, its changed columns with the steps to which they matter.
	usersOfChanges map[string]map[string][]*file.Step
}

func (r *Repair) newPastJudge(history *fileHistory) *pastJudge {
	return &pastJudge{repair: r, history: history, usersOfChanges: map[string]map[string][]*file.Step{}}
}

// departuresOf returns nothing for what was undone, and for what somebody else has sent.
func (j *pastJudge) departuresOf(ctx context.Context, e *event) (found []departure, err error) {
	if e.Values == nil {
		return nil, nil
	}
	var queries []string
	if e.marks.isPinned() {
		queries = withText(queries, e.marks.Query)
	}
	states := e.states(j.repair.File)
	found = stepsLostToRedo(e, states)
	hasResult := len(found) > 0
	for _, kind := range slices.Sorted(maps.Keys(e.entries)) {
		done := e.entries[kind]
		isUnderWay := done.HasBegun && done.Outcome.isOpen()
		if done.IsUndo || (!e.stands(kind) && !isUnderWay) {
			continue
		}
		hasResult = true
		key := idOfEvent(j.repair.File.Name, e.Key, e.Version) + ":" + kind
		at := slices.IndexFunc(j.repair.File.Steps, func(step *file.Step) bool { return step.Kind == kind })
		for _, version := range j.history.versionsOf(key, done) {
			queries = withText(queries, version.query)
			reads := version.Meaning["handlers."+j.repair.File.Name+"."+meaningOfReads]
			found = append(found, j.changedReads(reads)...)
			for _, name := range j.repair.changedDefinitions(version) {
				found = append(found, departure{column: name, today: j.repair.Functions[name]})
			}
			switch {
			case at < 0 || isUnderWay:
			case j.isRestated(version, kind, done):
				today := j.todaysStatement(kind)
				found = append(found, departure{kind: kind, today: today, restatedIn: version, key: key})
			case j.hasOtherResult(ctx, version, j.repair.File.Steps[at], e, states):
				today := j.todaysResult(ctx, j.repair.File.Steps[at], e, states)
				found = append(found, departure{kind: kind, today: today})
			}
		}
	}
	if !hasResult {
		return nil, ctx.Err()
	}
	for _, query := range queries {
		columns, err := j.changedColumnsOf(ctx, query, e, states)
		if err != nil {
			return nil, err
		}
		found = append(found, columns...)
	}
	return found, ctx.Err()
}

// stepsLostToRedo returns the steps that today's file adds to a round which a redo has followed. Only the newest round
// gets them, and only a person knows whether the row is owed them once for each round.
func stepsLostToRedo(e *event, states []StepState) (lost []departure) {
	for _, state := range states {
		if state.Outcome == Skipped && !e.isTakenBack() {
			lost = append(lost, departure{kind: state.Step.Kind, today: string(Unsent)})
		}
	}
	return lost
}

// isRestated reports whether an effect ran under another text of its statement, or of a function that this calls.
func (j *pastJudge) isRestated(version *fileVersion, kind string, done entry) bool {
	ran := version.Meaning["providers."+kind+".statement"]
	if version.Statement != nil {
		ran = *version.Statement
	}
	present := j.history.present
	if ran != "" && ran != present.Meaning["providers."+kind+".statement"] {
		return true
	}
	// A resend may have run after a later plan was shown, and so with the functions of that one.
	hasTodaysFunctions := func(plan shownFunctions) bool {
		isBetween := !plan.At.Before(version.ShownAt) && !plan.At.After(done.At)
		return isBetween && plan.Functions[kind] == present.Functions[kind]
	}
	changedKinds := repair.Entry{Functions: version.Functions}.ChangedKinds(present.Functions)
	return slices.Contains(changedKinds, kind) && !slices.ContainsFunc(j.history.plans, hasTodaysFunctions)
}

func (j *pastJudge) todaysStatement(kind string) string {
	return j.repair.Meaning["providers."+kind+".statement"] + " " + j.repair.Functions[kind]
}

// addressKeys are the keys of a provider that say where a request goes, and in whose name.
var addressKeys = []string{"url", "command", "transport", "from"}

// hasOtherResult computes a step's request under an earlier file and under today's, from the values that were stored
// with it. A request that cannot be computed counts as another.
func (j *pastJudge) hasOtherResult(ctx context.Context, version *fileVersion, step *file.Step, e *event,
	states []StepState,
) bool {
	differs := func(key string) bool { return version.Meaning[key] != j.history.present.Meaning[key] }
	ofProvider := "providers." + step.Kind + "."
	hasOtherAddress := slices.ContainsFunc(addressKeys, func(key string) bool { return differs(ofProvider + key) })
	if hasOtherAddress || differs("effects."+step.Kind+".recipient") {
		return true
	}
	if !differs(ofProvider+"request") && !differs("handlers."+j.repair.File.Name+"."+step.Name+".when") {
		return false
	}
	today, isWanted := j.todaysEffect(step, e, states)
	if !isWanted {
		return true
	}
	program, isKnown := j.history.textOf(version.Meaning[ofProvider+"request"])
	if !isKnown {
		return true
	}
	done := e.entries[step.Kind]
	sent := today
	if done.Content != nil {
		sent.Content = done.Content
	}
	earlier := step.Provider
	earlier.Request = program
	earlier.RequestFile = ""
	then, errThen := requestOf(ctx, earlier, sent)
	now, errNow := requestOf(ctx, step.Provider, today)
	return errThen != nil || errNow != nil || !canonical.Equal(then, now)
}

func (j *pastJudge) todaysEffect(step *file.Step, e *event, states []StepState) (_ ledger.Effect, isWanted bool) {
	at := slices.IndexFunc(states, func(state StepState) bool { return state.Step == step })
	if at < 0 {
		return ledger.Effect{}, false
	}
	return ledger.Effect{
		EventID: idOfEvent(j.repair.File.Name, e.Key, e.Version), Kind: step.Kind, Content: states[at].Content,
		Context: e.entries[step.Kind].Context,
	}, true
}

// todaysResult describes where today's file would send a step, and what. The program stands in for a request that
// cannot be computed.
func (j *pastJudge) todaysResult(ctx context.Context, step *file.Step, e *event, states []StepState) string {
	effect, isWanted := j.todaysEffect(step, e, states)
	if !isWanted {
		return string(Skipped)
	}
	request, err := requestOf(ctx, step.Provider, effect)
	if err != nil {
		request = []byte(step.Provider.Request)
	}
	parts := []string{string(request), j.repair.Meaning["effects."+step.Kind+".recipient"]}
	for _, key := range addressKeys {
		parts = append(parts, j.repair.Meaning["providers."+step.Kind+"."+key])
	}
	return strings.Join(parts, "\n")
}

func requestOf(ctx context.Context, contract provider.Config, effect ledger.Effect) (json.RawMessage, error) {
	request, err := contract.Asked(ctx, effect)
	if request == nil && err == nil {
		return json.Marshal(answers{"body": effect.Content})
	}
	return request, err
}

// changedColumnsOf returns the columns that an earlier query computed in another way, and that matter to the event.
func (j *pastJudge) changedColumnsOf(ctx context.Context, query string, e *event, states []StepState) (
	found []departure, err error,
) {
	users, isKnown := j.usersOfChanges[query]
	if !isKnown {
		columns, err := j.repair.changedColumns(ctx, j.history, query)
		if err != nil {
			return nil, err
		}
		feedsRead := func(read *file.Read) bool { return slices.ContainsFunc(columns, read.Uses) }
		if slices.ContainsFunc(j.repair.File.Reads, feedsRead) {
			columns = append(columns, "id") // It may decide whether a row is taken, which matters to every step.
		}
		users = j.usersOf(columns)
		j.usersOfChanges[query] = users
	}
	return departuresByColumns(users, e, states), nil
}

// changedReads names every event that was planned under other reads than today's. No answer is stored, so nothing can
// show that today's would have given it the same values, or would have taken it at all.
func (j *pastJudge) changedReads(reads string) []departure {
	today := j.repair.File.DigestOfReads()
	if reads == today {
		return nil
	}
	return []departure{{column: meaningOfReads, today: today}}
}

func (j *pastJudge) usersOf(columns []string) map[string][]*file.Step {
	users := map[string][]*file.Step{}
	for _, column := range columns {
		users[column] = slices.DeleteFunc(slices.Clone(j.repair.File.Steps), func(step *file.Step) bool {
			return column != "id" && column != step.When && column != step.Per && !step.Uses(column)
		})
	}
	return users
}

func departuresByColumns(users map[string][]*file.Step, e *event, states []StepState) (found []departure) {
	values := e.Values
	if len(e.Members) > 0 {
		values = e.Members[0].Values
	}
	for _, column := range slices.Sorted(maps.Keys(users)) {
		matters := func(step *file.Step) bool {
			isWanted := slices.ContainsFunc(states, func(state StepState) bool { return state.Step == step })
			// A row passes its planned values on to its group.
			return isWanted || (e.list == Rows && (step.Per != "" || step.When == column))
		}
		if cell(values, column).Exists() && slices.ContainsFunc(users[column], matters) {
			found = append(found, departure{column: column})
		}
	}
	return found
}
