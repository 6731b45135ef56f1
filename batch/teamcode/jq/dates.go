package jq

import (
	"time"

	"reprise.dev/reprise/schema/lazy"

	"github.com/itchyny/timefmt-go"

	"reprise.dev/reprise/schema/bilingual"
)

// dates replaces two functions of gojq. Its fromdate fails on the fraction of a second that an event's time has, and
// its strptime looks the name of a zone up in the host's own zone.
const dates = `
def _fromdate: fromdateiso8601;
def fromdateiso8601: if type == "string" then sub("\\.[0-9]+"; "") end | _fromdate;
def fromdate: fromdateiso8601;
def _strptime($format): strptime($format);
def strptime($format): _known_zone($format) | _strptime($format);
.`

var hasOffset = lazy.Regexp(`%:*z`)

// knownZone passes its input on, unless that is a time with only the abbreviation of a zone, such as EST. Several zones
// share one abbreviation, and gojq takes those that the host does not know for UTC.
func knownZone(v any, args []any) any {
	text, _ := v.(string)
	format, _ := args[0].(string)
	t, err := timefmt.ParseInLocation(text, format, time.UTC)
	name, _ := t.Zone()
	if err != nil || name == "" || name == "UTC" || name == "GMT" || hasOffset().MatchString(format) {
		return v // strptime reports what it cannot read
	}
	return bilingual.Errorf(
		"strptime: %%Z reads only UTC and GMT, not %s: put an offset such as -0500 in its place, and read that with %%z",
		"strptime: %%Z só lê UTC e GMT, não %s: ponha no lugar um deslocamento como -0500, e leia-o com %%z", name)
}
