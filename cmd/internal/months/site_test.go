package months_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/schema/pgtest"
)

// The exit codes of the program.
const (
	exitDone    = 0
	exitPartial = 3
	exitRefused = 4
)

const (
	// A deploy is compared with one day more than the month uses, so that a test may run over midnight.
	compareDays   = 6
	firstDay      = compareDays - 1
	dayBeforeSpan = compareDays + 3
)

// site is what a team has: a database, a provider, a configuration and the program.
type site struct {
	t           *testing.T
	seed        int
	program     *program
	databaseURL string
	database    *pgx.Conn
	provider    *provider
	configPath  string
	today       time.Time

	hasSparseVersions bool
	bypassesLedger    bool // the consumer mails without it
	handlerRenamed    bool
	scheduleRenamed   bool
	toleratedLag      time.Duration // 0: the default, which no month reaches
	sourceConfig      string        // the table of a source, while the team has one

	story      []string
	lastOutput string
}

func newSite(t *testing.T, database *database, seed int) *site {
	s := &site{
		t: t, seed: seed, program: database.program,
		databaseURL: database.StartStory(t),
		provider:    newProvider(t),
		configPath:  filepath.Join(t.TempDir(), "reprise.toml"),
		today:       time.Now().UTC().Truncate(24 * time.Hour),
	}
	var err error
	s.database, err = pgx.Connect(t.Context(), s.databaseURL)
	must(t, err)
	t.Cleanup(func() { _ = s.database.Close(context.Background()) })
	s.exec(`insert into reprocessamento_checkpoint (execucao_id, ultima_posicao) values ('ao-vivo/fees', 0)`)
	return s
}

// The slots of these schedules never come. The month fires them for the days that it has dated back.
const configFormat = `
[status]
archive_age = "10000h"
live_lag = "10000h"
[providers.post]
url = %q
not_sent_statuses = [429]
[effects.correction]
mode = "aplicar"
provider = "post"
[effects.sms]
mode = "aplicar"
provider = "post"
[effects.%s]
formerly = %s
mode = "aplicar"
provider = "post"
correction = "correction"
[handlers.%s]
formerly = %s
events = %s
ignores = ["shipment"]
program = '''%s'''
state = { table = "accounts", key = "id", version = "version", columns = { total = "", points = "" }, fold = %t%s }
[[schedule]]
name = %q
formerly = %s
spec = "30 2 29 2 *"
task = "queue"
compare_days = %d
tolerate_empty_day = true
tolerate_lag = %q
[[schedule]]
name = "mend"
spec = "30 3 29 2 *"
task = "queue"
mode = "apply"
id = "mend-{slot}"
days_ago = %d
%s`

func (s *site) writeConfig(c code) {
	formerly := func(renamed bool, firstName string) string {
		if renamed {
			return fmt.Sprintf("[%q]", firstName)
		}
		return "[]"
	}
	eventTypes := `["sale", "tip", "note"]`
	if c.losesTips {
		eventTypes = `["sale", "tipp", "note"]`
	}
	var numbering string
	if s.hasSparseVersions {
		numbering = `, versions = "sparse"`
	}
	config := fmt.Sprintf(configFormat, s.provider.url,
		c.mailKind(), formerly(c.mailRenamed, "mail"),
		s.handlerName(), formerly(s.handlerRenamed, "fees"), eventTypes, c.jq(), c.fold, numbering,
		s.scheduleName(), formerly(s.scheduleRenamed, "nightly"), compareDays, s.toleratedLag, firstDay, s.sourceConfig)
	must(s.t, os.WriteFile(s.configPath, []byte(config), 0o600))
}

func (s *site) handlerName() string {
	if s.handlerRenamed {
		return "billing"
	}
	return "fees"
}

func (s *site) scheduleName() string {
	if s.scheduleRenamed {
		return "audit"
	}
	return "nightly"
}

func (s *site) date(daysAgo int) string { return s.today.AddDate(0, 0, -daysAgo).Format(time.DateOnly) }

func (s *site) command(args ...string) *exec.Cmd {
	command := pgtest.Command(s.t, s.program.Path, append([]string{"--config", s.configPath}, args...)...)
	command.Env = []string{"REPRISE_DATABASE_URL=" + s.databaseURL, "TZ=UTC", "GOGC=800"}
	if *keepsSessions {
		command.Env = append(command.Env, "GOMAXPROCS=1") // The months of a long run keep all cores busy anyway.
	}
	return command
}

// answer is how a command has ended.
type answer struct {
	exitCode int
	stdout   string
}

// ask runs a command that the story need not tell, and requires one of some exit codes.
func (s *site) ask(exitCodes []int, args ...string) answer {
	var stdout, stderr strings.Builder
	command := s.command(args...)
	command.Stdout = &stdout
	command.Stderr = &stderr
	err := command.Run()
	var exited *exec.ExitError
	if !errors.As(err, &exited) {
		must(s.t, err)
	}
	exitCode := command.ProcessState.ExitCode()
	if !slices.Contains(args, "--json") {
		s.lastOutput = fmt.Sprintf("$ reprise %s\n%s%s", strings.Join(args, " "), &stdout, &stderr)
	}
	if !slices.Contains(exitCodes, exitCode) {
		s.fail("wrong exit code", "reprise %s exits with %d, want one of %v: %s",
			strings.Join(args, " "), exitCode, exitCodes, &stderr)
	}
	return answer{exitCode, stdout.String()}
}

var doneOrPartial = []int{exitDone, exitPartial}

// runExpecting runs a command as a part of the story.
func (s *site) runExpecting(exitCodes []int, args ...string) answer {
	s.say("  $ reprise %s", strings.Join(args, " "))
	return s.ask(exitCodes, args...)
}

func (s *site) run(args ...string) answer { return s.runExpecting([]int{exitDone}, args...) }

func (s *site) exec(statement string, args ...any) {
	s.t.Helper()
	_, err := s.database.Exec(s.t.Context(), statement, args...)
	if err != nil {
		s.fail("SQL error", "%s: %v", statement, err)
	}
}

func (s *site) say(format string, args ...any) {
	s.story = append(s.story, fmt.Sprintf(format, args...))
}

// fail ends the month. The rule comes first, so that the failures of a long run can be counted by it.
func (s *site) fail(brokenRule, format string, args ...any) {
	s.t.Helper()
	repeat := fmt.Sprintf("go test ./cmd/internal/months -months 1 -months.from %d", s.seed)
	if *otherBinary != "" {
		repeat += " -months.binary " + *otherBinary
	}
	s.t.Fatalf("month %d: %s: %s\n\n%s\n\nThe last output:\n%s\nTo play it again: %s",
		s.seed, brokenRule, fmt.Sprintf(format, args...), strings.Join(s.story, "\n"), s.lastOutput, repeat)
}
