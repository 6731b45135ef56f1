package check

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"reprise.dev/reprise/batch/record"
)

func TestP16_VanishedType(t *testing.T) {
	type events = map[string]int64
	usual := events{"paid": 20, "refunded": 2, "viewed": 500}
	days := []typesOfDay{{Events: usual, Ago: 1}, {Events: usual, Ago: 2}, {Events: usual, Ago: 3}}
	acknowledged := func(name string) []typesOfDay {
		return append([]typesOfDay{{Events: events{"viewed": 500}, Ago: 1, Acknowledged: name}}, days...)
	}
	gone := &record.VanishedType{Type: "paid", Usual: 20}
	for name, c := range map[string]struct {
		today   events
		earlier []typesOfDay
		want    *record.VanishedType
	}{
		"a usual day":                   {usual, days, nil},
		"a rare type is absent":         {events{"paid": 20, "viewed": 500}, days, nil},
		"a slow day":                    {events{"paid": 5, "viewed": 90}, days, nil},
		"a new type beside the usual":   {events{"paid": 18, "refunded": 2, "rated": 3}, days, nil},
		"a usual type is absent":        {events{"refunded": 2, "viewed": 500}, days, gone},
		"too few days to tell":          {events{"viewed": 500}, days[:2], nil},
		"its successor has a handler":   {events{"settled": 20, "refunded": 2}, days, nil},
		"it was acknowledged":           {events{"viewed": 500}, acknowledged("paid"), nil},
		"another type was acknowledged": {events{"viewed": 500}, acknowledged("refunded"), gone},
		"half of the producers have renamed it": {
			events{"paid": 10, "paid.v2": 10, "refunded": 2},
			days,
			&record.VanishedType{Type: "paid", Events: 10, Usual: 20, Successor: "paid.v2", SuccessorEvents: 10},
		},
	} {
		got := findVanished(c.today, c.earlier, []string{"paid", "refunded"}, func(name string) bool {
			return name == "settled"
		})
		if diff := cmp.Diff(c.want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}
