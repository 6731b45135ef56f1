package query

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/replay"
)

// toSendSQL sums up the effects that the simulation $1 would send, without those of the keys $2. $3 has the rules.
const toSendSQL = `
	select kind, count(*) filter (where not is_erased) as effects, count(*) filter (where is_erased) as erased,
		count(*) filter (where not is_erased and ($3::jsonb -> kind ->> 'MaxAge')::bigint / 1000
			* interval '1 microsecond' < now() - at) as too_old,
		coalesce(min(at) filter (where not is_erased), now()) as oldest,
		(extract(epoch from now() - coalesce(min(at) filter (where not is_erased), now())) * 1e6)::bigint
			* interval '1 microsecond' as age
	from (
		select listed.tipo_efeito as kind, event.ocorrido_em as at, event.payload = expurgo_marca() as is_erased
		from reprocessamento_efeito listed, unnest(listed.posicoes) position,
			lateral (select * from evento_arquivado where posicao = position offset 0) event
		where listed.execucao_id = $1 and listed.destino = 'applied'
			and (event.pedido_id = any($2::text[])) is not true) effect
	group by kind order by kind`

const kindSeenSQL = `select exists (select from efeito_aplicado where tipo_efeito = $1)`

// DescribeSending completes the preview of an approval by what its apply would send, and warns of effects that are too
// old, erased, or of a kind that the ledger has never seen.
func (s *Reader) DescribeSending(ctx context.Context, p *replay.ApprovalPreview, withoutKeys []string) error {
	type kindToSend struct {
		replay.KindToSend
		Erased, TooOld int64
	}
	corrections := replay.Corrections(p.Rules)
	err := db.LongTx(ctx, s.pool, func(tx pgx.Tx) error {
		kinds, err := db.Collect(ctx, tx, pgx.RowToStructByName[kindToSend], toSendSQL, p.Simulation.ID,
			withoutKeys, db.JSON(p.Rules))
		if err != nil {
			return err
		}
		var erased int64
		for _, k := range kinds {
			rule, counted := p.Rules[k.Kind], p.Effects[k.Kind]
			if rule.Mode != replay.ModeApply {
				continue
			}
			if erased += k.Erased; k.Effects == 0 {
				continue
			}
			p.Sends = append(p.Sends, k.KindToSend)
			if k.TooOld > 0 {
				p.Warnings = append(p.Warnings, message.WouldBeTooOld(k.Kind, k.TooOld, rule.MaxAge))
			}
			isSeen := corrections[k.Kind] != "" || counted.Registered+counted.Uncertain+counted.Refused > 0
			if !isSeen {
				if err := tx.QueryRow(ctx, kindSeenSQL, replay.StoredKind(p.Rules, k.Kind)).Scan(&isSeen); err != nil {
					return err
				}
			}
			if !isSeen {
				p.Warnings = append(p.Warnings, message.KindUnseen(k.Kind, k.Effects))
			}
		}
		if erased > 0 {
			p.Drift = append(p.Drift, message.EffectsErased(erased))
		}
		return nil
	})
	if err != nil {
		return fmt.Errorf("effects that %s would send: %w", p.Simulation.ID, err)
	}
	return nil
}
