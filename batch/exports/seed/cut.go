package seed

import (
	"context"

	"github.com/jackc/pgx/v5"
	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/exports/internal/cell"
	"reprise.dev/reprise/batch/send/doubt"
	"reprise.dev/reprise/schema/bilingual"
)

// A spreadsheet keeps 15 digits of a long id. What is left may be of several effects, and may even equal the id of one.

const (
	// cutLinesSQL pairs the effects without a message with one that may have their id in such a form. A line that
	// matches another effect counts too, unless its file shows by other ids that nothing was cut.
	cutLinesSQL = `
		with uncut as materialized (
			select distinct arquivo from semeadura_mensagem where celulas ~ '["[,]0*[1-9]\d{14}0*[1-9]\d*[]",]')
		select wanted.n as effect, wanted.conteudo as content, found.n as message, found.celulas as cells
		from semeadura_falta wanted, unnest(wanted.lasting_clues) own(clue), lateral (
			select message.n, message.celulas from semeadura_pista hint join semeadura_mensagem message using (n)
			where hint.clue = own.clue and hint.saida >= wanted.ocorrido_em - @reach::interval
				and message.celulas ~ '\d{15}0'
				and (hint.standing <> ` + matchedOnce + ` or message.arquivo not in (select arquivo from uncut))
			limit 1) found
		where exists (select from semeadura_mensagem where celulas ~ '\d{15}0')`

	doubtCutSQL = `
		insert into semeadura_juizo
		select effect, min(message), @cause::text
		from unnest(@effects::bigint[], @messages::bigint[]) cut(effect, message) group by effect
		on conflict (querido) do update set linha = excluded.linha, causa = excluded.causa`
	doubtOwnersSQL = `update semeadura_juizo set causa = $1 where causa is null and linha = any($2)`

	dropCutReceiptsSQL = `update semeadura_linha set recibo = null where arquivo = $1 and recibo ~ '^"?\d{15,}0"?$'`
)

// doubtCutIDs leaves each effect to a person whose id a line may have in a cut form, and the effect that matches it.
func (m *matcher) doubtCutIDs(ctx context.Context) error {
	type candidate struct {
		Effect, Message int64
		Content, Cells  string
	}
	candidates, err := db.Collect(ctx, m.stage.tx, pgx.RowToStructByName[candidate], cutLinesSQL, m.args())
	if err != nil {
		return err
	}
	var effects, messages []int64
	for _, found := range candidates {
		members, _ := m.log.valuesIn([]byte(found.Content))
		cells := gjson.Parse(found.Cells).Array()
		for i, member := range members {
			if cell.IsCutFrom(cell.Text(cells[i]), cell.Text(member)) {
				effects = append(effects, found.Effect)
				messages = append(messages, found.Message)
			}
		}
	}
	if effects == nil {
		return nil
	}
	args := pgx.StrictNamedArgs{"cause": doubt.CutID, "effects": effects, "messages": messages}
	if _, err := m.stage.tx.Exec(ctx, doubtCutSQL, args); err != nil {
		return err
	}
	_, err = m.stage.tx.Exec(ctx, doubtOwnersSQL, doubt.SharedLine, messages)
	return err
}

// longReceipts is what the receipts of one log's file show of a spreadsheet.
type longReceipts struct{ hasCut, hasUncut bool }

func (l *longReceipts) add(receipt []byte) {
	id := cell.Text(gjson.ParseBytes(receipt))
	l.hasCut = l.hasCut || cell.MayBeCut(id)
	l.hasUncut = l.hasUncut || cell.IsUncut(id)
}

// dropCutReceipts keeps a later step from quoting a wrong receipt. It takes the file whose lines were staged last.
func (r *reader) dropCutReceipts(ctx context.Context, receipts longReceipts) error {
	if !receipts.hasCut || receipts.hasUncut {
		return nil
	}
	file := len(r.report.Files) - 1
	r.report.note(bilingual.Errorf(
		"the receipts of %s are not stored, because a spreadsheet seems to have cut them to 15 digits; export again, "+
			"with that column as text",
		"os recibos de %s não são guardados, porque uma planilha parece tê-los cortado em 15 dígitos; exporte de novo, "+
			"com essa coluna como texto", r.report.Files[file].Name))
	_, err := r.stage.tx.Exec(ctx, dropCutReceiptsSQL, file)
	return err
}
