package counts

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/record/slips"
	"reprise.dev/reprise/cmd/internal/repair"
	"reprise.dev/reprise/cmd/internal/repair/file"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
)

// The plan of the rows also shows the steps for groups, as they will be if all rows are repaired.

func (c *counter) readToldGroups(ctx context.Context, events rowstore.Reader) error {
	c.exampleGroup = map[string]*rowstore.Payload{}
	if err := c.ReadSpellings(ctx, events); err != nil {
		return err
	}
	return events.Each(ctx, rowstore.Groups, nil, func(groups []*rowstore.Event) error {
		for _, one := range groups {
			if !one.WasTold() || one.IsWhollyUndone() {
				continue
			}
			c.foreseen[one.Key+":told"] = true
			for _, state := range one.States(c.File) {
				c.byKind[state.Step.Kind].Outcomes[state.Outcome]++
			}
		}
		return nil
	})
}

// foresee counts a row for the groups that will be told of it.
func (c *counter) foresee(row *rowstore.Event, states []rowstore.StepState) {
	for _, step := range c.File.Steps {
		if step.Per == "" {
			continue
		}
		joined, isTold := c.AsMember(row, states, []*file.Step{step})
		value := c.GroupValue(joined.Values, step.Per)
		key := rowstore.KeyOfGroup(c.File.Name, step.Per, value)
		if isTold {
			c.foreseeMembers(step, joined)
		} else if len(states) == 0 && !row.IsClosed() && step.When != "" && joined.IsToldBy(step) {
			c.noteWithoutGroup(step, row)
		}
		if !isTold || value.Type == gjson.Null || c.foreseen[key+":told"] {
			continue
		}
		count := c.byKind[step.Kind]
		if effect := key[len(key)-16:] + step.Name; !c.foreseen[effect] {
			c.foreseen[effect] = true
			count.Outcomes[rowstore.Unsent]++
		}
		addRow(count.ToDo, joined.Values)
		c.noteSkippedStep(count, row, states)
		c.foreseeRequest(step, key, []byte(value.Raw), joined)
		if count.Example == nil {
			// The database has written the value, so it is valid JSON.
			values, _ := json.Marshal(rowstore.Answers{step.Per: json.RawMessage(value.Raw)})
			c.exampleGroup[step.Kind] = &rowstore.Payload{Per: step.Per, Values: values}
			count.Example = &Example{EventID: key, Label: value.String()}
		}
		if example := c.exampleGroup[step.Kind]; count.Example.EventID == key {
			example.Members = append(example.Members, joined)
		}
	}
}

func (c *counter) noteWithoutGroup(step *file.Step, row *rowstore.Event) {
	if c.tally.WithoutGroup == nil {
		c.tally.WithoutGroup = map[string]*repair.Keys{}
	}
	c.tally.WithoutGroup[step.Kind] = cmp.Or(c.tally.WithoutGroup[step.Kind], new(repair.Keys))
	c.tally.WithoutGroup[step.Kind].Add(row.Label())
}

// noteSkippedStep notes a row that a group's step lists although the row's "when" skips a request, such as its refund.
// A group's step with a "when" of its own has said which rows it wants.
func (c *counter) noteSkippedStep(count *StepCount, row *rowstore.Event, states []rowstore.StepState) {
	for _, step := range c.File.Steps {
		isOptionalRequest := step.Per == "" && step.When != "" && !step.IsStatement()
		// A step that mentions the column can tell the rows apart by itself.
		choosesRows := count.Step.When != "" || count.Step.Mentions(step.When)
		if !isOptionalRequest || choosesRows || rowstore.HasStep(states, step.Kind) {
			continue
		}
		if count.skippingMembers.Count == 0 {
			count.skippingMembers = slips.Finding{
				Name: "doubt:skipping-member", Kind: count.Kind, Row: row.Label(),
				Example: fmt.Sprintf("%s, when = %q", step.Name, step.When),
			}
		}
		count.skippingMembers.Count++
		return
	}
}
