package write

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/message"
)

// recordPoisonSQL opens a failure again that a person had dismissed, because its event has failed anew.
const recordPoisonSQL = `
	insert into reprocessamento_falha (execucao_id, posicao, evento_id, pedido_id, motivo, motivo_msg)
	select @run, posicao, evento_id, pedido_id, motivo, motivo_msg::jsonb
	from unnest(@positions::bigint[], @ids::text[], @keys::text[], @reasons::text[], @codes::text[])
		as failed(posicao, evento_id, pedido_id, motivo, motivo_msg)
	on conflict (execucao_id, posicao) do update set motivo = excluded.motivo, motivo_msg = excluded.motivo_msg,
		encerrada_em = null, encerrada_por = null, nota = null, efeitos = null`

// RecordPoison stores the events that could not be processed, with position and reason.
func RecordPoison(ctx context.Context, tx pgx.Tx, execution string, chunk []projection.Event) error {
	var positions []int64
	var ids, orders []string
	var reasons, coded []*string
	for i := range chunk {
		if event := &chunk[i]; event.Fate == projection.Poison {
			positions = append(positions, event.Position)
			ids = append(ids, event.ID)
			text, code := event.Reason.Columns()
			orders = append(orders, event.Order)
			reasons = append(reasons, text)
			coded = append(coded, code)
		}
	}
	if len(positions) == 0 {
		return nil
	}
	if _, err := tx.Exec(ctx, recordPoisonSQL, pgx.StrictNamedArgs{
		"run": execution, "positions": positions, "ids": ids, "keys": orders, "reasons": reasons, "codes": coded,
	}); err != nil {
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
	type storedFailure struct {
		Position int64
		Reason   string
		Code     []byte
	}
	failures, err := db.Collect(ctx, q, pgx.RowToStructByName[storedFailure], readPoisonSQL, execution,
		chunk[0].Position,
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
			chunk[i].Fate = projection.Poison
			chunk[i].Reason = reason
			chunk[i].Effects = nil
		}
	}
	return nil
}
