package cmd

import (
	"strings"
	"sync"
	"testing"

	"reprise.dev/reprise/ledger"
)

// TestP8_Pass_OneAtATime: if cron starts a pass during another one, the second names the first.
func TestP8_Pass_OneAtATime(t *testing.T) {
	t.Parallel()
	s := newSite(t, ledger.Keep, "")
	s.archive(20)
	s.want(exitDone, "replay", "queue", "--id", "a", "--positions", "1:20", "--apply")
	began, gate := make(chan struct{}), make(chan struct{})
	var once sync.Once
	s.provider.OnRequest(func(string) { once.Do(func() { close(began) }); <-gate })
	first, _, _ := s.start("run", "--once")
	s.await("the calls begin", began)
	if r := s.want(exitRefused, "run", "--once"); !strings.Contains(r.errout, "a pass of ") {
		t.Error(r.errout)
	}
	close(gate)
	if err := first.Wait(); err != nil {
		t.Error("the first pass: ", err)
	}
	s.want(exitDone, "run", "--once")
}
