package seed

import (
	"context"
	"fmt"

	"reprise.dev/reprise/batch/exports/matcher"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/send/doubt"
	"reprise.dev/reprise/schema/bilingual"
)

// A file with event ids or keys may have a line for each step too. There, a failure names its effect.

const (
	copyFailuresSQL = `copy semeadura_falha from stdin with (format binary)`

	// countsAsSentSQL holds for an entry of the ledger whose effect could be sent again if it has failed.
	countsAsSentSQL = ` entry.estado = 'concluido' and coalesce(entry.desfecho, 'aplicado') in ('aplicado', 'confirmado')
		and entry.conteudo is distinct from expurgo_marca() `
	// wasAttemptedSQL is false for what only a seed or a reviewer has called sent.
	wasAttemptedSQL = ` (entry.tentativa_em is not null or entry.estado = 'concluido' and entry.desfecho is null) `
	// awaitsResendSQL holds for an effect that has failed for sure, or that a reviewer has released after a failure.
	awaitsResendSQL = ` (entry.estado = 'incerto' and entry.motivo = 'falhou-depois'
		or entry.estado = 'reservado' and entry.livre and entry.reenvio
			and exists (select from efeito_ocorrencia where chave = entry.chave and tipo = 'falhou-depois')) `
	// knownFailureSQL is the time of the newest message about which a reviewer was asked before.
	knownFailureSQL = ` coalesce((select max((resposta ->> 'saida')::timestamptz) from efeito_ocorrencia
		where chave = entry.chave and tipo = 'falhou-depois'), '-infinity') `
	// receiptsOfEntrySQL takes every value of the stored answer, because not every provider names its receipt.
	receiptsOfEntrySQL = ` array(select btrim(value #>> '{}', '<>') from jsonb_path_query(entry.resultado, 'strict $.**') value
		where jsonb_typeof(value) in ('string', 'number')) `

	// takeBackSQL drops each sent line that a failure follows, unless their receipts differ. If they have none, the two
	// may be two attempts of which one has arrived, so a reviewer decides.
	takeBackSQL = `
		with dropped as (
			delete from semeadura sent using semeadura_falha failure
			where failure.chave = sent.chave and case when sent.recibo = failure.recibo
				then failure.saida >= sent.saida is not false
				else (sent.recibo is null or failure.recibo is null) and failure.saida >= sent.saida end
			returning failure.*, (sent.recibo = failure.recibo and failure.saida >= sent.saida) is true as is_sure)
		insert into semeadura_incerta
		select chave, evento_id, tipo_efeito, @open::text, arquivo, linha from dropped where not is_sure
		on conflict do nothing`

	keyedFailuresSQL = `
		insert into semeadura_reaberta
		select distinct on (failure.chave) failure.chave, entry.atualizado_em,
			facts.has_receipt or failure.saida >= date_trunc('second', facts.sent_at) is true,
			coalesce(failure.saida, clock_timestamp()), failure.arquivo, failure.linha,
			case when facts.has_receipt then btrim(failure.recibo, '"<>') end
		from semeadura_falha failure,
			lateral (select * from efeito_aplicado where chave = failure.chave offset 0) entry,
			lateral (select btrim(failure.recibo, '"<>') = any(` + receiptsOfEntrySQL + `) is true as has_receipt,
				coalesce(entry.tentativa_em, entry.primeira_tentativa_em,
					case when entry.desfecho is distinct from 'aplicado' then entry.criado_em end) as sent_at,
				` + knownFailureSQL + `as known_failure) facts
		where` + countsAsSentSQL + `and not exists (select from semeadura where chave = failure.chave) and case
			when facts.has_receipt and entry.desfecho is distinct from 'confirmado' then true
			when coalesce(failure.saida, 'epoch') <= facts.known_failure then false
			-- A line without a time may be the very failure that a repair has made up for.
			when failure.saida is null then entry.desfecho = 'aplicado' and not` + wasAttemptedSQL + `
			else failure.saida >= facts.sent_at - @skew::interval is not false end
		order by failure.chave, failure.saida desc nulls last`

	keyedMadeUpForSQL = `
		insert into semeadura_reaberta
		select entry.chave, entry.atualizado_em, false, sent.saida
		from efeito_aplicado entry, lateral (select max(saida) as saida from semeadura where chave = entry.chave) sent
		where` + awaitsResendSQL + `and sent.saida >` + knownFailureSQL

	settledDoubtsSQL = `
		delete from semeadura_incerta doubted where exists (select from semeadura where chave = doubted.chave)
			or exists (select from efeito_aplicado where chave = doubted.chave and estado <> 'incerto' offset 0)`

	keyedCountsSQL = `
		select (select count(*) from semeadura), (select count(*) from semeadura_incerta),
			(select count(distinct chave) from semeadura sent join semeadura_falha failure using (chave)
				where (sent.saida is null or failure.saida is null) and sent.recibo <> failure.recibo is not true),
			exists (select from semeadura_falha failure join efeito_aplicado using (chave))`
)

// addFailure stages a failed line that names its effect. Files count from 0.
func (s *stage) addFailure(failed effect, file int, line int64) {
	s.hasKeyedFailures = true
	row := s.failures.row(7)
	row.Text([]byte(failed.key))
	row.Text([]byte(failed.event))
	row.Text([]byte(failed.kind))
	optionalTime(row, failed.at)
	optional(row, failed.receipt)
	row.Bigint(int64(file))
	row.Bigint(line)
}

// applyKeyedFailures takes the failed effects off the stage, and stages those of them that the ledger has as sent.
func (s *stage) applyKeyedFailures(ctx context.Context, report *Report) error {
	if !s.hasKeyedFailures {
		return s.script(ctx, keyedMadeUpForSQL)
	}
	for _, sql := range []string{`analyze semeadura_falha`, takeBackSQL, keyedFailuresSQL, keyedMadeUpForSQL, settledDoubtsSQL} {
		if _, err := s.tx.Exec(ctx, sql, pgx.NamedArgs{"open": doubt.OpenOutcome, "skew": matcher.Skew}); err != nil {
			return fmt.Errorf("compare the failed lines with the sent ones: %w", err)
		}
	}
	var unordered int64
	err := s.tx.QueryRow(ctx, keyedCountsSQL).Scan(&s.rows, &report.Contradicted, &unordered, &s.tellsOfLedger)
	if unordered > 0 {
		report.note(bilingual.Errorf(
			"effects with both a sent and a failed line count as sent, because no time says which came last: %d",
			"efeitos com uma linha enviada e uma com falha contam como enviados, pois nenhum horário diz qual é a última: %d",
			unordered))
	}
	return err
}
