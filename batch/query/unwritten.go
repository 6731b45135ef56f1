package query

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/schema/bilingual"
)

// Event is an archived event without its payload.
type Event struct {
	Position   int64
	ID, Type   string
	OrderID    string
	Version    int64
	OccurredAt time.Time
	Chunk      int64 `json:"-"` // with which it was kept: the list goes on from there
}

// Events selects the events of a replay that changed no state, by the counter in which they stand. What was kept
// together is listed together, in the order of the log.
type Events struct {
	Execution string
	Outcome   record.Outcome
	After     *Event // the last one of the page before; nil: from the first
	Limit     int    // 0: 100
}

// $1: the replay; $2: the outcome; $3 and $4: after which; $5: how many.
const eventsSQL = `
	select k.chunk, a.posicao as position, a.id, a.tipo as type, a.pedido_id as order_id, a.versao as version,
		case when isfinite(a.ocorrido_em) then a.ocorrido_em else 'epoch' end as occurred_at
	from (
		select e.primeira as chunk, u.posicao
		from reprocessamento_evento e cross join lateral (
			select posicao from unnest(e.posicoes) posicao where e.primeira > $3 or posicao > $4 order by 1 limit $5) u
		where e.execucao_id = $1 and e.destino = $2 and e.primeira >= $3
		order by 1, 2 limit $5) k
	cross join lateral (select * from evento_arquivado where posicao = k.posicao limit 1) a
	order by k.chunk, a.posicao`

// Events lists events of which a replay changed no state.
func (s *Reader) Events(ctx context.Context, q Events) ([]Event, error) {
	if !slices.Contains(record.Outcomes, q.Outcome) {
		return nil, bilingual.Errorf("outcome %q of events: use %s, %s or %s: %w",
			"resultado %q de eventos: use %s, %s ou %s: %w",
			q.Outcome, record.Unchanged, record.Newer, record.OtherType, record.ErrUsage)
	}
	after := Event{Chunk: -record.MaxPosition, Position: -record.MaxPosition}
	if q.After != nil {
		after = *q.After
	}
	list, err := db.Collect(ctx, s.pool, pgx.RowToStructByName[Event], eventsSQL, q.Execution, q.Outcome, after.Chunk,
		after.Position, cmp.Or(q.Limit, 100))
	if err != nil {
		return nil, fmt.Errorf("events of %s: %w", q.Execution, err)
	}
	if len(list) > 0 || q.After != nil {
		return list, nil
	}
	r, err := s.Replay(ctx, q.Execution)
	if err == nil && r.Summary != nil && q.Outcome.Of(r.Summary.Counters) > 0 {
		err = bilingual.Errorf("only the number of these events is known: %s ran before each was kept: %w",
			"só se sabe quantos eventos são: %s rodou antes de cada um ser guardado: %w", q.Execution, record.ErrNotAllowed)
	}
	return list, err
}
