package cmd

import (
	"testing"

	"reprise.dev/reprise/ledger"
)

// TestUnreachableEvents_AreNamed: an id that no header carries, and a position that no range includes.
func TestUnreachableEvents_AreNamed(t *testing.T) {
	t.Parallel()
	s := newStorySite(t, ledger.Keep, "")
	s.archive(2)
	s.exec(`update evento_arquivado set id = ' ' || id where posicao = 1`)
	s.exec(`update evento_arquivado set posicao = 9223372036854775807 where posicao = 2`)
	s.answers("doctor", exitError, `"ev-2" has position 9223372036854775807`)
	s.answers("replay queue --id a --positions 1:1 --apply", exitDone, "")
	s.answers("replay run a", exitPartial, "")
	s.answers("replay show a", exitDone, "key_digest = true")
	s.configure("\nurl = ", "\nkey_digest = true\nurl = ")
	s.answers("replay queue --id b --positions 1:1 --apply", exitDone, "")
	s.answers("replay run b", exitDone, "1 applied")
}
