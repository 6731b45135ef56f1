package seed_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"reprise.dev/reprise/batch/exports/seed"
)

// bill is a wanted effect with the truth about it.
type bill struct {
	name, to string
	at       time.Duration
	sent     bool
	delay    time.Duration // of its line
}

func (b bill) onTime() bool { return -time.Minute <= b.delay && b.delay <= 61*time.Minute }

// looksLikeBounceOf reports whether a bill's line is a failure too late for its own event. Without receipts, that
// cannot be told from the bounce of a message that its recipient was sent in the four days before.
func (b bill) looksLikeBounceOf(earlier bill) bool {
	after := b.at + b.delay - earlier.at - earlier.delay
	return !b.sent && !b.onTime() && earlier.sent && 0 <= after && after <= 4*24*time.Hour
}

// TestP1_Seed_DrawnLogs judges the matching by the truth of drawn histories. No effect that was sent is left to a
// replay, none is recorded with another one's line, and an effect with no neighbour needs no person.
func TestP1_Seed_DrawnLogs(t *testing.T) {
	x := newTexts(t)
	minutes := func(from, to int) *rapid.Generator[time.Duration] {
		return rapid.Map(rapid.IntRange(from, to), func(n int) time.Duration { return time.Duration(n) * time.Minute })
	}
	rapid.Check(t, func(rt *rapid.T) {
		x.stories++
		bills := []bill{{name: "z", to: "z", sent: true}}
		// One line of a recipient may be late, up to twice the span. Beyond that nothing tells it from a later effect's.
		delays := rapid.OneOf(minutes(-1, 3), minutes(-1, 61), minutes(59, 120))
		for i := range rapid.IntRange(1, 9).Draw(rt, "bills") {
			b := bill{
				name: fmt.Sprint("b", i), to: rapid.SampledFrom([]string{"ann", "bob", "eve"}).Draw(rt, "to"),
				at:   minutes(0, 300).Draw(rt, "at") + 72*time.Hour*time.Duration(rapid.IntRange(0, 1).Draw(rt, "day")),
				sent: rapid.Bool().Draw(rt, "sent"), delay: delays.Draw(rt, "delay"),
			}
			if slices.ContainsFunc(bills, func(o bill) bool { return o.to == b.to && !o.onTime() }) {
				b.delay = min(b.delay, time.Hour)
			}
			bills = append(bills, b)
		}
		lines, delivered := []string{"nobody,x,@0s,sent"}, int64(1)
		for _, b := range bills {
			x.archive(b.name, b.at, fmt.Sprintf(`{"to":%q,"text":"right"}`, b.to))
			status := "failed"
			if b.sent {
				status, delivered = "delivered", delivered+1
			}
			lines = append(lines, fmt.Sprintf("%s,%s,@%s,%s", b.to, b.name, b.at+b.delay, status))
		}
		file := "To,Body,SentDate,Status\n" + strings.Join(rapid.Permutation(lines).Draw(rt, "lines"), "\n")
		r, err := x.seed(rt, seed.Options{Files: []string{x.file(file)}, Logs: map[string]seed.Log{"sms": byRecipient}})
		if err != nil {
			rt.Fatal(err)
		}
		ledger, log := strings.Fields(x.ledger()), r.Logs["sms"]
		for _, b := range bills {
			recorded, doubted := slices.Contains(ledger, fmt.Sprintf("%s=%q", b.name, b.name)), slices.Contains(ledger, b.name+"?")
			known := slices.ContainsFunc(ledger, func(row string) bool { return strings.HasPrefix(row, b.name) })
			alone := !slices.ContainsFunc(bills, func(o bill) bool {
				return o.name != b.name && o.to == b.to && ((o.at-b.at).Abs() < 48*time.Hour || o.looksLikeBounceOf(b))
			})
			switch {
			case b.sent && !known:
				rt.Errorf("%+v would be sent twice: %v", b, ledger)
			case known && !doubted && !recorded:
				rt.Errorf("%+v has another one's line: %v", b, ledger)
			case alone && doubted != (b.sent && !b.onTime()):
				rt.Errorf("%+v has no neighbour, and the ledger has %v", b, ledger)
			}
		}
		inReview := int64(strings.Count(x.ledger(), "?"))
		counted := log.Matched + log.Unclear + log.Stray
		if log.Review != inReview || log.Matched != r.New || log.Stray < 1 || counted != delivered {
			rt.Errorf("%+v does not describe %v", log, ledger)
		}
	})
}
