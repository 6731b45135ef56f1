package status

import (
	"context"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/replay"
)

// undoneWorkSQL finds the open checks that have only found what a consumer leaves undone when it stops: rows and effects
// of events after its last one.
const undoneWorkSQL = `
	select verdict.execucao_id from verificacao verdict
	cross join lateral (select * from reprocessamento where id = verdict.execucao_id limit 1) simulation
	where verdict.vigiada and verdict.estado = 'aberta' and simulation.manipulador = @handler
		and not jsonb_path_exists(verdict.restante,
			'$ ? (@.OtherValue > 0 || @.Unwanted > 0 || @.Failures > 0 || @.Unexplained > 0 || exists(@.Vanished))')
		and (verdict.restante->>'First')::timestamptz >= coalesce(
			(select ocorrido_em from evento_arquivado
				where posicao > (select ultima_posicao from reprocessamento_checkpoint where execucao_id = @consumer)
				order by posicao limit 1),
			(select ocorrido_em + interval '1 microsecond' from ao_vivo_rastro where execucao_id = @consumer and calado))`

// listUnderConsumers moves such checks behind the finding about their consumer, so that one cause counts once. They keep
// their own answers, because a repair can do the consumer's work while it is down.
func (r *reader) listUnderConsumers(ctx context.Context) error {
	for at := 0; at < len(r.Needs); at++ {
		consumer := r.Needs[at]
		if consumer.Kind != LiveLag {
			continue
		}
		checks, err := db.Collect(ctx, r.from, pgx.RowTo[string], undoneWorkSQL,
			pgx.StrictNamedArgs{"handler": consumer.Subject, "consumer": replay.LiveCheckpoint(consumer.Subject)})
		if err != nil {
			return fmt.Errorf("what the live consumer has left undone: %w", err)
		}
		var undone, others []Finding
		for _, finding := range r.Needs[at+1:] {
			if finding.Kind == Check && slices.Contains(checks, finding.Subject) {
				finding.Follows = true
				undone = append(undone, finding)
			} else {
				others = append(others, finding)
			}
		}
		r.Needs = slices.Concat(r.Needs[:at+1], undone, others)
	}
	return nil
}
