package breaks

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/schema/pgtest"
)

// mainConfig has the provider that the manual's examples take from the main configuration.
const mainConfig = `zone = "UTC"
schema = "reprise"
[providers.postmark]
url = "PROVIDER/email"
`

const (
	// requestsBeforeUpgrade is the canary and two more.
	requestsBeforeUpgrade = 5
	// firstWithList is the first release that has "repair --list".
	firstWithList version = "0.7.0"
)

// The exit codes of the program.
const (
	exitDone    = 0
	exitPartial = 3
)

// site is what a team has for one play: a database, a provider and a folder.
type site struct {
	t           *testing.T
	database    *pgx.Conn
	provider    *provider
	folder      string
	environment []string

	outcome outcome
	// lastRepairCode is the exit code of the last command that was to bring the repair to its end.
	lastRepairCode int
}

var secretName = regexp.MustCompile(`"env:(\w+)"`)

func newSite(t *testing.T, j job) *site {
	t.Helper()
	url := pgtest.NewEmptyURL(t)
	database, err := pgx.Connect(t.Context(), url)
	must(t, err)
	t.Cleanup(func() { _ = database.Close(context.Background()) })
	s := &site{
		t: t, database: database, provider: newProvider(t, j.conduct), folder: t.TempDir(), outcome: newOutcome(),
	}
	s.environment = []string{
		"REPRISE_DATABASE_URL=" + url, "REPRISE_CONFIG=" + filepath.Join(s.folder, "main.toml"), "TZ=UTC",
		"GOGC=800", "GOMAXPROCS=1", // These only save time.
	}
	for _, secret := range secretName.FindAllStringSubmatch(j.file, -1) {
		s.environment = append(s.environment, secret[1]+"=made_up")
	}
	s.write("main.toml", mainConfig)
	s.write("fix.toml", j.file)
	for name, text := range j.otherFiles {
		s.write(name, text)
	}
	s.exec(`set time zone 'UTC'`)
	s.exec(`do $$ begin execute format('alter database %I set timezone = ''UTC''', current_database()); end $$`)
	s.exec(j.tablesSQL)
	return s
}

func (s *site) write(name, text string) {
	s.t.Helper()
	text = strings.ReplaceAll(text, "PROVIDER", s.provider.address)
	must(s.t, os.WriteFile(filepath.Join(s.folder, name), []byte(text), 0o600))
}

func (s *site) exec(sql string) {
	s.t.Helper()
	_, err := s.database.Exec(s.t.Context(), sql)
	must(s.t, err)
}

// playAlone has one program do the whole job.
func playAlone(t *testing.T, j job, p program) outcome {
	t.Helper()
	s := newSite(t, j)
	for _, next := range j.acts {
		s.perform(p, next)
	}
	return s.outcome
}

// playUpgraded has a release begin the job, and today's program end it.
func playUpgraded(t *testing.T, j job, release, today program, moment upgrade) outcome {
	t.Helper()
	s := newSite(t, j)
	installed := release
	for _, next := range j.acts {
		if next.name == moment.before {
			if moment.isHalfSent {
				s.interrupt(release, next)
			}
			installed = today
			if code, _ := s.run(today, "migrate", nil); code != exitDone {
				t.Fatalf("the upgrade has failed:\n%s", s.outcome.transcript)
			}
		}
		s.perform(installed, next)
	}
	return s.outcome
}

func (s *site) perform(p program, a act) {
	s.t.Helper()
	if a.beforeSQL != "" {
		s.exec(a.beforeSQL)
	}
	if a.endsFailures {
		s.provider.endFailures()
	}
	if a == listAct && !p.has(firstWithList) {
		// Such a release tells by the exit code alone whether a repair is complete.
		s.outcome.noteCompleteness(s.lastRepairCode == exitDone)
		return
	}
	code, stdout := s.run(p, a.line, nil)
	if strings.HasSuffix(a.line, "--yes") {
		s.lastRepairCode = code
	}
	s.observe(a, code, stdout)
}

// interrupt presses Ctrl-C once the provider has become busy. It stays busy until the process has ended, so the same
// number of requests has arrived however late the signal does.
func (s *site) interrupt(p program, a act) {
	s.t.Helper()
	busy := make(chan struct{})
	s.provider.limit(requestsBeforeUpgrade, sync.OnceFunc(func() { close(busy) }))
	s.run(p, a.line, busy)
	s.provider.limit(0, nil)
}

// run interrupts the command when the channel is closed.
func (s *site) run(p program, line string, interruption <-chan struct{}) (code int, stdout string) {
	s.t.Helper()
	var out, errout bytes.Buffer
	line = strings.ReplaceAll(line, "NOW", time.Now().UTC().Format(time.RFC3339Nano))
	command := pgtest.Command(s.t, p.path, strings.Fields(line)...)
	command.Dir = s.folder
	command.Env = s.environment
	command.Stdout = &out
	command.Stderr = &errout
	began := time.Now()
	must(s.t, command.Start())
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		_ = command.Wait() // ProcessState has the exit code.
	}()
	select {
	case <-interruption:
		_ = command.Process.Signal(os.Interrupt) // It may have ended by itself.
		<-ended
	case <-ended:
	}
	code = command.ProcessState.ExitCode()
	s.outcome.transcript += fmt.Sprintf("%s$ reprise %s\n%s%s[exit %d after %.1f s]\n", p, line, &out, &errout, code,
		time.Since(began).Seconds())
	return code, out.String()
}
