package compare

import (
	"cmp"
	"context"
	"encoding/json"
	"math"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/ledger/canonical"
)

// What two replays kept of their effects is merged here, not joined by the database: they are in the order of the log
// already, which a join would find out again for each of them.
const (
	// Those that a replay sent, would send or found sent, in the order of the first event of each row.
	chunksSQL = `
	declare efeitos no scroll cursor for
	select r.n = 2 as second, e.tipo_efeito as kind, e.posicoes as positions, e.partes as parts, e.conteudos as contents
	from unnest(array[$1, $2]::text[]) with ordinality r(id, n) join reprocessamento_efeito e on e.execucao_id = r.id
	where e.destino not in ('suppressed', 'superseded') order by e.posicoes[1]`
	fetchSQL = `fetch 4 from efeitos` // up to 16 MB each

	namesSQL = `select posicao as position, id as event, pedido_id as "order" from evento_arquivado where posicao = any($1)`
)

// chunk are effects of one kind, in the order of their events. Those that were compared are cut off.
type chunk struct {
	Second    bool // of the second replay
	Kind      string
	Positions []int64
	Parts     []string // nil: none has one
	Contents  []string
}

// wanted is an effect that one of the replays has.
type wanted struct {
	second              bool
	kind, part, content string
}

// difference is an effect that one replay has alone, or of which they say something else.
type difference struct {
	Effect
	position int64
	part     string
}

// eachEffect compares all effects of two replays, and gives the first of those that differ, in the order of the log. It
// holds some chunks of each replay at a time.
func eachEffect(ctx context.Context, tx pgx.Tx, a, b string, most int, f func(Effect) error) (c Counts, err error) {
	var differ []difference
	give := func() error {
		defer func() { differ = differ[:0] }()
		return name(ctx, tx, differ, f)
	}
	err = eachEvent(ctx, tx, a, b, func(position int64, effects []wanted) error {
		for len(effects) > 0 {
			e, n := pair(effects, &c)
			if effects = effects[n:]; e.In == "" || most == 0 {
				continue
			}
			most--
			e.position = position
			if differ = append(differ, e); len(differ) == 1000 {
				if err := give(); err != nil {
					return err
				}
			}
		}
		return nil
	})
	if err != nil {
		return c, err
	}
	return c, give()
}

// pair compares the first effect with the next one, if that is the other replay's. It returns how many it took; an
// effect of which both say the same is in neither.
func pair(effects []wanted, c *Counts) (d difference, n int) {
	first := effects[0]
	d.Kind, d.part = first.kind, first.part
	switch {
	case len(effects) > 1 && effects[1].second && !first.second && effects[1].kind == first.kind &&
		effects[1].part == first.part:
		if effects[1].content == first.content || canonical.Equal(said(effects[1].content), said(first.content)) {
			c.Same++
			return d, 2
		}
		c.Other++
		d.In, d.A, d.B = "both", said(first.content), said(effects[1].content)
		return d, 2
	case first.second:
		c.OnlyB++
		d.In, d.B = "b", said(first.content)
	default:
		c.OnlyA++
		d.In, d.A = "a", said(first.content)
	}
	return d, 1
}

// said is a content; nil of an effect in doubt that its event does not want any more.
func said(content string) json.RawMessage {
	if content == "" {
		return nil
	}
	return json.RawMessage(content)
}

// eachEvent gives what the replays want of each event, in the order of the log: by kind and part, and of the first
// replay first.
func eachEvent(ctx context.Context, tx pgx.Tx, a, b string, f func(position int64, effects []wanted) error) error {
	if _, err := tx.Exec(ctx, chunksSQL, a, b); err != nil {
		return err
	}
	var open []chunk // begun, and not compared to their end
	var effects []wanted
	var begun int64 // where the newest of them begins; all that follow begin there or later
	for more := true; more || len(open) > 0; {
		next := int64(math.MaxInt64)
		for i := range open {
			next = min(next, open[i].Positions[0])
		}
		if more && (len(open) == 0 || begun <= next) {
			chunks, err := db.Collect(ctx, tx, pgx.RowToStructByName[chunk], fetchSQL)
			if err != nil {
				return err
			}
			if more = len(chunks) > 0; more {
				begun = chunks[len(chunks)-1].Positions[0]
			}
			open = append(open, chunks...)
			continue
		}
		effects = effects[:0]
		for i := range open {
			effects = open[i].take(next, effects)
		}
		open = slices.DeleteFunc(open, func(c chunk) bool { return len(c.Positions) == 0 })
		slices.SortFunc(effects, func(a, b wanted) int {
			if c := cmp.Or(cmp.Compare(a.kind, b.kind), cmp.Compare(a.part, b.part)); c != 0 || a.second == b.second {
				return c
			}
			if b.second {
				return -1
			}
			return 1
		})
		if err := f(next, effects); err != nil {
			return err
		}
	}
	return nil
}

// take cuts off the effects of an event.
func (c *chunk) take(position int64, to []wanted) []wanted {
	n := 0
	for ; n < len(c.Positions) && c.Positions[n] == position; n++ {
		w := wanted{second: c.Second, kind: c.Kind, content: c.Contents[n]}
		if c.Parts != nil {
			w.part = c.Parts[n]
		}
		to = append(to, w)
	}
	if c.Positions, c.Contents = c.Positions[n:], c.Contents[n:]; c.Parts != nil {
		c.Parts = c.Parts[n:]
	}
	return to
}

// name adds the events' ids and orders, and gives the effects.
func name(ctx context.Context, tx pgx.Tx, differ []difference, f func(Effect) error) error {
	if len(differ) == 0 {
		return nil
	}
	positions := make([]int64, len(differ))
	for i, d := range differ {
		positions[i] = d.position
	}
	type event struct {
		Position     int64
		Event, Order string
	}
	events, err := db.Collect(ctx, tx, pgx.RowToStructByName[event], namesSQL, positions)
	if err != nil {
		return err
	}
	at := make(map[int64]event, len(events))
	for _, e := range events {
		at[e.Position] = e
	}
	for _, d := range differ {
		e := d.Effect
		e.Event, e.Order = at[d.position].Event, at[d.position].Order
		e.Key = ledger.PartKey(e.Event, e.Kind, d.part)
		if err := f(e); err != nil {
			return err
		}
	}
	return nil
}
