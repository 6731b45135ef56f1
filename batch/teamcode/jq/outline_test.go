package jq_test

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"reprise.dev/reprise/batch/teamcode/jq"
)

// pathsOf spells the traced paths. "!" follows one that is read in full, and "?" one with a default.
func pathsOf(program string) string {
	isWhole := map[string]bool{}
	for _, path := range jq.OutlineOf(program).Paths {
		text := cmp.Or(strings.TrimPrefix(path.Root, jq.Input)+path.String(), ".")
		if len(path.Steps) > 0 && path.Steps[len(path.Steps)-1].HasDefault {
			text += "?"
		}
		if !path.IsUntraced() {
			isWhole[text] = isWhole[text] || path.IsWhole
		}
	}
	var texts []string
	for _, text := range slices.Sorted(maps.Keys(isWhole)) {
		texts = append(texts, text+map[bool]string{true: "!"}[isWhole[text]])
	}
	return strings.Join(texts, " ")
}

func TestOf_Paths(t *testing.T) {
	for want, programs := range map[string][]string{
		".a.b!": {
			`.a.b`, `.a | .b`, `.["a"]["b"]`, `."a"."b"`, `.a | {b}`, `.a | {"b"}`, `{a} | .a.b`, `. as $x | $x.a.b`,
			`try .a.b catch 0`, `(.a.b)?`,
			`. as {a: {$b}} | $b`, `.a as {b: $c} | {$c}`, `"x: \(.a.b)? // .c" # .d`, `@uri "\(.a.b)"`, `[.a] | map(.b)`,
			`def f(g): .a | g; f(.b)`, `def f($x): $x.b; f(.a)`, `"b" as $k | .a[$k]`, `first(.a).b`, `.a.b | ascii_downcase`,
			`if true then .a.b else error("no") end`, `def map(f): .a; map(.c).b`, `label $x | .a.b, break $x`,
		},
		".a.b?!":           {`.a.b // 0`, `.a.b?`, `(.a | .b) // 0`, `.a.b as $x | $x // 0`},
		".a!":              {`{a}`, `.a | tojson`, `.a | ..`, `.a | getpath(["b"])`, `.a | walk(.)`},
		".a":               {`.a | length`, `.a | has("b")`, `if .a then 1 else 2 end`, `.a | keys`, `.a as $unused | 1`},
		".a[].b!":          {`.a | map(.b) | add`, `[.a[].b]`, `.a[0].b`, `.a as [{$b}] | $b`, `reduce .a[] as $x (0; . + $x.b)`},
		".a[].b! .a[].c":   {`.a[] | select(.c) | .b`},
		".a[].b! .a[].c!":  {`.a | sort_by(.c) | map(.b)`, `.a | max_by(.c).b`},
		"pay_answer.a.id!": {`pay_answer.a.id`, `pay_answer | .a | {id}`},
		".!":               {`.`, `{body: .}`, `tojson`, `@json`, `..`, ``, `{`},
		"":                 {`1`, `".a.b"`, `{a: 1} # .b`},
	} {
		for _, program := range programs {
			if got := pathsOf(program); got != want {
				t.Errorf("%s: got %q, want %q", program, got, want)
			}
		}
	}
}

func TestOf_EndsForAnyProgram(t *testing.T) {
	for _, doubling := range []string{"f | f", "f, f", "[f, f]", "{a: f, b: f} | .a + .b", "f + f", "f | .a | f"} {
		program := `def f: ., "x";`
		for range 60 {
			program += "def g: " + strings.ReplaceAll(doubling, "f", "(f)") + "; def f: g;"
		}
		if !jq.OutlineOf(program + "f").Reads("a") {
			t.Errorf("%s does not read its input", doubling)
		}
	}
}

func TestWithoutChosenNulls(t *testing.T) {
	const program = `[.a // ((null)), if .b == null then null else "else null" end, try .c catch null, null]`
	const want = `[.a // ((false)), if .b == null then false else "else null" end, try .c catch false, null]`
	if got := jq.WithoutChosenNulls(program); got != want {
		t.Errorf("got %s", got)
	}
}

