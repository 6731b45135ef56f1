package seed

import (
	"context"
	"slices"

	"github.com/jackc/pgx/v5"
	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/internal/seeding/amounts"
	"reprise.dev/reprise/batch/internal/seeding/outcome"
)

// OtherAmount is a line that matches an effect, and has another amount.
type OtherAmount struct {
	Key  string `json:"key"`
	File string `json:"file"`
	Line int64  `json:"line"`
	// Amounts has the line's and the effect's, such as "Amount 1.25 ≠ cents 500".
	Amounts string `json:"amounts"`
}

const matchedAmountsSQL = `
	declare semeadura_quantias no scroll cursor for
	select wanted.chave, coalesce(wanted.own_content, wanted.conteudo), line.arquivo, line.linha, line.amounts,
		exists (select from efeito_aplicado where chave = wanted.chave and estado = 'concluido' offset 0)
	from semeadura_juizo judged join semeadura_querido wanted on wanted.n = judged.querido
		join semeadura_linha line on line.n = judged.linha
	where judged.causa is null order by line.n`

// matchedAmounts is a unique match with the amounts of both sides.
type matchedAmounts struct {
	Key, Content string
	File, Line   int64
	Cells        string
	IsDone       bool
}

func (p matchedAmounts) cells() (line amounts.Line) {
	gjson.Parse(p.Cells).ForEach(func(column, text gjson.Result) bool {
		line = append(line, outcome.Token{Column: column.Str, Value: text.Str})
		return true
	})
	return line
}

// compareAmounts learns the columns from the first page of matches, and reports the lines with other amounts.
func (m *matcher) compareAmounts(ctx context.Context) error {
	if !m.lines.hasAmounts {
		return nil
	}
	kind, err := amounts.ReadKind(ctx, m.pool, m.stored)
	if err != nil {
		return err
	}
	if m.log.comparesAmount(kind, m.example) {
		return nil
	}
	// A matched or told member is compared in its own way, and an order's number is no amount.
	kind.Unsent = slices.Concat(kind.Unsent, slices.Concat(m.log.members()))
	if err := m.stage.script(ctx, matchedAmountsSQL); err != nil {
		return err
	}
	columns := amounts.Columns{Harmless: slices.Concat(m.Meanings.Sent, m.log.Sent)}
	for isFirstPage := true; ; isFirstPage = false {
		page, err := db.Collect(ctx, m.stage.tx, pgx.RowToStructByPos[matchedAmounts], `fetch 2000 from semeadura_quantias`,
			pgx.QueryExecModeSimpleProtocol)
		if err != nil {
			return err
		}
		if len(page) == 0 {
			return m.stage.script(ctx, `close semeadura_quantias`)
		}
		for i := 0; isFirstPage && i < len(page); i++ {
			columns.Learn(page[i].cells(), kind.OwedIn([]byte(page[i].Content)))
		}
		for _, match := range page {
			if doubt := columns.Doubt(match.cells(), kind.OwedIn([]byte(match.Content))); doubt != "" && !match.IsDone {
				m.result.addOtherAmount(OtherAmount{match.Key, m.Files[match.File], match.Line, doubt})
			}
		}
	}
}

// comparesAmount reports whether the log matches or tells an amount of a content, so that no other column has to.
func (l Log) comparesAmount(kind amounts.Kind, content []byte) bool {
	members := slices.Concat(l.members())
	return slices.ContainsFunc(kind.OwedIn(content), func(owed amounts.Owed) bool { return owed.IsMoneyIn(members) })
}

func (r *LogReport) addOtherAmount(found OtherAmount) {
	r.OtherAmounts++
	if len(r.FirstOtherAmounts) < mostKeys {
		r.FirstOtherAmounts = append(r.FirstOtherAmounts, found)
	}
}
