package review

import (
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/tui/text"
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
