package seed

import (
	"context"
	"slices"
	"strings"

	"reprise.dev/reprise/batch/exports/exportfile"
	"reprise.dev/reprise/batch/exports/internal/outcome"
	"reprise.dev/reprise/batch/exports/internal/receipt"
	"reprise.dev/reprise/schema/bilingual"
)

// Lines become messages before anything is matched. Those with one receipt and one recipient are one message, and so
// are equal lines without a receipt, as in exports that overlap. A message has one of these outcomes:
//
//	sent      It has left, and no line says that it failed afterwards.
//	failed    Its last outcome is a failure.
//	open      It is still in a queue, or its lines contradict each other.
//	opening   The export has only what its recipient did with it, so nothing says when it left.
//	withheld  A person has called its lines not sent.

const (
	// completeLinesSQL gives a line with an empty matched cell, such as a bounce without a subject, the cells of its
	// message.
	completeLinesSQL = `
		update semeadura_linha line set semelhanca = whole.semelhanca
		from (
			select coalesce(recibo, tokens ->> @receipt::text) as receipt, min(semelhanca) as semelhanca,
				min(leituras::text)::jsonb as leituras
			from semeadura_linha where tipo_efeito = @kind and is_whole
			group by 1 having min(semelhanca) = max(semelhanca)) whole
		where line.tipo_efeito = @kind and not line.is_whole and whole.leituras @> line.leituras
			and coalesce(line.recibo, line.tokens ->> @receipt::text) = whole.receipt`

	messagesSQL = `
		insert into semeadura_mensagem
		select n, arquivo, linha, joined.began_at, semelhanca, leituras, celulas, recibo, joined.receipt, clues,
			joined.sent_lines, joined.has_reaction and joined.has_delivery,
			@has_steps::boolean and delivered_at is null,
			case when failed_at is null or succeeded_at > failed_at then case
					when has_wordings then 'open'
					when succeeded_at is not null or has_reaction and has_delivery then 'sent'
					when has_reaction then 'opening'
					when sent_lines = 0 then 'withheld'
					when @takes_unfinished::boolean then 'sent'
					else 'open' end
				when has_reaction or delivered_at = failed_at then 'open'
				when succeeded_at = failed_at and not has_known_failure then 'open'
				when succeeded_at is not null and failed_at = 'infinity' then 'open'
				when has_failure or succeeded_at is not null then 'failed'
				else 'withheld' end
		from (
			select (array_agg(n order by not is_whole, wording is null, step = 'reaction', saida, n))[1] as n, receipt,
				min(saida) as began_at,
				max(saida) filter (where step in ('accepted', 'delivered')) as succeeded_at,
				max(saida) filter (where step = 'delivered') as delivered_at,
				max(coalesce(saida, 'infinity')) filter (where step in ('failed', 'withheld')) as failed_at,
				bool_or(step = 'failed') as has_failure, bool_or(step = 'failed' and is_final) as has_known_failure,
				bool_or(step = 'reaction') as has_reaction, bool_or(step <> 'reaction') as has_delivery,
				min(wording) filter (where is_sent) <> max(wording) filter (where is_sent) as has_wordings,
				count(*) filter (where is_sent) as sent_lines
			from semeadura_linha, lateral (select coalesce(recibo, tokens ->> @receipt::text) collate "C" as receipt) known
			where tipo_efeito = @kind
			group by semelhanca, receipt, case when receipt is null then concat(extract(epoch from saida), celulas,
				replace(step, 'accepted', 'delivered')) collate "C" end) joined
			join semeadura_linha using (n)
		where joined.began_at is not null`

	// An export with one line for each message may give "opened" as that message's status, beside the time of sending.
	// No opening follows a line of its own message there.
	openedMessagesSQL = `
		update semeadura_mensagem set outcome = 'sent'
		where outcome = 'opening' and not exists (select from semeadura_mensagem where was_opened_later)
			and not exists (
				select from semeadura_mensagem where receipt is null group by semelhanca
				having max(saida) filter (where outcome = 'opening') > min(saida))`

	// A report of money books a reversal as a line of its own, often under another id.
	reversedMessagesSQL = `
		update semeadura_mensagem earlier set outcome = 'open'
		from (
			select semelhanca, max(reverses_until) as until from semeadura_linha
			where tipo_efeito = @kind and reverses_until is not null group by semelhanca) reversal
		where earlier.outcome = 'sent' and earlier.semelhanca = reversal.semelhanca and earlier.saida <= reversal.until`

	// Without receipts, a failure may be the end of any earlier message to its recipient. It is not, if it fits an
	// effect whose event came after that message, unless a log of steps lacks the end of the earlier one.
	laterFailuresSQL = `
		update semeadura_mensagem earlier set outcome = 'open'
		where outcome = 'sent' and exists (select from semeadura_mensagem where outcome = 'failed' and receipt is null)
			and exists (
				select from (
					select * from semeadura_mensagem failure
					where failure.outcome = 'failed' and failure.receipt is null and failure.semelhanca = earlier.semelhanca
						and failure.saida between earlier.saida and earlier.saida + @bounce::interval
					order by failure.saida limit @most) message
				where earlier.is_only_accepted or not exists (
					select from semeadura_querido wanted
					where` + similar + `and` + inSpan + `and wanted.ocorrido_em > earlier.saida + @skew::interval offset 0)
				offset 0)`
)

