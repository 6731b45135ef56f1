package check

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/ledger"
)

// This file gives the effects that a simulation has listed to the comparison, and counts its faults.

// shownEffectsSQL reads the events with an effect that was unsent, unwanted, or sent with another value. Each comes
// with all of its listed effects, because an effect is not missing if one that must precede it was discarded.
const shownEffectsSQL = `
	with shown as (
		select effect.posicao, list.tipo_efeito as kind, coalesce(effect.parte, '') as part, effect.conteudo as content,
			null as key,
			-- An effect that was in flight counts too, because its reservation may have been given back since.
			list.destino in ('applied', 'reserved')
				or (list.destino = 'suppressed' and list.tipo_efeito = any(@modeless::text[])) as is_open
		from reprocessamento_efeito list,
			unnest(list.posicoes, list.partes, list.conteudos) effect(posicao, parte, conteudo)
		-- A missing correction counts as the effect that it corrects. What a purge has erased cannot be compared.
		where list.execucao_id = @check and list.tipo_efeito <> all(@corrections::text[])
			and effect.conteudo not in ('', expurgo_marca()::text)
		union all
		select event.posicao, '', '', coalesce(enviaria::text, ''), chave, true
		from reprocessamento_divergencia, lateral (
			select * from evento_arquivado where id = substring(chave from '^(.*):') limit 1) event
		where execucao_id = @check and not ` + IsErasedSQL + `
	), of_event as (
		select posicao, array_agg(kind) as kinds, array_agg(part) as parts, array_agg(content) as contents,
			array_agg(coalesce(key, '')) as keys, array_agg(is_open) as are_open
		from shown group by posicao having bool_or(is_open))
	select event.posicao as position, event.id, event.pedido_id as key, event.versao as version,
		event.ocorrido_em as at, event.historico is true as is_history, kinds, parts, contents, keys, are_open
	from of_event, lateral (select * from evento_arquivado where posicao = of_event.posicao limit 1) event`

// shownEvent has an entry in each list for each effect that the simulation has listed. The entry of a sent effect that
// differed has its key, and no content if it was unwanted.
type shownEvent struct {
	Position, Version            int64
	ID, Key                      string
	At                           time.Time
	IsHistory                    bool
	Kinds, Parts, Contents, Keys []string
	AreOpen                      []bool
}

// shownEffects says what the simulation has found of some effects, by their keys.
type shownEffects struct {
	wasUnsent, differed map[string]bool
	unwantedKinds       []string
}

// expectedOf returns an event with the effects that the simulation has computed for it.
func (s *shownEffects) expectedOf(shown shownEvent) projection.Event {
	event := projection.Event{
		Position: shown.Position, ID: shown.ID, Order: shown.Key, Version: shown.Version, At: shown.At,
		History: shown.IsHistory,
	}
	for i, key := range shown.Keys {
		wanted := replay.Wanted{Kind: shown.Kinds[i], Part: shown.Parts[i], Content: []byte(shown.Contents[i])}
		if key != "" {
			s.differed[key] = true
			_, wanted.Kind, _ = ledger.SplitKey(key)
			wanted.Part = ledger.PartOf(key)
		} else if shown.AreOpen[i] {
			s.wasUnsent[ledger.PartKey(event.ID, wanted.Kind, wanted.Part)] = true
		}
		isSame := func(other replay.Wanted) bool { return other.Kind == wanted.Kind && other.Part == wanted.Part }
		switch {
		case len(wanted.Content) == 0 && !slices.Contains(s.unwantedKinds, wanted.Kind):
			s.unwantedKinds = append(s.unwantedKinds, wanted.Kind)
		case len(wanted.Content) > 0 && !slices.ContainsFunc(event.Effects, isSame):
			event.Effects = append(event.Effects, wanted)
		}
	}
	return event
}

// compareEffects compares the effects again that were not as they should be during the simulation.
func (c *comparison) compareEffects(ctx context.Context) error {
	args := pgx.StrictNamedArgs{
		"check": c.ID, "modeless": c.modelessKinds,
		"corrections": slices.AppendSeq([]string{}, maps.Keys(record.Corrections(c.Rules))),
	}
	return db.ForEachPage(ctx, c.tx, shownEffectsSQL, args, func(page []shownEvent) error {
		shown := shownEffects{wasUnsent: map[string]bool{}, differed: map[string]bool{}}
		events := make([]projection.Event, len(page))
		for i := range page {
			events[i] = shown.expectedOf(page[i])
		}
		faults, err := c.session.JudgeEffects(ctx, events, shown.unwantedKinds)
		for _, found := range faults {
			_, kind, _ := ledger.SplitKey(found.Key)
			switch wasUnsent := shown.wasUnsent[found.Key]; {
			case found.Fault == record.FaultMissing && !wasUnsent:
			case found.IsLag:
				c.now.addLag(found.Event)
			case found.Fault == record.FaultMissing, shown.differed[found.Key]:
				c.now.addFault(found.Fault, found.Event, false)
			case wasUnsent && !slices.Contains(c.modelessKinds, kind):
				c.now.addFault(found.Fault, found.Event, true)
			}
		}
		return err
	})
}
