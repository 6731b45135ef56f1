package archive_test

import (
	"strings"
	"testing"

	"reprise.dev/reprise/batch/events/archive"
)

func TestRenaming_OwnIDs(t *testing.T) {
	t.Parallel()
	renaming := archive.Renaming{Base: "a-", Spares: []archive.Spare{{Prefix: "b-"}}, OfOffsets: []string{"g2-", "g3-"}}
	for archived, want := range map[string]string{
		"a-7":            "",
		"b-7":            "a-7",
		"a-g3-topic-0-7": "a-topic-0-7",
		"g2-topic-0-7":   "",
	} {
		if got := strings.Join(renaming.OwnIDs(archived), " "); got != want {
			t.Errorf("%s: %q, want %q", archived, got, want)
		}
	}
}