// logLines is what the reader has seen of the lines of one kind.
type logLines struct {
	finder receipt.Finder
	// receiptColumn is the one that the finder has found.
	receiptColumn                                        string
	sent, accepted, delivered, unfinished, withoutStatus int64
	hasFinalStatus, hasPartialLines, hasAssumedZone      bool
	hasReversals, hasAmounts                             bool
	wholeDays                                            int64
	// withoutProof counts the sent lines that have neither a receipt nor a status.
	withoutProof int64
}

// hasSteps reports whether the log seems to have a line for each step. Most deliveries then have their acceptance.
func (l *logLines) hasSteps() bool { return l.delivered > 0 && 2*l.accepted > l.delivered }

func (l *logLines) count(line *outcome.Line) {
	l.hasAssumedZone = l.hasAssumedZone || line.HasAssumedZone
	if !line.Step.CountsAsSent() {
		return
	}
	l.sent++
	if line.IsWholeDay {
		l.wholeDays++
	}
	l.hasFinalStatus = l.hasFinalStatus || line.IsFinal
	switch line.Step {
	case outcome.Accepted:
		l.accepted++
	case outcome.Delivered:
		l.delivered++
	case outcome.Unfinished:
		l.unfinished++
	}
	if line.Status == "" {
		l.withoutStatus++
	}
}

// findSplitting names the columns whose lines count as sent, and may not be.
func (r *reader) findSplitting() {
	r.report.Splitting = r.outcomes.Splitting()
	r.report.Failing = r.outcomes.Failing()
}

// findReceipts names the column of each log's receipts.
func (r *reader) findReceipts() {
	for kind, lines := range r.stage.logs {
		if named := r.Logs[kind].Receipt; named != "" && lines.withoutProof > 0 {
			// A list of all orders has no receipt for those that are still owed.
			values := []exportfile.UnclearValue{
				{Lines: lines.withoutProof}, {Value: outcome.Others, Lines: lines.sent - lines.withoutProof},
			}
			r.report.Splitting = append(r.report.Splitting, exportfile.UnclearColumn{Column: named, Values: values})
		}
		lines.receiptColumn = lines.finder.Column()
		lines.finder = receipt.Finder{}
		if lines.receiptColumn != "" {
			r.report.note(bilingual.Errorf("column %s has the receipts: lines that share one are one message",
				"a coluna %s tem os recibos: linhas com o mesmo recibo são uma só mensagem", lines.receiptColumn))
		}
	}
}

// excuseColumns asks nothing about the other columns of an export in which the provider itself tells the outcome of
// each message. Many of them are filled only for some steps.
func (r *reader) excuseColumns() {
	if r.stage.rows > 0 {
		return
	}
	for kind, lines := range r.stage.logs {
		hasReceipts := r.Logs[kind].Receipt != "" || lines.receiptColumn != ""
		if !hasReceipts || !lines.hasFinalStatus || lines.withoutStatus > 0 {
			return
		}
	}
	var excused []string
	r.report.Unclear = slices.DeleteFunc(r.report.Unclear, func(column exportfile.UnclearColumn) bool {
		isFailure := func(cell exportfile.UnclearValue) bool { return outcome.StepOf(cell.Value) == outcome.Failed }
		if slices.ContainsFunc(column.Values, isFailure) {
			return false
		}
		excused = append(excused, column.Column)
		return true
	})
	if excused != nil {
		r.report.note(bilingual.Errorf("the status alone says what was sent, although these columns vary: %s",
			"só o status diz o que foi enviado, embora estas colunas variem: %s", strings.Join(excused, ", ")))
	}
}

// joinLines stages the messages of the kind.
func (m *matcher) joinLines(ctx context.Context) error {
	if m.lines.hasPartialLines {
		if err := m.execute(ctx, completeLinesSQL); err != nil {
			return err
		}
	}
	return m.execute(ctx, messagesSQL, `analyze semeadura_mensagem (outcome, semelhanca, saida, receipt)`,
		openedMessagesSQL, reversedMessagesSQL, `create index on semeadura_mensagem (n)`,
		`create index on semeadura_mensagem (semelhanca, saida) where outcome = 'failed' and receipt is null`)
}
