package counts

import (
	"context"
	"encoding/json"
	"slices"

	"reprise.dev/reprise/batch/provider"
	"reprise.dev/reprise/batch/record/slips"
	"reprise.dev/reprise/cmd/internal/repair/file"
	"reprise.dev/reprise/cmd/internal/repair/planner"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
)

// openExaminers prepares the count of a plan to look for slips.
func (c *counter) openExaminers() (err error) {
	var columns, amounts []string
	for _, column := range c.Columns {
		columns = append(columns, column.Name)
		if planner.IsAmount(column) {
			amounts = append(amounts, column.Name)
		}
	}
	c.examiners = map[string]provider.Examiner{}
	for _, count := range c.tally.Steps {
		c.examiners[count.Kind], err = count.Step.Provider.NewExaminer(c.Tables, count.Kind,
			count.Step.Effect.Recipient, columns, amounts)
		if err != nil {
			return err
		}
	}
	return nil
}

// examine gives an event's steps to the examiners, with the states that [counter.add] has left. A step that has
// happened is examined too, because a row that is still to come may be the twin of a canary's row.
func (c *counter) examine(ctx context.Context, e *rowstore.Event, states []rowstore.StepState) error {
	for _, state := range states {
		examiner := c.examiners[state.Step.Kind]
		// An undo that has happened is not compared with the others, because it may belong to an earlier round of the
		// same row, and would look like a twin.
		isCompared := !e.IsClosed() && !e.List.IsUndo() &&
			(state.Outcome.HasHappened() || state.Outcome == rowstore.Uncertain)
		switch {
		case examiner == nil:
		case state.Outcome.IsWork() || isCompared:
			if err := examiner.Add(ctx, e.Label(), state.Content, state.Outcome.IsWork()); err != nil {
				return err
			}
			if state.Outcome.IsWork() && c.takesExaminedRequest(state.Step) {
				c.addExaminedRequest(state.Step, e.Label(), state.Content)
			}
		default:
			examiner.Learn(state.Content)
		}
	}
	return nil
}

// foreseeMembers shows the examiner of a group's step the members of a row. Only the first group is examined, and a
// member that only the rows of later groups have must not be reported as missing.
func (c *counter) foreseeMembers(step *file.Step, row rowstore.Member) {
	if examiner := c.examiners[step.Kind]; examiner != nil && step.Provider.Request != "" {
		examiner.Learn(slices.Concat([]byte(`{"rows": [`), row.Values, []byte("]}")))
	}
}

// examineFirstGroup finds a slip in a step for groups before any row has left. The steps of its rows are still to come,
// so their values are made up.
func (c *counter) examineFirstGroup(ctx context.Context, count *StepCount, group rowstore.Payload) error {
	future := rowstore.Answers{}
	for _, quoted := range rowstore.QuotesOf(c.File, []*file.Step{count.Step}) {
		name := quoted.Step.Name + quoted.Suffix
		future[name] = json.RawMessage(`"(` + name + `)"`)
	}
	group.Members = slices.Clone(group.Members)
	for i := range group.Members {
		group.Members[i].Answers = future
	}
	return c.examiners[count.Kind].Add(ctx, count.Example.Label, rowstore.ContentOf(count.Step, group), true)
}

func (c *counter) collectFindings(ctx context.Context) error {
	if c.tally.Work == 0 {
		return nil
	}
	for _, count := range c.tally.Steps {
		if group := c.exampleGroup[count.Kind]; group != nil {
			if err := c.examineFirstGroup(ctx, count, *group); err != nil {
				return err
			}
		}
		if count.Work() > 0 {
			c.tally.Findings = append(c.tally.Findings, c.examiners[count.Kind].Findings(ctx)...)
		}
		if count.skippingMembers.Count > 0 {
			c.tally.Findings = append(c.tally.Findings, count.skippingMembers)
		}
	}
	if !c.list.IsUndo() {
		c.tally.Findings = append(c.tally.Findings, c.findingsOfReads()...)
	}
	if c.UnstableID != "" && !c.list.IsUndo() {
		c.tally.Findings = append(c.tally.Findings, slips.Finding{Name: slips.UnstableID, Example: c.UnstableID})
	}
	return ctx.Err()
}
