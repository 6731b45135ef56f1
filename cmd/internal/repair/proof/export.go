package proof

import (
	"cmp"
	"context"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/base/export"
	"reprise.dev/reprise/batch/provider"
	"reprise.dev/reprise/cmd/internal/repair/edits"
	"reprise.dev/reprise/cmd/internal/repair/file"
	"reprise.dev/reprise/cmd/internal/repair/planner"
	"reprise.dev/reprise/cmd/internal/repair/reads"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
	"reprise.dev/reprise/cmd/internal/repair/sent"
)

// These outcomes appear only in an export.
const (
	// NotTold is the outcome of a step with "per" for a row that its group's message does not have, or not yet.
	NotTold rowstore.Outcome = "not-told"
	// Purged says that the outcome is unknown, because a purge has removed the values from which it would follow.
	Purged rowstore.Outcome = "purged"
)

const storedColumnsSQL = `
	select distinct jsonb_object_keys(payload -> 'values') from evento_arquivado
	where posicao between $1 and $2 and payload ? 'values' order by 1`

// exporter writes who got what.
type exporter struct {
	*planner.Repair
	events  rowstore.Reader
	out     *export.CSV
	columns []string
	steps   []*file.Step
	// groupsOf has the positions of each row's groups.
	groupsOf       map[int64][]int64
	hasPurgedGroup bool
	requests       *sent.Requests
	sentColumns    []sentColumn
}

// Export writes a line for each row that a plan has had: its values, the outcome, receipt and time of each step,
// its standing in the account, the receipt and time of each undo, the numbers that were sent, and the providers' own
// statuses. Times are in UTC. It needs only Reprise's tables.
func Export(ctx context.Context, r *planner.Repair, format string, w io.Writer) error {
	past, err := edits.ReadPast(ctx, r.Pool, r.File.Name)
	if err != nil {
		return err
	}
	return r.WithReader(ctx, func(events rowstore.Reader) error {
		events.ReadsContents = true
		x := exporter{
			Repair: r, events: events, out: export.NewCSVAs(w, format), groupsOf: map[int64][]int64{},
			requests: sent.NewRequests(past),
		}
		if err := x.writeHead(ctx); err != nil {
			return err
		}
		err := events.Each(ctx, rowstore.Groups, nil, func(groups []*rowstore.Event) error {
			for _, one := range groups {
				x.hasPurgedGroup = x.hasPurgedGroup || one.IsPurged()
				for _, row := range one.Members {
					x.groupsOf[row.Position] = append(x.groupsOf[row.Position], one.Position)
				}
			}
			return nil
		})
		if err == nil {
			err = events.Each(ctx, rowstore.Rows, nil,
				func(rows []*rowstore.Event) error { return x.writePage(ctx, rows) })
		}
		return cmp.Or(err, x.out.Flush())
	})
}

func (x *exporter) writeHead(ctx context.Context) error {
	stored, err := db.Collect(ctx, x.events.Tx, pgx.RowTo[string], storedColumnsSQL,
		x.events.First, x.events.First+rowstore.MostRows)
	if err != nil {
		return err
	}
	x.columns = slices.DeleteFunc(stored, func(column string) bool { return column == "id" })
	x.steps = x.StepsWithFormer()
	if err := x.findSentColumns(ctx); err != nil {
		return err
	}
	x.out.Text("id")
	x.out.Text(x.columns...)
	for _, step := range x.steps {
		x.out.Text(step.Name+" outcome", step.Name+" receipt", step.Name+" time")
		if step.Per != "" {
			x.out.Text(step.Name + " group")
		}
	}
	// Later columns stand at the end, so that a program finds the earlier ones in their places.
	x.writeTitles("account", "new values")
	for _, step := range x.steps {
		if x.hasUndo(step) {
			x.writeTitles(step.Name+" undo outcome", step.Name+" undo receipt", step.Name+" undo time")
		}
		if x.hasUndo(step) && step.Per != "" {
			x.writeTitles(step.Name + " earlier rounds")
		}
	}
	x.writeKeyTitles(hasContract)
	if x.HasReads() {
		x.writeTitles("read outcome")
	}
	x.writeSentTitles()
	x.writeStatusTitles()
	x.writeKeyTitles(x.isOtherRequest)
	x.writeFailureTitles()
	return x.out.End()
}

// writeTitles writes the titles of some columns. If the query has a column of the same name, the title gets the prefix
// "row ", because a program that reads columns by name would otherwise lose the query's.
func (x *exporter) writeTitles(titles ...string) {
	for _, title := range titles {
		for slices.Contains(x.columns, title) {
			if title == "account" {
				title = "standing"
			}
			title = "row " + title
		}
		x.out.Text(title)
	}
}

func (x *exporter) hasUndo(step *file.Step) bool {
	return step.Undo != nil || slices.Contains(x.BegunKinds, step.Kind+".undo")
}

