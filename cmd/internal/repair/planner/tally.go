package planner

import (
	"context"
	"encoding/json"
	"slices"

	"reprise.dev/reprise/batch/account"
	"reprise.dev/reprise/batch/provider"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/slips"
	"reprise.dev/reprise/cmd/internal/repair"
	"reprise.dev/reprise/cmd/internal/repair/file"
)

// Left is the outcome of the steps of a row that was gone, or had other values, when its turn came.
const Left Outcome = "left"

// StepCount says how far one step has come.
type StepCount struct {
	Step     *file.Step `json:"-"`
	Kind     string
	Outcomes map[Outcome]int64
	// ToDo sums up what an apply would send, and Done what the repair has done and not undone.
	ToDo, Done []*Sum
	// DoneEarlier counts those of the done steps that were something else than today's file says. Done lacks them, and
	// Earlier has the sums of their planned values.
	DoneEarlier int64  `json:",omitempty"`
	Earlier     []*Sum `json:",omitempty"`
	// Accepted counts the done steps, beside those of DoneEarlier, whose outcome the provider decides later.
	Accepted int64 `json:",omitempty"`
	// DoneErased counts the done steps that no sum has, because their values are erased.
	DoneErased int64 `json:",omitempty"`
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
	Work               int64
	Refused, Uncertain Undecided
	// These and the following have names of rows.
	Unsent, Left, LeftOut repair.Keys
	// HalfDone are those of the unsent ones that have begun.
	HalfDone repair.Keys
	// Retold are those of the unsent groups that were told before, and undone.
	Retold repair.Keys
	// GivenUp are those with a discarded step.
	GivenUp repair.Keys
	// Overtaken are the rows of the uncertain steps whose resend would not leave.
	Overtaken repair.Keys
	// Outdated are rows that began without a column which one of their unsent steps needs.
	Outdated repair.Keys
	// Replaced are rows that would get a step, of their own or of their group, beside one that the file no longer gives
	// them. KeysOfReplaced has the keys of the rows or groups whose step that is.
	Replaced, KeysOfReplaced repair.Keys
	// WithoutGroup has, by a step's kind, the rows that its "when" chooses, and that no group takes.
	WithoutGroup map[string]*repair.Keys
	// Examples has the values of the first rows with work.
	Examples []json.RawMessage `json:"-"`
	// Overdue are rows with work that stand before a row which has gone already.
	Overdue repair.Keys
	// KeysWithWork is set only if the selection leaves out other work, which a replay of the whole list would do.
	KeysWithWork []string
	Frozen       FrozenValues
	Reads        ReadCount
	// Unlisted explains, for each step, the first status without a meaning that has made an effect uncertain.
	Unlisted map[*file.Step]error `json:"-"`
	// Findings are the faults and doubts of a plan.
	Findings []slips.Finding
	// Standings counts the rows of the account. It is set only for the rows, and with a survey.
	Standings map[account.Standing]int64

	candidates []candidate
}

const examples = 5

// IsOpen reports whether any step waits for a run or a person.
func (t *Tally) IsOpen() bool {
	return t.Work+t.Refused.All.Count+t.Uncertain.All.Count+t.LeftOut.Count > 0
}

// Counting has the options of [Repair.Count].
type Counting struct {
	// LeftOut is what an approval has left out, which no later one takes in.
	LeftOut replay.Exclusion
	// Survey tells which rows were left. Without one, all count as they were planned, and the steps for groups as
	// they will be if all of them are repaired.
	Survey *Survey
	Canary int
	// Only has the rows or groups to count.
	Only Selection
	// IsOfPlan makes the count look for slips.
	IsOfPlan bool
}

// Count reads a whole list. With a survey it also stores each row's line of the account.
func (r *Repair) Count(ctx context.Context, list List, o Counting) (*Tally, error) {
	c := r.newCounter(list, o)
	return c.tally, withReader(ctx, r.Pool, r.record, func(events reader) error {
		return c.count(ctx, events, func(visit func([]*event) error) error {
			return events.eachAhead(ctx, r.Pool, list, visit)
		})
	})
}

func (r *Repair) newCounter(list List, o Counting) *counter {
	c := &counter{
		Repair: r, Counting: o, list: list, tally: new(Tally), byKind: map[string]*StepCount{},
		foreseen: map[string]bool{}, foreseesGroups: list == Rows && o.Survey == nil && o.Only == nil,
	}
	steps := r.File.Steps
	if o.Survey != nil {
		steps = r.stepsWithFormer()
	}
	for _, step := range steps {
		isOfList := (step.Per != "") == list.isOfGroups() || c.foreseesGroups
		switch {
		case isOfList && !list.IsUndo():
			c.tally.Steps = append(c.tally.Steps, c.newCount(step))
		case isOfList && step.Undo != nil:
			c.tally.Steps = slices.Insert(c.tally.Steps, 0, c.newCount(step.Undo))
		}
	}
	return c
}

