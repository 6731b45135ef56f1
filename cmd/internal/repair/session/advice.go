package session

import (
	"reprise.dev/reprise/tui/text"
)

// WithMatchAdvice adds the quick way to what a repair says of several uncertain effects.
func WithMatchAdvice(uncertain int64, what text.Text) text.Text {
	if uncertain > 1 {
		what[0] += ` With the provider's list, "reprise review match FILE" settles them at once.`
		what[1] += ` Com a lista do provedor, "reprise review match ARQUIVO" resolve todos de uma vez.`
	}
	return what
}
