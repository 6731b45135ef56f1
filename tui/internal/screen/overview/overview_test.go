package overview_test

import (
	"testing"
	"time"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/tui/internal/screen/overview"
)

// TestWords_EveryKind: every kind of task for a person has a text in both languages.
func TestWords_EveryKind(t *testing.T) {
	for _, language := range []message.Language{message.English, message.Portuguese} {
		p := text.NewPrinter(language, time.UTC)
		for _, kind := range status.Kinds {
			if said := overview.Words(p, status.Status{Needs: []status.Finding{{Kind: kind}}}); said[0] == "" {
				t.Errorf("%s has no words", kind)
			}
		}
	}
}
