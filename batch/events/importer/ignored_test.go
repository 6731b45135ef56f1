package importer_test

import (
	"fmt"
	"strings"
	"testing"

	"reprise.dev/reprise/batch/events/gapsearch"
	"reprise.dev/reprise/batch/events/importer"
	"reprise.dev/reprise/schema/pgtest"
)

// TestP8_IgnoredPositions_AreNoGaps, unlike absent and rejected ones.
func TestP8_IgnoredPositions_AreNoGaps(t *testing.T) {
	t.Parallel()
	message := func(at int, stream string) string {
		return fmt.Sprintf(`{"global_position":%d,"position":0,"time":"2026-10-14 12:30:05","stream_name":%q,`+
			`"type":"Paid","data":{},"id":"%[2]s@%[1]d"}`, at, stream)
	}
	kafka := func(partition, offset int, payload string) string {
		return fmt.Sprintf(`{"topic":"order","partition":%d,"offset":%d,"tstype":"create","ts":1791981005120,`+
			`"key":"P-%[1]d-%[2]d","payload":%[3]s}`, partition, offset, payload)
	}
	broken := func(at int) string { return strings.Replace(message(at, "order-9"), "2026-10-14", "never", 1) }
	mixed := []string{
		message(1021, "order-1"), message(1022, "order:position-a"), message(1023, "cart-1"), message(1024, "cart-2"),
		message(1026, "cart-3"), broken(1027), message(1028, "order-2"),
	}
	pool := pgtest.New(t)
	for _, c := range []struct {
		name, mapping string
		lines         []string
		want          string
	}{
		{"categories and streams of positions", "", mixed, "[{1025 1025} {1027 1027}]"},
		{"mapped positions", `posicao = { from = "global_position", add = 1 }`, mixed, "[{1026 1026} {1028 1028}]"},
		{"a rejected event at an ignored position", "", []string{
			message(1, "order-1"), broken(2), message(2, "cart-1"), message(3, "order-2"),
		}, "[{2 2}]"},
		{"another log", "", []string{
			message(1, "order-1"), message(3, "order-2"), message(1, "order-3"), message(2, "cart-1"),
		}, "[{2 2}]"},
		{"tombstones", "", []string{
			kafka(0, 0, `"{}"`), kafka(0, 1, "null"), kafka(1, 2, "null"), kafka(0, 3, `"{}"`),
		}, "[{3 3}]"},
	} {
		if _, err := pool.Exec(t.Context(), "truncate evento_arquivado, posicao_ignorada"); err != nil {
			t.Fatal(err)
		}
		o := importer.Options{Files: []string{write(t, "events.ndjson", c.lines...)}, Category: "order"}
		if c.mapping != "" {
			o.Mapping = write(t, "mapping.toml", "[columns]", c.mapping)
		}
		for _, o.DryRun = range []bool{true, false, false} {
			r := do(t, pool, o)
			if got := fmt.Sprint(r.FirstGaps); got != c.want || r.Gaps != int64(len(r.FirstGaps)) {
				t.Errorf("%s, dry run %t: %d missing: %s, want %s", c.name, o.DryRun, r.Gaps, got, c.want)
			}
			_, missing, err := gapsearch.MissingPositions(t.Context(), pool, 1, 2000, 1)
			if err != nil || o.DryRun && missing != 2000 {
				t.Errorf("%s: a dry run left %d positions missing, %v", c.name, missing, err)
			}
		}
	}
}
