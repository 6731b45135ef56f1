// Package tuitest is the dashboard's test kit: a database in memory, on a Monday on which yesterday's commissions are
// being replayed. It has no real persons or companies, and the same options always give the same data.
package tuitest

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"math"
	"slices"
	"strconv"
	"strings"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/replay"
)

func (s *Store) Diff(ctx context.Context, q record.DiffQuery) ([]record.DiffRow, error) {
	if err := s.call(ctx); err != nil {
		return nil, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	rows := s.order(q.Sort)
	place := func(i int) int {
		if q.Descending {
			return len(rows) - 1 - i
		}
		return i
	}
	start := 0
	if q.After != nil {
		for i := range rows {
			if rows[place(i)].OrderID == q.After.OrderID {
				start = i + 1
				break
			}
		}
	}
	var out []record.DiffRow
	for i := start; i < len(rows) && len(out) < q.Limit; i++ {
		r := rows[place(i)]
		isNew := r.Before == nil
		isChanged := !isNew && *r.Before != r.After
		if strings.HasPrefix(r.OrderID, q.Prefix) && (!q.NewOnly || isNew) && (!q.ChangedOnly || isChanged) &&
			(!q.DifferingOnly || isNew || isChanged) {
			out = append(out, r)
		}
	}
	s.returned(len(out))
	return out, nil
}

func (s *Store) order(by record.DiffSort) []record.DiffRow {
	if rows, ok := s.sorted[by]; ok {
		return rows
	}
	rows := slices.Clone(s.diff)
	before := func(r record.DiffRow) int64 {
		if r.Before == nil {
			if by == record.ByChange { // As in the database, a new order changes by its whole value.
				return 0
			}
			return math.MinInt64 / 2
		}
		return *r.Before
	}
	slices.SortStableFunc(rows, func(a, b record.DiffRow) int {
		c := 0
		switch by {
		case record.ByBefore:
			c = cmp.Compare(before(a), before(b))
		case record.ByAfter:
			c = cmp.Compare(a.After, b.After)
		case record.ByDelta, record.ByPercent:
			c = cmp.Compare(a.After-before(a), b.After-before(b))
		case record.ByChange:
			size := func(r record.DiffRow) int64 { return max(r.After-before(r), before(r)-r.After) }
			c = cmp.Compare(size(a), size(b))
		case record.ByVersion:
			c = cmp.Compare(*a.AfterVersion, *b.AfterVersion)
		case record.ByOrder:
		}
		return cmp.Or(c, strings.Compare(a.OrderID, b.OrderID))
	})
	s.sorted[by] = rows
	return rows
}

// commissions are the columns of every diff.
var commissions = record.Shape{Measure: record.Measure{Column: "valor_centavos", Unit: "R$", Places: 2}}

func (s *Store) totals() record.DiffTotals {
	t := record.DiffTotals{Shape: commissions, Told: 11_884}
	var fresh, before, after int64
	buckets := make([]int64, 8)
	edges := []int64{-1 << 40, -20_000, -5_000, 0, 5_000, 20_000, 50_000, 100_000, 1 << 40}
	for _, r := range s.diff {
		switch {
		case r.Before == nil:
			t.New++
			fresh += r.After
			continue
		case *r.Before == r.After:
			t.Same++
			continue
		}
		t.Changed++
		before += *r.Before
		after += r.After
		for i := range buckets {
			if d := r.After - *r.Before; d >= edges[i] && d < edges[i+1] {
				buckets[i]++
			}
		}
	}
	t.NewAfter, t.ChangedBefore, t.ChangedAfter = strconv.FormatInt(fresh, 10), strconv.FormatInt(before, 10),
		strconv.FormatInt(after, 10)
	edges[0], edges[8] = -80_000, 200_000
	for i, n := range buckets {
		t.Histogram = append(t.Histogram, record.DiffBucket{
			From: edges[i], To: edges[i+1], Orders: n, Least: edges[i], Greatest: edges[i+1] - 1,
		})
	}
	return t
}

func (s *Store) DiffTotals(ctx context.Context, _ string) (record.DiffTotals, error) {
	if err := s.call(ctx); err != nil {
		return record.DiffTotals{}, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.totals(), nil
}

func (s *Store) Divergences(ctx context.Context, _, after string, limit int) ([]record.Divergence, error) {
	if err := s.call(ctx); err != nil {
		return nil, err
	}
	var out []record.Divergence
	for i := 100; i < 140 && len(out) < limit; i++ {
		d := record.Divergence{
			Key: s.text(fmt.Sprintf("ev-%d:notificar-vendedor", 1000+i)), OrderID: s.text(fmt.Sprintf("P-%d", 1000+i)),
			Sent:      s.text(fmt.Sprintf(`{"pedidoId":"P-%d","valorCentavos":%d}`, 1000+i, i*7)),
			WouldSend: s.text(fmt.Sprintf(`{"pedidoId":"P-%d","valorCentavos":%d}`, 1000+i, i*70)),
		}
		switch i % 4 {
		case 1:
			d.Unsure = true
		case 2, 3:
			d.Correction = fmt.Sprintf("ev-%d:corrigir-notificacao~1", 1000+i)
		}
		if d.Key > after {
			out = append(out, d)
		}
	}
	return out, nil
}

func (s *Store) OrderHistory(ctx context.Context, order string) ([]replay.Event, error) {
	if err := s.call(ctx); err != nil {
		return nil, err
	}
	var out []replay.Event
	for v := int64(1); v <= 3; v++ {
		ev := s.event(1042*10 + v)
		ev.OrderID, ev.Version = order, v
		out = append(out, ev)
	}
	return out, nil
}

func (s *Store) ExportDivergences(ctx context.Context, id, _ string, w io.Writer) error {
	list, err := s.Divergences(ctx, id, "", 100)
	if err != nil {
		return err
	}
	return json.NewEncoder(w).Encode(list)
}

func (s *Store) ExportDiff(ctx context.Context, _ record.DiffQuery, format string, w io.Writer) error {
	if err := s.call(ctx); err != nil {
		return err
	}
	if format == "json" {
		return json.NewEncoder(w).Encode(s.diff)
	}
	for _, r := range s.diff {
		if _, err := fmt.Fprintf(w, "%s,%d\n", r.OrderID, r.After); err != nil {
			return err
		}
	}
	return nil
}
