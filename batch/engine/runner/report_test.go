package runner_test

import (
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"reprise.dev/reprise/batch/base/secret"
	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/batch/status/report"
)

// TestReport_BesideTheWork: the end of a replay is reported once to each target, from any host; a target that refuses
// delays neither the other one nor the pass, and status shows it.
func TestReport_BesideTheWork(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Archive(batchtest.UpTo(20)...)
	refusing := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		http.Error(w, "no such channel", http.StatusNotFound)
	}))
	t.Cleanup(refusing.Close)
	folder, url := t.TempDir(), filepath.Join(t.TempDir(), "url")
	if err := os.WriteFile(url, []byte(refusing.URL), 0o600); err != nil {
		t.Fatal(err)
	}
	courier := &report.Courier{
		Pool: b.Pool, Store: b.Store(), Ending: []record.State{record.Done, record.Partial}, Zone: time.UTC,
		To: map[string]report.Target{
			"folder":  report.Folder(folder),
			"webhook": report.Webhook{URL: secret.Ref("file:" + url), Kind: "slack"},
		},
	}
	pass := func() {
		t.Helper()
		r := b.Runner()
		r.SendReports(courier)
		if _, err := r.Pass(t.Context(), nil, 0); err != nil {
			t.Fatal(err)
		}
	}
	before := b.Replay(record.Simulate, 20).ID // by a process that sends none
	queued := b.Queue(record.Apply, 20)
	pass()
	pass()
	for _, id := range []string{before, queued} {
		if page, err := os.ReadFile(filepath.Join(folder, id+".html")); err != nil ||
			!strings.Contains(string(page), id) {
			t.Errorf("report of %s: %v", id, err)
		}
	}
	if n := batchtest.Scan[int](b, `select count(*)::int from river.river_job where kind = 'relatar'`); n != 4 {
		t.Errorf("%d reports were handed out for 2 replays and 2 targets", n)
	}
	s, err := status.Read(t.Context(), b.Pool, status.Query{})
	if err != nil || len(s.Needs) != 1 || s.Needs[0].Kind != status.Reports ||
		!strings.Contains(s.Needs[0].What.String(), "no such channel") {
		t.Errorf("%+v, %v", s.Needs, err)
	}
}
