package repairplan

import (
	"cmp"
	"context"
	"io"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/export"
	"reprise.dev/reprise/cmd/internal/repairfile"
)

// These outcomes appear only in an export.
const (
	// NotTold is that of a step with "per" for a row that its group's message does not have, or not yet.
	NotTold Outcome = "not-told"
	// Purged says that the values which would tell are gone.
	Purged Outcome = "purged"
)

const storedColumnsSQL = `
	select distinct jsonb_object_keys(payload -> 'values') from evento_arquivado
	where posicao between $1 and $2 and payload ? 'values' order by 1`

// exporter writes who got what.
type exporter struct {
	*Repair
	events  reader
	out     *export.CSV
	columns []string
	steps   []*repairfile.Step
	// groupsOf has the positions of each row's groups.
	groupsOf       map[int64][]int64
	hasPurgedGroup bool
}

// Export writes a line for each row that a plan has had: its values, and the outcome, receipt and time of each step.
// Times are in UTC. It needs only Reprise's tables.
func (r *Repair) Export(ctx context.Context, format string, w io.Writer) error {
	return withReader(ctx, r.Pool, r.record, func(events reader) error {
		x := exporter{Repair: r, events: events, out: export.NewCSVAs(w, format), groupsOf: map[int64][]int64{}}
		if err := x.writeHead(ctx); err != nil {
			return err
		}
		err := events.each(ctx, Groups, nil, func(groups []*event) error {
			for _, one := range groups {
				x.hasPurgedGroup = x.hasPurgedGroup || one.isPurged()
				for _, row := range one.Members {
					x.groupsOf[row.Position] = append(x.groupsOf[row.Position], one.Position)
				}
			}
			return nil
		})
		if err == nil {
			err = events.each(ctx, Rows, nil, func(rows []*event) error { return x.writePage(ctx, rows) })
		}
		return cmp.Or(err, x.out.Flush())
	})
}

func (x *exporter) writeHead(ctx context.Context) error {
	stored, err := db.Collect(ctx, x.events.tx, pgx.RowTo[string], storedColumnsSQL,
		x.events.First, x.events.First+MostRows)
	if err != nil {
		return err
	}
	x.columns = slices.DeleteFunc(stored, func(column string) bool { return column == "id" })
	x.steps = slices.Clone(x.File.Steps)
	for _, name := range x.FormerSteps() {
		kind := x.File.Name + "." + name
		x.steps = append(x.steps, &repairfile.Step{Name: name, Kind: kind, Per: x.events.Steps[kind].Per})
	}
	x.out.Text("id")
	x.out.Text(x.columns...)
	for _, step := range x.steps {
		x.out.Text(step.Name+" outcome", step.Name+" receipt", step.Name+" time")
		if step.Per != "" {
			x.out.Text(step.Name + " group")
		}
	}
	return x.out.End()
}

func (x *exporter) writePage(ctx context.Context, rows []*event) error {
	var positions []int64
	for _, row := range rows {
		positions = append(positions, x.groupsOf[row.Position]...)
	}
	groups, err := x.events.at(ctx, slices.Compact(slices.Sorted(slices.Values(positions))))
	if err != nil {
		return err
	}
	groupAt := map[int64]*event{}
	statesAt := map[int64][]StepState{}
	for _, one := range slices.Concat(groups, rows) {
		groupAt[one.Position] = one
		statesAt[one.Position] = one.states(x.File)
	}
	for _, row := range rows {
		x.out.Text(row.label())
		for _, column := range x.columns {
			x.writeValue(cell(row.Values, column))
		}
		for _, step := range x.steps {
			if step.Per == "" {
				x.writeStep(step, row, statesAt[row.Position])
				continue
			}
			var telling *event
			for _, position := range x.groupsOf[row.Position] {
				if groupAt[position].Per == step.Per {
					telling = groupAt[position]
				}
			}
			x.writeGroupStep(step, row, telling, statesAt)
		}
		if err := x.out.End(); err != nil {
			return err
		}
	}
	return nil
}

func (x *exporter) writeGroupStep(step *repairfile.Step, row, telling *event, statesAt map[int64][]StepState) {
	isTold := func(told member) bool { return told.Position == row.Position && told.isToldBy(step) }
	if telling == nil && x.hasPurgedGroup {
		x.out.Text(string(Purged), "", "", "")
		return
	}
	if telling == nil || !slices.ContainsFunc(telling.Members, isTold) {
		x.out.Text(string(NotTold), "", "", "")
		return
	}
	x.writeStep(step, telling, statesAt[telling.Position])
	x.out.Text(telling.Key)
}

// writeStep goes by the ledger where the file does not want a step, so that it also serves a row whose values are
// purged.
func (x *exporter) writeStep(step *repairfile.Step, e *event, states []StepState) {
	found, isKnown := e.entries[step.Kind]
	outcome := cmp.Or(found.Outcome, Skipped)
	if i := slices.IndexFunc(states, func(state StepState) bool { return state.Step == step }); i >= 0 {
		outcome = states[i].Outcome
	} else if !isKnown && e.Text == emptyPayload {
		outcome = Left
	} else if !isKnown && e.isPurged() {
		outcome = Purged
	}
	if undo := e.entries[step.Kind+".undo"]; undo.Outcome == Done {
		outcome = Undone
		found.At = undo.At
	}
	x.out.Text(string(outcome))
	var receipt []byte
	if found.Outcome.hasHappened() {
		_, receipt = step.Provider.ReadStored(found.Answer)
	}
	x.writeValue(gjson.ParseBytes(receipt))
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
