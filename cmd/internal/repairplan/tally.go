package repairplan

import (
	"context"
	"encoding/json"
	"slices"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/cmd/internal/repair"
	"reprise.dev/reprise/cmd/internal/repairfile"
)

// Left is the outcome of the steps of a row that was gone, or had other values, when its turn came.
const Left Outcome = "left"

// StepCount says how far one step has come.
type StepCount struct {
	Step     *repairfile.Step `json:"-"`
	Kind     string
	Outcomes map[Outcome]int64
	// ToDo sums up what an apply would send, and Done what the repair has done and not undone.
	ToDo, Done []*Sum
	// Example is the first effect to send.
	Example *Example `json:"-"`
}

// Work counts the effects that an apply would send.
func (c *StepCount) Work() int64 { return c.Outcomes[Unsent] + c.Outcomes[InFlight] }

// Example is an effect to send.
type Example struct {
	EventID, Label string
	Content        json.RawMessage
}

// Tally is a list compared with the ledger.
type Tally struct {
	Steps []*StepCount
	// Work counts the rows or groups for which an apply would send something.
	Work int64
	// Refused and Uncertain have keys of effects, and the others names of rows.
	Refused, Uncertain    repair.Keys
	Unsent, Left, LeftOut repair.Keys
	// HalfDone are those of the unsent ones that have begun.
	HalfDone repair.Keys
	// GivenUp are those with a discarded step.
	GivenUp repair.Keys
	// Overtaken are rows whose first step is uncertain, and that the query no longer finds as they were planned.
	Overtaken repair.Keys
	// Outdated are rows that began without a column which one of their unsent steps needs.
	Outdated repair.Keys
	// Examples has the values of the first rows with work.
	Examples []json.RawMessage `json:"-"`

	candidates []candidate
}

const examples = 5

// IsOpen reports whether any step waits for a run or a person.
func (t *Tally) IsOpen() bool { return t.Work+t.Refused.Count+t.Uncertain.Count+t.LeftOut.Count > 0 }

// Counting has the options of [Repair.Count].
type Counting struct {
	// LeftOut is what an approval has left out, which no later one takes in.
	LeftOut replay.Exclusion
	// Survey tells which rows were left. Without one, all count as they were planned, and the steps for groups as
	// they will be if all of them are repaired.
	Survey *Survey
	Canary int
}

// Count reads a whole list.
func (r *Repair) Count(ctx context.Context, list List, o Counting) (*Tally, error) {
	c := &counter{
		Repair: r, Counting: o, tally: new(Tally), byKind: map[string]*StepCount{}, foreseen: map[string]bool{},
	}
	foreseesGroups := list == Rows && o.Survey == nil
	for _, step := range r.File.Steps {
		isOfList := (step.Per != "") == list.isOfGroups() || foreseesGroups
		switch {
		case isOfList && !list.IsUndo():
			c.tally.Steps = append(c.tally.Steps, c.newCount(step))
		case isOfList && step.Undo != nil:
			c.tally.Steps = slices.Insert(c.tally.Steps, 0, c.newCount(step.Undo))
		}
	}
	defer c.completeExamples()
	return c.tally, withReader(ctx, r.Pool, r.record, func(events reader) (err error) {
		if foreseesGroups {
			err = c.readToldGroups(ctx, events)
		}
		if err != nil {
			return err
		}
		return events.each(ctx, list, nil, func(page []*event) error {
			for _, e := range page {
				states := e.states(r.File)
				c.add(e, states)
				if foreseesGroups {
					c.foresee(e, states)
				}
			}
			c.read += int64(len(page))
			r.Progress(c.read)
			return nil
		})
	})
}

type counter struct {
	*Repair
	Counting
	tally  *Tally
	byKind map[string]*StepCount
	read   int64
	// neededColumns has, by kind, the columns that a step needs.
	neededColumns map[string][]string
	// foreseen has the effects for groups that are counted, or that have happened already.
	foreseen     map[string]bool
	exampleGroup map[string]*payload
}

func (c *counter) newCount(step *repairfile.Step) *StepCount {
	count := &StepCount{
		Step: step, Kind: step.Kind, Outcomes: map[Outcome]int64{}, ToDo: c.sumsOf(step), Done: c.sumsOf(step),
	}
	c.byKind[step.Kind] = count
	if c.neededColumns == nil {
		c.neededColumns = map[string][]string{}
	}
	for _, column := range c.columns {
		if step.Mentions(column.Name) || column.Name == step.When || column.Name == step.Per {
			c.neededColumns[step.Kind] = append(c.neededColumns[step.Kind], column.Name)
		}
	}
	return count
}

