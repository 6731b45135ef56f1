package seed

import (
	"context"
	"slices"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/exports/internal/cell"
	"reprise.dev/reprise/batch/exports/matcher"
)

// explainSkipped takes the messages of skipped rows out of the stray ones. A repair file may ask its provider about
// each row, and skip those that support has refunded already. The export then has lines for which there is no effect,
// although nothing is wrong with it.
func (m *logSeed) explainSkipped(ctx context.Context) error {
	strays := m.strays()
	if m.EachSkipped == nil || len(strays) == 0 {
		return nil
	}
	byValue := map[string][]*matcher.Message{}
	for _, stray := range strays {
		for _, column := range m.judgment.Values {
			value := cell.Loose(stray.Line().Text(column))
			byValue[value] = append(byValue[value], stray)
		}
	}
	return m.EachSkipped(ctx, func(row []byte) {
		// A row lacks the members that only a read would have given it. An amount alone would explain other people's lines.
		values := membersAt(row, m.matched)
		isLacking := func(value gjson.Result) bool { return cell.Text(value) == "" }
		naming := slices.IndexFunc(values, func(value gjson.Result) bool {
			return value.Type == gjson.String && !isLacking(value)
		})
		if naming < 0 && slices.ContainsFunc(values, isLacking) {
			return
		}
		for _, stray := range byValue[cell.Loose(cell.Text(values[max(0, naming)]))] {
			hasValue := func(value gjson.Result, column int) bool {
				return isLacking(value) || cell.EqualInAnyCase(value, cell.Of(stray.Line().Text(column)))
			}
			if slices.EqualFunc(values, m.judgment.Values, hasValue) {
				stray.Fate = matcher.OfSkippedRow
			}
		}
	})
}
