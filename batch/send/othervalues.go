package send

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"
)

const recordOtherValuesSQL = `
	insert into reprocessamento_divergencia (execucao_id, chave, pedido_id, enviado, enviaria, correcao, em_duvida)
	select @execution, effect.chave, effect.pedido_id, effect.enviado::jsonb, effect.enviaria::jsonb, effect.correcao,
		effect.em_duvida
	from unnest(@keys::text[], @orders::text[], @sent::text[], @right::text[],
		@corrections::text[], @in_doubt::boolean[])
		effect(chave, pedido_id, enviado, enviaria, correcao, em_duvida)
	on conflict (execucao_id, chave) do nothing`

// otherValueRows collects effects that were sent with another value, column by column.
type otherValueRows struct {
	keys, orders             []string
	sent, right, corrections []*string
	inDoubt                  []bool
	indexByKey               map[string]int
}

func (r *otherValueRows) add(key, order string, sent, right []byte, inDoubt bool) {
	r.indexByKey[key] = len(r.keys)
	r.keys = append(r.keys, key)
	r.orders = append(r.orders, order)
	r.sent = append(r.sent, textOrNull(sent))
	r.right = append(r.right, textOrNull(right))
	r.corrections = append(r.corrections, nil)
	r.inDoubt = append(r.inDoubt, inDoubt)
}

// addCorrection notes a correction's key in the original effect's row in r. If r lacks that row, addCorrection adds it
// first. For example, r has no row yet for a retracted effect, because the handler no longer returns that effect.
func (r *otherValueRows) addCorrection(task *effectTask, order string) {
	correction := task.correction
	if _, isListed := r.indexByKey[correction.Of]; !isListed {
		if correction.Differs {
			r.add(correction.Of, order, correction.Told, correction.Truth, false)
		} else {
			r.add(correction.Of, order, correction.Content, correction.Truth, true)
		}
	}
	if task.outcome != outcomeSuppressed && task.outcome != outcomeSuperseded && task.outcome != outcomeBarred {
		r.corrections[r.indexByKey[correction.Of]] = new(task.effect.Key())
	}
}

// recordOtherValues stores the list of effects that were certainly or possibly sent with another value, together with
// the keys of their corrections.
func (s *Settled) recordOtherValues(ctx context.Context, tx pgx.Tx, execution string) error {
	rows := otherValueRows{indexByKey: map[string]int{}}
	for _, sent := range s.unretractable {
		rows.add(sent.Key(), s.chunk[sent.eventIndex].Order, sent.nextCorrection.Told, nil, false)
	}
	for i := range s.tasks {
		task := &s.tasks[i]
		order := s.chunk[task.eventIndex].Order
		switch correction := task.correction; {
		case correction == nil && task.status.Differs && task.outcome != outcomeWaiting:
			rows.add(task.effect.Key(), order, task.status.Content, task.effect.Content, task.mayBeSentWithOtherValue())
		case correction != nil && (correction.Differs || correction.Behind):
			rows.addCorrection(task, order)
		}
	}
	if len(rows.keys) == 0 {
		return nil
	}
	_, err := tx.Exec(ctx, recordOtherValuesSQL, pgx.StrictNamedArgs{
		"execution": execution, "keys": rows.keys, "orders": rows.orders, "sent": rows.sent, "right": rows.right,
		"corrections": rows.corrections, "in_doubt": rows.inDoubt,
	})
	if err != nil {
		return fmt.Errorf("record effects sent with another value: %w", err)
	}
	return nil
}

func textOrNull(content []byte) *string {
	if len(content) == 0 {
		return nil
	}
	return new(string(content))
}
