package sheet

import (
	"strings"
	"testing"
	"time"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/text"
)

func TestEffectSums(t *testing.T) {
	t.Parallel()
	sums := EffectSums{}
	sums.Add("a:refund", "7", []byte(`{"account": 7, "cents": 9007199254740993, "tax": 0.1, "to": "1"}`))
	sums.Add("b:refund~part", "coupon/8", []byte(`{"account": 8, "cents": -1, "tax": 2e-1}`))
	sums.Add("b:fix~1", "8", []byte(`{"cents": 5}`))
	sums.Add("c:mail", "9", []byte(`[1, 2]`))
	var out strings.Builder
	Sheet{Printer: text.NewPrinter(message.English, time.UTC), Writer: &out}.
		PrintSums(sums, map[string]record.Rule{"refund": {Correction: "fix"}})
	if want := "sum of the listed refund: cents 9,007,199,254,740,992; tax 0.3\n"; out.String() != want {
		t.Errorf("got %q, want %q", &out, want)
	}
}
