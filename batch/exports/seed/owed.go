package seed

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
)

// A person may resend an owed effect with its approved content, although no handler returns it any more. So a line of
// a log can belong to such an effect too.

// owedEffect is an approved effect that has not left.
type owedEffect struct {
	Key, EventID string
	OccurredAt   time.Time
	Content      []byte
}

// owedSQL leaves out the effects whose content is purged, because nobody can resend them. The latest debt of a key
// comes last.
const owedSQL = `
	select * from (
		select debt.chave as key, event.id as event_id, event.ocorrido_em as occurred_at,
			convert_to(efeito_devido_conteudo(debt), 'UTF8') as content
		from efeito_dividas() debt
		cross join lateral (select * from evento_arquivado where posicao = debt.posicao offset 0) event
		where debt.tipo_efeito = @kind and (@has_scope::boolean or event.ocorrido_em >= @from)
			and event.ocorrido_em < @to
		order by debt.desde offset 0) owed
	where content is not null`

// addOwed adds the owed effects of a period that no handler has returned. A scope may reach further back.
func (m *logSeed) addOwed(ctx context.Context, from, to time.Time) error {
	owed, err := db.Collect(ctx, m.stage.tx, pgx.RowToStructByName[owedEffect], owedSQL,
		pgx.StrictNamedArgs{"kind": m.stored, "from": from, "to": to, "has_scope": m.Scope != nil})
	if err != nil {
		return fmt.Errorf("read the owed effects: %w", err)
	}
	for _, effect := range slices.Backward(owed) {
		if m.byKey[effect.Key] != nil {
			continue
		}
		c := m.candidateOf(effect.Key, effect.EventID, effect.OccurredAt)
		c.isDue = true
		if err := m.fill(ctx, c, effect.Content); err != nil {
			return err
		}
	}
	return nil
}
