package query

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"math"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/bilingual"
)

// counted maps an outcome to its counter.
var counted = map[string]func(record.EffectCounters) int64{
	"applied":    func(c record.EffectCounters) int64 { return c.Applied },
	"registered": func(c record.EffectCounters) int64 { return c.Registered },
	"suppressed": func(c record.EffectCounters) int64 { return c.Suppressed },
	"superseded": func(c record.EffectCounters) int64 { return c.Superseded },
	"uncertain":  func(c record.EffectCounters) int64 { return c.Uncertain },
	"reserved":   func(c record.EffectCounters) int64 { return c.Pending - c.Barred - c.Waiting },
}

// unsettled maps an outcome to the ledger state of effects that still have it.
var unsettled = map[string]ledger.State{"uncertain": ledger.Uncertain, "reserved": ledger.Reserved}

const (
	// $1: the replay; $2: the partition; $3: the outcome; $4: kind, "" is all; $5 to $7: the last row of the page
	// before; $8: how many.
	ofReplaySQL = `
	select d.*, a.id as event, a.pedido_id as "order" from (
		select u.posicao as position, e.tipo_efeito as kind, coalesce(u.parte, '') as part, u.conteudo as content
		from reprocessamento_efeito e, unnest(e.posicoes, e.partes, e.conteudos) u(posicao, parte, conteudo)
		where e.execucao_id = $1 and e.particao = $2 and e.destino = $3 and ($4 = '' or e.tipo_efeito = $4)
			and (u.posicao, e.tipo_efeito, coalesce(u.parte, '')) > ($5, $6, $7)
		order by 1, 2, 3 limit $8) d
	cross join lateral (select id, pedido_id from evento_arquivado where posicao = d.position limit 1) a
	order by d.position, d.kind, d.part`

	// The current state in the ledger.
	nowSQL = `
	select e.chave as key, e.execucao_id as execution, e.estado as state,
		coalesce(e.motivo, e.resultado->>'motivo', '') as reason, e.atualizado_em as at, e.conteudo as content,
		e.resultado as answer
	from unnest($1::text[]) k(chave) cross join lateral (select * from efeito_aplicado where chave = k.chave limit 1) e`
)

// keptEffect is an effect as its replay stored it.
type keptEffect struct {
	Position                          int64
	Kind, Part, Content, Event, Order string
}

func (e keptEffect) key() string { return ledger.PartKey(e.Event, e.Kind, e.Part) }

// ofReplay lists the effects behind one counter of a replay. Effects beyond a checkpoint appear when it moves, or
// when the replay ends.
func (s *Reader) ofReplay(ctx context.Context, q Effects, count func(record.EffectCounters) int64) ([]Effect, error) {
	run, err := s.Replay(ctx, q.Execution)
	if err != nil {
		return nil, err
	}
	after := keptEffect{Position: math.MinInt64} // The rows of a repair file have positions below zero.
	if q.After != nil {
		event, kind, _ := ledger.SplitKey(q.After.Key)
		e, err := s.Event(ctx, event)
		if err != nil {
			return nil, err
		}
		after = keptEffect{Position: e.Position, Kind: kind, Part: ledger.PartOf(q.After.Key)}
	}
	parts, err := Partitions(ctx, s.pool, run.ID)
	if err != nil {
		return nil, err
	}
	var found []Effect
	limit := cmp.Or(q.Limit, 100)
	for _, p := range parts {
		settled := countIn(p.Counters.Effects, q.Kind, count)
		if p.Last < after.Position || len(found) == limit || settled+countIn(p.Counters.InHand, q.Kind, count) == 0 {
			continue
		}
		for more := true; more && len(found) < limit; {
			page, err := db.Collect(ctx, s.pool, pgx.RowToStructByName[keptEffect], ofReplaySQL, run.ID, p.Index,
				q.Outcome, q.Kind, after.Position, after.Kind, after.Part, limit)
			if err != nil {
				return nil, err
			}
			if len(page) == 0 {
				if after.Position < p.First && settled > 0 {
					return nil, unkept(run.ID)
				}
				break
			}
			more, after = len(page) == limit, page[len(page)-1]
			effects, err := s.addLedgerState(ctx, run, q, page)
			if err != nil {
				return nil, err
			}
			found = append(found, effects[:min(len(effects), limit-len(found))]...)
		}
	}
	return found, nil
}

func countIn(kinds map[string]record.EffectCounters, only string, count func(record.EffectCounters) int64) (n int64) {
	for kind, c := range kinds {
		if only == "" || kind == only {
			n += count(c)
		}
	}
	return n
}

func unkept(id string) error {
	return bilingual.Errorf(
		"only the numbers of its effects are known: %s ran before each was kept, or a purge removed them: %w",
		"só se sabe quantos efeitos houve: %s rodou antes de cada um ser guardado, ou um expurgo os removeu: %w",
		id, record.ErrNotAllowed,
	)
}

// addLedgerState adds the ledger's current state to effects that have a row, and drops those that the query does not
// select. Uncertain and reserved effects are listed until they are settled.
func (s *Reader) addLedgerState(ctx context.Context, run record.Replay, q Effects, page []keptEffect) ([]Effect,
	error,
) {
	type row struct {
		Effect
		State ledger.State
	}
	known := map[string]row{}
	if would := q.Outcome == "applied" && run.Mode == record.Simulate; !would && q.Outcome != "suppressed" &&
		q.Outcome != "superseded" {
		keys := make([]string, len(page))
		for i, e := range page {
			keys[i] = e.key()
		}
		rows, err := db.Collect(ctx, s.pool, pgx.RowToStructByNameLax[row], nowSQL, keys)
		if err != nil {
			return nil, fmt.Errorf("look at the ledger: %w", err)
		}
		for _, r := range rows {
			known[r.Key] = r
		}
	}
	var list []Effect
	for _, k := range page {
		e := Effect{Key: k.key(), Execution: run.ID, Content: json.RawMessage(k.Content)}
		r, ok := known[e.Key]
		if ok {
			e = r.Effect
		}
		e.Order = k.Order
		if open := unsettled[q.Outcome]; open != "" && r.State != open {
			continue
		}
		if (q.Reason == "" || string(e.Reason) == q.Reason) && !e.At.Before(q.Since) && q.holds(e) {
			list = append(list, e)
		}
	}
	return list, nil
}
