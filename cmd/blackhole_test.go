package cmd

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/spf13/cobra"

	"reprise.dev/reprise/ledger"
)

// needDatabase are the commands that do nothing without a database, each with arguments that are right.
var needDatabase = map[string]string{
	"reprise init":    "",
	"reprise migrate": "", "reprise doctor": "", "reprise import": "", "reprise sweep": "", "reprise verify": "",
	"reprise status": "", "reprise effects": "", "reprise report": "a", "reprise live failures": "",
	"reprise history": "P-1", "reprise handler try": "ev-1", "reprise recover": "", "reprise explain": "P-1", "reprise replay compare": "a b",
	"reprise ledger seed": "--unknown-from 2026-10-14 --unknown-to 2026-10-15", "reprise purge": "--older-than 180d", "reprise schedule list": "",
	"reprise ledger cover": "", "reprise schedule run": "sweep", "reprise schedule close": "sweep --all --note x",
	"reprise run": "--once", "reprise live": "--from 0",
	"reprise replay queue": "--positions 1:10", "reprise replay list": "", "reprise replay show": "a",
	"reprise replay diff": "a", "reprise replay events": "a --outcome unchanged",
	"reprise replay run": "a", "reprise replay pause": "a", "reprise replay resume": "a", "reprise replay cancel": "a",
	"reprise chain sign": "", "reprise chain check": "", "reprise four-eyes": "", "reprise roles": "",
	"reprise replay acknowledge": "a --note x", "reprise replay delete": "a", "reprise schedule checks": "",
	"reprise live dismiss": "--positions 1:1 --note x", "reprise live forget": "comissao",
	"reprise source list": "", "reprise source pull": "", "reprise source verify": "", "reprise source rejects": "a",
	"reprise source retry": "a", "reprise source dismiss": "a --all --note x", "reprise source accept": "a --note x",
	"reprise source forget": "a --note x", "reprise source reset": "a --note x",
	"reprise replay approve": "a", "reprise replay revert": "a --confirm a",
	"reprise replay throttle": "a --rows-per-second 1",
	"reprise review list":     "", "reprise review log": "", "reprise review show": "ev-1:notificar-vendedor",
	"reprise review resend": "--all --note x", "reprise review discard": "--all --note x",
	"reprise change list": "", "reprise change show": "", "reprise change accept": "--note x",
	"reprise change acknowledge": "--note x",
	"reprise stop":               "", "reprise lift": "--note x",
	"reprise review decide": "ev-1:notificar-vendedor confirm --note x",
	"reprise override list": "", "reprise override show": "override-1", "reprise override add": "P-1 --note x",
	"reprise override approve": "override-1", "reprise override lift": "override-1 --note x",
	"reprise review undo": "1 --note x", "reprise review ask": "ev-1:notificar-vendedor",
	"reprise repair": "--positions 1:10", "reprise review match": "list.csv",
}

// needNone are those that work without one, and the dashboard, which waits for it.
var needNone = map[string]bool{
	"reprise handler list": true, "reprise handler show": true, "reprise handler test": true,
	"reprise": true, "reprise tui": true, "reprise up": true, "reprise down": true, "reprise config check": true,
	"reprise provider": true, "reprise provider counts": true, "reprise provider faults": true,
	"reprise provider delivered": true, "reprise demo": true,
}

// TestBlackHole_EveryCommand: if a database accepts connections but does not answer, every command soon fails with
// advice.
func TestBlackHole_EveryCommand(t *testing.T) {
	t.Parallel()
	s := newSite(t, ledger.Keep, "[[schedule]]\nname = \"sweep\"\nspec = \"@hourly\"\ntask = \"sweep\"\n")
	file, key := s.day(3), newKey(t)
	sealed := filepath.Join(t.TempDir(), "seal.json")
	if err := os.WriteFile(sealed, []byte(s.want(exitDone, "chain", "sign", "--key", key.private).out),
		0o600); err != nil {
		t.Fatal(err)
	}
	files := map[string][]string{
		"reprise init":        {"--config", filepath.Join(t.TempDir(), "new.toml")},
		"reprise import":      {file},
		"reprise chain sign":  {"--key", key.private},
		"reprise chain check": {sealed, "--key", key.public},
	}
	s.throughProxy().add("timeout", `"timeout": 0`, "upstream", "downstream")
	s.url += "&connect_timeout=1"
	atOnce := make(chan struct{}, 16)
	var all sync.WaitGroup
	for _, path := range runnable(newRoot()) {
		if needNone[path] {
			continue
		}
		args, ok := needDatabase[path]
		if !ok {
			t.Errorf("%s is not tried", path)
			continue
		}
		command := slices.Concat(strings.Fields(path)[1:], strings.Fields(args), files[path])
		all.Go(func() {
			atOnce <- struct{}{}
			defer func() { <-atOnce }()
			r := s.run(command...) // killed if it does not end
			said := r.errout
			if path == "reprise doctor" {
				said = r.out
			}
			if r.code != exitError || !strings.Contains(said,
				"does it answer at the host and port of the database URL?") {
				t.Errorf("%s: exit %d\n%s%s", path, r.code, r.out, r.errout)
			}
		})
	}
	all.Wait()
}

// runnable lists the paths of the commands that do something.
func runnable(c *cobra.Command) (paths []string) {
	if c.Runnable() {
		paths = append(paths, c.CommandPath())
	}
	for _, sub := range c.Commands() {
		paths = append(paths, runnable(sub)...)
	}
	return paths
}
