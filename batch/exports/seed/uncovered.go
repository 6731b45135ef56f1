package seed

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/send/doubt"
)

// Uncovered counts the effects of a scope that files with keys lack, and whose events lie outside those files' time.
type Uncovered struct {
	Kind   string    `json:"kind"`
	First  time.Time `json:"first"`
	Last   time.Time `json:"last"`
	Before int64     `json:"before_first"`
	After  int64     `json:"after_last"`
}

const (
	copyWithheldSQL = `copy semeadura_retida from stdin with (format binary)`
	keyedSpansSQL   = `
		select tipo_efeito, least(min(event.ocorrido_em), min(saida)), greatest(max(event.ocorrido_em), max(saida)),
			0, 0
		from (select evento_id, tipo_efeito, saida from semeadura
				union all select evento_id, tipo_efeito, saida from semeadura_falha
				union all select evento_id, tipo_efeito, null from semeadura_retida) line
			join evento_arquivado event on event.id = line.evento_id
		group by 1 order by 1`
	unheardSQL = `
		select count(*) from unnest(@keys::text[], @events::text[]) wanted(chave, evento_id)
			join evento_arquivado event on event.id = wanted.evento_id
		where not (event.ocorrido_em >= @unknown_from and event.ocorrido_em < @unknown_to)
			and not exists (select from efeito_aplicado where chave = wanted.chave offset 0)`
)

// addWithheld stages a line that a person calls not sent.
func (s *stage) addWithheld(unsent effect) {
	row := s.withheld.row(2)
	row.Text([]byte(unsent.event))
	row.Text([]byte(unsent.kind))
}

// findUncovered is for a repair, which would send all that the files lack.
func (o *Options) findUncovered(ctx context.Context, pool *pgxpool.Pool, s *stage, report *Report) error {
	if o.Scope == nil {
		return nil
	}
	spans, err := db.Collect(ctx, s.tx, pgx.RowToStructByPos[Uncovered], keyedSpansSQL)
	for i := 0; err == nil && i < len(spans); i++ {
		span := &spans[i]
		if report.Logs[span.Kind] != nil { // The log accounts for the scope.
			continue
		}
		err = o.countUncovered(ctx, pool, span)
		if span.Before+span.After > 0 {
			report.Uncovered = append(report.Uncovered, *span)
		}
	}
	if err != nil {
		return fmt.Errorf("compare the time of the files with that of the events: %w", err)
	}
	return nil
}

func (o *Options) countUncovered(ctx context.Context, pool *pgxpool.Pool, span *Uncovered) error {
	lister := doubt.Lister{Pool: pool, Reader: query.NewReader(pool, o.Handlers, nil), Rules: o.Rules}
	unknown := cmp.Or(o.Unknown, new(Window))
	counts := []*int64{&span.Before, &span.After}
	for _, name := range slices.Sorted(maps.Keys(o.Handlers)) {
		h := o.Handlers[name]
		if !slices.Contains(doubt.KindsOf(h, o.Handlers, o.Rules), span.Kind) {
			continue
		}
		for side, outside := range o.scopeOutside(h, span.First, span.Last.Add(time.Microsecond)) {
			outside.Kinds = []string{span.Kind}
			err := lister.Each(ctx, outside, func(page doubt.Page) error {
				var unheard int64
				err := pool.QueryRow(ctx, unheardSQL, pgx.StrictNamedArgs{
					"keys": page.Keys, "events": page.Events, "unknown_from": unknown.From, "unknown_to": unknown.To,
				}).Scan(&unheard)
				*counts[side] += unheard
				return err
			})
			if err != nil {
				return err
			}
		}
	}
	return nil
}
