package query

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/lag"
)

// unreachedSQL counts the events that lag excuses, among those whose rows were behind or whose effects were unsent
// during a simulation. A simulation stores the times of its events, so one that is too old to be lag is not looked up
// in the archive.
const unreachedSQL = `
	select count(distinct posicao) from (
		select event.* from reprocessamento_diff diff, lateral (
			select posicao, ocorrido_em, historico from evento_arquivado
			where pedido_id = diff.pedido_id and versao = diff.depois_versao limit 1) event
		where diff.execucao_id = @simulation and (diff.instante <= @since_instant) is not true
			and (diff.antes_versao >= diff.depois_versao) is not true
			and (diff.antes, diff.antes_estado) is distinct from (diff.depois, diff.depois_estado)
		union all
		select event.* from reprocessamento_efeito list,
			unnest(list.posicoes, list.instantes) effect(posicao, instante),
			lateral (
				select posicao, ocorrido_em, historico from evento_arquivado
				where posicao = effect.posicao limit 1) event
		where list.execucao_id = @simulation and list.destino in ('applied', 'reserved')
			and list.tipo_efeito <> all(@corrections::text[])
			and effect.posicao > @lag_after and (effect.instante <= @since_instant) is not true) unprocessed
	where (select upper(faixa) - 1 from reprocessamento where id = @simulation) > @lag_after and ` + lag.CoversSQL

// Unreached counts the events whose results an ended simulation shows as missing, and which are the live consumer's
// lag. The limit is how long an event may wait, or 0 for the default. Other replays give 0, and so does a check,
// because its verdict names the lag.
func (s *Reader) Unreached(ctx context.Context, r record.Replay, limit time.Duration) (events int64, err error) {
	if r.Mode != record.Simulate || r.Summary == nil || r.Verdict != nil {
		return 0, nil
	}
	err = db.LongTx(ctx, s.pool, func(tx pgx.Tx) error {
		excuse, err := lag.Read(ctx, tx, r.Handler, limit, "")
		if err != nil {
			return err
		}
		args := pgx.StrictNamedArgs{
			"simulation": r.ID, "since_instant": excuse.Since.UnixMicro(),
			"corrections": slices.AppendSeq([]string{}, maps.Keys(record.Corrections(r.Rules))),
		}
		maps.Copy(args, excuse.Args())
		return tx.QueryRow(ctx, unreachedSQL, args).Scan(&events)
	})
	if err != nil {
		return 0, fmt.Errorf("lag under %s: %w", r.ID, err)
	}
	return events, nil
}
