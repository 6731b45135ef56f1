package write

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/projection"
)

const recordPoisonSQL = `
	insert into reprocessamento_falha (execucao_id, posicao, evento_id, pedido_id, motivo, motivo_msg)
	select $1, posicao, evento_id, pedido_id, motivo, motivo_msg::jsonb
	from unnest($2::bigint[], $3::text[], $4::text[], $5::text[], $6::text[])
		as u(posicao, evento_id, pedido_id, motivo, motivo_msg)
	on conflict (execucao_id, posicao) do update set motivo = excluded.motivo, motivo_msg = excluded.motivo_msg,
		encerrada_em = null, encerrada_por = null, nota = null`

// RecordPoison stores the events that could not be processed, with position and reason.
func RecordPoison(ctx context.Context, tx pgx.Tx, execution string, chunk []projection.Event) error {
	var positions []int64
	var ids, orders []string
	var reasons, coded []*string
	for i := range chunk {
		if p := &chunk[i]; p.Fate == projection.Poison {
			positions, ids = append(positions, p.Position), append(ids, p.ID)
			text, code := p.Reason.Columns()
			orders, reasons, coded = append(orders, p.Order), append(reasons, text), append(coded, code)
		}
	}
	if len(positions) == 0 {
		return nil
	}
	if _, err := tx.Exec(ctx, recordPoisonSQL, execution, positions, ids, orders, reasons, coded); err != nil {
		return fmt.Errorf("record poison events: %w", err)
	}
	return nil
}

const readPoisonSQL = `
	select posicao as position, motivo as reason, motivo_msg as code
	from reprocessamento_falha where execucao_id = $1 and posicao between $2 and $3`

// SkipPoison skips the effects of events that failed when the state was written, even if a newer program could process
// them now: resuming the replay processes them as a whole.
func SkipPoison(ctx context.Context, q db.Querier, execution string, chunk []projection.Event) error {
	if len(chunk) == 0 {
		return nil
	}
	type failure struct {
		Position int64
		Reason   string
		Code     []byte
	}
	failures, err := db.Collect(ctx, q, pgx.RowToStructByName[failure], readPoisonSQL, execution, chunk[0].Position,
		chunk[len(chunk)-1].Position)
	if err != nil {
		return fmt.Errorf("poison events: %w", err)
	}
	reasons := make(map[int64]message.Message, len(failures))
	for _, f := range failures {
		reasons[f.Position] = message.Read(f.Reason, f.Code)
	}
	for i := range chunk {
		if reason, ok := reasons[chunk[i].Position]; ok && !reason.OfEffect() {
			chunk[i].Fate, chunk[i].Reason, chunk[i].Effects = projection.Poison, reason, nil
		}
	}
	return nil
}
