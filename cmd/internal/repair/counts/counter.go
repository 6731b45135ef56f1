package counts

import (
	"cmp"
	"context"
	"slices"

	"reprise.dev/reprise/batch/provider"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/cmd/internal/repair"
	"reprise.dev/reprise/cmd/internal/repair/edits"
	"reprise.dev/reprise/cmd/internal/repair/file"
	"reprise.dev/reprise/cmd/internal/repair/planner"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
	"reprise.dev/reprise/cmd/internal/repair/sent"
)

// Surveyor is what a proof knows of the rows beyond the ledger.
type Surveyor interface {
	// IsLeft reports whether a row that has not begun is no longer what was planned, and WasReleased whether a person
	// has said that such a row needs nothing.
	IsLeft(row *rowstore.Event) bool
	WasReleased(row *rowstore.Event) bool
	// Finds reports whether the query has a row with its planned values, or with others.
	Finds(row *rowstore.Event) (isAsPlanned, isChanged bool)
	// RanEarlier reports whether a step ran for an event under an earlier file, with another result than today's file
	// would give.
	RanEarlier(e *rowstore.Event, kind string) bool
	MayRedo(row *rowstore.Event, isChosen bool) bool
	// StoreLines gets each page of rows, with the states that the count has given their steps.
	StoreLines(ctx context.Context, events rowstore.Reader, rows []*rowstore.Event, states [][]rowstore.StepState) error
}

// Counting has the options of [Count].
type Counting struct {
	// LeftOut is what an approval has left out. Later approvals leave it out too.
	LeftOut record.Exclusion
	// Survey tells which rows were left. Without a survey, every row counts as it was planned, and the steps for groups
	// count as they will be if all rows are repaired.
	Survey Surveyor
	Canary int
	// Only has the rows or groups to count.
	Only planner.Selection
	// IsOfPlan makes the count look for slips.
	IsOfPlan bool
}

// Count reads a whole list. With a survey it also stores each row's line of the account.
func Count(ctx context.Context, r *planner.Repair, list rowstore.List, o Counting) (*Tally, error) {
	c := newCounter(r, list, o)
	return c.tally, r.WithReader(ctx, func(events rowstore.Reader) error {
		return c.count(ctx, events, func(visit func([]*rowstore.Event) error) error {
			events.ReadsContents = c.needsStoredContents()
			return events.EachAhead(ctx, r.Pool, list, visit)
		})
	})
}

// CountUnstored counts some rows that no plan has yet.
func CountUnstored(ctx context.Context, r *planner.Repair, events rowstore.Reader, rows []*rowstore.Event, o Counting,
) (*Tally, error) {
	c := newCounter(r, rowstore.Rows, o)
	return c.tally, c.count(ctx, events, func(visit func([]*rowstore.Event) error) error { return visit(rows) })
}

