package cmd

import (
	"crypto/sha256"
	"fmt"
	"testing"

	"reprise.dev/reprise/ledger"
)

func TestReview_ListsTheProvidersKey(t *testing.T) {
	t.Parallel()
	s := newStorySite(t, ledger.Keep, "")
	s.configure("\nurl = ", "\nkey_digest = true\nurl = ")
	s.archive(1)
	s.exec(`insert into efeito_aplicado values ('ev-1:' || $1, 'ev-1', $1, 'incerto', 'other')`, notify)
	digest := sha256.Sum256([]byte("ev-1:" + notify))
	s.answers("review list", exitDone, fmt.Sprintf("%x", digest[:12]))
	s.answers("review list --json", exitDone, fmt.Sprintf(`"SentKey": "%x`, digest[:12]))
}
