package cmd

import (
	"net/url"
	"os"

	"reprise.dev/reprise/cmd/internal/warmsession"
)

// keepSessionsWarm lets the site's commands share their sessions, for a story of many commands. A command
// with another URL, such as that of a role, still connects directly.
func (s *site) keepSessionsWarm() {
	s.t.Helper()
	if os.Getenv("REPRISE_PGTEST_MODE") != "" {
		return // That mode says how to connect.
	}
	serverURL, err := url.Parse(s.url)
	s.must(err)
	keeper, err := warmsession.Start(s.t.Context(), *serverURL)
	s.must(err)
	s.t.Cleanup(keeper.Close)
	s.warm = map[string]string{s.url: keeper.URL()}
}

// earlyMemorySettings are the values that [Main] chooses. From the environment they hold while the packages are
// initialised too, where collecting garbage takes a third of a short command's start.
var earlyMemorySettings = []string{"GOGC=400", "GOMEMLIMIT=128MiB"}

// oneThread spares a story's short commands the threads that look for work while other tests occupy the cores. The
// tests of races and of crashes do not keep their sessions warm, so they run on every core.
const oneThread = "GOMAXPROCS=1"
