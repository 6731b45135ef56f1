package counts

import (
	"context"
	"encoding/json"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/cmd/internal/repair/file"
	"reprise.dev/reprise/cmd/internal/repair/planner"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
	"reprise.dev/reprise/cmd/internal/repair/sent"
)

// A request may make anything of a column. So the count also computes each request, adds up its numbers, and compares
// it with what other repairs have sent.

// requestSums are the sums of one step's requests. all has both the done and the earlier ones.
type requestSums struct{ toDo, done, earlier, all sent.Sums }

// computesRequests reports whether any step sends something else than its content.
func (c *counter) computesRequests() bool {
	return c.history.IsEdited || slices.ContainsFunc(c.File.AllSteps(), func(step *file.Step) bool {
		return step.Provider.Request != ""
	})
}

// addRequestToSend takes a step that an apply would send for a row or group.
func (c *counter) addRequestToSend(ctx context.Context, step *file.Step, label string, content json.RawMessage) {
	if step.Provider.Request != "" || c.others.Concerns(step) {
		c.addRequest(step, label, content, c.requests.ToSend(ctx, step, label, content))
	}
}

// requestExaminer is an examiner that keeps what it has computed, so that a plan runs each program only once.
type requestExaminer interface{ LastRequest() string }

func (c *counter) takesExaminedRequest(step *file.Step) bool {
	_, keepsRequest := c.examiners[step.Kind].(requestExaminer)
	return keepsRequest && step.Provider.Request != "" && !step.IsStatement()
}

// addExaminedRequest is [counter.addRequestToSend] for the content that the step's examiner has just had.
func (c *counter) addExaminedRequest(step *file.Step, label string, content json.RawMessage) {
	if request := c.examiners[step.Kind].(requestExaminer).LastRequest(); request != "" {
		c.addRequest(step, label, content, json.RawMessage(request))
	}
}

func (c *counter) addRequest(step *file.Step, label string, content, request json.RawMessage) {
	if request != nil {
		c.byKind[step.Kind].requests.toDo.Add(request, content)
	}
	if c.others.Concerns(step) {
		c.others.Compare(step, label, content, request)
	}
}

// addSentRequest adds the request of a step that is done to the sums. It does nothing for a plan, which shows no sum of
// what is done.
func (c *counter) addSentRequest(ctx context.Context, e *rowstore.Event, state rowstore.StepState, isEarlier bool) {
	if c.IsOfPlan || state.Step.IsStatement() || !c.computesRequests() {
		return
	}
	kind := state.Step.Kind
	request, _ := c.requests.Sent(ctx, e.KeyOf(kind), e.Entries[kind], state.Content)
	if request == nil {
		return
	}
	sums := &c.byKind[kind].requests
	if isEarlier {
		sums.earlier.Add(request, state.Content)
	} else {
		sums.done.Add(request, state.Content)
	}
	if c.history.IsEdited {
		sums.all.Add(request, state.Content)
	}
}

// mostForeseenRows bounds the memory for the groups that a plan of rows announces. A larger plan has the sums of their
// requests only in the plan of the groups.
const mostForeseenRows = 200_000

// foreseeRequest keeps a row for the request of its group.
func (c *counter) foreseeRequest(step *file.Step, key string, value []byte, row rowstore.Member) {
	c.foreseenRows++
	if c.foreseenRows > mostForeseenRows {
		c.foreseenGroups = nil
		return
	}
	if step.Provider.Request == "" && !c.others.Concerns(step) {
		return
	}
	group := c.foreseenGroups[step][key]
	if group == nil {
		values, _ := json.Marshal(rowstore.Answers{step.Per: value}) // The database has written the value.
		group = &rowstore.Payload{Per: step.Per, Values: values}
		if c.foreseenGroups[step] == nil {
			c.foreseenGroups[step] = map[string]*rowstore.Payload{}
		}
		c.foreseenGroups[step][key] = group
	}
	group.Members = append(group.Members, row)
}

func (c *counter) completeRequests(ctx context.Context) {
	for step, groups := range c.foreseenGroups {
		for _, key := range slices.Sorted(maps.Keys(groups)) {
			label := rowstore.Cell(groups[key].Values, step.Per).String()
			c.addRequestToSend(ctx, step, label, rowstore.ContentOf(step, *groups[key]))
		}
	}
	for _, count := range c.tally.Steps {
		count.RequestsToDo = count.requests.toDo.BeyondColumns()
		count.RequestsDone = count.requests.done.BeyondColumns()
		count.RequestsEarlier = count.requests.earlier.BeyondColumns()
	}
	if c.others != nil {
		c.tally.Repeats = c.others.Repeats()
	}
}

const storeRequestSumsSQL = `
	update reparo set passos = jsonb_set(passos, array[@kind::text], (passos -> @kind::text) || @sums::jsonb)
	where nome = @name and passos ? @kind::text
		and jsonb_strip_nulls((passos -> @kind::text) || @sums::jsonb) <> jsonb_strip_nulls(passos -> @kind::text)`

// StoreRequestSums stores the sums of the requests of a whole list, so that the dashboard can show them without the
// file. A plan stores only those that are still to do, because it has not computed the others.
func (t *Tally) StoreRequestSums(ctx context.Context, r *planner.Repair, isOfPlan bool) error {
	for _, count := range t.Steps {
		sums := map[string]any{"RequestsToDo": count.RequestsToDo}
		if count.Step.IsStatement() {
			continue
		}
		if !isOfPlan {
			sums["RequestsDone"] = count.RequestsDone
		}
		if !isOfPlan && count.DoneEarlier > 0 {
			sums["RequestsDone"] = count.requests.all.BeyondColumns()
		}
		_, err := r.Pool.Exec(ctx, storeRequestSumsSQL,
			pgx.StrictNamedArgs{"name": r.File.Name, "kind": count.Kind, "sums": db.JSON(sums)})
		if err != nil {
			return err
		}
	}
	return nil
}

// needsStoredContents reports whether the count has to read the ledger's contents, because a request may have been made
// of more than the planned values.
func (c *counter) needsStoredContents() bool {
	takesContext := func(step *file.Step) bool {
		mayQuote := step.Provider.Request != "" && (step.Effect.After != "" || step.IsUndo())
		return mayQuote || step.Effect.Recipient != ""
	}
	return !c.IsOfPlan && (c.history.IsEdited || slices.ContainsFunc(c.File.AllSteps(), takesContext))
}
