package seed

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

// An effect whose answer was lost has no receipt in the ledger. If its message then fails, a provider that remembers
// the key still answers a resend with the success that it has stored. The sender can see through that answer only if
// the ledger has the receipts of the failed messages.

const (
	indexFailedMessagesSQL = `
		create index on semeadura_mensagem (semelhanca, saida) where outcome = 'failed' and receipt is not null`

	openEffectsSQL = `
		select * from efeito_aplicado where estado = 'incerto' and tipo_efeito = @stored
		union all
		select * from efeito_aplicado where estado = 'reservado' and livre and tipo_efeito = @stored`

	// listedFailuresSQL has the conditions of efeito_falha_listada, so that only what is new counts.
	listedFailuresSQL = `
		insert into semeadura_listada
		select entry.chave, failure.receipt
		from (` + openEffectsSQL + `) entry
			join semeadura_querido wanted using (chave),
			lateral (
				select btrim(receipt, '"<>') as receipt from semeadura_mensagem
				where outcome = 'failed' and receipt is not null and semelhanca = wanted.semelhanca
					and saida >= coalesce(entry.primeira_tentativa_em, entry.tentativa_em, '-infinity') - @skew::interval
				order by saida limit @most) failure
		where failure.receipt <> '' and starts_with(entry.motivo, 'retirado') is not true
			and entry.conteudo is distinct from expurgo_marca()
			and not exists (select from efeito_ocorrencia
				where chave = entry.chave and tipo in ('falha-listada', 'falhou-depois')
					and resposta ->> 'recibo' = failure.receipt)
		on conflict do nothing`

	// An older export still has as sent a message whose failure the ledger knows.
	outdatedMatchesSQL = `
		update semeadura_juizo judged set causa = @open
		from semeadura_querido wanted, semeadura_mensagem message
		where judged.causa is null and wanted.n = judged.querido and message.n = judged.linha
			and (wanted.chave, btrim(message.receipt, '"<>')) in (
				select chave, resposta ->> 'recibo' from (` + openEffectsSQL + `) entry join efeito_ocorrencia using (chave)
				where tipo = 'falha-listada')`

	listedPageSQL = `
		select array_agg(chave), array_agg(recibo), max(chave) from semeadura_listada
		where chave in (select distinct chave from semeadura_listada where chave > @after order by chave limit @size)
		having count(*) > 0`
)

// stageListedFailures stages the receipts of the failed messages that may be those of open effects.
func (m *matcher) stageListedFailures(ctx context.Context) error {
	if !m.hasFailures {
		return nil
	}
	if err := m.execute(ctx, indexFailedMessagesSQL, listedFailuresSQL); err != nil {
		return err
	}
	return m.stage.tx.QueryRow(ctx, `select count(*) from semeadura_listada`).Scan(&m.report.FailedReceipts)
}

// noteListedFailures gives the staged receipts to the ledger.
func (s *stage) noteListedFailures(ctx context.Context, pool *pgxpool.Pool) error {
	for after := ""; ; {
		var keys, receipts []string
		err := s.tx.QueryRow(ctx, listedPageSQL, pgx.StrictNamedArgs{"after": after, "size": atOnce}).
			Scan(&keys, &receipts, &after)
		if errors.Is(err, pgx.ErrNoRows) {
			return nil
		}
		if err == nil {
			_, err = pool.Exec(ctx, `select efeito_falha_listada($1, $2)`, keys, receipts)
		}
		if err != nil {
			return fmt.Errorf("record the receipts of failed messages: %w", err)
		}
	}
}