func (c *counter) add(e *event, states []StepState) {
	isLeft := e.list == Rows && c.Counting.Survey != nil && c.Counting.Survey.isLeft(e)
	isLeftOut := slices.Contains(c.LeftOut.Orders, e.Key)
	var work []string
	var wasLeft, wasLeftOut bool
	for _, state := range states {
		count := c.byKind[state.Step.Kind]
		isLeftOut = isLeftOut || (state.Outcome.isOpen() && slices.Contains(c.LeftOut.Kinds, state.Step.Kind))
		switch {
		case state.Outcome == Unsent && isLeft:
			state.Outcome = Left
			wasLeft = true
		case state.Outcome == Unsent && isLeftOut:
			state.Outcome = Waiting
			wasLeftOut = true
		case state.Outcome.isWork():
			work = append(work, state.Step.Kind)
			addContent(count.ToDo, state)
			if count.Example == nil {
				count.Example = &Example{idOfEvent(c.File.Name, e.Key, e.Version), e.label(), state.Content}
			}
		case state.Outcome == Done:
			addContent(count.Done, state)
		}
		count.Outcomes[state.Outcome]++
	}
	c.noteUndecided(e)
	for _, found := range []struct {
		keys *repair.Keys
		has  bool
	}{
		{&c.tally.Left, wasLeft},
		{&c.tally.LeftOut, wasLeftOut},
		{&c.tally.Unsent, len(work) > 0},
		{&c.tally.HalfDone, len(work) > 0 && e.hasBegun()},
		{&c.tally.GivenUp, hasOutcome(states, isDiscarded)},
		{&c.tally.Overtaken, c.isOvertaken(e, states)},
		{&c.tally.Outdated, c.isOutdated(e)},
	} {
		if found.has {
			note(found.keys, e.label())
		}
	}
	if len(work) > 0 {
		c.tally.Work++
		c.tally.offer(candidate{e.Key, e.Position, e.hasBegun(), work}, c.Canary)
	}
	if len(work) > 0 && len(c.tally.Examples) < examples && !e.list.isOfGroups() {
		c.tally.Examples = append(c.tally.Examples, e.Values)
	}
}

func (c *counter) isOvertaken(e *event, states []StepState) bool {
	survey := c.Counting.Survey
	if survey == nil || e.list != Rows || len(states) == 0 || states[0].Outcome != Uncertain {
		return false
	}
	// A first step that has failed later may have followers that are done. Such a row is not asked for again.
	hasGoneOn := hasOutcome(states, func(outcome Outcome) bool { return outcome == Done })
	isPlannedAnew := e.entries[states[0].Step.Kind].TakesNewValues && survey.foundChanged.has(e.Position)
	return !survey.foundAsPlanned.has(e.Position) && !hasGoneOn && !isPlannedAnew
}

// noteUndecided goes by the ledger, so it also finds the effects of steps that the file no longer has.
func (c *counter) noteUndecided(e *event) {
	for kind, found := range e.entries {
		isVoid := found.IsWithdrawn && e.Values == nil
		if found.IsUndo != e.list.IsUndo() || !found.Outcome.needsPerson() || isVoid {
			continue
		}
		keys := &c.tally.Uncertain
		if found.Outcome == Refused {
			keys = &c.tally.Refused
		}
		note(keys, idOfEvent(c.File.Name, e.Key, e.Version)+":"+kind)
	}
}

// isOutdated finds a step that would read a missing column as null, or be skipped for it.
func (c *counter) isOutdated(e *event) bool {
	if e.list.isOfGroups() || e.Values == nil || len(e.entries) == 0 || e.isTakenBack() {
		return false
	}
	for _, count := range c.tally.Steps {
		step := count.Step
		_, hasEntry := e.entries[step.Kind]
		isUnwantedUndo := e.list.IsUndo() && !slices.Contains(e.Done, step.Name)
		isSkipped := step.When != "" && cell(e.Values, step.When).Exists() && !cell(e.Values, step.When).Bool()
		isTold := step.Per != "" && c.foreseen[keyOfGroup(c.File.Name, step.Per, cell(e.Values, step.Per))+":told"]
		lacks := func(column string) bool { return !cell(e.Values, column).Exists() }
		isToCome := !hasEntry && !isUnwantedUndo && !isSkipped && !isTold
		if isToCome && slices.ContainsFunc(c.neededColumns[step.Kind], lacks) {
			return true
		}
	}
	return false
}

func (c *counter) readToldGroups(ctx context.Context, events reader) error {
	c.exampleGroup = map[string]*payload{}
	return events.each(ctx, Groups, nil, func(groups []*event) error {
		for _, one := range groups {
			if !one.wasTold() || one.isWhollyUndone() {
				continue
			}
			c.foreseen[one.Key+":told"] = true
			for _, state := range one.states(c.File) {
				c.byKind[state.Step.Kind].Outcomes[state.Outcome]++
			}
		}
		return nil
	})
}

// foresee counts a row for the groups that will be told of it.
func (c *counter) foresee(row *event, states []StepState) {
	for _, step := range c.File.Steps {
		if step.Per == "" {
			continue
		}
		joined, isTold := c.asMember(row, states, []*repairfile.Step{step})
		value := cell(row.Values, step.Per)
		key := keyOfGroup(c.File.Name, step.Per, value)
		if !isTold || value.Type == gjson.Null || c.foreseen[key+":told"] {
			continue
		}
		count := c.byKind[step.Kind]
		if effect := key[len(key)-16:] + step.Name; !c.foreseen[effect] {
			c.foreseen[effect] = true
			count.Outcomes[Unsent]++
		}
		addRow(count.ToDo, row.Values)
		if count.Example == nil {
			// The database has written the value, so it is valid JSON.
			values, _ := json.Marshal(answers{step.Per: json.RawMessage(value.Raw)})
			c.exampleGroup[step.Kind] = &payload{Per: step.Per, Values: values}
			count.Example = &Example{EventID: key, Label: value.String()}
		}
		if example := c.exampleGroup[step.Kind]; count.Example.EventID == key {
			example.Members = append(example.Members, joined)
		}
	}
}

func (c *counter) completeExamples() {
	for kind, example := range c.exampleGroup {
		count := c.byKind[kind]
		count.Example.Content = contentOf(count.Step, *example)
	}
}
