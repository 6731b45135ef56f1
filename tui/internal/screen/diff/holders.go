package diff

import (
	"context"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/internal/screen"
)

var holderTitle = bilingual.Text{"HELD BY", "MANTIDO POR"}

// listedRow is a row of the diff, with what holds it.
type listedRow struct {
	record.DiffRow
	holder record.RowHolder
}

// readPage reads the rows together with their holders, so that no row is ever shown as free for want of an answer.
func readPage(ctx context.Context, source Source, q record.DiffQuery) ([]listedRow, error) {
	found, err := source.Diff(ctx, q)
	if err != nil || len(found) == 0 {
		return nil, err
	}
	keys := make([]string, len(found))
	for i, row := range found {
		keys[i] = row.OrderID
	}
	holders, err := source.RowHolders(ctx, q.Execution, keys)
	if err != nil {
		return nil, err
	}
	listed := make([]listedRow, len(found))
	for i, row := range found {
		listed[i] = listedRow{row, holders[row.OrderID]}
	}
	return listed, nil
}

// describeHolder names what holds a row. An override of the whole row is a person's later word on a repair's row.
func describeHolder(e *screen.Env, holder record.RowHolder) string {
	switch {
	case holder.Override != "" && !holder.IsPartial:
		return holder.Override
	case holder.Repair != "":
		return e.S(bilingual.Text{"repair %s", "reparo %s"}, text.Clean(holder.Repair))
	case holder.Override != "":
		return e.S(bilingual.Text{"%s, in part", "%s, em parte"}, holder.Override)
	}
	return ""
}
