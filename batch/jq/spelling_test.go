package jq

import "testing"

// A program may put a number into an effect's key or an event's id, so its spelling must stay the same in every
// release. From version 0.12.22 on, gojq spells a decimal that is added to null as its input did: 19.90, not 19.9.
// Version 0.12.21 compares large numbers in another way, and compiles fewer programs.
func TestProgram_SpellsNumbersAsEveryReleaseHas(t *testing.T) {
	t.Parallel()
	const order = `{"prices": [19.90], "price": 19.90, "large": 9007199254740993, "at": 1700000000.25}`
	for program, want := range map[string]string{
		`"\(.price)"`:                    `"19.90"`,
		`"\(.prices | add)"`:             `"19.9"`,
		`"\(.absent + .price)"`:          `"19.9"`,
		`"\(.price + .absent)"`:          `"19.9"`,
		`"\(.price * 1)"`:                `"19.9"`,
		`"\(.large + 0)"`:                `"9007199254740993"`,
		`.large == (.large | floor)`:     `true`,
		`def twice($n): n * 2; twice(4)`: `8`,
		`.at | strftime("%FT%T.%f%z")`:   `"2023-11-14T22:13:20.250000+0000"`,
	} {
		if got := run(t, program, order)[0]; got != want {
			t.Errorf("%s gives %s, and releases gave %s", program, got, want)
		}
	}
}
