package seed

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/projection"
)

// A person may resend an owed effect with its approved content, although no handler returns it any more. So a line of
// a log can belong to such an effect too.

// owedEffect is an approved effect that has not left.
type owedEffect struct {
	Key, EventID, Part string
	OccurredAt         time.Time
	Content            []byte
}

// owedSQL leaves out the effects whose content is purged, because nobody can resend them. The latest debt of a key
// comes last.
const owedSQL = `
	select * from (
		select debt.chave as key, event.id as event_id, debt.parte as part, event.ocorrido_em as occurred_at,
			convert_to(efeito_devido_conteudo(debt), 'UTF8') as content
		from efeito_dividas() debt
		cross join lateral (select * from evento_arquivado where posicao = debt.posicao offset 0) event
		where debt.tipo_efeito = @kind and (@has_scope::boolean or event.ocorrido_em >= @from)
			and event.ocorrido_em < @to
		order by debt.desde offset 0) owed
	where content is not null`

// readOwed notes the owed effects of the log's kind for the events of a period. A scope may reach further back.
func (m *matcher) readOwed(ctx context.Context, from, to time.Time) error {
	owed, err := db.Collect(ctx, m.stage.tx, pgx.RowToStructByName[owedEffect], owedSQL,
		pgx.StrictNamedArgs{"kind": m.stored, "from": from, "to": to, "has_scope": m.Scope != nil})
	if err != nil {
		return fmt.Errorf("read the owed effects: %w", err)
	}
	m.unstagedOwed = make(map[string]owedEffect, len(owed))
	for _, effect := range owed {
		m.unstagedOwed[effect.Key] = effect
	}
	return nil
}

// stageOwed stages the owed effects that no handler has returned.
func (m *matcher) stageOwed(ctx context.Context, wanted *copier) error {
	for _, key := range slices.Sorted(maps.Keys(m.unstagedOwed)) {
		effect := m.unstagedOwed[key]
		event := &projection.Event{ID: effect.EventID, At: effect.OccurredAt}
		if err := m.addEffect(ctx, wanted, event, effect.Part, effect.Content, true); err != nil {
			return err
		}
	}
	return wanted.flush(ctx, m.stage.tx)
}
