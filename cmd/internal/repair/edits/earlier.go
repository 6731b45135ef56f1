package edits

import (
	"context"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"reprise.dev/reprise/batch/provider"
	"reprise.dev/reprise/cmd/internal/repair"
	"reprise.dev/reprise/cmd/internal/repair/file"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/ledger/canonical"
)

// Departure is a way in which what has happened for a row or group differs from what today's file would do.
type Departure struct {
	// Kind is the step that today's file would do differently. If it is empty, Column names what has changed: a column
	// that is computed differently now, the reads, or a view or function of the query.
	Kind, Column string
	// Today describes what today's file has in place of what has changed. It is empty for a column of the query.
	Today string
	// RestatedIn is the apply that has run another statement for the effect with this key. It is nil for a request.
	RestatedIn *fileVersion
	Key        string
}

// DeparturesOf returns the ways in which what has happened for an event differs from what today's file would do. It
// leaves out the steps that were undone, and those that somebody else has sent.
func (h *History) DeparturesOf(ctx context.Context, e *rowstore.Event) (found []Departure, err error) {
	if e.Values == nil {
		return nil, nil
	}
	var queries []string
	if e.Marks.IsPinned() {
		queries = rowstore.WithText(queries, e.Marks.Query)
	}
	states := e.States(h.File)
	found = stepsLostToRedo(e, states)
	hasResult := len(found) > 0
	for _, kind := range slices.Sorted(maps.Keys(e.Entries)) {
		done := e.Entries[kind]
		isUnderWay := done.HasBegun && done.Outcome.IsOpen()
		if done.IsUndo || (!e.Stands(kind) && !isUnderWay) {
			continue
		}
		hasResult = true
		key := e.KeyOf(kind)
		at := slices.IndexFunc(h.File.Steps, func(step *file.Step) bool { return step.Kind == kind })
		if at >= 0 && !isUnderWay && h.File.Steps[at].Provider.WasOnlyRehearsed(done.Context, done.Answer) {
			found = append(found, Departure{Kind: kind, Column: testKey})
		}
		for _, version := range h.VersionsOf(key, done) {
			queries = rowstore.WithText(queries, version.Query)
			reads := version.Meaning["handlers."+h.File.Name+"."+MeaningOfReads]
			found = append(found, h.changedReads(reads)...)
			for _, name := range h.changedDefinitions(version) {
				found = append(found, Departure{Column: name, Today: h.Functions[name]})
			}
			switch {
			case at < 0 || isUnderWay:
			case h.isRestated(version, kind, done):
				today := h.todaysStatement(kind)
				found = append(found, Departure{Kind: kind, Today: today, RestatedIn: version, Key: key})
			case h.hasOtherResult(ctx, version, h.File.Steps[at], e, states):
				today := h.todaysResult(ctx, h.File.Steps[at], e, states)
				found = append(found, Departure{Kind: kind, Today: today})
			}
		}
	}
	if !hasResult {
		return nil, ctx.Err()
	}
	for _, query := range queries {
		columns, err := h.ChangedColumnsOf(ctx, query, e, states)
		if err != nil {
			return nil, err
		}
		found = append(found, columns...)
	}
	return found, ctx.Err()
}

// stepsLostToRedo returns the steps that today's file has and that an earlier round of a redone row never got. Only the
// newest round gets them, and only a person knows whether the row is owed them once for each round.
func stepsLostToRedo(e *rowstore.Event, states []rowstore.StepState) (lost []Departure) {
	for _, state := range states {
		if state.Outcome == rowstore.Skipped && !e.IsTakenBack() {
			lost = append(lost, Departure{Kind: state.Step.Kind, Today: string(rowstore.Unsent)})
		}
	}
	return lost
}

// isRestated reports whether an effect ran under another text of its statement, or of a function that this calls.
func (h *History) isRestated(version *fileVersion, kind string, done rowstore.Entry) bool {
	ran := version.Meaning["providers."+kind+".statement"]
	if version.Statement != nil {
		ran = *version.Statement
	}
	present := h.Present
	if ran != "" && ran != present.Meaning["providers."+kind+".statement"] {
		return true
	}
	// A resend may have run after a later plan was shown, and so with the functions of that one.
	hasTodaysFunctions := func(plan shownFunctions) bool {
		isBetween := !plan.At.Before(version.ShownAt) && !plan.At.After(done.At)
		return isBetween && plan.Functions[kind] == present.Functions[kind]
	}
	changedKinds := repair.Entry{Functions: version.Functions}.ChangedKinds(present.Functions)
	return slices.Contains(changedKinds, kind) && !slices.ContainsFunc(h.plans, hasTodaysFunctions)
}

