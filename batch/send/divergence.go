package send

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/projection"
)

const recordDivergenceSQL = `
	insert into reprocessamento_divergencia (execucao_id, chave, pedido_id, enviado, enviaria, correcao, em_duvida)
	select $1, u.chave, u.pedido_id, u.enviado::jsonb, u.enviaria::jsonb, u.correcao, u.em_duvida
	from unnest($2::text[], $3::text[], $4::text[], $5::text[], $6::text[], $7::boolean[])
		u(chave, pedido_id, enviado, enviaria, correcao, em_duvida)
	on conflict (execucao_id, chave) do nothing`

// recordDivergence lists the effects that were sent, or may have been, with another content than the current one, with
// their corrections.
func recordDivergence(ctx context.Context, tx pgx.Tx, execution string, chunk []projection.Event, tasks []task,
	strays []sentEffect,
) error {
	var keys, orders []string
	var sent, would, corrections []*string
	var doubts []bool
	row := map[string]int{}
	add := func(key string, event int, was, is []byte, doubt bool) {
		row[key] = len(keys)
		keys, orders, corrections = append(keys, key), append(orders, chunk[event].Order), append(corrections, nil)
		sent, would, doubts = append(sent, text(was)), append(would, text(is)), append(doubts, doubt)
	}
	for _, t := range strays {
		add(t.Key(), t.event, t.next.Told, nil, false)
	}
	for i := range tasks {
		t := &tasks[i]
		switch c := t.corrects; {
		case c == nil && t.outcome == waiting:
		case c == nil && t.status.Differs:
			add(t.effect.Key(), t.event, t.status.Content, t.effect.Content, t.maybeMismatched())
		case c != nil && (c.Differs || c.Behind):
			if _, listed := row[c.Of]; !listed && c.Differs { // the effect should not have been sent
				add(c.Of, t.event, c.Told, c.Truth, false)
			} else if !listed {
				add(c.Of, t.event, c.Content, c.Truth, true)
			}
			if t.outcome != suppressed && t.outcome != superseded && t.outcome != barred {
				key := t.effect.Key()
				corrections[row[c.Of]] = &key
			}
		}
	}
	if len(keys) == 0 {
		return nil
	}
	if _, err := tx.Exec(ctx, recordDivergenceSQL, execution, keys, orders, sent, would, corrections,
		doubts); err != nil {
		return fmt.Errorf("record effects sent with another value: %w", err)
	}
	return nil
}

// text converts a content to a statement's argument; nil if there is none.
func text(content []byte) *string {
	if len(content) == 0 {
		return nil
	}
	s := string(content)
	return &s
}
