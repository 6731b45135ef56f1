package sentkey

import (
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
)

// happening is an occurrence or a decision that bears on an effect's key.
type happening struct {
	Kind happeningKind
	// Receipt is the one that the effect had when an export showed a failure. IsOwnReceipt says that a failed line
	// has had it too.
	Receipt      string
	IsOwnReceipt bool
}

type happeningKind string

const (
	refusal         happeningKind = "refusal"
	replayedRefusal happeningKind = "replayed"
	laterFailure    happeningKind = "failure"
	// failedReceipt is a refusal with the receipt of what has failed. Every provider keeps that as the result of its
	// key.
	failedReceipt happeningKind = "failed receipt"
	// listedFailure is a failed line that may be of a request whose answer was lost.
	listedFailure happeningKind = "listed"
	// serverError is a status of 500 or more, even if the file calls it a refusal.
	serverError happeningKind = "error"
)

// historySQL calls any occurrence that it does not know a doubt. The decision about a later failure adds nothing to the
// failure itself.
const historySQL = `
	select asked.key, coalesce(step ->> 'KeyMark', ''), step ? 'RenewsKeys', coalesce(entry.contexto ->> @member::text, ''),
		entry.tentativa_em is not null,
		entry.motivo is not distinct from 'restaurado' or exists (
			select from efeito_revisao where chave = asked.key and motivo_antes = 'restaurado'),
		(entry.pode_ter_saido and entry.desfecho is distinct from 'recusado') is true,
		case when entry.deduplica_ate > entry.tentativa_em then entry.deduplica_ate
			else entry.tentativa_em + (step ->> 'KeyWindow')::bigint / 1000 * interval '1 microsecond' end,
		(select json_agg(happening order by criado_em) from (
			select criado_em, 'decision' as kind, '' as receipt, false as isownreceipt from efeito_revisao
			where chave = asked.key and estado_antes = 'incerto'
				and (motivo_antes in ('falhou-depois', 'pode-ter-falhado')) is not true
			union all
			select criado_em, case
					when resposta ->> 'motivo' like 'resposta-5%' or detalhe like 'resposta-5%' then 'error'
					when tipo = 'recusado' and resposta ->> 'motivo' = 'disse-nao' and own.receipt <> ''
						and not resposta ? 'repetida' then 'failed receipt'
					when tipo = 'recusado' and resposta ? 'repetida' then 'replayed'
					when tipo = 'recusado' then 'refusal'
					when tipo = 'falhou-depois' or detalhe like 'recibo-falhou%' then 'failure'
					when tipo = 'falha-listada' then 'listed'
					else 'doubt' end,
				coalesce(own.receipt, ''), tipo = 'falhou-depois' and exists (
					select from efeito_ocorrencia listed
					where listed.chave = asked.key and listed.tipo in ('falhou-depois', 'falha-listada')
						and listed.resposta ->> 'recibo' = own.receipt)
			from efeito_ocorrencia, lateral (select resposta -> 'resposta', string_to_array(step ->> 'Receipt', '.')) stored(answer, path),
				lateral (select btrim(coalesce(answer ->> 'recibo', answer #>> path, answer -> 'resposta' #>> path,
					answer ->> 'recibo_informado'), '<>') as receipt) own
			where chave = asked.key and tipo not in ('nao-enviado', 'retirada', 'decisao-recusada')) happening)
	from unnest(@keys::text[], @kinds::text[]) asked(key, kind)
		join reparo on nome = split_part(asked.kind, '.', 1) and passos ? asked.kind
		left join lateral (select * from efeito_aplicado where chave = asked.key offset 0) entry on true,
		lateral (select passos -> asked.kind) recorded(step)`

func scanHistory(row pgx.CollectableRow) (History, error) {
	var history History
	var mayHaveLeft bool
	var keyKnownUntil *time.Time
	var past []happening
	err := row.Scan(&history.Key, &history.Mark, &history.RenewsKeys, &history.Stored, &history.WasTried,
		&history.WasRestored, &mayHaveLeft, &keyKnownUntil, &past)
	hasStoredAnswer := history.take(past)
	history.MayHaveActed = history.MayHaveActed || mayHaveLeft
	keepsKey := history.MayHaveActed || history.computed() == history.Stored
	if hasStoredAnswer && keepsKey && keyKnownUntil != nil {
		history.RepeatsUntil = *keyKnownUntil
	}
	return history, err
}

// take counts the spent keys. A refusal spends a key only while no attempt is in doubt, because a provider may refuse a
// request without looking at its key. A replayed refusal is the one result of its key, and so is a receipt that has
// failed, so those end a doubt. Nobody's word that an effect is absent does.
//
// It reports whether the provider would answer the last key without acting.
func (h *History) take(past []happening) (hasStoredAnswer bool) {
	var failedReceipts []string
	for _, one := range past {
		switch {
		case one.Kind == replayedRefusal, one.Kind == refusal && !h.MayHaveActed:
			h.Refusals++
			h.MayHaveActed = false
			hasStoredAnswer = false
		case one.Kind == failedReceipt && !h.MayHaveActed:
			h.Failures++
			hasStoredAnswer = false
		case one.Kind == listedFailure:
			hasStoredAnswer = hasStoredAnswer || h.MayHaveActed
		case one.Kind == laterFailure && slices.Contains(failedReceipts, one.Receipt):
		case one.Kind == laterFailure && one.IsOwnReceipt:
			failedReceipts = append(failedReceipts, one.Receipt)
			h.Failures++
			h.MayHaveActed = false
			hasStoredAnswer = true
		default:
			h.MayHaveActed = true
			isStoredFailure := h.RenewsKeys && (one.Kind == refusal || one.Kind == serverError)
			hasStoredAnswer = hasStoredAnswer || isStoredFailure || one.Kind == laterFailure ||
				one.Kind == failedReceipt
		}
	}
	return hasStoredAnswer
}