func (h *History) todaysStatement(kind string) string {
	return h.Meaning["providers."+kind+".statement"] + " " + h.Functions[kind]
}

// addressKeys are the keys of a provider that say where a request goes, and in whose name.
var addressKeys = []string{"url", "command", "transport", "from"}

// hasOtherResult reports whether today's file would send a step elsewhere, or with another request, than an earlier
// file did. It computes both requests, the earlier one from the content that the ledger has stored. If either cannot be
// computed, they count as different.
func (h *History) hasOtherResult(ctx context.Context, version *fileVersion, step *file.Step, e *rowstore.Event,
	states []rowstore.StepState,
) bool {
	differs := func(key string) bool { return version.Meaning[key] != h.Present.Meaning[key] }
	ofProvider := "providers." + step.Kind + "."
	hasOtherAddress := slices.ContainsFunc(addressKeys, func(key string) bool { return differs(ofProvider + key) })
	if hasOtherAddress || differs("effects."+step.Kind+".recipient") || h.wasMiscomputed(version, step.Kind) {
		return true
	}
	if !differs(ofProvider+"request") && !differs("handlers."+h.File.Name+"."+step.Name+".when") {
		return false
	}
	today, isWanted := h.todaysEffect(step, e, states)
	if !isWanted {
		return true
	}
	program, isKnown := h.textOf(version.Meaning[ofProvider+"request"])
	if !isKnown {
		return true
	}
	done := e.Entries[step.Kind]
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

func (h *History) todaysEffect(step *file.Step, e *rowstore.Event, states []rowstore.StepState,
) (_ ledger.Effect, isWanted bool) {
	at := slices.IndexFunc(states, func(state rowstore.StepState) bool { return state.Step == step })
	if at < 0 {
		return ledger.Effect{}, false
	}
	return ledger.Effect{
		EventID: e.ID(), Kind: step.Kind, Content: states[at].Content,
		Context: e.Entries[step.Kind].Context,
	}, true
}

// todaysResult describes where today's file would send a step, and what. If the request cannot be computed, it uses the
// text of the program.
func (h *History) todaysResult(ctx context.Context, step *file.Step, e *rowstore.Event, states []rowstore.StepState,
) string {
	effect, isWanted := h.todaysEffect(step, e, states)
	if !isWanted {
		return string(rowstore.Skipped)
	}
	request, err := requestOf(ctx, step.Provider, effect)
	if err != nil {
		request = []byte(step.Provider.Request)
	}
	parts := []string{string(request), h.Meaning["effects."+step.Kind+".recipient"]}
	for _, key := range addressKeys {
		parts = append(parts, h.Meaning["providers."+step.Kind+"."+key])
	}
	return strings.Join(parts, "\n")
}

func requestOf(ctx context.Context, contract provider.Config, effect ledger.Effect) (json.RawMessage, error) {
	request, err := contract.Asked(ctx, effect)
	if request == nil && err == nil {
		return json.Marshal(rowstore.Answers{"body": effect.Content})
	}
	return request, err
}

// changedReads returns a departure if the given digest of reads is not that of today's reads. The answers are not
// stored, so nothing can show that today's reads would have given a row the same values, or would have taken it at all.
func (h *History) changedReads(reads string) []Departure {
	today := h.File.DigestOfReads()
	if reads == today {
		return nil
	}
	return []Departure{{Column: MeaningOfReads, Today: today}}
}

// WasAdded reports whether an event has begun under a file that did not have a step, or had it for other rows.
func (h *History) WasAdded(e *rowstore.Event, step *file.Step) bool {
	condition := "handlers." + h.File.Name + "." + step.Name + ".when"
	for kind, found := range e.Entries {
		if !found.HasBegun {
			continue
		}
		for _, version := range h.VersionsOf(e.KeyOf(kind), found) {
			if then, hadStep := version.Meaning[condition]; !hadStep || then != h.Meaning[condition] {
				return true
			}
		}
	}
	return false
}
