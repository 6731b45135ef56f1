package seed

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/base/heading"
	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/handler/state"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/send/doubt"
	"reprise.dev/reprise/ledger"
)

// Mismatch is a key that no handler is known to make. It keeps no replay from sending.
type Mismatch struct {
	Key    string `json:"key"`
	Cause  string `json:"cause"`
	Near   string `json:"near,omitempty"`   // the key that may be meant
	Reason string `json:"reason,omitempty"` // why it is [doubt.Unchecked]
	Why    error  `json:"-"`                // the reason, for people
}

// Causes of a [Mismatch].
const (
	NearMiss   = "near-miss"  // the handler makes this kind with another part, which the files lack
	Unwanted   = "unwanted"   // the handler makes no such effect for the event
	Unarchived = "unarchived" // the event is not in the archive
)

const (
	// Events of one order stay together, so that a fold reads its history once.
	claimsSQL = `
		declare semeadura_eventos no scroll cursor for
		select s.evento_id, a.posicao, coalesce(a.tipo, ''), coalesce(a.pedido_id, ''), coalesce(a.versao, 0), s.chaves
		from (select evento_id, array_agg(chave) as chaves from semeadura group by 1) s
			left join evento_arquivado a on a.id = s.evento_id
		order by a.pedido_id collate "C", a.versao, s.evento_id collate "C"`
	fetchSQL = `fetch 2000 from semeadura_eventos`

	eventsSQL = `
		select 0, posicao, id, tipo, pedido_id, versao, payload, ocorrido_em, historico is true, metadados_origem
		from evento_arquivado where posicao = any($1)`

	// Archived ids that differ from $1 by spaces or case, or by the leading zeros that a spreadsheet drops.
	nearSQL = `
		select coalesce(min(id), '') from btrim($1, E' \t' || chr(160)) t, evento_arquivado
		where id = any(array[t, lower(t), upper(t)] || array(select repeat('0', n) || t from generate_series(1, 12) n))`

	withholdSQL = `delete from semeadura where chave = any($1)`
)

// claim is an event with the keys that the files have for it.
type claim struct {
	ID       string
	Position *int64 // nil: it is not archived
	Type     string
	Order    string
	Version  int64
	Keys     []string

	made    []string         // the keys that handlers make
	unknown map[string]error // by kind: why its handler gave no answer
}

// match compares the staged keys with those that the handlers make, and takes near misses off the stage: the ledger
// never forgets a key, and a replay may retract an effect that no handler wants.
func (o *Options) match(ctx context.Context, pool *pgxpool.Pool, s *stage, report *Report) error {
	if _, err := s.tx.Exec(ctx, claimsSQL); err != nil {
		return err
	}
	for compared := int64(0); ; {
		claims, err := db.Collect(ctx, s.tx, pgx.RowToAddrOfStructByPos[claim], fetchSQL,
			pgx.QueryExecModeSimpleProtocol)
		if err != nil || len(claims) == 0 {
			return err
		}
		for _, name := range slices.Sorted(maps.Keys(o.Handlers)) {
			o.ask(ctx, pool, o.Handlers[name], claims)
		}
		var withheld []string
		for _, c := range claims {
			slices.Sort(c.Keys)
			slices.Sort(c.made)
			c.Keys = slices.Compact(c.Keys)
			compared += int64(len(c.Keys))
			for _, m := range c.mismatches() {
				if m.Cause == Unarchived && o.Unarchived {
					continue
				}
				if m.Cause == NearMiss && !o.Unmatched {
					withheld = append(withheld, m.Key)
				}
				if err := report.mismatch(ctx, s.tx, c, m); err != nil {
					return err
				}
			}
		}
		gone, err := s.tx.Exec(ctx, withholdSQL, withheld)
		if err != nil {
			return err
		}
		s.rows -= gone.RowsAffected()
		report.Withheld += int64(len(withheld))
		o.Progress(Progress{Compared: compared})
	}
}

