package review

import (
	"strings"

	"reprise.dev/reprise/schema/lazy"

	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/internal/screen"
)

// This file words what the provider has answered to an effect in the queue.

var (
	// failedStatus finds the status in the gist of a stored error. The ledger has taken all other numbers out of it.
	failedStatus = lazy.Regexp(`(?:^|[^[:alnum:]_])([45][0-9]{2})(?:$|[^[:alnum:]_])`)
	// onlyStatus matches a gist that says nothing but the status.
	onlyStatus = lazy.Regexp(`(?i)^(?:error|status|code|https?|[45][0-9]{2}|[^[:alnum:]])*$`)
)

// knownReason returns the reason of an effect. A team's own consumer often stores none, but an error with the status.
func knownReason(reason, gist string) string {
	if status := failedStatus().FindStringSubmatch(gist); reason == ledger.ReasonUnknown && status != nil {
		return "resposta-" + status[1]
	}
	return reason
}

// answerOf says in one line why an effect is in the queue. The reason comes first, because a narrow list cuts the end.
func answerOf(e *screen.Env, effect ledger.UncertainEffect) string {
	reason := knownReason(effect.Reason, effect.Answer)
	name := shortReason(e, reason, effect.IsRefused)
	detail := describeCause(e, effect.Answer)
	repeatsStatus := strings.HasPrefix(reason, "resposta-") && onlyStatus().MatchString(detail)
	switch {
	case detail == "", repeatsStatus, strings.HasSuffix(name, detail):
		return name
	case reason == ledger.ReasonUnknown && !effect.IsRefused:
		return detail
	case reason == ledger.ReasonUnknown:
		return e.S(bilingual.Text{"refused: %s", "recusado: %s"}, detail)
	}
	return name + ": " + detail
}

// withKnownReasons parts the count of the unknown errors by their statuses, if all of these effects are in memory. For
// a longer queue only the groups do that, because it costs a reading for each effect.
func (m *Model) withKnownReasons(count ledger.UncertainCount) []ledger.UncertainCount {
	if count.Reason != ledger.ReasonUnknown || count.Answer != "" {
		count.Reason = knownReason(count.Reason, count.Answer)
		return []ledger.UncertainCount{count}
	}
	var each []ledger.UncertainCount
	for _, it := range m.list.Rows() {
		if it.Reason == count.Reason && it.Kind == count.Kind && it.IsRefused == count.IsRefused {
			one := count
			one.Reason = knownReason(it.Reason, it.Answer)
			one.Effects = 1
			each = append(each, one)
		}
	}
	if int64(len(each)) != count.Effects {
		return []ledger.UncertainCount{count}
	}
	return each
}
