package query_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/record"
)

// TestDiff_PagesInEveryOrder: paging by key, forwards and backwards, gives each row once, in one order.
func TestDiff_PagesInEveryOrder(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Exec(`insert into reprocessamento_diff (execucao_id, pedido_id, antes, depois, antes_versao, depois_versao)
		select 'x', 'P-' || g, case when g % 7 = 0 then null else (g * 37) % 101 - 50 end, (g * 53) % 211 - 100, 1,
			g % 5
		from generate_series(1, 300) g`)
	b.Exec(`insert into reprocessamento_diff values ('x', 'P-min', -9223372036854775808, 9223372036854775807), ('x', 'P-max', 9223372036854775807, -9223372036854775808)`)
	store, ctx := b.Store(), context.Background()
	for _, sort := range []record.DiffSort{
		record.ByOrder, record.ByDelta, record.ByPercent, record.ByBefore,
		record.ByAfter, record.ByVersion, record.ByChange,
	} {
		t.Run(string(sort), func(t *testing.T) {
			read := func(descending bool, limit int) []string {
				t.Helper()
				var ids []string
				q := record.DiffQuery{Execution: "x", Sort: sort, Descending: descending, Limit: limit}
				for {
					page, err := store.Diff(ctx, q)
					if err != nil {
						t.Fatal(err)
					}
					for _, r := range page {
						ids = append(ids, r.OrderID)
					}
					if len(page) < limit {
						return ids
					}
					q.After = &page[len(page)-1]
				}
			}
			whole, paged, backwards := read(false, 1000), read(false, 7), read(true, 11)
			if len(whole) != 302 {
				t.Fatalf("%d rows", len(whole))
			}
			if diff := cmp.Diff(whole, paged); diff != "" {
				t.Errorf("paging loses or repeats rows:\n%s", diff)
			}
			slices.Reverse(backwards)
			if diff := cmp.Diff(whole, backwards); diff != "" {
				t.Errorf("backwards is not the reverse:\n%s", diff)
			}
		})
	}
	if _, err := store.Diff(ctx, record.DiffQuery{Execution: "x", Sort: "nonsense"}); err == nil {
		t.Error("unknown order accepted")
	}
	totals, err := store.DiffTotals(ctx, "x")
	if err != nil || totals.New != 42 {
		t.Errorf("%+v, %v", totals, err)
	}
	changed, err := store.Diff(ctx, record.DiffQuery{Execution: "x", ChangedOnly: true, Limit: 1000})
	if err != nil || int64(len(changed)) != totals.Changed {
		t.Errorf("%d changed orders are listed and %d are counted, %v", len(changed), totals.Changed, err)
	}
	var csv strings.Builder
	b.Exec(`insert into reprocessamento_diff values ('y', '=HYPERLINK("x")' || chr(27) || '[2J', null, 1)`)
	if err := store.ExportDiff(ctx, record.DiffQuery{Execution: "y"}, "csv", &csv); err != nil {
		t.Fatal(err)
	}
	var shown strings.Builder
	if err := store.ExportDiff(ctx, record.DiffQuery{Execution: "x", Sort: record.ByChange, Descending: true, Prefix: "P-m"},
		"json", &shown); err != nil || strings.Count(shown.String(), "\n") != 2 {
		t.Errorf("exported %s, %v", shown.String(), err)
	}
	b.Exec(`insert into reprocessamento_divergencia (execucao_id, chave, pedido_id, enviado, enviaria, correcao)
		values ('y', 'ev-1:mail', 'P-1', '{"a": 1}', '{"a": 2}', 'ev-1:right~1')`)
	var told, objects strings.Builder
	if err := errors.Join(store.ExportDivergences(ctx, "y", "csv", &told),
		store.ExportDivergences(ctx, "y", "json", &objects)); err != nil {
		t.Fatal(err)
	}
	header, row, _ := strings.Cut(told.String(), "\n")
	for name := range strings.SplitSeq(strings.ReplaceAll(header, `"`, ""), ",") {
		if !strings.Contains(objects.String(), `"`+name+`"`) {
			t.Errorf("column %s is no member of %s", name, objects.String())
		}
	}
	if want := `"ev-1:mail","P-1","{""a"": 1}","{""a"": 2}","ev-1:right~1","false"` + "\n"; row != want {
		t.Errorf("%s, want %s", row, want)
	}
	if text := csv.String(); strings.Contains(text, "\x1b") || !strings.Contains(text, "'=HYPERLINK") {
		t.Errorf("unsafe export %s", fmt.Sprintf("%q", text))
	}
}
