package jq

import (
	"flag"
	"slices"
	"strings"
	"testing"

	"github.com/itchyny/gojq"
)

var everyLimit = flag.Bool("every-limit", false, "also run the programs that take seconds to reach a limit")

// TestLimits_FailOneInput: also inside of "try", and the inputs around it are processed.
func TestLimits_FailOneInput(t *testing.T) {
	const shared = `("x" * 1e6) as $x | [range(1e3) | $x]`
	programs := map[string][]string{
		"64 MiB of memory": {
			`"x" | until(false; . + .)`, `"x" * 2e9`, `2e9 * "x"`, `["x"] | .[0] *= 2e9`, `null | .[5e8] = 1`,
			`null | .a[5e8] += 1`, `null | setpath([5e8]; 1)`, `"x" * 5e6 | explode`, `"x" * 5e6 | split("")`,
			`[range(1e3)] | join("x" * 1e6)`, shared, shared + `| add | 0`, shared + `| "\(.)" | 0`, shared + `| @csv | 0`,
			shared + `| @json "a\(.)" | 0`, shared + `| {"\(.)": 0} | 0`, shared + `| format("text") | 0`,
			shared + `| @base64[:1]`,
		},
		"10000 levels": {`reduce range(10001) as $i (0; [.])`},
	}
	if *everyLimit {
		programs["1000000 digits"] = []string{`2 | until(false; . * .)`}
		programs["64 MiB of memory"] = append(programs["64 MiB of memory"],
			`[0] | until(false; . + .)`, `"x" | until(false; "\(.)\(.)\(.)\(.)")`, `until(false; [., .] | tojson)`,
			`[repeat("x" * 1e6)]`, `[repeat({a: .})]`, `def f: [f, 1]; f`, `reduce range(60) as $i (0; [., .]) | flatten`,
			`reduce range(60) as $i (0; {a: ., b: .})`, `"x" * 3e7 | until(false; . + .)`)
	}
	for limit, list := range programs {
		for _, program := range list {
			t.Run(program, func(t *testing.T) {
				got := run(t, `if . == 2 then try (`+program+`) catch "caught" end`, "1", "2", "3")
				if len(got) != 3 || got[0] != "1" || got[2] != "3" || !strings.HasSuffix(got[1], "the limit of "+limit) {
					t.Errorf("%.80q", got)
				}
			})
		}
	}
}

// TestMemory_CountsWhatIsHeld: not garbage, copies of one value, the input, or what an earlier input left behind.
func TestMemory_CountsWhatIsHeld(t *testing.T) {
	p, err := Compile("test.jq", `
		def churn: ("x" * 1e6) as $x | [range(1e3) | $x] as $copies | reduce range(100) as $i (0; $x + "y" | 7);
		if . == null then churn else . as $left | churn end`)
	if err != nil {
		t.Fatal(err)
	}
	inputs, done := []any{strings.Repeat("x", maxMemory+1), nil, nil}, 0
	err = p.Run(t.Context(), func() (any, bool) { return inputs[done], done < 2 }, func(o Output) {
		if done++; o.Err != nil || !slices.Equal(o.Values, []any{7}) {
			t.Errorf("input %d: %v", done, o)
		}
	})
	if err != nil || done != 2 {
		t.Errorf("%d outputs, %v", done, err)
	}
}

// TestGuards_ChangeNoResult compares with plain gojq.
func TestGuards_ChangeNoResult(t *testing.T) {
	const input = `{"a":[1,2.50,[3]],"s":"a,b","n":9007199254740993}`
	for _, program := range []string{
		`(1, 2) * (3, 5) * .n`, `def f: 2; f * -.a[1]`, `. * {b: 1}`, `.s * (2, 0, -1)`, `.a * 2`, `.a[0, 1] *= (2, 3)`,
		`.a[5] = (1, 2)`, `.a[-1][0] |= empty`, `.["s"] += "c"`, `.a[.a[0]] //= 1`, `.a[1:] = []`, `path(.n * 1)`,
		`setpath(["x"], ["y", 1]; 1, 2)`, `.s | split(",", "") | join("-", "+")`, `.a | flatten, flatten(0), add`,
		`add(.a[0, 1])`, `@uri "\(.s)\(.a)"`, `def tostring: "own"; "\(1)"`, `.s | explode, @base64, gsub(","; "")`,
		`with_entries(.value |= tojson)`, `[nan] | tostring`, `(1, 2) + (10, 20)`, `.a[0, 1] += (2, 3)`, `.a + 1`,
		`(1, 2, nan, "a") < (2, 1.5, nan, null)`, `nan == nan, .a[1] == 2.5, .a != [1], .a[1] >= "a"`,
		`.s += 1`, `def f: 2; f + 1`, `.s | @base64[1:], @base64 "a\(.)b\("\(1)")"`, `{@uri "k\(.s)": 1}`, `.s | format("sh")`,
	} {
		program = "[try (" + program + ") catch .]"
		query, err := gojq.Parse(program)
		if err != nil {
			t.Fatal(err)
		}
		v, _ := Decode([]byte(input))
		v, _ = query.Run(v).Next()
		if want, _ := gojq.Marshal(v); run(t, program, input)[0] != string(want) {
			t.Errorf("%s gives %s, want %s", program, run(t, program, input), want)
		}
	}
}

// BenchmarkRun shows what the limits cost an ordinary handler.
func BenchmarkRun(b *testing.B) {
	p, err := Compile("test.jq", `(.cents * .rate / 100 | round_half_up) as $c |
		{state: {total: $c}, effects: [{kind: "mail", content: {text: "order \(.key)", cents: $c}}]}`)
	if err != nil {
		b.Fatal(err)
	}
	next := func() (any, bool) {
		v, _ := Decode([]byte(`{"key":"P-77","cents":15990,"rate":5.5}`))
		return v, b.Loop()
	}
	if err := p.Run(b.Context(), next, func(o Output) { _, _ = Encode(o.Values[0]) }); err != nil {
		b.Fatal(err)
	}
}
