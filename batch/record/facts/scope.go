package facts

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"time"

	"reprise.dev/reprise/batch/base/schedule"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/schema/bilingual"
)

// OfScope describes each condition of a scope. Its window is in the zone in which it was asked for, and whole days
// are named as days. Keys and types are the team's text, which the caller must make safe.
func OfScope(scope record.Scope, voice message.Voice) (conditions []string) {
	say := func(english, portuguese string, args ...any) {
		conditions = append(conditions, fmt.Sprintf(voice.Words(bilingual.Text{english, portuguese}), args...))
	}
	if scope.From != nil && scope.To != nil {
		conditions = append(conditions, describeWindow(scope, voice))
	}
	// The positions of a repair file's rows are Reprise's own, and mean nothing to a person.
	if scope.FirstPos != nil && scope.LastPos != nil && scope.Abilities().ReadsLog {
		say("positions %d to %d", "posições %d a %d", *scope.FirstPos, *scope.LastPos)
	}
	const mostKeys = 5
	switch keys := scope.Orders; {
	case len(keys) == 1:
		say("order %s", "pedido %s", keys[0])
	case len(keys) > mostKeys && !voice.IsVerbose:
		say("%s orders", "%s pedidos", message.Group(strconv.Itoa(len(keys)), voice.Language))
	case len(keys) > 0:
		say("orders %s", "pedidos %s", strings.Join(keys, ", "))
	}
	if len(scope.Types) > 0 {
		say("types %s", "tipos %s", strings.Join(scope.Types, ", "))
	}
	return conditions
}

func describeWindow(scope record.Scope, voice message.Voice) string {
	zone := cmp.Or(voice.Zone, time.UTC)
	if asked, err := schedule.Zone(scope.Zone); err == nil && scope.Zone != "" {
		zone = asked
	}
	from := *scope.From
	to := *scope.To
	until := voice.Words(bilingual.Text{" to ", " a "})
	firstDay := schedule.DayOf(from, zone)
	lastDay := schedule.DayOf(to.Add(-1), zone)
	_, endOfLastDay := lastDay.Window()
	if firstDay.Start().Equal(from) && endOfLastDay.Equal(to) && from.Before(to) {
		last := message.DateOnly.Format(lastDay.Start(), voice.Language, zone)
		if firstDay == lastDay {
			return voice.Words(bilingual.Text{"day ", "dia "}) + last
		}
		first, _, _ := strings.Cut(message.DateOnly.Format(from, voice.Language, zone), " ")
		return voice.Words(bilingual.Text{"days ", "dias "}) + first + until + last
	}
	precision := message.DateMinute
	if from.Second()+to.Second() > 0 {
		precision = message.DateSecond
	}
	return precision.Format(from, voice.Language, zone) + until + precision.Format(to, voice.Language, zone)
}
