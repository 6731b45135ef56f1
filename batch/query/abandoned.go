package query

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/base/roundtrip"
)

// Abandoned counts the effects of one kind that stay reserved without a process working on them.
type Abandoned struct {
	Kind    string
	Effects int64     // counted up to 100,000 of all kinds
	Since   time.Time // when the oldest was first reserved
}

const abandonedSQL = `
	select tipo_efeito as kind, count(*) as effects, min(criado_em) as since
	from (
		select tipo_efeito, criado_em from efeito_aplicado
		where estado = 'reservado' and motivo is distinct from 'desatualizado' and (livre or
			coalesce(reservada_ate, atualizado_em + interval '5 minutes') < clock_timestamp())
		order by atualizado_em, chave limit 100000) e
	group by tipo_efeito order by count(*) desc, tipo_efeito limit 100`

// Abandoned lists the effects that sweeps left alone, by kind: the hundred most frequent kinds.
func (s *Reader) Abandoned(ctx context.Context) ([]Abandoned, error) {
	list, err := db.Collect(ctx, roundtrip.Unprepared(s.pool), pgx.RowToStructByName[Abandoned], abandonedSQL)
	if err != nil {
		return nil, fmt.Errorf("abandoned effects: %w", err)
	}
	return list, nil
}
