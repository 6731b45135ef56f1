// Package compare finds the differences between two replays: two simulations, two applies, or an apply and its
// simulation.
package compare

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
)

// Report lists the differences. "Only" means: in the diff or the lists of one replay, but not of the other.
type Report struct {
	A       Run       `json:"a"`
	B       Run       `json:"b"`
	Orders  Orders    `json:"orders"`
	Rows    []Row     `json:"rows"`    // differing orders, largest difference first
	Effects []Effects `json:"effects"` // kinds whose counts differ

	EffectCounts Counts   `json:"effect_counts"`    // compared by content
	EffectRows   []Effect `json:"effect_rows"`      // differing effects, in archive order
	Unkept       []string `json:"unkept,omitempty"` // replays whose effects are only known as counts

	Told     Counts       `json:"told"` // effects that were sent with another content than the replay would send
	Failures Counts       `json:"failures"`
	Failed   []Failure    `json:"failed"` // the first events that failed in one replay only, or for different reasons
	Shape    record.Shape `json:"-"`
}

// Run is one of the two replays.
type Run struct {
	ID     string       `json:"id"`
	Mode   record.Mode  `json:"mode"`
	State  record.State `json:"state"`
	Events int64        `json:"events"`
}

// Counts are numbers of items in both replays, or in one only.
type Counts struct {
	Same  int64 `json:"same"`
	Other int64 `json:"other"` // in both, but different
	OnlyA int64 `json:"only_a"`
	OnlyB int64 `json:"only_b"`
}

// Alike reports whether there is no difference.
func (c Counts) Alike() bool { return c.Other+c.OnlyA+c.OnlyB == 0 }

// Orders counts the orders, with the sums of those that differ; the sums are exact, and may exceed 64 bits.
type Orders struct {
	Counts
	// SumA and SumB are nil if the rows have currencies of their own.
	SumA *string `json:"sum_a"`
	SumB *string `json:"sum_b"`
}

// Row is a differing order; nil is a replay without it.
type Row struct {
	Order  string          `json:"order"`
	A      *int64          `json:"a"`
	B      *int64          `json:"b"`
	StateA json.RawMessage `json:"state_a,omitempty"` // all values, if there are more than the measure
	StateB json.RawMessage `json:"state_b,omitempty"`
}

// Effects are the counts of one kind.
type Effects struct {
	Kind string                `json:"kind"`
	A    record.EffectCounters `json:"a"`
	B    record.EffectCounters `json:"b"`
}

// Failure is an event that could not be processed; "" is a replay that could process it.
type Failure struct {
	Position int64           `json:"position"`
	EventID  string          `json:"event"`
	Order    string          `json:"order"`
	A        message.Message `json:"a"`
	B        message.Message `json:"b"`
}

// Same reports whether both replays had the same result.
func (r Report) Same() bool {
	return r.Orders.Alike() && r.Told.Alike() && r.Failures.Alike() && r.EffectCounts.Alike() && len(r.Effects) == 0
}

// joined combines both diffs. A simulation has rows for unchanged orders and an apply has none, so an unchanged order
// in one of them only is no difference. Both sides come sorted from their index, so that the database merges them
// without keeping them in memory. $1, $2: the replays.
const joined = `
	from (
		select pedido_id, a.depois as a, b.depois as b, a.depois_estado as estado_a, b.depois_estado as estado_b,
			case when a.pedido_id is null then (b.antes, b.antes_estado) is distinct from (b.depois, b.depois_estado)
				when b.pedido_id is null then (a.antes, a.antes_estado) is distinct from (a.depois, a.depois_estado)
				else a.depois <> b.depois or a.depois_estado is distinct from b.depois_estado end as outro
		from (select * from reprocessamento_diff where execucao_id = $1 order by pedido_id) a
		full join (select * from reprocessamento_diff where execucao_id = $2 order by pedido_id) b using (pedido_id)) o`

const (
	ordersSQL = `
	select count(*) filter (where not outro), count(*) filter (where outro and a is not null and b is not null),
		count(*) filter (where outro and b is null), count(*) filter (where outro and a is null),
		coalesce(sum(a) filter (where outro), 0)::text, coalesce(sum(b) filter (where outro), 0)::text` + joined

	rowColumns = `select pedido_id, a, b, estado_a::text, estado_b::text` + joined + ` where outro`
	rowsSQL    = rowColumns + ` order by abs(coalesce(b, 0)::numeric - coalesce(a, 0)) desc, pedido_id limit $3`
	allRowsSQL = rowColumns + ` order by pedido_id`

	toldSQL = `
	select count(*) filter (where a.enviaria = b.enviaria), count(*) filter (where a.enviaria <> b.enviaria),
		count(*) filter (where b.chave is null), count(*) filter (where a.chave is null)
	from (select chave, enviaria from reprocessamento_divergencia where execucao_id = $1) a
		full join (select chave, enviaria from reprocessamento_divergencia where execucao_id = $2) b using (chave)`

	failed = `
	from (select * from reprocessamento_falha where execucao_id = $1) a
		full join (select * from reprocessamento_falha where execucao_id = $2) b using (posicao)`
	failuresSQL = `
	select count(*) filter (where a.motivo = b.motivo), count(*) filter (where a.motivo <> b.motivo),
		count(*) filter (where b.execucao_id is null), count(*) filter (where a.execucao_id is null)` + failed
	failedSQL = `
	select posicao, coalesce(a.evento_id, b.evento_id), coalesce(a.pedido_id, b.pedido_id),
		coalesce(a.motivo, ''), a.motivo_msg, coalesce(b.motivo, ''), b.motivo_msg` + failed + `
	where a.motivo is distinct from b.motivo order by posicao limit $3`
)

