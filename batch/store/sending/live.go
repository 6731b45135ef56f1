package sending

import (
	"context"
	"fmt"
	"strings"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
)

const dismissSQL = `
	update reprocessamento_falha set encerrada_em = clock_timestamp(), encerrada_por = session_user, nota = $4
	where execucao_id = any($1::text[]) and posicao between $2 and $3 and encerrada_em is null`

// DismissFailures closes the open failures of a handler's live consumer between two positions, and returns their
// number. The events stay unprocessed.
func (s Reviewer) DismissFailures(ctx context.Context, handler string, first, last int64, note string) (int64, error) {
	if strings.TrimSpace(note) == "" {
		return 0, message.Refuse(message.DismissNeedsNote(), record.ErrUsage)
	}
	consumers := []string{record.LiveCheckpoint(handler)}
	// The handler may have been renamed.
	if h, err := s.Handlers.Get(handler); err == nil {
		consumers = append(consumers, record.LiveCheckpoint(h.Name()))
	}
	tag, err := s.Pool.Exec(ctx, dismissSQL, consumers, first, last, note)
	if err != nil {
		return 0, fmt.Errorf("dismiss failures of %s: %w", handler, err)
	}
	if tag.RowsAffected() == 0 {
		return 0, message.Refuse(message.NoOpenFailure(handler), record.ErrState)
	}
	return tag.RowsAffected(), nil
}

// liveToForgetSQL returns the position of a live consumer, and whether that consumer is still up.
const liveToForgetSQL = `
	select ultima_posicao,` + LiveIsUp + ` from reprocessamento_checkpoint checkpoint where execucao_id = @consumer
	union all
	select posicao, false from ao_vivo_rastro where execucao_id = @consumer and posicao is not null and not esquecido
		and not exists (select from reprocessamento_checkpoint where execucao_id = @consumer)`

// ForgetLive removes the checkpoint of a handler's live consumer that has stopped for good, and returns its position.
// The effects that wait for it are withdrawn.
func (s Reviewer) ForgetLive(ctx context.Context, handler string) (position int64, err error) {
	err = db.InTx(ctx, s.Pool, func(tx pgx.Tx) error {
		var up bool
		err := tx.QueryRow(ctx, liveToForgetSQL,
			pgx.StrictNamedArgs{"consumer": record.LiveCheckpoint(handler)}).Scan(&position, &up)
		absent := db.IsNoRows(err)
		hasStopped := err == nil && !up
		if absent || hasStopped {
			// A role that may not forget is told so, whether or not there is a checkpoint.
			_, err = tx.Exec(ctx, `select ao_vivo_esquece($1, $2)`, record.LiveCheckpoint(handler), s.Origin)
		}
		switch {
		case err != nil:
			return fmt.Errorf("forget the live consumer of %s: %w", handler, err)
		case absent:
			return message.Refuse(message.NoLive(handler), record.ErrState)
		case up:
			return message.Refuse(message.LiveStillUp(handler), record.ErrHeld)
		}
		return nil
	})
	return position, err
}

// LiveIsUp is the SQL condition that the live consumer of the row "checkpoint" is in a slice, or has just ended one.
const LiveIsUp = ` (
	exists (select from ao_vivo live
		where live.execucao_id = checkpoint.execucao_id and live.visto_em > clock_timestamp() - interval '30 seconds')
	or coalesce((select part.ocupada_ate > clock_timestamp() from reprocessamento_particao part
		where part.execucao_id = checkpoint.execucao_id and part.particao = 0), false))`
