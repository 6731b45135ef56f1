package jq

import (
	"sync"
	"testing"
)

// A program may put a number into an effect's key or an event's id, so its spelling must stay the same in every
// release. By itself, gojq spells a decimal that is added to null as its input did, and has no filter n for $n.
func TestProgram_SpellsNumbersAsEveryReleaseHas(t *testing.T) {
	t.Parallel()
	const order = `{"prices": [19.90], "price": 19.90, "large": 9007199254740993, "at": 1700000000.25, "e": 1e2}`
	for program, want := range map[string]string{
		`"\(.price)"`:                                          `"19.90"`,
		`"\(.prices | add)"`:                                   `"19.9"`,
		`"\(add(.prices[]))"`:                                  `"19.9"`,
		`"\(.absent + .price)"`:                                `"19.9"`,
		`"\(.price + .absent)"`:                                `"19.9"`,
		`"\(.absent + .e)"`:                                    `"100"`,
		`.absent += .price | "\(.absent)"`:                     `"19.9"`,
		`.price += .absent | "\(.price)"`:                      `"19.9"`,
		`"\(reduce .prices[] as $each (null; . + $each))"`:     `"19.9"`,
		`"\(.absent + .prices)"`:                               `"[19.90]"`,
		`"\(.price * 1)"`:                                      `"19.9"`,
		`"\(.large + 0)"`:                                      `"9007199254740993"`,
		`"\(.absent + .large)"`:                                `"9007199254740993"`,
		`.large == (.large | floor)`:                           `true`,
		`.large > 9007199254740992.0`:                          `false`,
		`.large > 9007199254740992`:                            `true`,
		`def twice($n): n * 2; twice(4)`:                       `8`,
		`def pair($a; $b): [$a, $b]; [pair(1, 2; 3, 4)]`:       `[[1,3],[1,4],[2,3],[2,4]]`,
		`def age($now; $env): $now - $env; age(.e; 1)`:         `99`,
		`def at($name): .[$name]; [path(at("price"))] | @json`: `"[[\"price\"]]"`,
		`.at | strftime("%FT%T.%f%z")`:                         `"2023-11-14T22:13:20.250000+0000"`,
	} {
		if got := run(t, program, order)[0]; got != want {
			t.Errorf("%s gives %s, and releases gave %s", program, got, want)
		}
	}
}

// Releases up to 0.8.0 gave something else for each of these programs.
func TestProgram_CorrectedResults(t *testing.T) {
	t.Parallel()
	const order = `{"tier": "gold", "rates": {"gold": 10}, "items": [{"price": 3}, {"price": 5}], "n": 1}`
	for program, want := range map[string]string{
		`{gold: 10, silver: 4} as $percent | $percent[.tier]? // 1`: `10`,
		`.rates[.tier]? // 0`:          `10`,
		`.rates."\(.tier)"?`:           `10`,
		`.items[.n]?.price`:            `5`,
		`.items[:.n]?`:                 `[{"price":3}]`,
		`def key: .tier; .rates[key]?`: `10`,
		`[[[1, 2], [3, 4]][][0, 1]?]`:  `[1,3,2,4]`,
		`[range(1000) | "\(. + 1000)"[1:] + "000" | select(. != ("1 2 " + . | strptime("%M %S %f") | strftime("%f")))]`: `[]`,
		`"a" | capture("(?<x>a)|(?<x>b)")`:       `{"x":"a"}`,
		`[1, 2, 3, 4, 5] | (.[0], .[:2][3]) = 0`: `[0,2,null,0,3,4,5]`,
		`[.[0, "tier"]?]`:                        `["gold"]`,
		`def tostring: "own"; "\(1)"`:            `"1"`,
	} {
		if got := run(t, program, order)[0]; got != want {
			t.Errorf("%s gives %s, want %s", program, got, want)
		}
		if !IsCorrected(program) {
			t.Errorf("%s keeps its meaning", program)
		}
	}
	if got := run(t, `1 as $x | {a: ((.n // $x) | 2)}`, order)[0]; got != `{"a":2}` {
		t.Errorf("a constant after an alternative gives %s", got)
	}
}

func TestIsCorrected_LeavesOtherProgramsAlone(t *testing.T) {
	t.Parallel()
	for _, program := range []string{
		``, `not jq (`, `.rates[.tier]`, `.rates[.tier].cents?`, `.a.b?`, `.a[]?`, `.a[0]?`, `.a[-1]?`, `.a["b"]?`, `.a."b"?`,
		`.a[1:]?`, `.[$key]?`, `(.rates[.tier])?`, `try .rates[.tier]`, `.rates[$tier]?`, `.rates[$row.tier]?`,
		`.items[$i + 1]?`, `.rates["x\($tier | ascii_downcase)"]?`, `strftime("%F %T")`, `"/a%f0"`, `# .a[.b]?` + "\n.",
		`capture("(?<x>a)|(?<y>b)")`, `.a[1:] = []`, `(.a, .b) = 0`, `"\(.a + .b)"`,
		`def f($n): n; del(.. | nulls)`,
	} {
		if IsCorrected(program) {
			t.Errorf("%s counts as changed", program)
		}
	}
}

// Workers share a program, and so its constants. Go ends the process if two of them write to one map.
func TestProgram_DeletesBesideAConstantConcurrently(t *testing.T) {
	t.Parallel()
	program, err := Compile("test.jq", `{from: {email: "shop@example.com", name: "Shop"}, to, cc} | del(.. | nulls)`)
	if err != nil {
		t.Fatal(err)
	}
	const want = `{"from":{"email":"shop@example.com","name":"Shop"},"to":"a"}`
	var workers sync.WaitGroup
	for range 4 {
		workers.Go(func() {
			left := 10_000
			next := func() (any, bool) {
				left--
				return map[string]any{"to": "a"}, left >= 0
			}
			err := program.Run(t.Context(), next, func(o Output) {
				if got, _ := Encode(o.Values); string(got) != "["+want+"]" {
					t.Errorf("%s, %v", got, o.Err)
					left = 0
				}
			})
			if err != nil {
				t.Error(err)
			}
		})
	}
	workers.Wait()
}