// Read compares two ended replays in one snapshot. It lists at most that many orders, effects and events. It returns
// [record.ErrState] if one is still running.
func Read(ctx context.Context, pool *pgxpool.Pool, from *query.Reader, a, b string, most int) (r Report, err error) {
	runs, err := ended(ctx, from, a, b)
	if err != nil {
		return r, err
	}
	r.A, r.B = runOf(runs[0]), runOf(runs[1])
	r.Effects = effects(runs[0].Summary, runs[1].Summary)
	if r.Shape, err = from.ShapeOf(ctx, b); err != nil {
		return r, err
	}
	err = snapshot(ctx, pool, func(tx pgx.Tx) error {
		o, t, f := &r.Orders, &r.Told, &r.Failures
		if err := tx.QueryRow(ctx, ordersSQL, a, b).
			Scan(&o.Same, &o.Other, &o.OnlyA, &o.OnlyB, &o.SumA, &o.SumB); err != nil {
			return err
		}
		if r.Shape.Currency != "" {
			o.SumA, o.SumB = nil, nil
		}
		if err := tx.QueryRow(ctx, toldSQL, a, b).Scan(&t.Same, &t.Other, &t.OnlyA, &t.OnlyB); err != nil {
			return err
		}
		if err := tx.QueryRow(ctx, failuresSQL, a, b).Scan(&f.Same, &f.Other, &f.OnlyA, &f.OnlyB); err != nil {
			return err
		}
		if !o.Alike() {
			var err error
			if r.Rows, err = db.Collect(ctx, tx, scanRow, rowsSQL, a, b, most); err != nil {
				return err
			}
		}
		if err := r.readEffects(ctx, tx, runs, most); err != nil || f.Alike() {
			return err
		}
		r.Failed, err = db.Collect(ctx, tx, scanFailure, failedSQL, a, b, most)
		return err
	})
	if err != nil {
		return r, fmt.Errorf("compare %s with %s: %w", a, b, err)
	}
	return r, nil
}

// Each passes every differing order, by id, and then every differing effect, in archive order. If a replay's effects
// are only known as counts, it passes no effects and returns that replay.
func Each(ctx context.Context, pool *pgxpool.Pool, from *query.Reader, a, b string, order func(Row) error,
	effect func(Effect) error,
) (unkept []string, err error) {
	runs, err := ended(ctx, from, a, b)
	if err != nil {
		return nil, err
	}
	err = snapshot(ctx, pool, func(tx pgx.Tx) error {
		if err := eachOrder(ctx, tx, a, b, order); err != nil {
			return err
		}
		if unkept, err = unknown(ctx, tx, runs); err != nil || len(unkept) > 0 {
			return err
		}
		_, err := eachEffect(ctx, tx, a, b, math.MaxInt, effect)
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("compare %s with %s: %w", a, b, err)
	}
	return unkept, nil
}

func eachOrder(ctx context.Context, tx pgx.Tx, a, b string, f func(Row) error) error {
	rows, err := tx.Query(ctx, allRowsSQL, a, b)
	if err != nil {
		return err
	}
	defer rows.Close()
	for rows.Next() {
		row, err := scanRow(rows)
		if err == nil {
			err = f(row)
		}
		if err != nil {
			return err
		}
	}
	return rows.Err()
}

// snapshot runs f in a snapshot, without the usual time limit.
func snapshot(ctx context.Context, pool *pgxpool.Pool, f func(pgx.Tx) error) error {
	return db.Snapshot(ctx, pool, func(tx pgx.Tx) error {
		if err := db.RaiseLimits(ctx, tx); err != nil {
			return err
		}
		return f(tx)
	})
}

// ended reads both replays, and refuses a running one, whose diff is incomplete.
func ended(ctx context.Context, from *query.Reader, ids ...string) (runs []record.Replay, err error) {
	for _, id := range ids {
		r, err := from.Replay(ctx, id)
		if err != nil {
			return nil, err
		}
		if r.Summary == nil {
			return nil, message.Refuse(message.NotEnded(id, message.Word(r.State)), record.ErrState)
		}
		runs = append(runs, r)
	}
	if runs[0].Handler != runs[1].Handler {
		return nil, message.Refuse(message.OtherHandlers(runs[0].Handler, runs[1].Handler), record.ErrUsage)
	}
	return runs, nil
}

func runOf(r record.Replay) Run {
	return Run{ID: r.ID, Mode: r.Mode, State: r.State, Events: r.Summary.Events}
}

// effects returns the kinds with different counts.
func effects(a, b *record.Summary) (list []Effects) {
	kinds := maps.Clone(a.Effects)
	if kinds == nil {
		kinds = map[string]record.EffectCounters{}
	}
	maps.Copy(kinds, b.Effects)
	for _, kind := range slices.Sorted(maps.Keys(kinds)) {
		if e := (Effects{Kind: kind, A: a.Effects[kind], B: b.Effects[kind]}); e.A != e.B {
			list = append(list, e)
		}
	}
	return list
}

func scanRow(row pgx.CollectableRow) (r Row, err error) {
	var a, b *string
	err = row.Scan(&r.Order, &r.A, &r.B, &a, &b)
	if a != nil {
		r.StateA = json.RawMessage(*a)
	}
	if b != nil {
		r.StateB = json.RawMessage(*b)
	}
	return r, err
}

func scanFailure(row pgx.CollectableRow) (f Failure, err error) {
	var a, b string
	var codeA, codeB []byte
	err = row.Scan(&f.Position, &f.EventID, &f.Order, &a, &codeA, &b, &codeB)
	f.A, f.B = message.Read(a, codeA), message.Read(b, codeB)
	return f, err
}
