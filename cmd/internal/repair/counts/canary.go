package counts

import (
	"context"
	"encoding/json"
	"slices"

	"reprise.dev/reprise/cmd/internal/repair/handler"
	"reprise.dev/reprise/cmd/internal/repair/planner"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
)

// candidate is a row or a group that a canary could take.
type candidate struct {
	key      string
	position int64
	hasBegun bool
	kinds    []string
	// tenant is empty if no step with work has one.
	tenant            string
	isFirstOfSequence bool
}

// spareCandidates is how many more candidates a tally keeps, because some may have changed since the plan.
const spareCandidates = 50

// offer notes a candidate for the canary. It keeps the first ones, and any later one that has begun or has a step or a
// tenant which the kept ones lack.
func (t *Tally) offer(offered candidate, canary int) {
	isCovered := func(kind string) bool {
		return slices.ContainsFunc(t.candidates, func(kept candidate) bool { return slices.Contains(kept.kinds, kind) })
	}
	hasRoom := len(t.candidates) < canary+spareCandidates
	isPreferred := offered.hasBegun && len(t.candidates) < 2*canary+spareCandidates
	addsStep := slices.ContainsFunc(offered.kinds, func(kind string) bool { return !isCovered(kind) })
	hasTenant := func(kept candidate) bool { return kept.tenant == offered.tenant }
	mayAddTenant := offered.tenant != "" && offered.isFirstOfSequence && len(t.candidates) < 2*(canary+spareCandidates)
	if hasRoom || isPreferred || addsStep || (mayAddTenant && !slices.ContainsFunc(t.candidates, hasTenant)) {
		t.candidates = append(t.candidates, offered)
	}
}

// Candidates returns the keys of all rows with work, if there are no more of them than a canary takes.
func (t *Tally) Candidates() (keys []string) {
	for _, offered := range t.candidates {
		keys = append(keys, offered.key)
	}
	return keys
}

// ChooseCanary returns the keys of at most the given number of rows, which are still as planned. Rows of different
// tenants come first, then those that have begun, and then those that add a step which the canary lacks. It returns
// none if all candidates have changed. A sequence gives only its first rows.
func (t *Tally) ChooseCanary(ctx context.Context, h *handler.Handler, rows int) ([]string, error) {
	var positions []int64
	for _, offered := range t.candidates {
		positions = append(positions, offered.position)
	}
	isLeft, err := h.FindChanged(ctx, positions, false)
	if err != nil {
		return nil, err
	}
	var keys, kinds, tenants []string
	addsStep := func(offered candidate) bool {
		return slices.ContainsFunc(offered.kinds, func(kind string) bool { return !slices.Contains(kinds, kind) })
	}
	addsTenant := func(offered candidate) bool {
		return offered.tenant != "" && offered.isFirstOfSequence && !slices.Contains(tenants, offered.tenant)
	}
	// The last place is kept for a row with the first step, or rows that only lack a statement would test no request.
	hasBegun := func(offered candidate) bool {
		hasFirstStep := slices.Contains(slices.Concat(kinds, offered.kinds), h.File.Steps[0].Kind)
		mayTakePlace := len(keys) < rows-1 || hasFirstStep
		return offered.hasBegun && mayTakePlace
	}
	preferences := []func(candidate) bool{addsTenant, hasBegun, addsStep}
	if h.File.KeepsSequence() {
		preferences = preferences[:1]
	}
	for pass, isWanted := range append(preferences, func(candidate) bool { return true }) {
		candidates := t.candidates
		if pass == len(preferences) && h.File.KeepsSequence() { // Only the first candidates have no gap between them.
			candidates = candidates[:min(len(candidates), rows+spareCandidates)]
		}
		for _, offered := range candidates {
			isFree := !isLeft[offered.position] && !slices.Contains(keys, offered.key)
			if len(keys) >= rows || !isFree || !isWanted(offered) {
				continue
			}
			// A provider is asked only about the rows that would be chosen.
			if len(h.File.Reads) > 0 && h.Asker.Check() == nil {
				byReads, err := h.FindChanged(ctx, []int64{offered.position}, true)
				if err != nil {
					return nil, err
				}
				isLeft[offered.position] = byReads[offered.position]
			}
			if !isLeft[offered.position] {
				keys = append(keys, offered.key)
				kinds = append(kinds, offered.kinds...)
				tenants = append(tenants, offered.tenant)
			}
		}
	}
	return slices.Sorted(slices.Values(keys)), nil
}

