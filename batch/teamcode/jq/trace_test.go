package jq

import (
	"fmt"
	"testing"
)

func traceOf(t *testing.T, program, input string) (result string, trace *Trace) {
	t.Helper()
	p, err := Compile("test.jq", program)
	if err != nil {
		t.Fatal(err)
	}
	decoded, err := Decode([]byte(input))
	if err != nil {
		t.Fatal(err)
	}
	values, trace, err := p.Trace(t.Context(), decoded)
	plainValues, plainErr := p.Once(t.Context(), decoded)
	if fmt.Sprint(values, err) != fmt.Sprint(plainValues, plainErr) {
		t.Errorf("%s gives %v and %v with a trace, and else %v and %v", program, values, err, plainValues, plainErr)
	}
	text, _ := Encode(values)
	return string(text), trace
}

func TestTrace_NearEdge(t *testing.T) {
	t.Parallel()
	for program, want := range map[string]string{
		`19.99 * 100 | floor`:                     "1998.9999999999998 | floor",
		`-19.99 * 100 | trunc`:                    "-1998.9999999999998 | trunc",
		`1.1 * 100 | ceil`:                        "110.00000000000001 | ceil",
		`1.005 * 100 | round`:                     "100.49999999999999 | round",
		`1.005 * 100 | round_half_up`:             "100.49999999999999 | round_half_up",
		`[1, 19.99] | map(try (. * 100 | floor))`: "1998.9999999999998 | floor",
		`1234567.89 * 100 | floor`:                "123456788.99999999 | floor",

		`19.99 * 100 | round`: "", `12.5 * 100 | floor`: "", `1035 * 10 / 100 | round`: "", `1999 / 3 | ceil`: "",
		`1.005 * 100 | floor`: "", `2e15 | round`: "", `infinite | floor`: "", `"a" | floor`: "",
		`1700000000.001 | floor`: "", `def floor: .; 19.99 * 100 | floor`: "", `if . then 19.99 * 100 | floor end`: "",
	} {
		if _, trace := traceOf(t, program, "null"); trace.NearEdge != want {
			t.Errorf("%s: got %q, want %q", program, trace.NearEdge, want)
		}
	}
}

// The doubt advises whole cents first, whole factors, and the division last.
func TestTrace_TheCureGivesExactCents(t *testing.T) {
	t.Parallel()
	p, err := Compile("test.jq", `(. * 100 | round) as $cents | [$cents, ($cents * 35 / 100 | floor, round, ceil)]`)
	if err != nil {
		t.Fatal(err)
	}
	for i := range 20_000 {
		cents := i + (i/10_000)*123_456_789_000
		price, _ := Decode(fmt.Appendf(nil, "%d.%02d", cents/100, cents%100))
		values, trace, err := p.Trace(t.Context(), price)
		got, _ := Encode(values)
		want := fmt.Sprintf("[[%d,%d,%d,%d]]", cents, cents*35/100, (cents*35+50)/100, (cents*35+99)/100)
		if string(got) != want || trace.NearEdge != "" || err != nil {
			t.Fatalf("%v gives %s, %q and %v, want %s", price, got, trace.NearEdge, err, want)
		}
	}
}

func TestTrace_Ran(t *testing.T) {
	t.Parallel()
	for program, want := range map[string]string{
		`if .no then .a elif .yes then .b elif .c then .d else .e end`: `if .no then empty elif .yes then .b elif empty then empty else empty end`,
		`select(.no) | .a`:                          `select(.no) | empty`,
		`.no and .a, .yes or .b, .yes // .c`:        `.no and empty, .yes or empty, .yes // empty`,
		`.yes and .a, .no // .c`:                    `.yes and .a, .no // .c`,
		`.list[] as $x | if $x then .a else .b end`: `.list[] as $x | if $x then .a else .b end`,
		`try .a catch .b`:                           `try .a catch empty`,
		`.a | error | .b`:                           `.a | error | empty`,
		`(.list | .[0]) += 1 | del(.list | .[1])`:   `(.list | .[0]) += 1 | del(.list | .[1])`,
	} {
		if _, trace := traceOf(t, program, `{"yes": true, "no": false, "list": [null, 1]}`); trace.Ran() != want {
			t.Errorf("%s: got %s", program, trace.Ran())
		}
	}
}
