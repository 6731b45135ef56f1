package incidents_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/cmd/internal/storydb"
	"reprise.dev/reprise/schema/pgtest"
)

// The exit codes of the program.
const (
	exitDone    = 0
	exitPartial = 3
	exitRefused = 4
	exitKilled  = -1
)

// site is what a team has: a database, a provider of texts and the program.
type site struct {
	t           *testing.T
	seed        int
	program     string
	databaseURL string
	database    *pgx.Conn
	provider    *provider
	configPath  string

	story      []string
	lastOutput string
}

func newSite(t *testing.T, program *storydb.Program, database *storydb.Database, seed int) *site {
	s := &site{
		t: t, seed: seed, program: program.Path, databaseURL: database.StartStory(t), provider: newProvider(t),
		configPath: filepath.Join(t.TempDir(), "reprise.toml"),
	}
	var err error
	s.database, err = pgx.Connect(t.Context(), s.databaseURL)
	must(t, err)
	t.Cleanup(func() { _ = s.database.Close(context.Background()) })
	return s
}

// call is a command with the configuration that it gets.
type call struct {
	config   string
	args     []string
	killedAt string // a failpoint, or ""
	// meanwhile happens after the command has read its configuration, and before it does any work.
	meanwhile func()
}

func (s *site) run(c call) (exitCode int, stdout string) {
	must(s.t, os.WriteFile(s.configPath, []byte(c.config), 0o600))
	command := pgtest.Command(s.t, s.program, append([]string{"--config", s.configPath}, c.args...)...)
	command.Env = []string{
		"REPRISE_DATABASE_URL=" + s.databaseURL, "REPRISE_FAILPOINT=" + c.killedAt, "TZ=UTC", "GOGC=800", "GOMAXPROCS=1",
	}
	var output, complaints strings.Builder
	command.Stdout = &output
	command.Stderr = &complaints
	err := s.runAround(command, c.meanwhile)
	if _, hasExited := errors.AsType[*exec.ExitError](err); !hasExited {
		must(s.t, err)
	}
	exitCode = command.ProcessState.ExitCode()
	s.say("  $ reprise %s → %d", strings.Join(c.args, " "), exitCode)
	s.lastOutput = output.String() + complaints.String()
	return exitCode, output.String()
}

// runAround holds a command at the first table that it reads, while something else happens.
func (s *site) runAround(command *exec.Cmd, meanwhile func()) error {
	if meanwhile == nil {
		return command.Run()
	}
	const waitingSQL = `select exists (select from pg_locks join pg_database on pg_database.oid = database
		where datname = current_database() and relation = 'reprise_migracao'::regclass and not granted)`
	tx, err := s.database.Begin(s.t.Context())
	must(s.t, err)
	_, err = tx.Exec(s.t.Context(), `lock table reprise_migracao`)
	must(s.t, err)
	must(s.t, command.Start())
	for isWaiting := false; !isWaiting; time.Sleep(5 * time.Millisecond) {
		must(s.t, tx.QueryRow(s.t.Context(), waitingSQL).Scan(&isWaiting))
	}
	must(s.t, command.Process.Signal(syscall.SIGSTOP))
	must(s.t, tx.Rollback(s.t.Context()))
	meanwhile()
	must(s.t, command.Process.Signal(syscall.SIGCONT))
	return command.Wait()
}

func (s *site) exec(statement string, args ...any) {
	s.t.Helper()
	if _, err := s.database.Exec(s.t.Context(), statement, args...); err != nil {
		s.fail("SQL error", "%s: %v", statement, err)
	}
}

// outliveKilledProcess waits for the sessions of a killed process to end, and lets its reservations and its
// heartbeat run out.
func (s *site) outliveKilledProcess() {
	const busySQL = `select exists (select from pg_stat_activity
		where datname = current_database() and pid <> pg_backend_pid() and xact_start is not null
			and backend_type = 'client backend')`
	for isBusy := true; isBusy; time.Sleep(20 * time.Millisecond) {
		must(s.t, s.database.QueryRow(s.t.Context(), busySQL).Scan(&isBusy))
	}
	s.exec(`update efeito_aplicado set atualizado_em = atualizado_em - interval '10 minutes',
		tentativa_em = tentativa_em - interval '10 minutes', reservada_ate = reservada_ate - interval '10 minutes',
		quarentena_ate = quarentena_ate - interval '10 minutes' where estado = 'reservado'`)
	s.exec(`update executor set visto_em = visto_em - interval '10 minutes'`)
}

func (s *site) say(format string, args ...any) {
	s.story = append(s.story, fmt.Sprintf(format, args...))
}

// fail ends the incident. The rule comes first, so that the failures of a long run can be counted by it.
func (s *site) fail(brokenRule, format string, args ...any) {
	s.t.Helper()
	const longestOutput = 1500
	s.t.Fatalf("incident %d: %s: %s\n\n%s\n\nThe end of the last output:\n%s\n"+
		"To play it again: go test ./cmd/internal/incidents -v -run %[6]s -incidents 1 -incidents.from %[1]d",
		s.seed, brokenRule, fmt.Sprintf(format, args...), strings.Join(s.story, "\n"),
		s.lastOutput[max(0, len(s.lastOutput)-longestOutput):], strings.Split(s.t.Name(), "/")[0])
}

// provider notes each text that it accepts. It does not deduplicate.
type provider struct {
	url string

	lock          sync.Mutex
	blockedPhones map[string]bool
	texts         []sentText
}

type sentText struct {
	effectKey, phone string
	cents            int
	isCorrection     bool
}

func newProvider(t *testing.T) *provider {
	p := &provider{blockedPhones: map[string]bool{}}
	server := httptest.NewServer(p)
	t.Cleanup(server.Close)
	p.url = server.URL
	return p
}

func (p *provider) ServeHTTP(response http.ResponseWriter, request *http.Request) {
	type content struct {
		To    string
		Cents int
	}
	var body struct {
		content
		True *content
	}
	err := json.NewDecoder(request.Body).Decode(&body)
	if body.True != nil {
		body.content = *body.True
	}
	p.lock.Lock()
	defer p.lock.Unlock()
	if err != nil || p.blockedPhones[body.To] {
		response.WriteHeader(http.StatusUnprocessableEntity)
		return
	}
	p.texts = append(p.texts, sentText{request.Header.Get("Idempotency-Key"), body.To, body.Cents, body.True != nil})
	_, _ = response.Write([]byte("{}"))
}

func (p *provider) block(phone string, isBlocked bool) {
	p.lock.Lock()
	defer p.lock.Unlock()
	p.blockedPhones[phone] = isBlocked
}

func (p *provider) textsTo(phone string) (texts []sentText) {
	p.lock.Lock()
	defer p.lock.Unlock()
	for _, text := range p.texts {
		if text.phone == phone {
			texts = append(texts, text)
		}
	}
	return texts
}
