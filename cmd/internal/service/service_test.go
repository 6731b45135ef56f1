package service

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/cmd/internal/app/apptest"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/pgtest"
)

func TestFindExecution(t *testing.T) {
	t.Parallel()
	a, _ := apptest.New(t, pgtest.NewURL(t), "")
	replays, err := a.Store(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	wantStored := func(name, want string) {
		t.Helper()
		if got, err := FindExecution(t.Context(), a, name); got != want || err != nil {
			t.Errorf("%q: got %q and %v, want %q", name, got, err, want)
		}
	}
	for name, want := range map[string]string{
		"": "", "fix": "fix", "live": ledger.Live, "ao vivo": ledger.Live, ledger.Live: ledger.Live, "decision 4": "semeadura/4",
	} {
		wantStored(name, want)
	}
	if _, err := replays.Queue(t.Context(), record.Request{ID: "live", Scope: record.Scope{Orders: []string{"P-1"}}}); err != nil {
		t.Fatal(err)
	}
	wantStored("live", "live")
}

func TestService_NotesTheHeadOfEachDecision(t *testing.T) {
	t.Parallel()
	heads := filepath.Join(t.TempDir(), "heads")
	a, _ := apptest.New(t, pgtest.NewURL(t), fmt.Sprintf("audit.file = %q", heads))
	replays, err := a.Store(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	dashboard := Service{Store: replays, Ledger: a.NewLedger(a.Pool), App: a}
	defer dashboard.Close()
	type decision func(ctx context.Context, kind, note string) (bool, error)
	for _, decide := range []decision{dashboard.StopSending, dashboard.LiftStop} {
		if isDone, err := decide(t.Context(), "", "a test"); !isDone || err != nil {
			t.Fatal(isDone, err)
		}
		chain, err := dashboard.VerifyChain(t.Context(), "")
		noted, _ := os.ReadFile(heads)
		if err != nil || chain.Head == "" || !strings.Contains(string(noted), chain.Head) {
			t.Errorf("the head %q (%v) is not among\n%s", chain.Head, err, noted)
		}
	}
}
