package jq

import (
	"slices"
	"strings"
	"testing"
	"time"
)

func TestFromdate_ReadsTheTimeOfAnEvent(t *testing.T) {
	for _, program := range []string{"fromdate", "fromdateiso8601"} {
		got := run(t, program+" + 86400 | todate", `"2026-10-14T12:30:05Z"`, `"2026-10-14T12:30:05.12Z"`,
			`"2026-10-14T12:30:05.999999999Z"`, `"2026-10-14T09:30:05.123456-03:00"`)
		if !slices.Equal(got, slices.Repeat([]string{`"2026-10-15T12:30:05Z"`}, 4)) {
			t.Errorf("%s: %q", program, got)
		}
	}
}

func TestP13_Strptime_SameOnEveryHost(t *testing.T) {
	defer func(zone *time.Location) { time.Local = zone }(time.Local)
	for _, host := range []*time.Location{time.UTC, time.FixedZone("EST", -5*3600), time.FixedZone("-03", -3*3600)} {
		time.Local = host
		for _, c := range []struct{ format, zone, want string }{
			{"%Z", "UTC", "1768392000"},
			{"%Z", "GMT", "1768392000"},
			{"%z", "-0500", "1768410000"},
			{"%z %Z", "-0500 EST", "1768410000"},
			{"%Z %z", "EST -0500", "1768410000"},
			{"%Z", "EST", "reads only UTC and GMT, not EST"},
			{"%Z", "-03", "reads only UTC and GMT, not -03"},
		} {
			got := run(t, `strptime("%F %R `+c.format+`") | mktime`, `"2026-01-14 12:00 `+c.zone+`"`)
			if !strings.Contains(got[0], c.want) {
				t.Errorf("%s on a host in %s: %s, want %s", c.zone, host, got, c.want)
			}
		}
	}
}

// The differences from jq that the manual lists.
func TestDifferencesFromJq(t *testing.T) {
	for program, want := range map[string]string{
		`"João" | test("^\\w+$"), test("^\\p{L}+$")`: "false true",
		`{b: 1, a: 2} | [.[]]`:                       "[2,1]",
		`"ab" | try test("a(?=b)") catch "fails"`:    `"fails"`,
		`9007199254740992 + 1`:                       "9007199254740993",
		`def fromdate: "own"; fromdate`:              `"own"`,
	} {
		if got := run(t, program, "null"); got[0] != want {
			t.Errorf("%s: %s, want %s", program, got, want)
		}
	}
}
