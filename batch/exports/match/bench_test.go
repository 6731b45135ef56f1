package match_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"reprise.dev/reprise/batch/exports/match"
)

// BenchmarkRun reads lists of growing length. The time for one line should stay the same.
func BenchmarkRun(b *testing.B) {
	w := newWorld(b)
	w.tried(doneRefund, refundOfA, refundOfB)
	for _, shape := range []struct{ name, head, line string }{
		{"table", "id,Charge,Amount,Created,Status\n", "%s,%s,%s,%s,succeeded%.0s\n"},
		{"own members", "", `{"id": %q, "charge": %q, "amount": %s, "created": %q, "status": "succeeded", "tag_%s": "x"}` + "\n"},
	} {
		for _, lines := range []int{50_000, 100_000, 200_000, 500_000} {
			b.Run(fmt.Sprint(shape.name, "/", lines), func(b *testing.B) {
				var list strings.Builder
				list.WriteString(shape.head)
				add := func(name, amount string, after time.Duration) {
					fmt.Fprintf(&list, shape.line, "re_"+name, "ch_"+name, amount, w.began.Add(after).Format(time.RFC3339), name)
				}
				add("a", "1.00", 11*time.Second)
				for i := range lines - 1 {
					add(fmt.Sprint(i), "7.00", time.Duration(i)*4*time.Hour/time.Duration(lines)-2*time.Hour)
				}
				for b.Loop() {
					preview, err := w.match("list", list.String(), match.Options{})
					if err != nil || len(preview.Arrived.Effects) != 1 {
						b.Fatal(summary(preview), err)
					}
				}
				b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N*lines), "ns/line")
			})
		}
	}
}