// ask adds a handler's keys to the claims. Its failure stops no seed: what was sent is safer in the ledger.
func (o *Options) ask(ctx context.Context, q db.Querier, h replay.Handler, claims []*claim) {
	types, kinds, open := h.Types(), h.Kinds(), map[int64]*claim{}
	for _, c := range claims {
		if c.Position != nil && len(kinds) > 0 && slices.Contains(types, c.Type) {
			open[*c.Position] = c
		}
	}
	if len(open) == 0 {
		return
	}
	err := project(ctx, q, h, open, func(_ context.Context, events []projection.Event) error {
		for _, e := range events {
			c := open[e.Position]
			if delete(open, e.Position); c == nil {
				continue
			}
			if e.Fate == projection.Poison {
				c.fail(kinds, message.NewError(e.Reason))
			}
			if e.Fate == projection.Passed && e.Purged() { // it is erased, so nothing will be sent for it
				c.made = append(c.made, c.Keys...)
			}
			for _, w := range e.Effects {
				c.made = append(c.made, ledger.PartKey(c.ID, record.StoredKind(o.Rules, w.Kind), w.Part))
			}
		}
		return nil
	})
	for _, c := range open {
		c.fail(kinds, err)
	}
}

// project passes the results of events to keep; for a fold also those of earlier ones.
func project(ctx context.Context, q db.Querier, h replay.Handler, claims map[int64]*claim,
	keep func(context.Context, []projection.Event) error,
) error {
	if t := h.State(); t == nil || !t.Fold {
		events, _, err := projection.NewReader(h, nil).ReadSome(ctx, q, eventsSQL,
			[]any{slices.Sorted(maps.Keys(claims))})
		if err != nil {
			return err
		}
		return keep(ctx, events)
	}
	table, err := state.Read(ctx, q, h.Name(), *h.State())
	if err != nil {
		return err
	}
	threads := map[string]*projection.Thread{}
	for _, c := range claims {
		t := threads[c.Order]
		if t == nil {
			t = projection.NewThread(c.Order)
			t.Since, t.Until, threads[c.Order] = c.Version, c.Version, t
		}
		t.Since, t.Until = min(t.Since, c.Version), max(t.Until, c.Version)
	}
	return projection.NewFolder(h, table, record.Scope{}, atOnce, keep).Fold(ctx, q,
		slices.Collect(maps.Values(threads)))
}

func (c *claim) fail(kinds []string, why error) {
	if c.unknown == nil {
		c.unknown = map[string]error{}
	}
	for _, kind := range kinds {
		c.unknown[kind] = why
	}
}

// without returns the keys that a sorted list lacks.
func without(keys, sorted []string) []string {
	return slices.DeleteFunc(slices.Clone(keys), func(key string) bool {
		_, found := slices.BinarySearch(sorted, key)
		return found
	})
}

func (c *claim) mismatches() (list []Mismatch) {
	extra := without(c.Keys, c.made)
	if len(extra) == 0 {
		return nil
	}
	// What a replay would still send, by what it may share with a key: kind and letters of the part, kind, nothing.
	unsent := map[string]string{}
	for _, key := range slices.Backward(without(c.made, c.Keys)) {
		kind, spelling := likeness(key)
		unsent[spelling], unsent[kind], unsent[""] = key, key, key
	}
	for _, key := range extra {
		kind, spelling := likeness(key)
		m := Mismatch{Key: key, Cause: Unwanted, Near: cmp.Or(unsent[spelling], unsent[kind], unsent[""])}
		switch why := c.unknown[kind]; {
		case c.Position == nil:
			m.Cause = Unarchived
		case why != nil:
			m = Mismatch{Key: key, Cause: doubt.Unchecked, Reason: why.Error(), Why: why}
		case unsent[kind] != "":
			m.Cause = NearMiss
		}
		list = append(list, m)
	}
	return list
}

func likeness(key string) (kind, spelling string) {
	_, kind, _ = ledger.SplitKey(key)
	return kind, kind + "~" + strings.TrimLeft(heading.Fold(ledger.PartOf(key)), "0")
}

// mismatch counts a mismatch, and lists the first ones.
func (r *Report) mismatch(ctx context.Context, q db.Querier, c *claim, m Mismatch) error {
	if r.Unmatched[m.Cause]++; r.Unmatched[m.Cause] > mostKeys {
		return nil
	}
	if m.Cause == Unarchived {
		if err := q.QueryRow(ctx, nearSQL, c.ID).Scan(&m.Near); err != nil {
			return err
		}
		if m.Near != "" {
			m.Near += m.Key[len(c.ID):]
		}
	}
	r.Mismatches = append(r.Mismatches, m)
	return nil
}