// count takes the events that eachPage hands over.
func (c *counter) count(ctx context.Context, events reader, eachPage func(visit func([]*event) error) error,
) (err error) {
	c.history, err = c.readHistory(ctx)
	if err == nil && c.foreseesGroups {
		err = c.readToldGroups(ctx, events)
	}
	if err == nil && c.IsOfPlan {
		err = c.openExaminers()
	}
	var isEdited bool
	if err == nil && c.IsOfPlan && !c.list.IsUndo() {
		isEdited, err = c.IsEdited(ctx)
	}
	if err != nil {
		return err
	}
	defer c.complete()
	err = eachPage(func(page []*event) error {
		var lines []*accountLine
		var frozen []frozenStep
		var toConfirm, withWork []*event
		for _, e := range page {
			states := e.states(c.File)
			hasWork := hasOutcome(states, Outcome.isWork)
			// The plan of an undo has always counted the earlier undos, and programs read that.
			isEarlierUndo := c.list.IsUndo() && !hasWork
			if !c.Only.has(e.Key) && !isEarlierUndo {
				c.hasOtherWork = c.hasOtherWork || hasWork
				continue
			}
			c.add(e, states)
			if err := c.examine(ctx, e, states); err != nil {
				return err
			}
			switch {
			case c.Counting.Survey == nil:
				frozen = append(frozen, c.frozenSteps(e, states)...)
			case c.list == Rows:
				lines = append(lines, c.lineOf(e, states))
			}
			if isEdited && hasOutcome(states, Outcome.isWork) {
				withWork = append(withWork, e)
			}
			if c.awaitsFirstRequest(e, states) {
				toConfirm = append(toConfirm, e)
			}
			if c.foreseesGroups && !e.isHidden() && !e.marks.IsRedone {
				c.foresee(e, states)
			}
		}
		c.read += int64(len(page))
		c.Progress(c.read)
		if err := c.compareFrozen(ctx, frozen); err != nil {
			return err
		}
		if err := c.compareReadings(ctx, toConfirm); err != nil {
			return err
		}
		if err := c.noteReplaced(ctx, events, withWork); err != nil {
			return err
		}
		return c.storeLines(ctx, events, lines)
	})
	if err != nil || !c.IsOfPlan {
		return err
	}
	return c.collectFindings(ctx)
}

type counter struct {
	*Repair
	Counting
	list    List
	history *fileHistory
	tally   *Tally
	// foreseesGroups says that the rows are counted for the groups that will be told of them.
	foreseesGroups, hasOtherWork bool
	byKind                       map[string]*StepCount
	read                         int64
	// neededColumns has, by kind, the columns that a step needs.
	neededColumns map[string][]string
	// foreseen has the effects for groups that are counted, or that have happened already.
	foreseen     map[string]bool
	exampleGroup map[string]*payload
	examiners    map[string]provider.Examiner
}

