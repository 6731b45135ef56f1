package doubtful

import (
	"fmt"
	"slices"
	"testing"
)

func TestStandingOf(t *testing.T) {
	t.Parallel()
	bonus := eventGroup{eventType: "Bonus"}
	sample := func(withAgree, withDiffer, othersAgree, othersDiffer int) []sampledKey {
		return slices.Concat(
			slices.Repeat([]sampledKey{{groups: []eventGroup{bonus}, agrees: true}}, withAgree),
			slices.Repeat([]sampledKey{{groups: []eventGroup{bonus}}}, withDiffer),
			slices.Repeat([]sampledKey{{agrees: true}}, othersAgree), slices.Repeat([]sampledKey{{}}, othersDiffer))
	}
	for name, c := range map[string]struct {
		sample []sampledKey
		want   standing
	}{
		"only its rows differ":          {sample(0, 4, 16, 0), matters},
		"all rows differ":               {sample(0, 4, 0, 16), matters},
		"every key has it":              {sample(0, 20, 0, 0), matters},
		"half of its rows differ":       {sample(2, 2, 16, 0), matters},
		"a few rows of any sort differ": {sample(14, 6, 14, 6), harmless},
		"a few differ, and all have it": {sample(14, 6, 0, 0), harmless},
		"it has all of many faults":     {sample(12, 8, 30, 0), mayMatter},
		"it has the only fault":         {sample(19, 1, 30, 0), harmless},
		"no row holds it":               {sample(0, 0, 5, 5), harmless},
	} {
		if got := standingOf(bonus, c.sample); got != c.want {
			t.Errorf("%s: standing %d, want %d", name, got, c.want)
		}
	}
}

func TestMembers_Lacked(t *testing.T) {
	t.Parallel()
	var payloads []memberSet
	for n := range 20 {
		payloads = append(payloads, membersOf(fmt.Appendf(nil,
			`{"price": {"cents": 1}, "items": [{"sku": "a"}], "by": {"sku-%d": 1}}`, n)))
	}
	payloads = append(payloads, membersOf([]byte(`{"rare": 1}`)), membersOf([]byte(`{"rare": 2}`)))
	usual := usualAmong(payloads)
	for payload, want := range map[string][]string{
		`{"price": {"cents": 0}, "items": [{}, {"sku": ""}], "by": {}}`: nil,
		`{"price": {"usd": 1}, "items": [{"sku": "a"}], "by": {}}`:      {"price.cents"},
		`{"price": {"cents": null}, "items": [{"id": 1}], "by": {}}`:    {"items[].sku", "price.cents"},
		`{"items": [], "by": {}}`:                                       {"items[]", "price"},
		`7`:                                                             {"by", "items", "price"},
	} {
		if got := membersOf([]byte(payload)).lacked(usual); !slices.Equal(got, want) {
			t.Errorf("%s lacks %v, want %v", payload, got, want)
		}
	}
}

func TestUsualAmong_TakesANewNameEarly(t *testing.T) {
	renamed := slices.Repeat([]memberSet{membersOf([]byte(`{"cents": 1}`))}, 2)
	former := slices.Repeat([]memberSet{membersOf([]byte(`{"value": 1}`))}, 200)
	if usual := usualAmong(slices.Concat(renamed, former)); !slices.Equal(usual, []string{"cents", "value"}) {
		t.Errorf("the newest events have cents, and the usual members are %v", usual)
	}
	if usual := usualAmong(slices.Concat(former, renamed)); !slices.Equal(usual, []string{"value"}) {
		t.Errorf("only two old events have cents, and the usual members are %v", usual)
	}
}

func TestLackTheirRows(t *testing.T) {
	keys := func(present, missing int) []sampledKey {
		return slices.Concat(slices.Repeat([]sampledKey{{agrees: true}}, present), make([]sampledKey, missing))
	}
	for name, c := range map[string]struct {
		accused, witnesses []sampledKey
		want               bool
	}{
		"the type always deletes":     {keys(0, 2), keys(59, 1), true},
		"it sometimes deletes":        {keys(25, 5), keys(60, 0), true},
		"one row is lost by chance":   {keys(29, 1), keys(60, 0), false},
		"other keys lack rows too":    {keys(25, 5), keys(55, 5), false},
		"the table is empty":          {keys(0, 30), keys(0, 60), false},
		"every key has the same type": {keys(55, 5), nil, false},
	} {
		if got := lackTheirRows(c.accused, c.witnesses); got != c.want {
			t.Errorf("%s: %t", name, got)
		}
	}
}
