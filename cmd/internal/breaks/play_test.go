package breaks

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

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
	repairFileName = "fix.toml"
	repairLine     = "repair " + repairFileName + " --nothing-sent"
)

// act is one command of a play.
type act struct{ name, line string }

var (
	planAct     = act{"plan", repairLine}
	runAct      = act{"run", repairLine + " --yes"}
	planUndoAct = act{"plan of undo", repairLine + " --undo"}
	undoAct     = act{"undo", repairLine + " --undo --yes"}
	listAct     = act{"list", "repair --list --json"}
	statusAct   = act{"status", "status"}
	exportAct   = act{"export", "repair " + repairFileName + " --export csv"}
	// cronAct is the same command on the next night.
	cronAct = act{"cron", runAct.line}
)

// site is what a team has for one play: a database, a provider and a folder.
type site struct {
	t            *testing.T
	database     *pgx.Conn
	provider     *provider
	folder       string
	environment  []string
	tablesBefore []string

	results results
	// transcript has the texts for people, which may change from release to release.
	transcript string
}

var secretName = regexp.MustCompile(`"env:(\w+)"`)

func newSite(t *testing.T, played example) *site {
	t.Helper()
	url := pgtest.NewEmptyURL(t)
	database, err := pgx.Connect(t.Context(), url)
	must(t, err)
	t.Cleanup(func() { _ = database.Close(context.Background()) })
	s := &site{t: t, database: database, provider: newProvider(t), folder: t.TempDir(), results: results{}}
	s.environment = []string{
		"REPRISE_DATABASE_URL=" + url, "REPRISE_CONFIG=" + filepath.Join(s.folder, "main.toml"), "TZ=UTC",
		"GOGC=800", "GOMAXPROCS=1", // These only save time.
	}
	for _, secret := range secretName.FindAllStringSubmatch(played.repairFile(), -1) {
		s.environment = append(s.environment, secret[1]+"=made_up")
	}
	s.write("main.toml", mainConfig)
	for name, lines := range played.Files {
		s.write(name, strings.Join(lines, "\n"))
	}
	zone := "UTC"
	if strings.Contains(played.repairFile(), "current_date") {
		// It is noon in this zone, so the date stays the same during the play.
		zone = fmt.Sprintf("Etc/GMT%+d", began.Hour()-12)
	}
	s.exec(`set time zone 'UTC'`)
	s.exec(fmt.Sprintf(`alter database %s set timezone = '%s'`, database.Config().Database, zone))
	s.exec(manualTablesSQL)
	s.tablesBefore = s.readTables()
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

// play has a program do an example's repair on a fresh database, and returns the site with its results.
func play(t *testing.T, program string, played example) *site {
	t.Helper()
	s := newSite(t, played)
	acts := []act{planAct, runAct}
	if strings.Contains(played.repairFile(), "undo") {
		acts = append(acts, planUndoAct, undoAct)
	}
	for _, next := range append(acts, listAct, statusAct, exportAct, cronAct) {
		code, stdout := s.run(program, next.line)
		s.observe(next, code, stdout)
	}
	return s
}

func (s *site) run(program, line string) (code int, stdout string) {
	s.t.Helper()
	var out, errout bytes.Buffer
	command := pgtest.Command(s.t, program, strings.Fields(line)...)
	command.Dir = s.folder
	command.Env = s.environment
	command.Stdout = &out
	command.Stderr = &errout
	must(s.t, command.Start())
	_ = command.Wait() // ProcessState has the exit code.
	code = command.ProcessState.ExitCode()
	s.transcript += fmt.Sprintf("$ reprise %s\n%s%s[exit %d]\n", line, &out, &errout, code)
	return code, out.String()
}
