package seed

import (
	"context"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/exports/internal/cell"
)

// A repair file may ask its provider about each row, and skip those that support has refunded already. The export then
// has lines for which there is no effect, although nothing is wrong with it.

const (
	skippedTableSQL = `create temporary table semeadura_pulada (valores jsonb) on commit drop`
	copySkippedSQL  = `copy semeadura_pulada from stdin with (format binary)`

	// dropExplainedSQL joins by the first value, so that it does not compare each message with each row.
	dropExplainedSQL = `
		with explained as (
			delete from semeadura_aberta where n in (
				select message.n
				from semeadura_mensagem message, jsonb_array_elements_text(message.leituras) reading,
					semeadura_pulada skipped
				where skipped.valores ->> 0 = reading and message.leituras @> skipped.valores)
			returning n)
		select count(*), coalesce(sum(sent_lines), 0)::bigint from semeadura_mensagem join explained using (n)`
)

// explainSkipped takes the messages of skipped rows out of the stray ones.
func (m *matcher) explainSkipped(ctx context.Context) error {
	if m.EachSkipped == nil {
		return nil
	}
	var hasStrays bool
	err := m.stage.tx.QueryRow(ctx, `select exists (select from semeadura_aberta)`).Scan(&hasStrays)
	if err != nil || !hasStrays {
		return err
	}
	if err := m.stage.script(ctx, skippedTableSQL); err != nil {
		return err
	}
	staged := &copier{sql: copySkippedSQL}
	err = m.EachSkipped(ctx, func(row []byte) {
		if values := m.log.knownValuesIn(row); values != nil {
			staged.row(1).JSONB(list(values))
		}
	})
	if err != nil {
		return err
	}
	if err := staged.flush(ctx, m.stage.tx); err != nil {
		return err
	}
	if err := m.stage.script(ctx, `analyze semeadura_pulada`); err != nil {
		return err
	}
	err = m.stage.tx.QueryRow(ctx, dropExplainedSQL).Scan(&m.result.Account.OfSkipped, &m.linesOfSkipped)
	if err != nil {
		return err
	}
	return m.stage.script(ctx, `drop table semeadura_pulada`)
}

// knownValuesIn leaves out the matched members that only a read would have given the row. It returns nil unless the
// others name a recipient or a reference, because an amount alone would explain other people's lines too.
func (l Log) knownValuesIn(row []byte) (known []string) {
	matched, _ := l.valuesIn(row)
	identifies := false
	for place, value := range cell.CaselessValues(matched) {
		if cell.Text(matched[place]) != "" {
			known = append(known, value)
			identifies = identifies || matched[place].Type == gjson.String
		}
	}
	if !identifies && len(known) < len(matched) {
		return nil
	}
	return known
}
