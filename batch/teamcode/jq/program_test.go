package jq

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
)

// run runs a program on JSON texts, and returns for each the values as JSON, or the error.
func run(t *testing.T, program string, inputs ...string) []string {
	t.Helper()
	p, err := Compile("test.jq", program)
	if err != nil {
		t.Fatal(err)
	}
	var outputs []string
	next := func() (any, bool) {
		if len(inputs) == 0 {
			return nil, false
		}
		v, err := Decode([]byte(inputs[0]))
		if err != nil {
			t.Fatal(err)
		}
		inputs = inputs[1:]
		return v, true
	}
	err = p.Run(context.Background(), next, func(o Output) {
		var texts []string
		for _, v := range o.Values {
			text, err := Encode(v)
			if err != nil {
				text = []byte("cannot be written: " + err.Error())
			}
			texts = append(texts, string(text))
		}
		if o.Err != nil {
			texts = append(texts, "failed: "+o.Err.Error())
		}
		outputs = append(outputs, strings.Join(texts, " "))
	})
	if err != nil {
		t.Fatal(err)
	}
	return outputs
}

// TestProgram_OneOutputPerInput: one input does not affect the result of the next.
func TestProgram_OneOutputPerInput(t *testing.T) {
	const program = `
		if . == 1 then empty
		elif . == 2 then ., .
		elif . == 3 then error("three")
		elif . == 4 then "never", (null | .[0:1] | keys)
		elif . == 5 then halt
		elif . == 6 then def f: f; f
		elif . == 7 then label $out | (1, break $out, 2)
		elif . == 8 then error({a: 1})
		else -. end`
	got := run(t, program, "0", "1", "2", "3", "4", "5", "6", "7", "8", "9")
	want := []string{
		"0", "", "2 2", "failed: three", `"never" failed: keys cannot be applied to: null`, "failed: error: null",
		"failed: stopped after 10000000 steps", "1", `failed: error: {"a":1}`, "-9",
	}
	if fmt.Sprintf("%q", got) != fmt.Sprintf("%q", want) {
		t.Errorf("got\n%q\nwant\n%q", got, want)
	}
}

func TestNumbers_Exact(t *testing.T) {
	for input, want := range map[string]string{
		"9007199254740993": "9007199254740993", "123456789012345678901234567890": "123456789012345678901234567890",
		"1.10": "1.10", "-0": "-0", "0.1234567890123456789": "0.1234567890123456789", "-17": "-17", "1e400": "1e400",
	} {
		if got := run(t, ".[0]", "["+input+"]")[0]; got != want {
			t.Errorf("%s came out as %s", input, got)
		}
	}
	if got := run(t, ". + 1", "9007199254740993")[0]; got != "9007199254740994" {
		t.Errorf("2^53 + 2 is %s", got)
	}
	for _, program := range []string{"infinite", "-infinite", "nan", "[{a: nan}]", "1e308 * 10"} {
		if got := run(t, program, "0")[0]; !strings.HasPrefix(got, "cannot be written") {
			t.Errorf("%s was written as %s", program, got)
		}
	}
}

// TestRoundHalfUp compares with what JavaScript's Math.round gives.
func TestRoundHalfUp(t *testing.T) {
	for input, want := range map[string]string{
		"2.5": "3", "-2.5": "-2", "-2.6": "-3", "0.49999999999999994": "0", "1e2": "100", "10.0": "10", "-0.2": "0",
		"1152921504606846976.5": "1152921504606847000", "9007199254740993": "9007199254740993", "7": "7",
	} {
		if got := run(t, "round_half_up", input)[0]; got != want {
			t.Errorf("%s is rounded to %s, want %s", input, got, want)
		}
	}
	if got := run(t, "round_half_up", `"1"`)[0]; got != `failed: round_half_up: not a number: "1"` {
		t.Error(got)
	}
}

// TestFaults_NameThePlace: an error is found in its line, even if the same word occurs elsewhere in text or comments.
func TestFaults_NameThePlace(t *testing.T) {
	for _, tc := range []struct{ program, want string }{
		{".a |\n  .b |}", `test.jq:2:7: unexpected token "}"`},
		{".a |\n", `test.jq:2:1: unexpected EOF`},
		{"", `test.jq:1:1: missing query (try ".")`},
		{"# foo\n\"foo\" | {foo: .foo} |\n  foo", "test.jq:3:3: function not defined: foo/0"},
		{"def foo(f): f;\n\"çã\" + foo", "test.jq:2:8: function not defined: foo/0"},
		{"$xy as $x | 1", "test.jq:1:1: variable not defined: $xy"},
		{".xy as $xy |\n$x", "test.jq:2:1: variable not defined: $x"},
		{"1 | break $out", "test.jq:1:11: label not defined: $out"},
		{"@nothing", "test.jq:1:1: format not defined: @nothing"},
		{`@nothing "\(.)"`, "test.jq:1:1: format not defined: @nothing"},
		{".now | now", "test.jq:1:8: now is not allowed: the clock is not the event's; use a time of the input"},
		{
			"def f: [.[] | {a: (1 | localtime)}]; f",
			"test.jq:1:24: localtime is not allowed: the zone of the host is not the event's; use gmtime",
		},
		{"$ENV.HOME", "test.jq:1:1: $ENV is not allowed: a program has no environment"},
		{"env", "test.jq:1:1: env is not allowed: a program has no environment"},
		{"_inputs", "test.jq:1:1: _inputs is not allowed: not defined"},
		{"[inputs]", "test.jq:1:1: input(s)/0 is not allowed"},
		{`import "a" as a; a::f`, "test.jq:1:1: modules are not allowed: a program is one text"},
		{"debug", "test.jq:1:1: function not defined: debug/0"},
	} {
		_, err := Compile("test.jq", tc.program)
		if err == nil || err.Error() != tc.want {
			t.Errorf("%q:\n got %v\nwant %s", tc.program, err, tc.want)
		}
		var fault *SyntaxError
		if !errors.As(err, &fault) {
			t.Errorf("%q: %T", tc.program, err)
		}
	}
	if _, err := Compile("test.jq", "def now: .time; now"); err != nil {
		t.Errorf("a function of the program's own is refused: %v", err)
	}
}

// TestMembersAreVariables: and only those that are asked for.
func TestMembersAreVariables(t *testing.T) {
	p, err := Compile("test.jq", "$a + .b + $b", "a", "b")
	if err != nil {
		t.Fatal(err)
	}
	inputs := []any{map[string]any{"a": 1, "b": 2}, map[string]any{"a": 10, "b": 20}}
	var sums []any
	next := func() (any, bool) {
		if len(sums) == len(inputs) {
			return nil, false
		}
		return inputs[len(sums)], true
	}
	if err := p.Run(t.Context(), next, func(o Output) { sums = append(sums, o.Values[0]) }); err != nil {
		t.Fatal(err)
	}
	if sums[0] != 5 || sums[1] != 50 {
		t.Errorf("%v", sums)
	}
	if _, err := Compile("test.jq", ".a +\n $b", "a"); err == nil ||
		err.Error() != "test.jq:2:2: variable not defined: $b" {
		t.Error(err)
	}
}

func TestRun_EndsWithContext(t *testing.T) {
	p, err := Compile("test.jq", "def f: f; f")
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	given := 0
	err = p.Run(ctx, func() (any, bool) { given++; cancel(); return 1, true }, func(Output) { t.Error("settled") })
	if !errors.Is(err, context.Canceled) || given != 1 {
		t.Errorf("%v after %d inputs", err, given)
	}
}
