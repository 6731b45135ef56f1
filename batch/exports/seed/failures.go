package seed

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/schema/failpoint"
)

// A provider may accept a message that fails later. An export that shows this puts the effect before a reviewer again.
// A failure is sure if it has the effect's receipt, or if no other message or effect is near. A reviewer may resend the
// sure ones in bulk.

const (
	failureTablesSQL = `
		create temporary table semeadura_suspeito (like semeadura_feito, known_failure timestamptz,
			is_confirmed boolean,
			is_matched boolean, receipts text[]) on commit drop;
		create temporary table semeadura_indicio (
			semelhanca bigint, saida timestamptz, n bigint, has_failed boolean, receipt text, is_open boolean
		) on commit drop;
		create temporary table semeadura_recibado (chave text, n bigint) on commit drop`

	// knownFailureSQL is the time of the newest message about which a reviewer was asked before.
	knownFailureSQL = ` coalesce((select max((resposta ->> 'saida')::timestamptz) from efeito_ocorrencia
		where chave = entry.chave and tipo = 'falhou-depois'), '-infinity') `
	// receiptsOfEntrySQL takes every value of the stored answer, because not every provider names its receipt.
	receiptsOfEntrySQL = ` array(select btrim(value #>> '{}', '<>') from jsonb_path_query(entry.resultado, 'strict $.**') value
		where jsonb_typeof(value) in ('string', 'number')) `

	// suspectsSQL takes the done effects that resemble a failed message, and those that have failed before.
	suspectsSQL = `
		insert into semeadura_suspeito
		select done.*,` + knownFailureSQL + `, entry.desfecho = 'confirmado' is true,
			not done.was_attempted and exists (select from semeadura where chave = done.chave offset 0),` + receiptsOfEntrySQL + `
		from semeadura_feito done, lateral (select * from efeito_aplicado where chave = done.chave offset 0) entry
		where done.awaits_resend or done.chave in (select chave from semeadura_feito, unnest(clues) clue
			where clue in (select unnest(clues) from semeadura_mensagem where outcome = 'failed'))`

	// A resend goes to the address of today, to which support may have written already.
	presentCluesSQL = `
		update semeadura_feito done set clues = done.clues || wanted.near_clues
		from semeadura_querido wanted where done.awaits_resend and wanted.chave = done.chave`

	// hintsSQL files each message under the likeness of the suspects that it resembles. One with an open outcome proves
	// no success, but it may still have made up for a failure.
	hintsSQL = `
		insert into semeadura_indicio
		select distinct suspect.semelhanca, message.saida, message.n, message.outcome = 'failed', btrim(message.receipt, '"<>'),
			message.outcome = 'open'
		from semeadura_mensagem message, unnest(message.clues) own(clue),
			(select distinct semelhanca, unnest(clues) as clue from semeadura_suspeito) suspect
		where suspect.clue = own.clue and message.outcome in ('sent', 'open', 'failed')`

	byReceiptSQL = `
		insert into semeadura_recibado
		select suspect.chave, hint.n
		from (select chave, semelhanca, unnest(receipts) as receipt from semeadura_suspeito offset 0) suspect
			join semeadura_indicio hint using (semelhanca, receipt)
		where not hint.is_open`

	// owedSinceSQL is the earliest time at which somebody may have sent the suspect's message by hand.
	owedSinceSQL = ` coalesce((select min(ocorrido_em) from semeadura_querido where chave = suspect.chave), suspect.sent_at)
		- @skew::interval `

	// otherSuccessSQL finds a message that nothing explains, and that may give the recipient what the failed one owed.
	// Support may have sent it shortly before the attempt, and after the export that the repair has read.
	otherSuccessSQL = ` exists (select from semeadura_indicio hint
		where hint.semelhanca = suspect.semelhanca and not hint.has_failed and hint.saida >=` + owedSinceSQL + `
			and not coalesce(hint.receipt = any(suspect.receipts),
				not suspect.was_attempted and hint.saida = suspect.sent_at)
			and not exists (select from semeadura_propria
				where n = hint.n and (chave <> suspect.chave or hint.receipt is null))
			and not exists (
				select from semeadura_juizo judged join semeadura_querido wanted on wanted.n = judged.querido
				where judged.linha = hint.n and judged.causa is null and wanted.chave <> suspect.chave) offset 0) `

	// laterSuccessSQL finds a message by which the application, or somebody by hand, may have made up for a failure.
	laterSuccessSQL = ` exists (select from semeadura_indicio where semelhanca = suspect.semelhanca and not has_failed
		and not is_open and saida >= suspect.sent_at - @skew::interval offset 0) `

	newestHintSQL = ` greatest((select max(saida) from semeadura_indicio where semelhanca = suspect.semelhanca and has_failed),
		(select max(saida) from semeadura_indicio where semelhanca = suspect.semelhanca and not has_failed)) `

	// madeUpForSQL takes an effect out of a bulk resend if its recipient has got a message since the failure.
	madeUpForSQL = `
		insert into semeadura_reaberta
		select suspect.chave, suspect.version, false, line.saida, line.arquivo, line.linha
		from semeadura_suspeito suspect, lateral (
				select n from semeadura_indicio hint
				where semelhanca = suspect.semelhanca and not has_failed and saida > suspect.known_failure
					and not exists (select from semeadura_propria where n = hint.n)
				order by saida desc limit 1) newest,
			lateral (select * from semeadura_mensagem where n = newest.n offset 0) line
		where suspect.awaits_resend
		on conflict do nothing`

	// wasAskedAboutSQL holds for a failed message that a reviewer has had before them. An earlier release has not
	// noted the receipt, so its question stands for all failures that were known by then.
	wasAskedAboutSQL = ` exists (select from efeito_ocorrencia asked
		where asked.chave = suspect.chave and asked.tipo = 'falhou-depois'
			and (asked.resposta ->> 'recibo' = btrim(message.receipt, '"<>')
				or not asked.resposta ? 'recibo' and message.saida <= suspect.known_failure)) `

	// A resend that has got the same receipt again was swallowed by the provider, so it is no old news.
	failedByReceiptSQL = `
		insert into semeadura_reaberta
		select suspect.chave, suspect.version, not` + laterSuccessSQL + `and not` + otherSuccessSQL + `,
			greatest(message.saida,` + newestHintSQL + `), message.arquivo, message.linha, btrim(message.receipt, '"<>')
		from semeadura_recibado paired join semeadura_suspeito suspect using (chave)
			join semeadura_mensagem message using (n)
		where message.outcome = 'failed' and not suspect.is_matched
			and not (suspect.is_confirmed and` + wasAskedAboutSQL + `)
		on conflict do nothing`

	// substituteFailedSQL takes an effect that a reviewer has confirmed after its failure, without naming the message
	// that has made up for it. That message may have failed too, and no other one stands.
	substituteFailedSQL = `
		insert into semeadura_reaberta
		select suspect.chave, suspect.version, false,` + newestHintSQL + `, line.arquivo, line.linha, failure.receipt
		from semeadura_suspeito suspect, lateral (
				select * from semeadura_indicio message
				where semelhanca = suspect.semelhanca and has_failed and receipt is not null
					and saida between` + owedSinceSQL + `and suspect.version + @skew::interval and not` + wasAskedAboutSQL + `
					and not exists (select from semeadura_propria where n = message.n and chave <> suspect.chave)
				order by saida desc limit 1) failure,
			lateral (select * from semeadura_mensagem where n = failure.n offset 0) line
		where suspect.is_confirmed and suspect.known_failure > '-infinity' and not suspect.is_matched
			and not` + otherSuccessSQL + `and suspect.chave not in (
				select chave from semeadura_recibado join semeadura_mensagem using (n) where outcome = 'sent')
		on conflict do nothing`

	// rivalSQL holds if a message is in the span of another done effect.
	rivalSQL = ` exists (select from semeadura_suspeito rival where rival.semelhanca = suspect.semelhanca
		and rival.chave <> suspect.chave
		and rival.sent_at between message.saida - @span::interval and message.saida + @skew::interval offset 0) `

	// hasOtherReceiptSQL holds for a failure whose receipt is of the same sort as the effect's, by its prefix or else by
	// its length. It is then that of another message. An id of another sort, such as a booking's, says nothing.
	hasOtherReceiptSQL = ` exists (select from unnest(suspect.receipts) own
		where own ~ '[0-9]' and coalesce(substring(own from '^[A-Za-z]+_'), length(own)::text)
			= coalesce(substring(failure.receipt from '^[A-Za-z]+_'), length(failure.receipt)::text)) `

	failedByTimeSQL = `
		insert into semeadura_reaberta
		select suspect.chave, suspect.version,
			failure.is_in_span and not failure.has_rival and line.leituras @> suspect.valores
				and failure.saida >= date_trunc('second', suspect.sent_at) and @began <= suspect.sent_at + @skew::interval
				and not` + hasOtherReceiptSQL + `and not` + laterSuccessSQL + `and not` + otherSuccessSQL + `,
			` + newestHintSQL + `, line.arquivo, line.linha, failure.receipt
		from semeadura_suspeito suspect
			cross join lateral (
				select *, saida <= suspect.sent_at + @span::interval as is_in_span,` + rivalSQL + `or exists (
					select from semeadura_querido wanted
					where` + similar + `and` + inSpan + `and wanted.chave <> suspect.chave offset 0) as has_rival
				from semeadura_indicio message
				where semelhanca = suspect.semelhanca and has_failed and saida > suspect.known_failure
					and saida between suspect.sent_at - @skew::interval and suspect.sent_at + @bounce::interval
				order by saida limit 1) failure
			left join lateral (
				select saida,` + rivalSQL + `as has_rival from semeadura_indicio message
				where semelhanca = suspect.semelhanca and not has_failed and not is_open
					and saida between suspect.sent_at - @skew::interval and suspect.sent_at + @span::interval
				order by saida limit 1) success on true
			cross join lateral (select * from semeadura_mensagem where n = failure.n offset 0) line
		where not suspect.is_matched and case
			-- A reviewer has confirmed it by one of these messages, or in view of this failure.
			when suspect.is_confirmed and not suspect.was_attempted and` + laterSuccessSQL + `then false
			when success.saida is null then failure.is_in_span or not failure.has_rival
			when not failure.is_in_span then false
			-- An attempt leaves at once, so its message is the first one after it.
			else success.has_rival or suspect.was_attempted
				and failure.saida between date_trunc('second', suspect.sent_at) and success.saida end
		on conflict do nothing`

	// reversedSQL takes a line that books an effect back under an id of its own, or in the very second of its success.
	// A reversal that ends a message of the export is that message's, and has been judged by its receipt.
	reversedSQL = `
		insert into semeadura_reaberta
		select distinct on (entry.chave) entry.chave, entry.version, false, line.saida, line.arquivo, line.linha
		from semeadura_feito entry join semeadura_linha line using (semelhanca)
		where line.tipo_efeito = @kind and line.reverses_until = line.saida and not entry.awaits_resend
			and line.saida >= date_trunc('second', entry.sent_at) and line.saida >` + knownFailureSQL + `
			and coalesce(line.recibo, line.tokens ->> @receipt::text, '') not in (
				select receipt from semeadura_mensagem where outcome = 'failed' and sent_lines > 0 and receipt is not null)
		order by entry.chave, line.saida desc
		on conflict do nothing`

	// doubtRestoredSQL takes no failure for sure if a restore has come since the effect's last record. The failure may
	// have been reported and made up for in the time that the restore has lost.
	doubtRestoredSQL = `
		update semeadura_reaberta set is_sure = false
		where is_sure and version < (select max(criado_em) from efeito_revisao where decisao = 'recuperar')`

	reopenedPageSQL = `
		select json_agg(page order by chave)::text, max(chave)
		from (select chave, version as vista, is_sure as certa, saida, recibo,
				coalesce((@files::text[])[arquivo + 1] || ':' || linha, 'an export') as linha
			from semeadura_reaberta where chave > @after order by chave limit @size) page
		having count(*) > 0`
)

