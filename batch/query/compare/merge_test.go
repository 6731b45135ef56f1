package compare

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/pgtest"
)

// effectAt names an effect by the place of its event.
type effectAt struct {
	position   int64
	kind, part string
}

// TestEachEffect checks that each effect of a replay is compared with the same effect of the other, however the replays
// cut their events into chunks. Events that became visible late are stored after later ones.
func TestEachEffect(t *testing.T) {
	t.Parallel()
	ctx, pool := t.Context(), pgtest.New(t)
	positions := []int64{math.MaxInt64}
	for p := int64(1); p < 3000; p += 1 + rand.Int64N(2) {
		positions = append(positions, p)
	}
	slices.Sort(positions)
	_, err := pool.Exec(ctx, `insert into evento_arquivado (posicao, id, tipo, pedido_id, versao, payload, ocorrido_em)
		select p, 'ev-' || p, 'x', 'P-' || p, 1, '{}', now() from unnest($1::bigint[]) p`, positions)
	if err != nil {
		t.Fatal(err)
	}
	a, b := map[effectAt]string{}, map[effectAt]string{}
	for _, p := range positions {
		for _, kind := range []string{"mail", "push"} {
			for _, part := range []string{"", "x", "y"} {
				at := effectAt{p, kind, part}
				switch rand.IntN(8) {
				case 0:
					a[at] = "1"
				case 1:
					b[at] = "1"
				case 2:
					a[at], b[at] = "1", []string{"2", ""}[rand.IntN(2)] // in doubt, and not wanted any more
				case 3, 4:
					a[at], b[at] = "1", "1"
				}
			}
		}
	}
	keep(t, pool, "a", positions, a)
	keep(t, pool, "b", positions, b)

	for _, c := range []struct {
		first, second string
		a, b          map[effectAt]string
		most          int
	}{{"a", "b", a, b, math.MaxInt}, {"b", "a", b, a, 7}, {"a", "b", a, b, 0}, {"a", "a", a, a, 1}, {"a", "c", a, nil, 1001}} {
		want, differ := expect(c.a, c.b)
		var got []string
		var counts Counts
		err := db.Snapshot(ctx, pool, func(tx pgx.Tx) (err error) {
			counts, err = eachEffect(ctx, tx, c.first, c.second, c.most, func(e Effect) error {
				if _, err := json.Marshal(e); err != nil {
					return err
				}
				got = append(got, fmt.Sprintf("%s of %s in %s: %s, %s", e.Key, e.Order, e.In, []byte(e.A), []byte(e.B)))
				return nil
			})
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
		if differ = differ[:min(len(differ), c.most)]; counts != want || !slices.Equal(got, differ) {
			t.Errorf("%s and %s: %+v, want %+v; %d listed, want %d: %.3q, want %.3q", c.first, c.second, counts, want, len(got),
				len(differ), got, differ)
		}
	}
}

// expect compares one effect after the other.
func expect(a, b map[effectAt]string) (c Counts, differ []string) {
	all := maps.Clone(a)
	maps.Copy(all, b)
	order := slices.SortedFunc(maps.Keys(all), func(x, y effectAt) int {
		return slices.Compare([]string{fmt.Sprintf("%020d", x.position), x.kind, x.part},
			[]string{fmt.Sprintf("%020d", y.position), y.kind, y.part})
	})
	for _, at := range order {
		x, inA := a[at]
		y, inB := b[at]
		in := "both"
		switch {
		case !inB:
			c.OnlyA, in = c.OnlyA+1, "a"
		case !inA:
			c.OnlyB, in = c.OnlyB+1, "b"
		case x == y:
			c.Same++
			continue
		default:
			c.Other++
		}
		key := ledger.PartKey(fmt.Sprintf("ev-%d", at.position), at.kind, at.part)
		differ = append(differ, fmt.Sprintf("%s of P-%d in %s: %s, %s", key, at.position, in, x, y))
	}
	return c, differ
}

// keep keeps effects as a replay does: in chunks of any length, by kind and by what became of them, the late ones last.
func keep(t *testing.T, pool *pgxpool.Pool, id string, positions []int64, effects map[effectAt]string) {
	t.Helper()
	var late, rest []int64
	for _, p := range positions {
		if rand.IntN(20) == 0 {
			late = append(late, p)
		} else {
			rest = append(rest, p)
		}
	}
	for _, events := range [][]int64{rest, late} {
		for len(events) > 0 {
			n := 1 + rand.IntN(min(400, len(events)))
			insert(t, pool, id, events[:n], effects)
			events = events[n:]
		}
	}
}

func insert(t *testing.T, pool *pgxpool.Pool, id string, events []int64, effects map[effectAt]string) {
	t.Helper()
	for _, kind := range []string{"mail", "push"} {
		rows := map[string]*chunk{"applied": {}, "registered": {}, "suppressed": {}}
		add := func(outcome string, position int64, part, content string) {
			r := rows[outcome]
			r.Positions, r.Parts = append(r.Positions, position), append(r.Parts, part)
			r.Contents = append(r.Contents, content)
		}
		for _, p := range events {
			for _, part := range []string{"y", "", "x"} { // as the handler names them
				if content, ok := effects[effectAt{p, kind, part}]; ok {
					add([]string{"applied", "registered"}[rand.IntN(2)], p, part, content)
				} else {
					add("suppressed", p, part, id)
				}
			}
		}
		for outcome, r := range rows {
			if len(r.Positions) == 0 {
				continue
			}
			if !slices.ContainsFunc(r.Parts, func(part string) bool { return part != "" }) {
				r.Parts = nil
			}
			_, err := pool.Exec(context.Background(), `
				insert into reprocessamento_efeito
					(execucao_id, particao, tipo_efeito, destino, posicoes, partes, conteudos)
				values ($1, 0, $2, $3, $4, $5, $6)`, id, kind, outcome, r.Positions, r.Parts, r.Contents)
			if err != nil {
				t.Fatal(err)
			}
		}
	}
}
