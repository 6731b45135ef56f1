package cmd

import (
	"net/url"
	"os"
	"regexp"
	"testing"

	"reprise.dev/reprise/cmd/internal/storydb"
	"reprise.dev/reprise/cmd/internal/warmsession"
	"reprise.dev/reprise/ledger"
)

var storyDatabases storydb.Shelf

// isAboutRoles matches the tests of the promises about roles and about two people. They give the tables to an owner
// that is dropped with them, so each would cost the shelf a database with all its plans.
var isAboutRoles = regexp.MustCompile(`^TestP(14|34)_`)

// newStorySite is a site whose commands share their sessions with each other and with earlier tests. A test of
// connections, settings, costs or races uses [newSite].
func newStorySite(t *testing.T, onFailure ledger.OnFailure, more string) *site {
	t.Helper()
	if os.Getenv("REPRISE_PGTEST_MODE") != "" {
		return newSite(t, onFailure, more) // That mode says how to connect.
	}
	if isAboutRoles.MatchString(t.Name()) {
		s := newSite(t, onFailure, more)
		s.keepSessionsWarm()
		return s
	}
	directURL, warmURL := storyDatabases.Borrow(t)
	s := newSiteOn(t, directURL, onFailure, more)
	s.warm = map[string]string{directURL: warmURL}
	return s
}

// keepSessionsWarm lets the site's commands share their sessions, for a story on a database of its own. A command
// with another URL, such as that of a role, still connects directly.
func (s *site) keepSessionsWarm() {
	s.t.Helper()
	if os.Getenv("REPRISE_PGTEST_MODE") != "" || s.warm[s.url] != "" {
		return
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
// tests of races do not keep their sessions warm, nor does a process with a failpoint, so they run on every core.
const oneThread = "GOMAXPROCS=1"
