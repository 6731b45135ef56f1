package query

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/bilingual"
)

// Effect is one row of the ledger, with its order.
type Effect struct {
	Key, Order, Execution string
	Reason                message.Word    // why it is uncertain or refused
	At                    time.Time       `json:",omitzero"` // of its last change; zero if the ledger has no row
	Content               json.RawMessage // the content that was, or was about to be, sent
	Answer                json.RawMessage `json:",omitempty"` // the provider's, as stored

	Wait *Wait `json:",omitempty" db:"-"` // of an effect that waits
}

// Outcomes are the outcomes by which all effects can be listed.
var Outcomes = []string{"refused", "uncertain", "reserved", "waiting", owedOutcome}

// OfReplay are the additional outcomes for the effects of one replay: sent (in a simulation: would be sent), done
// before it, suppressed by the policy, or superseded by a newer version.
var OfReplay = []string{"applied", "registered", "suppressed", "superseded"}

// Effects selects effects, the newest first.
type Effects struct {
	Outcome                 string // one of [Outcomes]; with an Execution also of [OfReplay], or "missing"
	Kind, Execution, Reason string // "": all
	// Text is part of the key, the replay, the reason or the content, or the start of the order id; "": all. A "!"
	// before it selects what does not match.
	Text    string
	Reasons []string  // match in addition, because their translated names contain Text
	Tenants []string  // nil: all
	Since   time.Time // time of the last change
	After   *Effect   // the last one of the page before; nil: start with the newest
	Limit   int       // 0: 100
}

// InArchiveOrder reports whether the effects are listed as their replay counted them, in archive order; otherwise the
// newest come first.
func (q Effects) InArchiveOrder() bool {
	isCounted := counted[q.Outcome] != nil || q.Outcome == missingOutcome
	return q.Outcome == "waiting" || (isCounted && q.Execution != "" && q.Execution != ledger.Live)
}

// holds is what the database finds out of effects in the ledger.
func (q Effects) holds(e Effect) bool {
	text, without := strings.CutPrefix(q.Text, "!")
	found := strings.HasPrefix(e.Order, text) || slices.Contains(q.Reasons, string(e.Reason)) ||
		strings.Contains(strings.Join([]string{e.Key, e.Execution, string(e.Reason), string(e.Content)}, "\n"), text)
	return text == "" || found != without
}

// Each outcome has its own index, so a page costs only the rows that it shows. $1: kind; $2: execution; $3: reason; $4
// and $5: the text, and the reasons that match too; $6: since; $7 and $8: the last row of the page before; $9: limit;
// $10: the tenants.
const (
	effectsSQL = `
	select e.chave as key, coalesce(a.pedido_id, '') as order, e.execucao_id as execution,
		coalesce(e.motivo, e.resultado->>'motivo', '') as reason, e.atualizado_em as at, e.conteudo as content,
		e.resultado as answer
	from (select * from efeito_aplicado where `
	effectsPageSQL = `
			and ($1 = '' or tipo_efeito = $1) and ($2 = '' or execucao_id = $2
				or desfecho = 'recusado' and (evento_id, tipo_efeito) in ( -- the replay found it refused
					select (select id from evento_arquivado where posicao = p), k.tipo_efeito
					from reprocessamento_efeito k, unnest(k.posicoes) p
					where k.execucao_id = $2 and k.destino = 'refused'))
			and ($3 = '' or coalesce(motivo, resultado->>'motivo') = $3)
			and ($4 in ('', '!') or (
				position(ltrim($4, '!') in
					concat_ws(E'\n', chave, execucao_id, motivo, resultado->>'motivo', conteudo::text)) > 0
				or coalesce(motivo, resultado->>'motivo', '') = any($5::text[]) is true or exists (
					select from evento_arquivado a where a.id = evento_id and starts_with(a.pedido_id, ltrim($4, '!')))
				) <> starts_with($4, '!'))
			and ($10::text[] is null or contexto ->> 'tenant' = any($10))
			and atualizado_em >= $6 and ($7::timestamptz is null or (atualizado_em, chave) < ($7, $8))
		order by atualizado_em desc, chave desc limit $9) e
	left join evento_arquivado a on a.id = e.evento_id
	order by e.atualizado_em desc, e.chave desc`
)

var effectsByOutcome = map[string]string{
	"refused":   effectsSQL + `desfecho = 'recusado'` + effectsPageSQL,
	"uncertain": effectsSQL + `estado = 'incerto'` + effectsPageSQL,
	"reserved":  effectsSQL + `estado = 'reservado'` + effectsPageSQL,
}

// Effects lists effects by outcome. The effects of a replay come as the replay counted them, in archive order; others
// come newest first.
func (s *Reader) Effects(ctx context.Context, q Effects) ([]Effect, error) {
	if q.Outcome == "waiting" {
		return s.waiting(ctx, q)
	}
	if q.Tenants != nil && (q.InArchiveOrder() || effectsByOutcome[q.Outcome] == "") {
		return nil, bilingual.Errorf("only refused, uncertain, reserved and waiting effects of all replays can be selected by tenant: %w",
			"só efeitos recusados, incertos, reservados e em espera de todos os replays podem ser escolhidos por inquilino: %w", record.ErrUsage)
	}
	if q.Outcome == owedOutcome {
		return s.owed(ctx, q)
	}
	if q.Outcome == missingOutcome {
		return s.missing(ctx, q)
	}
	if q.InArchiveOrder() {
		list, err := s.ofReplay(ctx, q, counted[q.Outcome])
		if err != nil {
			return nil, fmt.Errorf("effects of %s: %w", q.Execution, err)
		}
		return list, nil
	}
	if slices.Contains(OfReplay, q.Outcome) {
		return nil, bilingual.Errorf("outcome %q is of one replay, name it: %w", "resultado %q é de um só replay, diga qual: %w",
			q.Outcome, record.ErrUsage)
	}
	sql, ok := effectsByOutcome[q.Outcome]
	if !ok {
		return nil, bilingual.Errorf(
			"outcome %q: use %s: %w",
			"resultado %q: use %s: %w",
			q.Outcome,
			strings.Join(slices.Concat(Outcomes, []string{missingOutcome}, OfReplay), ", "), record.ErrUsage,
		)
	}
	var after *time.Time
	var key string
	if q.After != nil {
		after, key = &q.After.At, q.After.Key
	}
	list, err := db.Collect(ctx, s.pool, pgx.RowToStructByName[Effect], sql, q.Kind, q.Execution, q.Reason,
		q.Text, q.Reasons, q.Since, after, key, cmp.Or(q.Limit, 100), q.Tenants)
	if err != nil {
		return nil, fmt.Errorf("effects: %w", err)
	}
	return list, nil
}