// writeUndo writes the outcome, receipt and time of a step's undo. e is the row or group for which the step has
// happened, or nil.
func (x *exporter) writeUndo(step *file.Step, e *rowstore.Event) {
	var undo rowstore.Entry
	if e != nil {
		undo = e.Entries[step.Kind+".undo"]
	}
	x.out.Text(string(undo.Outcome))
	if undo.Outcome != rowstore.Done {
		x.out.Text("", "")
		return
	}
	x.writeValue(x.receiptOf(e, step.Kind+".undo"))
	x.out.Text(undo.At.UTC().Format(time.RFC3339))
}

// receiptOf returns the receipt of a step or an undo that has happened. If the file no longer has that step, the record
// says where the receipt stands in the answer.
func (x *exporter) receiptOf(e *rowstore.Event, kind string) gjson.Result {
	found := e.Entries[kind]
	if !found.Outcome.HasHappened() {
		return gjson.Result{}
	}
	contract := provider.Config{Receipt: x.Record.Steps[kind].Receipt}
	for _, step := range x.File.AllSteps() {
		if step.Kind == kind {
			contract = step.Provider
		}
	}
	_, receipt := contract.ReadStored(found.Answer)
	return gjson.ParseBytes(receipt)
}

// writeEarlierRounds lists the steps and undos that a row's earlier groups have got. A group that is told again after
// its undo may have the same rows, and the step's other columns show only the newest group.
func (x *exporter) writeEarlierRounds(step *file.Step, row, newest *rowstore.Event, groupAt map[int64]*rowstore.Event) {
	var movements []string
	for _, position := range x.groupsOf[row.Position] {
		earlier := groupAt[position]
		if earlier == newest || !earlier.TellsOf(row, step) {
			continue
		}
		list := func(kind string, outcome rowstore.Outcome) {
			if found := earlier.Entries[kind]; found.Outcome == rowstore.Done {
				sentAt := found.At.UTC().Format(time.RFC3339)
				words := []string{string(outcome), sentAt, x.receiptOf(earlier, kind).String()}
				movements = append(movements, strings.TrimSpace(strings.Join(words, " ")))
			}
		}
		list(step.Kind, rowstore.Done)
		list(step.Kind+".undo", rowstore.Undone)
	}
	x.out.Text(strings.Join(movements, "; "))
}

func (x *exporter) writePage(ctx context.Context, rows []*rowstore.Event) error {
	var positions []int64
	for _, row := range rows {
		positions = append(positions, x.groupsOf[row.Position]...)
	}
	groups, err := x.events.At(ctx, slices.Compact(slices.Sorted(slices.Values(positions))))
	if err != nil {
		return err
	}
	groupAt := map[int64]*rowstore.Event{}
	statesAt := map[int64][]rowstore.StepState{}
	for _, one := range slices.Concat(groups, rows) {
		groupAt[one.Position] = one
		statesAt[one.Position] = one.States(x.File)
	}
	for _, row := range rows {
		// Each step has happened for the row itself, or for one of its groups.
		subjects := make([]*rowstore.Event, len(x.steps))
		for i, step := range x.steps {
			if step.Per == "" {
				subjects[i] = row
			}
			for _, position := range x.groupsOf[row.Position] {
				if groupAt[position].Per == step.Per && step.Per != "" {
					subjects[i] = groupAt[position]
				}
			}
		}
		if err := x.writeRow(ctx, row, subjects, groupAt, statesAt); err != nil {
			return err
		}
	}
	return nil
}

func (x *exporter) writeRow(ctx context.Context, row *rowstore.Event, subjects []*rowstore.Event,
	groupAt map[int64]*rowstore.Event, statesAt map[int64][]rowstore.StepState,
) error {
	x.out.Text(row.Label())
	given := rowstore.Answers{}
	for _, subject := range slices.Concat([]*rowstore.Event{row}, subjects) {
		if subject != nil && subject.Set != nil {
			maps.Copy(given, subject.NewValuesOf(rowstore.Member{Values: row.Values}))
		}
	}
	var changes []string
	for _, column := range x.columns {
		value := rowstore.Cell(row.Values, column)
		if given[column] != nil {
			changes = append(changes, column+": "+value.Raw+" → "+string(given[column]))
			value = x.sentValue(row, subjects, column, gjson.ParseBytes(given[column]))
		}
		x.writeValue(value)
	}
	for i, step := range x.steps {
		if step.Per == "" {
			x.writeStep(step, row, statesAt[row.Position])
		} else {
			x.writeGroupStep(step, row, subjects[i], statesAt)
		}
	}
	x.out.Text(string(row.Marks.Standing), strings.Join(changes, "; "))
	for i, step := range x.steps {
		if x.hasUndo(step) {
			x.writeUndo(step, subjects[i])
		}
		if x.hasUndo(step) && step.Per != "" {
			x.writeEarlierRounds(step, row, subjects[i], groupAt)
		}
	}
	x.writeKeys(hasContract, subjects)
	if x.HasReads() {
		x.out.Text(outcomeOfReading(row.Reading))
	}
	x.writeSentNumbers(ctx, row, subjects)
	x.writeStatuses(row, subjects)
	x.writeKeys(x.isOtherRequest, subjects)
	x.writeFailures(subjects)
	return x.out.End()
}