// findFailures stages the done effects that a failed message may be of. It reports whether any resembles one.
func (m *matcher) findFailures(ctx context.Context) (hasSuspects bool, err error) {
	if (!m.hasFailures && !m.hasResends) || m.done == 0 {
		return false, nil
	}
	if err := m.stage.script(ctx, failureTablesSQL); err != nil {
		return false, err
	}
	err = m.execute(ctx, presentCluesSQL, suspectsSQL,
		`create index on semeadura_suspeito (semelhanca, sent_at)`, `analyze semeadura_suspeito (chave, semelhanca, sent_at)`,
		hintsSQL, `create index on semeadura_indicio (semelhanca, has_failed, saida)`, `analyze semeadura_indicio`)
	if err == nil {
		err = m.stage.tx.QueryRow(ctx, `select exists (select from semeadura_indicio where not is_open)`).Scan(&hasSuspects)
	}
	if err != nil {
		return false, err
	}
	err = m.execute(ctx,
		`create index on semeadura_querido (chave)`, `create index on semeadura_juizo (linha)`,
		madeUpForSQL, `delete from semeadura_suspeito where awaits_resend`,
		byReceiptSQL, `analyze semeadura_recibado`,
		`delete from semeadura_indicio where n in (select n from semeadura_recibado)`, failedByReceiptSQL,
		substituteFailedSQL,
		`delete from semeadura_suspeito where chave in (select chave from semeadura_recibado)`, failedByTimeSQL,
		reversedSQL, `drop table semeadura_suspeito, semeadura_indicio, semeadura_recibado`)
	if err != nil {
		return false, err
	}
	return hasSuspects, m.doubtFailedAmounts(ctx)
}

