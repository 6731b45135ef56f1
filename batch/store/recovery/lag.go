package recovery

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/send/doubt"
)

// Disorder is how far a consumer without a checkpoint may have been behind its own last effect, as in another
// partition.
const Disorder = time.Hour

// lastEffectsSQL returns, for each kind, the time of the event of the last effect that a consumer had sent at the
// backup. Each kind may have a consumer of its own. Kinds, and effects that no purge has touched, are found by index.
const lastEffectsSQL = `
	with recursive kind as (
		select min(tipo_efeito) as name from efeito_aplicado where starts_with(estado, 'concluido')
		union all
		select (select min(tipo_efeito) from efeito_aplicado
			where starts_with(estado, 'concluido') and tipo_efeito > name)
		from kind where name is not null)
	select name, last.ocorrido_em from kind, lateral (
		select event.ocorrido_em from (
			(` + ofConsumerSQL + ` and expurgo = '' order by atualizado_em desc offset 0)
			union all
			(` + ofConsumerSQL + ` and expurgo > '' order by atualizado_em desc offset 0)) entry,
			lateral (select tipo, ocorrido_em from evento_arquivado where id = entry.evento_id offset 0) event
		where @any = any(@types::text[]) or event.tipo = any(@types) limit 1) last
	where @any = any(@kinds::text[]) or name = any(@kinds)`

// ofConsumerSQL leaves out what replays, seeds and reviewers have recorded, since that says nothing about the consumer.
// A consumer may record under any name.
const ofConsumerSQL = `
	select evento_id from efeito_aplicado sent
	where starts_with(estado, 'concluido') and tipo_efeito = kind.name and atualizado_em <= @backup
		and coalesce(desfecho, 'aplicado') = 'aplicado' and not starts_with(execucao_id, 'semeadura/')
		and not exists (select from reprocessamento where id = sent.execucao_id offset 0)`

// lagInDoubt returns the events before an instant that a consumer without a checkpoint may not have reached at the
// backup: for each kind of effect, those from its last effect on.
func (s Recoverer) lagInDoubt(ctx context.Context, events doubt.Range, backup, before time.Time) (
	ranges []doubt.Range, err error,
) {
	var last map[string]time.Time
	err = db.LongTx(ctx, s.Pool, func(tx pgx.Tx) (err error) {
		// The planner cannot know that the newest effect usually fits, and would sort the whole ledger.
		if _, err := tx.Exec(ctx, `set local enable_sort = off; set local jit = off`); err != nil {
			return err
		}
		last, err = db.Pairs[string, time.Time](ctx, tx, lastEffectsSQL, pgx.StrictNamedArgs{
			"backup": backup, "any": doubt.Any, "types": events.Handler.Types(), "kinds": events.Kinds,
		})
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("last effects of the live consumer: %w", err)
	}
	for kind, at := range last {
		if from := at.Add(-Disorder); from.Before(before) {
			ranges = append(ranges,
				doubt.Range{Handler: events.Handler, Kinds: []string{kind}, From: &from, To: &before})
		}
	}
	slices.SortFunc(ranges, func(one, other doubt.Range) int { return slices.Compare(one.Kinds, other.Kinds) })
	return ranges, nil
}
