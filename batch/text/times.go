package text

import (
	"cmp"
	"os"
	"time"

	"reprise.dev/reprise/schema/lazy"

	"reprise.dev/reprise/batch/base/schedule"
	"reprise.dev/reprise/batch/message"
)

// monthFirst matches the locales of countries where many write 10/14/2026.
var monthFirst = lazy.Regexp(`^[a-z]+[_-](US|AS|GU|MP|PR|UM|VI|CA|FM|MH|PA|PH)\b`)

// Times returns the reader of the times that this person types. In Portuguese the program prints the day first, so it
// reads it first under any locale.
func (p *Printer) Times(zone *time.Location) schedule.Reader {
	locale := cmp.Or(os.Getenv("LC_ALL"), os.Getenv("LC_TIME"), os.Getenv("LANG"))
	return schedule.Reader{Zone: zone, MonthFirst: p.Language != message.Portuguese && monthFirst().MatchString(locale)}
}
