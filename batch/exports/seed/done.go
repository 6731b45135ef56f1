package seed

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/exports/internal/cell"
)

// A newer export also has the messages of effects that the ledger knows. A repair has sent those long after their
// events, so they are looked for by the time of their attempt.

const (
	doneTablesSQL = `
		create temporary table semeadura_feito (
			chave text, version timestamptz, sent_at timestamptz, was_attempted boolean, semelhanca bigint,
			valores jsonb,
			clues bigint[], awaits_resend boolean
		) on commit drop;
		create temporary table semeadura_propria (n bigint primary key, chave text) on commit drop`
	copyDoneSQL = `copy semeadura_feito from stdin with (format binary)`

	// countsAsSentSQL holds for an entry of the ledger whose effect could be sent again if it has failed.
	countsAsSentSQL = ` entry.estado = 'concluido' and coalesce(entry.desfecho, 'aplicado') in ('aplicado', 'confirmado')
		and entry.conteudo is distinct from expurgo_marca() `
	// wasAttemptedSQL is false for what only a seed or a reviewer has called sent.
	wasAttemptedSQL = ` (entry.tentativa_em is not null or entry.estado = 'concluido' and entry.desfecho is null) `

	// awaitsResendSQL holds for an effect that has failed for sure, or that a reviewer has released after a failure.
	awaitsResendSQL = ` (entry.estado = 'incerto' and entry.motivo = 'falhou-depois'
		or entry.estado = 'reservado' and entry.livre and entry.reenvio
			and exists (select from efeito_ocorrencia where chave = entry.chave and tipo = 'falhou-depois')) `

	// An effect without an attempt matters only if it may have failed. Its event explains its message otherwise.
	// A resend may have got a stored answer, so an export that ends before it may still tell of the effect.
	// Corrections are in the log of their kind, and a retraction has the recipient of what it retracts.
	doneSQL = `
		declare semeadura_feitos no scroll cursor for
		select entry.chave as key, entry.atualizado_em as version, known.sent_at, known.content,
			entry.evento_id as event_id, (entry.contexto -> 'recipient')::text as recipient,
			` + wasAttemptedSQL + `as was_attempted, entry.estado <> 'concluido' as awaits_resend
		from (
			select found.chave from efeito_grupos() grupo, lateral (
				select chave from efeito_aplicado
				where starts_with(estado, 'concluido') and (tipo_efeito, expurgo) = (grupo.tipo_efeito, grupo.expurgo)
					and atualizado_em >= @began::timestamptz - @bounce::interval offset 0) found
			where grupo.tipo_efeito = any(@with_corrections::text[])
			union all
			select chave from efeito_aplicado entry
			where tipo_efeito = any(@with_corrections::text[]) and` + awaitsResendSQL + `) recent
			full join semeadura_querido wanted using (chave),
			lateral (select * from efeito_aplicado where chave = coalesce(recent.chave, wanted.chave) offset 0) entry,
			lateral (select coalesce(nullif(entry.conteudo, 'null')::text, wanted.conteudo,
					(select conteudo::text from efeito_aplicado where chave = entry.evento_id || ':' || @stored)) as content,
				coalesce(entry.tentativa_em, entry.primeira_tentativa_em,
					case when entry.desfecho is null then entry.criado_em end, wanted.ocorrido_em) as sent_at) known
		where known.content is not null and (` + awaitsResendSQL + `or` + countsAsSentSQL + `
			and least(entry.primeira_tentativa_em, known.sent_at) <= @ended::timestamptz + @skew::interval
			and (wanted.chave is not null or known.sent_at >= @began::timestamptz - @bounce::interval)
			and (@has_failures::boolean or` + wasAttemptedSQL + `))`

	// ownMessagesSQL pairs each attempt with one message of its minute, in the sequence of both.
	ownMessagesSQL = `
		insert into semeadura_propria
		select message.n, done.chave
		from (select *, row_number() over (partition by semelhanca order by sent_at, chave) as place
			from semeadura_feito done
			where was_attempted and sent_at >= @began::timestamptz - @skew::interval) done
		join (select *, row_number() over (partition by semelhanca order by saida, n) as place
			from semeadura_mensagem message
			where outcome in ('sent', 'open', 'failed') and exists (select from semeadura_feito where was_attempted) and exists (
				select from semeadura_feito done where done.semelhanca = message.semelhanca and done.was_attempted
					and done.sent_at between message.saida - @skew::interval and message.saida + @skew::interval
				offset 0)) message using (semelhanca, place)
		where message.leituras @> done.valores
			and done.sent_at between message.saida - @skew::interval and message.saida + @skew::interval`
)

// doneEffect is an effect that the ledger has as sent.
type doneEffect struct {
	Key, EventID, Content string
	// Recipient is the row to which the effect was sent, if its kind has such a query.
	Recipient                  []byte
	Version, SentAt            time.Time
	WasAttempted, AwaitsResend bool
}

// stageDone stages the sent effects that the export may tell of, and finds the messages of their attempts.
func (m *matcher) stageDone(ctx context.Context) error {
	if err := m.stage.script(ctx, doneTablesSQL); err != nil {
		return err
	}
	if err := m.execute(ctx, doneSQL); err != nil {
		return err
	}
	staged := &copier{sql: copyDoneSQL}
	for {
		page, err := db.Collect(ctx, m.stage.tx, pgx.RowToStructByName[doneEffect], `fetch 2000 from semeadura_feitos`,
			pgx.QueryExecModeSimpleProtocol)
		if err != nil {
			return err
		}
		if len(page) == 0 {
			return m.execute(ctx, `close semeadura_feitos`, `create index on semeadura_feito (semelhanca, sent_at)`,
				`analyze semeadura_feito (chave, semelhanca, sent_at, was_attempted)`, ownMessagesSQL, `analyze semeadura_propria`)
		}
		for _, effect := range page {
			if err := m.addDone(ctx, staged, effect); err != nil {
				return err
			}
		}
		if err := staged.flush(ctx, m.stage.tx); err != nil {
			return err
		}
	}
}

func (m *matcher) addDone(ctx context.Context, staged *copier, effect doneEffect) error {
	content, err := m.withRecipient(ctx, effect.EventID, []byte(effect.Content), effect.Recipient)
	if err != nil {
		return err
	}
	matched, _ := m.log.valuesIn(content)
	near, lasting := cell.EffectClues(matched, nil)
	m.done++
	m.hasResends = m.hasResends || effect.AwaitsResend
	row := staged.row(8)
	row.Text([]byte(effect.Key))
	row.Timestamptz(effect.Version.UnixMicro())
	row.Timestamptz(effect.SentAt.UnixMicro())
	row.Bool(effect.WasAttempted)
	row.Bigint(alike(matched))
	row.JSONB(list(cell.CaselessValues(matched)))
	row.Text(bigintArray(append(near, lasting...)))
	row.Bool(effect.AwaitsResend)
	return nil
}
