package cell_test

import (
	"slices"
	"testing"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/exports/internal/cell"
)

func shareClue(ofEffect, ofMessage []int64) bool {
	return slices.ContainsFunc(ofEffect, func(clue int64) bool { return slices.Contains(ofMessage, clue) })
}

func TestP27_Spellings(t *testing.T) {
	for want, pairs := range map[string][][2]string{
		"same": {
			{"a@x.org", "Ann <a@x.org>"},
			{"a@x.org", `"Lee, Ann" <a@X.ORG>`},
			{"a@x.org", `["a@x.org"]`},
			{"a@x.org", "mailto:a@x.org"},
			{"a@bücher.example", "a@xn--bcher-kva.example"},
			{"+14155550104", "+1 (415) 555-0104"},
			{"+14155550104", "tel:+14155550104"},
			{"+442079460018", "+44 (0)20 7946 0018"},
			{"two  words", "two\nwords"},
		},
		"could be": {
			{"+14155550104", "(415) 555-0104"},
			{"+14155550104", "(415) 555-0104 ext. 2"},
			{"+14155550104", "555-0104"},
			{"+14155550104", "14155550104.0"},
			{"14155550104", "415.555.0104"},
			{"+447700900123", "07700 900123"},
			{"+447700900123", "+4407700900123"},
			{"+5491123456789", "011 15 2345-6789"},
			{"+14155550104", "whatsapp:+14155550104"},
			{"(415) 555-0104", "whatsapp:+14155550104"},
			{"+14155550104", "+14155550199 +14155550104"},
			{"(415) 555-0104", "+14155550199;+14155550104"},
			{"+14155550104", "Ann <+14155550104>"},
			{"a@x.org", "Lee, Ann <A@x.org>"},
			{"o'hara@x.org", "b@x.org; o'hara@x.org"},
			{"a@x.org", `["b@x.org","a@x.org"]`},
			{"+5511987654321", "+551187654321"},
			{"1042", "Order #1042"},
			{"1042", "INV1042"},
		},
		"other": {
			{"+14155550104", "+14255550104"},
			{"(415) 555-0104", "+14155550105"},
			{"whatsapp:+14155550104", "whatsapp:+14155550105"},
			{"a@x.org", "ba@x.org"},
			{"ch_17", "re_17"},
			{"11", "1100"},
			{"Hello, Ann", "Hello, Bob"},
		},
	} {
		for _, pair := range pairs {
			for side := range 2 {
				member := []gjson.Result{{Type: gjson.String, Str: pair[side]}}
				cells := []gjson.Result{{Type: gjson.String, Str: pair[1-side]}}
				got := "other"
				if near, _ := cell.EffectClues(member, nil); shareClue(near, cell.MessageClues(cells, nil)) {
					got = "could be"
					if cell.Likeness(member) == cell.Likeness(cells) &&
						cell.Equal(member[0], cells[0]) {
						got = "same"
					}
				}
				if got != want {
					t.Errorf("member %q and cell %q: %s, want %s", pair[side], pair[1-side], got, want)
				}
			}
		}
	}
}

func TestP27_LastingClues(t *testing.T) {
	values := func(list string) []gjson.Result { return gjson.Parse("[" + list + "]").Array() }
	for _, c := range []struct {
		members, cells, wanted, told string
		lasts                        bool
	}{
		{members: `"ch_1"`, cells: `"ch_1"`, lasts: true},
		{members: `"ch_1", 1150`, cells: `"ch_1", "R$ 11,50"`, lasts: true},
		{members: `"ch_1", 1100`, cells: `"ch_1", "-11"`, lasts: true},
		{members: `"ch_1", 11.5`, cells: `"ch_1", "1150"`, lasts: true},
		{members: `"ch_1", 1100`, cells: `"ch_2", "11"`},
		{members: `100, 1100`, cells: `"1", "11"`},
		{members: `"a@x.org"`, cells: `"a@x.org"`},
		{members: `"a@x.org"`, cells: `"a@x.org"`, wanted: `"You owe 6"`, told: `"Our news"`},
		{members: `"a@x.org"`, cells: `"a@x.org"`, wanted: `"You owe 6"`, told: `"You\nowe 6"`, lasts: true},
	} {
		_, lasting := cell.EffectClues(values(c.members), values(c.wanted))
		if got := shareClue(lasting, cell.MessageClues(values(c.cells), values(c.told))); got != c.lasts {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}
