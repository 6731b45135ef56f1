package lifecycle

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/replay"
)

// formerConsumerSQL finds a live consumer of Reprise that is not configured, if @consumer has no checkpoint. The column
// skips says that no process has its handler, and that events of the given types wait for it.
const formerConsumerSQL = `
	select progress.execucao_id, progress.ultima_posicao, not exists (
			select from executor where papel = 'live' and visto_em > clock_timestamp() - interval '30 seconds'
				and significado -> coalesce(nullif(substr(progress.execucao_id, 9), ''), 'comissao') is not null)
		and exists (
			select from (select tipo, historico from evento_arquivado where posicao > progress.ultima_posicao
				order by posicao desc limit 100000) event
			where tipo = any(@types::text[]) and historico is not true) as skips
	from reprocessamento_checkpoint progress
	where split_part(progress.execucao_id, '/', 1) = 'ao-vivo' and progress.execucao_id <> all(@configured::text[])
		and exists (select from reprocessamento_particao leased where leased.execucao_id = progress.execucao_id)
		and not exists (select from reprocessamento_checkpoint where execucao_id = @consumer)
	order by skips desc, progress.atualizado_em desc limit 1`

// FormerConsumer names a live checkpoint that may be the handler's own from before a rename. The message is empty if
// there is none. skips reports that a start at the end of the archive would leave events out.
func (s Keeper) FormerConsumer(ctx context.Context, handler replay.Handler) (
	warning message.Message, skips bool, err error,
) {
	configured := []string{}
	for name := range s.Handlers {
		configured = append(configured, record.LiveCheckpoint(name))
	}
	var id string
	var position int64
	err = s.Pool.QueryRow(ctx, formerConsumerSQL, pgx.StrictNamedArgs{
		"consumer": record.LiveCheckpoint(handler.Name()), "configured": configured, "types": handler.Types(),
	}).
		Scan(&id, &position, &skips)
	if db.IsNoRows(err) {
		return warning, false, nil
	}
	if err != nil {
		return warning, false, fmt.Errorf("earlier live consumers: %w", err)
	}
	_, name, _ := strings.Cut(id, "/")
	return message.HandlerGone(handler.Name(), cmp.Or(name, record.Original), position), skips, nil
}
