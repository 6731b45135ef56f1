package seed

import (
	"context"
	"slices"

	"github.com/jackc/pgx/v5"
	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/exports/internal/amounts"
	"reprise.dev/reprise/batch/exports/internal/outcome"
	"reprise.dev/reprise/batch/record/facts"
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
	if !m.lines.hasAmounts || m.log.comparesAmount() {
		return nil
	}
	if err := m.stage.script(ctx, matchedAmountsSQL); err != nil {
		return err
	}
	m.amounts.Harmless = slices.Concat(m.Meanings.Sent, m.log.Sent)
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
			m.amounts.Learn(page[i].cells(), m.owedBy(ctx, page[i]))
		}
		for _, match := range page {
			if match.IsDone {
				continue
			}
			if doubt := m.amounts.Doubt(match.cells(), m.owedBy(ctx, match)); doubt != "" {
				m.result.addOtherAmount(OtherAmount{match.Key, m.Files[match.File], match.Line, doubt})
			}
		}
	}
}

// owedBy leaves out a matched or told member, which is compared in its own way.
func (m *matcher) owedBy(ctx context.Context, match matchedAmounts) []amounts.Owed {
	var sent facts.Sums
	if m.NumbersToSend != nil {
		sent = m.NumbersToSend(ctx, match.Key, []byte(match.Content))
	}
	members := slices.Concat(m.log.members())
	return slices.DeleteFunc(amounts.OwedIn([]byte(match.Content), sent), func(owed amounts.Owed) bool {
		return slices.Contains(members, owed.Member)
	})
}

// comparesAmount reports whether the log matches or tells an amount, so that no other column has to.
func (l Log) comparesAmount() bool {
	columns := l.columns("")
	names := slices.Concat(slices.Concat(l.members()), columns.Match, columns.Told)
	return slices.ContainsFunc(names, amounts.NamesAmount)
}

// sureFailuresSQL has the failures that are sure only by their times.
const sureFailuresSQL = `
	select reopened.chave, entry.conteudo::text, line.arquivo, line.linha, line.amounts, true
	from semeadura_reaberta reopened join semeadura_linha line using (arquivo, linha),
		lateral (select * from efeito_aplicado where chave = reopened.chave offset 0) entry
	where reopened.is_sure and (strpos(entry.resultado::text, reopened.recibo) > 0) is not true
		and line.tipo_efeito = @kind and entry.conteudo is not null`

// doubtFailedAmounts takes no failure for sure whose line has another amount, as that of support's own refund has.
func (m *matcher) doubtFailedAmounts(ctx context.Context) error {
	if !m.lines.hasAmounts || m.log.comparesAmount() {
		return nil
	}
	failures, err := db.Collect(ctx, m.stage.tx, pgx.RowToStructByPos[matchedAmounts], sureFailuresSQL,
		pgx.StrictNamedArgs{"kind": m.kind})
	if err != nil {
		return err
	}
	var keys []string
	for _, failure := range failures {
		if m.amounts.Doubt(failure.cells(), m.owedBy(ctx, failure)) != "" {
			keys = append(keys, failure.Key)
		}
	}
	_, err = m.stage.tx.Exec(ctx, `update semeadura_reaberta set is_sure = false where chave = any($1)`, keys)
	return err
}

func (r *LogReport) addOtherAmount(found OtherAmount) {
	r.OtherAmounts++
	if len(r.FirstOtherAmounts) < mostKeys {
		r.FirstOtherAmounts = append(r.FirstOtherAmounts, found)
	}
}
