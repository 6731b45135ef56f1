package outcome

import (
	"fmt"
	"strings"
	"testing"
)

// TestSplits has the values of each column between bars. %d stands for a hundred different numbers.
func TestSplits(t *testing.T) {
	for want, columns := range map[bool][]string{
		true: {
			"true|false", "S|N", "1|0", "true|", "yes|no|unknown", "2026-10-14T12:00:%d|", "Wed, 14 Oct 2026 12:30:05 +0000|later",
			"2026-10-14 12:00:00|0000-00-00 00:00:00", "1791981005|0", "0|30003", "|timeout after %d ms", "none|mailbox is full",
			"200|302", "250 OK id=%d|550 no such user", "200|ECONNRESET", "ok|mailbox is full", "id-%d|failed: no route",
			"email.sent|email.bounced", "relayed|pending", "SM%d|", "200.0|500.0", "1.0|0.0",
		},
		false: {
			"", "true", "false", "200|202", "SM%d", "1|2|3", "%d", "199|200|500|1250", "BR|NO|US", "S|M|L", "sent|opened",
			"2026-10-14T12:00:%d", "|ann%d@example.com", "|+1555000%d", "|-0.75|12.50", "You owe %d", "500|450",
		},
	} {
		for _, column := range columns {
			var tally Tally
			for value := range strings.SplitSeq(column, "|") {
				for n := range 100 {
					tally.Add(strings.Replace(value, "%d", fmt.Sprint(n), 1), 1)
				}
			}
			if got := tally.Splits(); got != want {
				t.Errorf("%s splits the lines: %v, want %v", column, got, want)
			}
		}
	}
}

func TestTally_KeepsOutcomesAmongManyValues(t *testing.T) {
	var page, all Tally
	for n := range 1000 {
		page.Add(fmt.Sprint("id-", n), 1)
	}
	page.Add("", 2)
	page.Add("bounced", 3)
	all.Merge(&page)
	all.Merge(&page)
	if got, want := fmt.Sprint(all.Brief(), all.Suspects()), "[{ 4} {bounced 6} {* 2000}] [bounced]"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