// Result is what has become of one step of a canary.
type Result struct {
	Key, Row, Step string
	Tenant         string `json:",omitempty"`
	Outcome        rowstore.Outcome
	// IsOnlyAccepted says that the provider decides later about a step that is done.
	IsOnlyAccepted bool `json:",omitempty"`
	// Reason says why a step is refused or uncertain, in the ledger's word.
	Reason string `json:",omitempty"`
	// WhyNotSent has the words of a provider that has put the step off.
	WhyNotSent string `json:",omitempty"`
	// Answer is the provider's, as the ledger has it.
	Answer  json.RawMessage `json:",omitempty"`
	Receipt json.RawMessage `json:",omitempty"`
	// Changes says what a statement has changed, if this run has sent it.
	Changes json.RawMessage `json:",omitempty"`
}

// Canary is what has become of the rows of a canary.
type Canary struct {
	Rows    planner.Selection
	Results []Result
	// NeedsPerson says that a step was refused or is uncertain. IsGood says that some step was done, and that each row
	// has ended or was left alone. The failure of a tenant counts for neither, once a row of another tenant has ended.
	NeedsPerson, IsGood bool
	HasTenants          bool
}

// JudgeCanary reads from the ledger how the rows with some keys stand now.
func JudgeCanary(ctx context.Context, r *planner.Repair, list rowstore.List, keys []string) (canary Canary, err error) {
	canary.Rows = planner.Selection{}
	err = r.WithReader(ctx, func(events rowstore.Reader) error {
		known, err := events.Newest(ctx, list, keys)
		var hasDone bool
		// passed has the tenants of the rows that have ended, and failed the first open step of each other row.
		var passed []string
		var failed []Result
		for _, key := range keys {
			canary.Rows[key] = true
			e := known[key]
			if e == nil {
				continue
			}
			var tenants []string
			var isOpen bool
			for _, state := range e.States(r.File) {
				result := Result{
					Key: e.KeyOf(state.Step.Kind), Row: e.Label(),
					Step: state.Step.Name, Outcome: state.Outcome, Answer: e.Entries[state.Step.Kind].Answer,
					Tenant: e.Entries[state.Step.Kind].Tenant,
				}
				if _, cause := e.Entries[state.Step.Kind].Failure(); state.Outcome == rowstore.Unsent {
					result.WhyNotSent = cause.Exact
				}
				if state.Outcome != rowstore.Uncertain {
					_, result.Receipt = state.Step.Provider.ReadStored(result.Answer)
				}
				result.IsOnlyAccepted = state.Outcome == rowstore.Done &&
					state.Step.Provider.IsOnlyAccepted(result.Answer)
				if state.Outcome.NeedsPerson() {
					result.Reason = e.Entries[state.Step.Kind].Reason
				}
				canary.Results = append(canary.Results, result)
				hasDone = hasDone || state.Outcome == rowstore.Done
				if state.Outcome.IsOpen() && len(e.Entries) > 0 && (!isOpen || state.Outcome.NeedsPerson()) {
					failed = append(failed, result)
					isOpen = true
				}
				if result.Tenant != "" && state.Outcome == rowstore.Done {
					tenants = append(tenants, result.Tenant)
				}
			}
			if !isOpen {
				passed = append(passed, tenants...)
			}
		}
		failed = slices.DeleteFunc(failed, func(step Result) bool {
			return step.Tenant != "" && slices.ContainsFunc(passed, func(other string) bool { return other != step.Tenant })
		})
		canary.NeedsPerson = slices.ContainsFunc(failed, func(step Result) bool { return step.Outcome.NeedsPerson() })
		canary.IsGood = hasDone && len(failed) == 0
		canary.HasTenants = len(passed) > 0
		return err
	})
	return canary, err
}
