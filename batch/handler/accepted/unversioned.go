package accepted

import (
	"context"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/state"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/logrange"
	"reprise.dev/reprise/schema/bilingual"
)

// unprovenKeysSQL reads the keys with events of which nobody knows whether the consumer has written their rows.
const unprovenKeysSQL = `
	select distinct pedido_id from (
		-- A team's consumer may write a row before it moves its checkpoint. Reprise's own always writes the version.
		select * from` + logrange.View + `
		where posicao > (select ultima_posicao from reprocessamento_checkpoint where execucao_id = @consumer)
			and not exists (select from reprocessamento_particao where execucao_id = @consumer)
		union all
		-- Without a checkpoint, an event may still wait although later ones have left traces.
		-- Older ones have had their nightly check.
		select * from` + logrange.View + `
		where ocorrido_em > least(now() - interval '30 hours',
				(select ocorrido_em from ao_vivo_rastro where execucao_id = @consumer and not esquecido))
			and not exists (select from reprocessamento_checkpoint where execucao_id = @consumer)) unproven
	where tipo = any(@types::text[]) and posicao + 0 <= @up_to`

// refuseUnversionedLag keeps an acceptance from guessing which events a row of version 0 holds. If it stored the row as
// the result of an event that still waits, a later repair would take that event's share away.
func (a Acceptance) refuseUnversionedLag(ctx context.Context, tx pgx.Tx, handler string, types []string,
	table *state.Table,
) error {
	keys, err := db.Collect(ctx, tx, pgx.RowTo[string], unprovenKeysSQL, pgx.StrictNamedArgs{
		"types": types, "up_to": a.UpTo, "consumer": record.LiveCheckpoint(handler),
	})
	if err != nil {
		return err
	}
	versions, err := db.Pairs[string, int64](ctx, tx, table.Versions, validKeys(table, keys))
	for key, version := range versions {
		if version == 0 {
			return bilingual.Errorf(
				"the row of %q has version 0, and nothing shows whether it holds its newest event; try again "+
					"once the consumer has caught up and a pass has run, or give the row the version that it holds: %w",
				"a linha de %q tem a versão 0, e nada mostra se contém seu evento mais novo; tente de novo com o "+
					"consumidor em dia e após uma passada, ou dê à linha a versão que ela contém: %w",
				key, record.ErrState)
		}
	}
	return err
}
