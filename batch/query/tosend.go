package query

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/replay"
)

// toSendSQL sums up the effects that the simulation $1 would send, without those of the keys $2, by what an apply would
// make of them now. $3 has the rules.
const toSendSQL = `
	with effect as materialized (
		select listed.tipo_efeito as kind, event.ocorrido_em as at, event.id, event.pedido_id, shown.conteudo, case
			when event.payload = expurgo_marca() then 'erased'
			when entry.estado <> 'reservado' then entry.estado
			when ($3::jsonb -> listed.tipo_efeito ->> 'MaxAge')::bigint / 1000 * interval '1 microsecond'
				< now() - event.ocorrido_em then 'too old'
			else 'sent' end as fate
		from reprocessamento_efeito listed
		cross join unnest(listed.posicoes, listed.partes, listed.conteudos) shown(posicao, parte, conteudo)
		cross join lateral (select * from evento_arquivado where posicao = shown.posicao offset 0) event
		left join lateral (
			select * from efeito_aplicado where chave = case when shown.parte <> ''
				then efeito_chave(event.id, listed.tipo_efeito, shown.parte)
				else event.id || ':' || listed.tipo_efeito end
			offset 0) entry on true
		where listed.execucao_id = $1 and listed.destino = 'applied'
			and (event.pedido_id = any($2::text[])) is not true
	), summed as materialized (
		select kind, member.key, sum(member.value::numeric) as total
		from effect, jsonb_each(case when fate = 'sent' and starts_with(conteudo, '{') then conteudo::jsonb end) member
		where jsonb_typeof(member.value) = 'number'
		group by kind, member.key
		-- A member that always repeats the key or the id of its event is a name. One effect cannot show that.
		having count(*) = 1 or bool_or(member.value::text not in (pedido_id, id)))
	select kind, count(*) filter (where fate = 'sent') as effects, count(*) filter (where fate = 'erased') as erased,
		count(*) filter (where fate = 'too old') as too_old, count(*) filter (where fate = 'concluido') as settled,
		count(*) filter (where fate = 'incerto') as uncertain,
		coalesce(min(at) filter (where fate = 'sent'), now()) as oldest,
		now() - coalesce(min(at) filter (where fate = 'sent'), now()) as age,
		(select jsonb_object_agg(key, total) from summed where summed.kind = effect.kind) as sums
	from effect
	group by kind order by kind`

const kindSeenSQL = `select exists (select from efeito_aplicado where tipo_efeito = $1)`

// DescribeSending completes the preview of an approval by what its apply would send, and warns of effects that are too
// old, erased, or of a kind that the ledger has never seen.
func (s *Reader) DescribeSending(ctx context.Context, p *replay.ApprovalPreview, withoutKeys []string) error {
	type kindToSend struct {
		replay.KindToSend
		Erased, TooOld, Settled, Uncertain int64
		Sums                               map[string]json.Number
	}
	corrections := replay.Corrections(p.Rules)
	err := db.LongTx(ctx, s.pool, func(tx pgx.Tx) error {
		kinds, err := db.Collect(ctx, tx, pgx.RowToStructByName[kindToSend], toSendSQL, p.Simulation.ID,
			withoutKeys, db.JSON(p.Rules))
		if err != nil {
			return err
		}
		var erased int64
		p.Sums = map[string]map[string]json.Number{}
		for _, k := range kinds {
			rule, counted := p.Rules[k.Kind], p.Effects[k.Kind]
			if rule.Mode != replay.ModeApply || p.Effects == nil {
				continue
			}
			erased += k.Erased
			counted.Applied = k.Effects
			counted.Registered, counted.Uncertain = counted.Registered+k.Settled, counted.Uncertain+k.Uncertain
			if p.Effects[k.Kind] = counted; k.Effects > 0 {
				p.Sends = append(p.Sends, k.KindToSend)
			}
			// A correction's content has the whole right amount, and not what it moves.
			if len(k.Sums) > 0 && corrections[k.Kind] == "" {
				p.Sums[k.Kind] = k.Sums
			}
			if k.TooOld > 0 {
				p.Warnings = append(p.Warnings, message.WouldBeTooOld(k.Kind, k.TooOld, rule.MaxAge))
			}
			isSeen := k.Effects == 0 || corrections[k.Kind] != "" ||
				counted.Registered+counted.Uncertain+counted.Refused > 0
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