func hasContract(step *file.Step) bool { return step.Provider.Like != "" }

// isOtherRequest reports whether a step without a contract sends another key than the ledger's.
func (x *exporter) isOtherRequest(step *file.Step) bool {
	return !hasContract(step) && x.Record.Steps[step.Kind].KeyMark != ""
}

func (x *exporter) writeKeyTitles(isListed func(*file.Step) bool) {
	for _, step := range x.steps {
		if isListed(step) {
			x.writeTitles(step.Name + " key")
		}
	}
}

func (x *exporter) writeKeys(isListed func(*file.Step) bool, subjects []*rowstore.Event) {
	for i, step := range x.steps {
		if isListed(step) {
			x.out.Text(x.sentKeyOf(step, subjects[i]))
		}
	}
}

// sentKeyOf returns the idempotency key that a step has sent. e is the row or group for which the step has happened, or
// nil.
func (x *exporter) sentKeyOf(step *file.Step, e *rowstore.Event) string {
	if e == nil {
		return ""
	}
	found, isKnown := e.Entries[step.Kind]
	if hasOwnKey := isKnown && found.Outcome != rowstore.Seeded && x.Record.Steps[step.Kind].KeyMark == ""; hasOwnKey {
		return cmp.Or(found.SentKey, step.Provider.SentKey(e.KeyOf(step.Kind)))
	}
	return found.SentKey
}

func outcomeOfReading(reading *reads.Reading) string {
	switch {
	case reading.IsWanted():
		return ""
	case reading.HasFailed():
		return "failed: " + reading.Failure.English
	}
	return strings.TrimSuffix("skipped: "+reading.Reason, ": ")
}

// sentValue returns the value of a column that a reviewer has changed, as the first request that uses the column has
// sent it. If no request has, it returns the value that the first such statement had, or else the given one.
func (x *exporter) sentValue(row *rowstore.Event, subjects []*rowstore.Event, column string, given gjson.Result,
) gjson.Result {
	for _, isStatement := range []bool{false, true} {
		for i, step := range x.File.Steps {
			subject := subjects[i]
			hasBegun := subject != nil && subject.Entries[step.Kind].HasBegun
			if !hasBegun || step.IsStatement() != isStatement || !step.Uses(column) {
				continue
			}
			content := rowstore.ContentOf(step, subject.WithNewValues())
			for _, told := range gjson.GetBytes(content, "rows").Array() {
				if step.Per != "" && told.Get("id").Raw == rowstore.Cell(row.Values, "id").Raw {
					content = []byte(told.Raw)
				}
			}
			return rowstore.Cell(content, column)
		}
	}
	return given
}

func (x *exporter) writeGroupStep(step *file.Step, row, telling *rowstore.Event,
	statesAt map[int64][]rowstore.StepState,
) {
	if telling == nil && x.hasPurgedGroup {
		x.out.Text(string(Purged), "", "", "")
		return
	}
	if telling == nil || !telling.TellsOf(row, step) {
		x.out.Text(string(NotTold), "", "", "")
		return
	}
	x.writeStep(step, telling, statesAt[telling.Position])
	x.out.Text(telling.Key)
}

// writeStep writes the outcome, receipt and time of a step. If today's file does not give the event that step, the
// outcome comes from the ledger, so that a row whose values are purged has one too.
func (x *exporter) writeStep(step *file.Step, e *rowstore.Event, states []rowstore.StepState) {
	found, isKnown := e.Entries[step.Kind]
	outcome := cmp.Or(found.Outcome, rowstore.Skipped)
	if i := slices.IndexFunc(states, func(state rowstore.StepState) bool { return state.Step == step }); i >= 0 {
		outcome = states[i].Outcome
	} else if !isKnown && e.Text == rowstore.EmptyPayload {
		outcome = rowstore.Left
	} else if !isKnown && e.Reading.HasFailed() {
		outcome = rowstore.Unsent
	} else if !isKnown && e.IsPurged() {
		outcome = Purged
	}
	if e.Entries[step.Kind+".undo"].Outcome == rowstore.Done {
		outcome = rowstore.Undone
	}
	x.out.Text(string(outcome))
	x.writeValue(x.receiptOf(e, step.Kind))
	if isKnown {
		x.out.Text(found.At.UTC().Format(time.RFC3339))
	} else {
		x.out.Text("")
	}
}

func (x *exporter) writeValue(value gjson.Result) {
	if value.Type == gjson.Number {
		x.out.Number(value.Raw)
	} else {
		x.out.Text(value.String())
	}
}
