package text

import (
	"testing"
	"time"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record/facts"
)

func TestPrinter_SumsAndAges(t *testing.T) {
	english := &Printer{Language: message.English}
	portuguese := &Printer{Language: message.Portuguese}
	sums := facts.Sums{
		{Member: "cents", Total: "92233720368547758080"}, {Member: "fee", Total: "1234.50"}, {Member: "tax", Total: "-0.05"},
	}
	for _, c := range [][2]string{
		{english.SumsByCurrency(sums), "cents 92,233,720,368,547,758,080; fee 1,234.50; tax -0.05"},
		{portuguese.SumsByCurrency(sums), "cents 92.233.720.368.547.758.080; fee 1.234,50; tax -0,05"},
		{english.AgeInWords(17*24*time.Hour + 11*time.Hour), "17 days"},
		{english.AgeInWords(47 * time.Hour), "47 hours"},
		{portuguese.AgeInWords(90 * time.Second), "1 minuto"},
		{english.AgeInWords(-time.Hour), "0 seconds"},
	} {
		if c[0] != c[1] {
			t.Errorf("got %q, want %q", c[0], c[1])
		}
	}
}
