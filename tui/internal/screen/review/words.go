package review

import (
	"strings"

	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/internal/screen"
)

// policy describes what follows a failure of this effect.
func (m *Model) policy(p ledger.OnFailure) string {
	switch p {
	case ledger.Release:
		return m.env.S(text.RuleRelease)
	case ledger.Keep:
		return m.env.S(text.RuleKeep)
	case ledger.LookUp:
		return m.env.S(text.RuleLookUp)
	}
	return text.Clean(string(p))
}

// reason returns a reason's name and explanation.
func (m *Model) reason(code string) string {
	name, means := m.env.Reason(code)
	if means == "" {
		return name
	}
	return name + ": " + means
}

// shortReason names a reason. A status may be that of a refusal or of a doubt, so a refusal says so.
func shortReason(e *screen.Env, code string, isRefused bool) string {
	name, _ := e.Reason(code)
	if isRefused {
		status := strings.TrimPrefix(strings.TrimPrefix(name, "answer "), "resposta ")
		return e.S(bilingual.Text{"refused: %s", "recusado: %s"}, status)
	}
	return name
}

// describeCause words the answer of a group. The stored error of an effect that has used up its attempts begins with
// the reason of the last one.
func describeCause(e *screen.Env, answer string) string {
	code, rest, hasRest := strings.Cut(answer, ": ")
	name, means := e.Reason(code)
	switch {
	case means == "":
		return text.CleanLine(answer)
	case hasRest:
		return name + ": " + text.CleanLine(rest)
	}
	return name
}

// longReason is [Model.reason] for an effect that may be refused.
func (m *Model) longReason(code string, isRefused bool) string {
	if isRefused {
		return shortReason(m.env, code, true) + "; " +
			m.env.S(bilingual.Text{"it has not happened", "ele não aconteceu"})
	}
	return m.reason(code)
}