func (c *counter) newCount(step *file.Step) *StepCount {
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

// add counts an event. It gives its states the outcomes that only the survey and the approvals know.
func (c *counter) add(e *event, states []StepState) {
	survey := c.Counting.Survey
	isHidden := e.isHidden()
	isLeft := e.list == Rows && survey != nil && survey.isLeft(e)
	isLeftOut := slices.Contains(c.LeftOut.Orders, e.Key)
	var work []string
	var wasLeft, wasLeftOut bool
	for i := range states {
		state := &states[i]
		count := c.byKind[state.Step.Kind]
		isLeftOut = isLeftOut || (state.Outcome.isOpen() && slices.Contains(c.LeftOut.Kinds, state.Step.Kind))
		switch {
		case state.Outcome == Unsent && isHidden:
			state.Outcome = Waiting
		case state.Outcome == Unsent && isLeft:
			state.Outcome = Left
			wasLeft = !survey.wasReleased(e)
		case state.Outcome == Unsent && isLeftOut:
			state.Outcome = Waiting
			wasLeftOut = true
		case state.Outcome.isWork():
			work = append(work, state.Step.Kind)
			addContent(count.ToDo, *state)
			if count.Example == nil {
				count.Example = &Example{idOfEvent(c.File.Name, e.Key, e.Version), e.label(), state.Content}
			}
		case state.Outcome == Done:
			c.addDone(e, *state)
		}
		count.Outcomes[state.Outcome]++
	}
	c.addUnwanted(e, states)
	c.noteUndecided(e, states)
	c.tally.Reads.addPlanned(e, len(work) > 0 || c.File.Steps[0].Per != "")
	for _, found := range []struct {
		keys *repair.Keys
		has  bool
	}{
		{&c.tally.Left, wasLeft},
		{&c.tally.LeftOut, wasLeftOut},
		{&c.tally.Unsent, len(work) > 0},
		{&c.tally.HalfDone, len(work) > 0 && e.hasBegun()},
		{&c.tally.Retold, len(work) > 0 && e.list == Groups && e.Version > 1},
		{&c.tally.GivenUp, hasOutcome(states, isDiscarded)},
		{&c.tally.Outdated, c.isOutdated(e)},
	} {
		if found.has {
			note(found.keys, e.label())
		}
	}
	if len(work) > 0 {
		c.addWork(e, work)
	} else if !e.isUntouched() {
		c.tally.Overdue = c.tally.Unsent
	}
}

func (c *counter) addWork(e *event, kinds []string) {
	c.tally.Work++
	c.tally.offer(candidate{e.Key, e.Position, e.hasBegun(), kinds}, c.Canary)
	if c.Only != nil {
		c.tally.KeysWithWork = append(c.tally.KeysWithWork, e.Key)
	}
	if given := &c.tally.Frozen.Given; e.Set != nil && !e.list.IsUndo() && len(*given) < mostValueChanges {
		*given = append(*given, e.givenValues()...)
	}
	if len(c.tally.Examples) < examples && !e.list.isOfGroups() {
		c.tally.Examples = append(c.tally.Examples, e.withNewValues().Values)
	}
}

func (c *counter) addDone(e *event, state StepState) {
	count := c.byKind[state.Step.Kind]
	if survey := c.Counting.Survey; survey == nil || !survey.earlierSteps[state.Step.Kind].has(e.Position) {
		addContent(count.Done, state)
		if state.Step.Provider.IsOnlyAccepted(e.entries[state.Step.Kind].Answer) {
			count.Accepted++
		}
		return
	}
	if count.DoneEarlier == 0 {
		count.Earlier = c.sumsOf(state.Step)
	}
	count.DoneEarlier++
	addContent(count.Earlier, state)
}

// addUnwanted counts what has happened although today's file does not want it, or although its values are erased.
func (c *counter) addUnwanted(e *event, states []StepState) {
	if c.Counting.Survey == nil || len(e.entries) == 0 {
		return
	}
	for kind, count := range c.byKind {
		if hasStep(states, kind) || !e.stands(kind) {
			continue
		}
		count.Outcomes[Done]++
		if e.Values == nil {
			count.DoneErased++
		} else {
			c.addDone(e, StepState{Step: count.Step, Content: contentOf(count.Step, e.withNewValues())})
		}
	}
}

// isOutdated finds a step that would read a missing column as null, or be skipped for it.
func (c *counter) isOutdated(e *event) bool {
	if e.list.isOfGroups() || e.Values == nil || len(e.entries) == 0 || e.isClosed() {
		return false
	}
	for _, count := range c.tally.Steps {
		step := count.Step
		_, hasEntry := e.entries[step.Kind]
		isUnwantedUndo := e.list.IsUndo() && !slices.Contains(e.Done, step.Name)
		isSkipped := step.When != "" && cell(e.Values, step.When).Exists() && !cell(e.Values, step.When).Bool()
		isTold := step.Per != "" &&
			c.foreseen[keyOfGroup(c.File.Name, step.Per, c.groupValue(e.Values, step.Per))+":told"]
		lacks := func(column string) bool { return !cell(e.Values, column).Exists() && !c.isNotGivenByReads(e, column) }
		isToCome := !hasEntry && !isUnwantedUndo && !isSkipped && !isTold
		if isToCome && slices.ContainsFunc(c.neededColumns[step.Kind], lacks) {
			return true
		}
	}
	return false
}

// isNotGivenByReads reports whether today's reads have seen a row, and have not given it a column that others get.
func (c *counter) isNotGivenByReads(e *event, column string) bool {
	_, isOfRead := c.typesBeyondQuery()[column]
	return isOfRead && e.Reading != nil && e.Reading.Under == c.File.DigestOfReads()
}

func (c *counter) complete() {
	if !c.hasOtherWork {
		c.tally.KeysWithWork = nil
	}
	for kind, example := range c.exampleGroup {
		count := c.byKind[kind]
		count.Example.Content = contentOf(count.Step, *example)
	}
}