// In these forms, each % becomes another expression.
var (
	simpleForms = strings.Split(`.;.a;.b;.c;.a.b;.b.a;.c[];.c[0];.c[-1].a;.c[1:];.[];.[]?;.a?;.["b"];$x;$x.a;$y;$y.b;1;0;"a";"b";`+
		`null;true;{a};{"b"};{$x};[];{};length;keys;type;not;values;objects;arrays;strings;numbers;first;last;reverse;add;`+
		`any;all;to_entries;tojson;tostring;empty;error;@json;..;sort;paths;f;has("a")`, ";")
	compoundForms = strings.Split(`% | %¦% | %¦% | %¦%, %¦[%]¦{a: %, b: %}¦{(%): %, a: %}¦{a: %, (%): %}¦{$x: %}¦{"\(%)"}¦% + %¦`+
		`% - %¦% * %¦-%¦% == %¦% and %¦% // %¦%?¦%.a¦%.b¦%[]¦%[0]¦%[%]¦%[%]?¦.a[%]?¦.c[%:]?¦%[%:%]¦."\(%)"¦"x\(%)"¦`+
		`@base64 "\(%)"¦if % then % end¦if % then % elif % then % else % end¦try %¦try % catch %¦try % catch .¦`+
		`% as $x | %¦% as $y | %¦% as {a: $x, $b} | [%, $b]¦% as [$x, $y] | %¦% as {(%): $x} | %¦% as {$x: {$y}} | %¦`+
		`% as [$x] ?// {a: $y} ?// $x | %¦reduce % as $x (%; %)¦foreach % as $y (%; %; %)¦foreach % as {a: $x} (%; %)¦`+
		`label $out | %, break $out¦def f: %; %¦def g(f): %; g(%)¦def g($x): [%, x]; g(%)¦`+
		`def g($n; f): if $n > 0 then % | g($n - 1; %) | % else % end; g(3; %)¦% = %¦.a = %¦.a.b |= %¦% |= %¦.b += %¦`+
		`.a //= %¦.c[0] -= %¦del(%)¦map(%)¦map_values(%)¦select(%)¦has(%)¦in(%)¦first(%)¦last(%)¦limit(%; %)¦isempty(%)¦`+
		`any(%)¦all(%; %)¦IN(%; %)¦IN(%)¦add(%)¦range(%)¦pow(%; %)¦sort_by(%)¦group_by(%)¦unique_by(%)¦min_by(%)¦max_by(%)¦`+
		`with_entries(%)¦error(%)¦path(%)¦pick(%)¦getpath([%])¦walk(%)¦contains(%)¦INDEX(%)¦nth(%; %)¦ltrimstr(%)`, "¦")
)

func drawExpression(t *rapid.T, depth int) string {
	// Draws favour the first items of a list, and the remainder of a large number does not.
	pick := func(forms []string) string {
		return forms[rapid.Uint32().Draw(t, "form")*2654435761>>8%uint32(len(forms))]
	}
	if depth == 0 || rapid.IntRange(0, 4).Draw(t, "nesting") == 4 {
		return pick(simpleForms)
	}
	parts := strings.Split(pick(compoundForms), "%")
	for i := range parts[1:] {
		parts[i] += "(" + drawExpression(t, depth-1) + ")"
	}
	return strings.Join(parts, "")
}

// eachChange gives copies of a value that differ from it at one place.
func eachChange(value any, place []string, visit func(place []string, changed any)) {
	for _, other := range []any{nil, false, 2, "b", []any{}, map[string]any{"a": 5}} {
		visit(place, other)
	}
	switch value := value.(type) {
	case map[string]any:
		for name := range value {
			eachChange(value[name], append(slices.Clip(place), name), func(place []string, changed any) {
				object := maps.Clone(value)
				object[name] = changed
				visit(place, object)
			})
		}
	case []any:
		for i := range value {
			eachChange(value[i], append(slices.Clip(place), "[]"), func(place []string, changed any) {
				visit(place, slices.Replace(slices.Clone(value), i, i+1, changed))
			})
		}
	}
}

// TestP26_Of_UnreadMembersNeverMatter holds the walk against gojq. RAPID_CHECKS makes it longer.
func TestP26_Of_UnreadMembersNeverMatter(t *testing.T) {
	input, _ := jq.Decode([]byte(`{"a": {"a": "b", "b": {"a": 1, "b": "a"}, "c": [1, 0]}, "b": {"a": {"b": 3}, "b": 1},
		"c": [{"a": 2, "b": {"a": "a"}}, {"a": 1, "b": null}], "d": 7}`))
	rapid.Check(t, func(t *rapid.T) {
		for range 3 {
			text := ".a as $x | .b as $y | def f: .b; " + drawExpression(t, rapid.IntRange(1, 3).Draw(t, "depth"))
			if strings.Contains(text, "def f: (") {
				// A function that calls itself without an end would take all the steps that a program may have.
				text = strings.ReplaceAll(text, "def f: (", "def f: def f: .c; (")
			}
			program, err := jq.Compile("", text)
			if err != nil {
				t.Fatalf("%s: %v", text, err)
			}
			resultOf := func(input any) string {
				results, err := program.Once(context.Background(), input)
				return fmt.Sprint(results, err != nil)
			}
			want := resultOf(input)
			eachChange(input, nil, func(place []string, changed any) {
				if !jq.OutlineOf(text).Reads(place...) && resultOf(changed) != want {
					t.Fatalf("%s depends on %v, but reads only %s: %s for %v, want %s",
						text, place, pathsOf(text), resultOf(changed), changed, want)
				}
			})
		}
	})
}
