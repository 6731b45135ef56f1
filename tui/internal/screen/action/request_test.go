package action

import (
	"slices"
	"strings"
	"testing"
	"time"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/tui/internal/component/form"
	"reprise.dev/reprise/tui/internal/screen"
)

func TestParseRequest(t *testing.T) {
	e := &screen.Env{Printer: text.NewPrinter(message.English, time.UTC)}
	for name, c := range map[string]struct {
		values   form.Values
		from, to string
		problem  string
	}{
		"a day": {
			form.Values{"from": "2026-10-14", "zone": "America/Sao_Paulo"},
			"2026-10-14T03:00:00Z", "2026-10-15T03:00:00Z", "",
		},
		"a day, Brazilian": {
			form.Values{"from": "14/10/2026", "zone": "America/Sao_Paulo"},
			"2026-10-14T03:00:00Z", "2026-10-15T03:00:00Z", "",
		},
		"a day of 23 hours": {
			form.Values{"from": "2026-03-08", "zone": "America/New_York"},
			"2026-03-08T05:00:00Z", "2026-03-09T04:00:00Z", "",
		},
		"a day of 25 hours": {
			form.Values{"from": "2026-11-01", "zone": "America/New_York"},
			"2026-11-01T04:00:00Z", "2026-11-02T05:00:00Z", "",
		},
		"an instant with offset": {form.Values{
			"from": "2026-10-14T00:00:00-03:00", "to": "2026-10-14 12:00",
			"zone": "UTC",
		}, "2026-10-14T03:00:00Z", "2026-10-14T12:00:00Z", ""},
		"no end": {
			form.Values{"from": "2026-10-14 09:00", "zone": "UTC"},
			"", "",
			"needs an end",
		},
		"backwards": {
			form.Values{"from": "2026-10-14", "to": "2026-10-14", "zone": "UTC"},
			"", "",
			"is empty",
		},
		"no zone":             {form.Values{"from": "2026-10-14"}, "", "", "no time zone"},
		"the machine's zone":  {form.Values{"from": "2026-10-14", "zone": "Local"}, "", "", "no time zone"},
		"no date":             {form.Values{"from": "yesterday", "zone": "UTC"}, "", "", "not a time"},
		"nothing":             {form.Values{}, "", "", "Enter a day"},
		"an order alone":      {form.Values{"orders": "P-1"}, "", "", ""},
		"a type alone":        {form.Values{"types": "a"}, "", "", "Enter a day"},
		"positions":           {form.Values{"positions": "10:20"}, "", "", ""},
		"positions backwards": {form.Values{"positions": "20:10"}, "", "", "first:last"},
		"positions of one":    {form.Values{"positions": "20"}, "", "", "first:last"},
		"too many partitions": {form.Values{"positions": "1:2", "partitions": "5000"}, "", "", "partitions"},
		"a negative limit":    {form.Values{"positions": "1:2", "limit": "-1"}, "", "", "effect limit"},
		"a day without midnight": {
			form.Values{"from": "2018-11-04", "zone": "America/Sao_Paulo"},
			"2018-11-04T03:00:00Z", "2018-11-05T02:00:00Z", "",
		},
		"the eve of such a day": {
			form.Values{"from": "2026-09-05", "zone": "America/Santiago"},
			"2026-09-05T04:00:00Z", "2026-09-06T04:00:00Z", "",
		},
		"a reading that is skipped": {form.Values{
			"from": "2018-11-04 00:30", "to": "2018-11-05",
			"zone": "America/Sao_Paulo",
		}, "", "", "clocks change"},
		"a reading that is repeated": {form.Values{
			"from": "2018-11-03", "to": "2018-02-17 23:30",
			"zone": "America/Sao_Paulo",
		}, "", "", "clocks change"},
		"a day that the zone left out": {
			form.Values{"from": "2011-12-30", "to": "2011-12-31", "zone": "Pacific/Apia"},
			"", "", "is empty",
		},
		"half a quotation": {form.Values{"positions": "1:2", "orders": `"P`}, "", "", "in quotes"},
	} {
		t.Run(name, func(t *testing.T) {
			q, field, problem := parseRequest(e, c.values)
			if (problem == "") != (field == "") {
				t.Fatalf("%q is the problem of field %q", problem, field)
			}
			if c.problem == "" && problem != "" || !strings.Contains(problem, c.problem) {
				t.Fatalf("%q, want %q", problem, c.problem)
			}
			if c.from != "" && (e.UTC(*q.Scope.From) != c.from || e.UTC(*q.Scope.To) != c.to) {
				t.Fatalf("%s to %s", e.UTC(*q.Scope.From), e.UTC(*q.Scope.To))
			}
		})
	}
	q, _, problem := parseRequest(e, form.Values{
		"positions": " 1 : 2 ", "types": "a; b;;",
		"orders": `P,77; "Q;1"; R 5`, "limit": "1.000", "priority": "3", "mode": "aplicar", "id": "x",
	})
	if problem != "" || *q.Scope.LastPos != 2 || !slices.Equal(q.Scope.Types, []string{"a", "b"}) ||
		!slices.Equal(q.Scope.Orders, []string{"P,77", "Q;1", "R 5"}) || q.Limits.Effects != 1000 || q.Priority != 3 ||
		q.Mode != "aplicar" || q.ID != "x" {
		t.Fatalf("%+v %s", q, problem)
	}
}
