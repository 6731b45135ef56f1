package coverage_test

import (
	"fmt"
	"testing"

	"reprise.dev/reprise/batch/exports/internal/coverage"
)

func TestP27_Coverage(t *testing.T) {
	steady := []int64{100, 110, 120, 130, 140, 150}
	for _, c := range []struct {
		name             string
		messages, events []int64
		want             string
	}{
		{"covered", steady, []int64{101, 115, 130}, "{0 0 0 []}"},
		{"a late start", steady, []int64{5, 100}, "{2 0 0 []}"},
		{"a span that outlasts the export", steady, []int64{131, 900}, "{0 2 0 []}"},
		{"one message", steady[:1], []int64{99, 101}, "{1 1 0 []}"},
		{"four in a row", steady, []int64{111, 112, 113, 114}, "{0 0 0 []}"},
		{"five, of which one may be delayed", steady, []int64{109, 111, 112, 113, 114}, "{0 0 5 [{110 120 5}]}"},
		{"a long silence", append([]int64{-10}, steady...), []int64{50}, "{0 0 1 [{-10 100 1}]}"},
		{"a quiet night", append([]int64{-10}, steady...), nil, "{0 0 0 [{-10 100 0}]}"},
	} {
		got := fmt.Sprint(coverage.Export{Messages: c.messages, Within: 20, Delay: 2}.Judge(c.events))
		if got != c.want {
			t.Errorf("%s: got %s, want %s", c.name, got, c.want)
		}
	}
}