func newCounter(r *planner.Repair, list rowstore.List, o Counting) *counter {
	c := &counter{
		Repair: r, Counting: o, list: list, tally: new(Tally), byKind: map[string]*StepCount{},
		foreseenGroups: map[*file.Step]map[string]*rowstore.Payload{}, followsRedone: map[string]bool{},
		foreseen: map[string]bool{}, foreseesGroups: list == rowstore.Rows && o.Survey == nil && o.Only == nil,
		keepsSequence: list == rowstore.Rows && r.File.KeepsSequence(), sequences: map[string]*sequence{},
		tenants: map[tenantOfKind]*TenantCount{}, heldBehind: map[string][]heldEffect{},
	}
	steps := r.File.Steps
	if o.Survey != nil {
		steps = r.StepsWithFormer()
	}
	for _, step := range steps {
		isOfList := (step.Per != "") == list.IsOfGroups() || c.foreseesGroups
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
func (c *counter) count(ctx context.Context, events rowstore.Reader,
	eachPage func(visit func([]*rowstore.Event) error) error,
) (err error) {
	c.history, err = c.ReadHistory(ctx)
	if err == nil && c.foreseesGroups {
		err = c.readToldGroups(ctx, events)
	}
	if err == nil && c.IsOfPlan {
		err = c.openExaminers()
	}
	if err == nil && c.IsOfPlan {
		err = c.readHeldByApproval(ctx, events)
	} else if err == nil {
		err = c.readQueued(ctx, events)
	}
	if err == nil && c.IsOfPlan && !c.list.IsUndo() {
		c.others, err = sent.ReadOthers(ctx, c.Pool, c.File)
	}
	if err != nil {
		return err
	}
	c.requests = sent.NewRequests(c.history)
	defer c.completeRequests(ctx)
	isEdited := c.IsOfPlan && !c.list.IsUndo() && c.history.IsEdited
	defer c.complete()
	err = eachPage(func(page []*rowstore.Event) error {
		var surveyedStates [][]rowstore.StepState
		var frozen []frozenStep
		var surveyed, toConfirm, withWork []*rowstore.Event
		for _, e := range page {
			states := e.States(c.File)
			hasWork := rowstore.HasOutcome(states, rowstore.Outcome.IsWork)
			place := c.placeInSequence(e, states)
			// An undo that has nothing left to do is counted even if it is not among the chosen rows, because programs
			// that read the plan of an undo rely on that.
			isEarlierUndo := c.list.IsUndo() && !hasWork
			if !c.Only.Has(e.Key) && !isEarlierUndo {
				c.hasOtherWork = c.hasOtherWork || hasWork
				continue
			}
			work := c.add(ctx, e, states)
			tenant, err := c.noteTenants(ctx, e, states, c.blockerOf(e, place))
			if err := cmp.Or(err, c.examine(ctx, e, states)); err != nil {
				return err
			}
			if len(work) > 0 {
				c.noteOvertaking(e, work)
				isFirst := place.noteWork(e) || !c.keepsSequence
				c.addWork(e, candidate{kinds: work, tenant: tenant, isFirstOfSequence: isFirst})
			} else if e.HasEntryWith(rowstore.Done) {
				place.noteOvertaken(&c.tally.Overdue)
			}
			switch {
			case c.Survey == nil:
				frozen = append(frozen, c.frozenSteps(e, states)...)
			case c.list == rowstore.Rows:
				surveyed = append(surveyed, e)
				surveyedStates = append(surveyedStates, states)
			}
			if isEdited && rowstore.HasOutcome(states, rowstore.Outcome.IsWork) {
				withWork = append(withWork, e)
			}
			if c.awaitsFirstRequest(e, states) {
				toConfirm = append(toConfirm, e)
			}
			if c.foreseesGroups && !e.IsHidden() && !e.Marks.IsRedone {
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
		if err := c.noteReplaced(ctx, events, withWork); err != nil || len(surveyed) == 0 {
			return err
		}
		return c.Survey.StoreLines(ctx, events, surveyed, surveyedStates)
	})
	if err == nil {
		c.completeLeftovers()
		err = cmp.Or(c.noteStoredAnswers(ctx, events), c.completeTenants(ctx))
	}
	if err != nil || !c.IsOfPlan {
		return err
	}
	return c.collectFindings(ctx)
}

type counter struct {
	*planner.Repair
	Counting
	list    rowstore.List
	history *edits.History
	tally   *Tally
	// foreseesGroups says that the rows are also counted for the groups that will be told of them. hasOtherWork says
	// that a row outside the selection has work.
	foreseesGroups, hasOtherWork bool
	byKind                       map[string]*StepCount
	read                         int64
	// neededColumns has, by kind, the columns that a step needs.
	neededColumns map[string][]string
	// followsRedone has the keys of the rows whose last event so far was redone.
	followsRedone map[string]bool
	// foreseen has the effects for groups that are counted, or that have happened already.
	foreseen     map[string]bool
	exampleGroup map[string]*rowstore.Payload
	examiners    map[string]provider.Examiner

	keepsSequence bool
	sequences     map[string]*sequence
	tenants       map[tenantOfKind]*TenantCount
	// isQueued has the keys of the effects in an apply's queue, and isHeldByApproval those that wait there behind an
	// uncertain or refused row.
	isQueued, isHeldByApproval map[string]bool
	// heldBehind has the first steps of the rows that wait in a sequence, by the key of the step that holds them.
	heldBehind map[string][]heldEffect

	requests *sent.Requests
	// others is nil unless the count is that of a plan.
	others *sent.Others
	// foreseenGroups has the groups of each step by their keys, and foreseenRows counts their rows.
	foreseenGroups map[*file.Step]map[string]*rowstore.Payload
	foreseenRows   int
}

func (c *counter) newCount(step *file.Step) *StepCount {
	count := &StepCount{
		Step: step, Kind: step.Kind, Outcomes: map[rowstore.Outcome]int64{}, ToDo: c.sumsOf(step), Done: c.sumsOf(step),
	}
	c.byKind[step.Kind] = count
	if c.neededColumns == nil {
		c.neededColumns = map[string][]string{}
	}
	for _, column := range c.Columns {
		if step.Mentions(column.Name) || column.Name == step.When || column.Name == step.Per {
			c.neededColumns[step.Kind] = append(c.neededColumns[step.Kind], column.Name)
		}
	}
	return count
}

// add counts an event, and returns the kinds of its steps that have work. It gives its states the outcomes that only
// the survey, the approvals and the earlier rows know.
func (c *counter) add(ctx context.Context, e *rowstore.Event, states []rowstore.StepState) (work []string) {
	survey := c.Survey
	isHidden := e.IsHidden() && (survey == nil || !survey.WasReleased(e))
	isLeft := e.List == rowstore.Rows && survey != nil && survey.IsLeft(e)
	isLeftOut := slices.Contains(c.LeftOut.Orders, e.Key)
	// The new event of a redo loses its own mark if the query lacks its row for a while. So an event also counts as
	// that of a redo if it follows one that was redone.
	isOfRedo := e.List == rowstore.Rows && (e.Marks.IsOfRedo || c.followsRedone[e.Key])
	delete(c.followsRedone, e.Key)
	if e.Marks.IsRedone {
		c.followsRedone[e.Key] = true
	}
	var wasLeft, wasLeftOut bool
	for i := range states {
		state := &states[i]
		count := c.byKind[state.Step.Kind]
		isLeftOut = isLeftOut || (state.Outcome.IsOpen() && slices.Contains(c.LeftOut.Kinds, state.Step.Kind))
		switch {
		case state.Outcome == rowstore.Unsent && isHidden:
			state.Outcome = rowstore.Waiting
		case state.Outcome == rowstore.Unsent && isLeft:
			state.Outcome = rowstore.Left
			wasLeft = !survey.WasReleased(e)
		case state.Outcome == rowstore.Unsent && isLeftOut:
			state.Outcome = rowstore.Waiting
			wasLeftOut = true
		case state.Outcome == rowstore.Unsent && e.IsHeld:
			state.Outcome = rowstore.Waiting
		case state.Outcome.IsWork():
			work = append(work, state.Step.Kind)
			addContent(count.ToDo, *state)
			if !c.takesExaminedRequest(state.Step) {
				c.addRequestToSend(ctx, state.Step, e.Label(), state.Content)
			}
			if count.Example == nil {
				count.Example = &Example{e.ID(), e.Label(), state.Content}
			}
		case state.Outcome == rowstore.Done:
			c.addDone(ctx, e, *state)
		}
		count.Outcomes[state.Outcome]++
	}
	c.addUnwanted(ctx, e, states)
	c.noteUndecided(e, states)
	c.tally.Reads.addPlanned(e, len(work) > 0 || c.File.Steps[0].Per != "")
	for _, found := range []struct {
		keys *repair.Keys
		has  bool
	}{
		{&c.tally.Left, wasLeft},
		{&c.tally.LeftOut, wasLeftOut},
		{&c.tally.Unsent, len(work) > 0},
		{&c.tally.HalfDone, len(work) > 0 && e.HasBegun()},
		{&c.tally.OfRedo, len(work) > 0 && isOfRedo && !e.HasBegun()},
		{&c.tally.Retold, len(work) > 0 && e.List == rowstore.Groups && e.Version > 1},
		{&c.tally.GivenUp, rowstore.HasOutcome(states, rowstore.IsDiscarded)},
		{&c.tally.Outdated, c.isOutdated(e)},
	} {
		if found.has {
			found.keys.Add(e.Label())
		}
	}
	return work
}

func (c *counter) addWork(e *rowstore.Event, offered candidate) {
	c.tally.Work++
	offered.key = e.Key
	offered.position = e.Position
	offered.hasBegun = e.HasBegun()
	c.tally.offer(offered, c.Canary)
	if c.Only != nil {
		c.tally.KeysWithWork = append(c.tally.KeysWithWork, e.Key)
	}
	if given := &c.tally.Frozen.Given; e.Set != nil && !e.List.IsUndo() && len(*given) < mostValueChanges {
		*given = append(*given, e.GivenValues()...)
	}
	if len(c.tally.Examples) < examples && !e.List.IsOfGroups() {
		c.tally.Examples = append(c.tally.Examples, e.WithNewValues().Values)
	}
}

func (c *counter) addDone(ctx context.Context, e *rowstore.Event, state rowstore.StepState) {
	count := c.byKind[state.Step.Kind]
	isEarlier := c.Survey != nil && c.Survey.RanEarlier(e, state.Step.Kind)
	c.addSentRequest(ctx, e, state, isEarlier)
	if !isEarlier {
		addContent(count.Done, state)
		switch found := e.Entries[state.Step.Kind]; {
		case state.Step.Provider.IsOnlyAccepted(found.Answer):
			count.Accepted++
		case found.IsConfirmed:
			count.confirmed++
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
func (c *counter) addUnwanted(ctx context.Context, e *rowstore.Event, states []rowstore.StepState) {
	if c.Survey == nil || len(e.Entries) == 0 {
		return
	}
	for kind, count := range c.byKind {
		if rowstore.HasStep(states, kind) || !e.Stands(kind) {
			continue
		}
		count.Outcomes[rowstore.Done]++
		if e.Values == nil {
			count.DoneErased++
		} else {
			content := rowstore.ContentOf(count.Step, e.WithNewValues())
			c.addDone(ctx, e, rowstore.StepState{Step: count.Step, Content: content})
		}
	}
}

// isOutdated reports whether a row was planned without a column that one of its remaining steps needs. That step would
// read the column as null, or be skipped.
func (c *counter) isOutdated(e *rowstore.Event) bool {
	if e.List.IsOfGroups() || e.Values == nil || len(e.Entries) == 0 || e.IsClosed() {
		return false
	}
	for _, count := range c.tally.Steps {
		step := count.Step
		_, hasEntry := e.Entries[step.Kind]
		isUnwantedUndo := e.List.IsUndo() && !slices.Contains(e.Done, step.Name)
		isSkipped := step.When != "" && rowstore.Cell(e.Values, step.When).Exists() && !rowstore.Cell(e.Values, step.When).Bool()
		isTold := step.Per != "" &&
			c.foreseen[rowstore.KeyOfGroup(c.File.Name, step.Per, c.GroupValue(e.Values, step.Per))+":told"]
		lacks := func(column string) bool {
			return !rowstore.Cell(e.Values, column).Exists() && !c.isNotGivenByReads(e, column)
		}
		isToCome := !hasEntry && !isUnwantedUndo && !isSkipped && !isTold
		if isToCome && slices.ContainsFunc(c.neededColumns[step.Kind], lacks) {
			return true
		}
	}
	return false
}

// isNotGivenByReads reports whether today's reads have seen a row, and have not given it a column that others get.
func (c *counter) isNotGivenByReads(e *rowstore.Event, column string) bool {
	_, isOfRead := c.TypesBeyondQuery()[column]
	return isOfRead && e.Reading != nil && e.Reading.Under == c.File.DigestOfReads()
}

func (c *counter) complete() {
	if !c.hasOtherWork {
		c.tally.KeysWithWork = nil
	}
	// A confirmation has no answer of the provider. Beside accepted steps it says no more than those do.
	for _, count := range c.tally.Steps {
		if count.Accepted > 0 {
			count.Accepted += count.confirmed
		}
	}
	for kind, example := range c.exampleGroup {
		count := c.byKind[kind]
		count.Example.Content = rowstore.ContentOf(count.Step, *example)
	}
}
