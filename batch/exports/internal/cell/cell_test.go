package cell_test

import (
	"testing"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/exports/internal/cell"
)

func TestCompare(t *testing.T) {
	const equal, similar, other = "equal", "similar", "other"
	for _, c := range [][3]string{
		{`42`, `"42"`, equal},
		{`"42"`, `42`, equal},
		{`12.5`, `"12.50"`, equal},
		{`10`, `"10.00"`, equal},
		{`true`, `"TRUE"`, equal},
		{`"é"`, `" e\u0301 "`, equal},
		{`"a\nb"`, `"a\r\nb"`, equal},
		{`"1.10"`, `"1.1"`, similar},
		{`"007"`, `"7"`, similar},
		{`7`, `"007"`, similar},
		{`-5`, `"5"`, similar},
		{`"Ann@x.org"`, `"ann@x.org"`, similar},
		{`"+1 (555) 010"`, `"1555010"`, similar},
		{`1234.5`, `"$1,234.50"`, similar},
		{`1234.5`, `"1.234,50"`, similar},
		{`null`, `null`, similar},
		{`10`, `"100"`, other},
		{`"ann"`, `"anna"`, other},
		{`9007199254740993`, `"9007199254740992"`, other},
	} {
		member, cells, got := []gjson.Result{gjson.Parse(c[0])}, []gjson.Result{gjson.Parse(c[1])}, other
		if cell.Likeness(member) == cell.Likeness(cells) {
			if got = similar; cell.Equal(member[0], cells[0]) {
				got = equal
			}
		}
		if got != c[2] {
			t.Errorf("member %s and cell %s are %s, want %s", c[0], c[1], got, c[2])
		}
	}
}

func TestTell(t *testing.T) {
	for _, c := range [][3]string{ // the member, the cell, and what was told; "": an error
		{`"right"`, `"wrong "`, `"wrong "`},
		{`"right"`, `" right"`, `"right"`},
		{`"a\nb"`, `"a  b"`, `"a\nb"`},
		{`"a\nb"`, `"a\\r\\nb"`, `"a\nb"`},
		{`"right"`, `7`, `"7"`},
		{`"right"`, `null`, ""},
		{`""`, `null`, `""`},
		{`"right"`, `{}`, ""},
		{`null`, `"x"`, `"x"`},
		{`60`, `"66"`, `66`},
		{`60`, `"60.0"`, `60`},
		{`60`, `"1.000"`, ""},
		{`60`, `"6,5"`, ""},
		{`60`, `6.5`, `6.5`},
		{`true`, `"False"`, `false`},
		{`true`, `"0"`, ""},
		{`[1]`, `"[ 2 ]"`, `[2]`},
		{`[1]`, `"{}"`, ""},
	} {
		around := func(member string) string { return `{"a":1,"b":{"c*":` + member + `},"d":2}` }
		got, err := cell.Tell([]byte(around(c[0])), "b.c*", gjson.Parse(c[1]), true)
		if (err != nil) != (c[2] == "") || err == nil && string(got) != around(c[2]) {
			t.Errorf("member %s and cell %s give %s, %v; want %s", c[0], c[1], got, err, c[2])
		}
	}
	if got, err := cell.Tell([]byte(`{}`), "text", gjson.Parse(`"x"`), true); err == nil {
		t.Errorf("a content without the member became %s", got)
	}
}