// judgeFailures settles which of the staged failures are sure, and tells the report how many done effects go back to
// review.
func (s *stage) judgeFailures(ctx context.Context, report *Report) error {
	if _, err := s.tx.Exec(ctx, doubtRestoredSQL); err != nil {
		return err
	}
	const countSQL = `select count(*) filter (where is_sure), count(*) filter (where not is_sure) from semeadura_reaberta`
	return s.tx.QueryRow(ctx, countSQL).Scan(&report.FailedLater, &report.MayHaveFailed)
}

// reopenFailures makes the staged effects uncertain in the ledger.
func (o *Options) reopenFailures(ctx context.Context, pool *pgxpool.Pool, s *stage, seedID *int64) error {
	corrections := db.JSON(record.Corrections(o.Rules))
	for after := ""; ; {
		var page string
		err := s.tx.QueryRow(ctx, reopenedPageSQL, pgx.StrictNamedArgs{"files": o.Files, "after": after, "size": atOnce}).
			Scan(&page, &after)
		if errors.Is(err, pgx.ErrNoRows) {
			return nil
		}
		if err == nil {
			_, err = pool.Exec(ctx, `select semeadura_reabre($1, $2::text::json, $3::jsonb)`, seedID, page, corrections)
		}
		if err != nil {
			return fmt.Errorf("put failed effects before a reviewer: %w", err)
		}
		failpoint.Hit(failpoint.MidSeed)
	}
}
