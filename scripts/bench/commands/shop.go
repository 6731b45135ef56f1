package main

import (
	"context"
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/BurntSushi/toml"

	"reprise.dev/reprise/batch/provider/faultprovider"
	"reprise.dev/reprise/schema/lazy"
	"reprise.dev/reprise/scripts/bench/rig"
)

var (
	//go:embed jobs.toml
	jobsText string
	//go:embed site
	siteFiles embed.FS
)

// jobList is jobs.toml, which explains these fields.
type jobList struct {
	Untimed map[string]string
	Job     []job
}

type job struct{ Name, Before, Run, Says, SQL, Script string }

func readJobs() (jobs jobList, err error) {
	_, err = toml.Decode(jobsText, &jobs)
	return jobs, err
}

// shop is a database and a folder, in which scripts find one build of Reprise on the PATH.
type shop struct {
	*rig.Rig
	folder string
	env    []string
}

func inShop(ctx context.Context, server *rig.Rig, program string, events int, work func(*shop) error) error {
	folder, err := os.MkdirTemp("", "reprise-shop-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(folder)
	provider, err := faultprovider.Start(faultprovider.Options{})
	if err != nil {
		return err
	}
	defer provider.Close()
	database, err := server.Beside(ctx, "shop", program)
	if err != nil {
		return err
	}
	defer database.Close()
	files, _ := fs.Sub(siteFiles, "site") // The name is valid.
	program, noProgram := filepath.Abs(program)
	clients, noClients := filepath.Abs("scripts/clients")
	err = errors.Join(noProgram, noClients, os.CopyFS(folder, files), os.Symlink(program, filepath.Join(folder, "reprise")))
	if err != nil {
		return err
	}
	// Debian's psql on the PATH is a script in Perl, which would add 50 ms to the plain side.
	var binaries string
	err = database.Pool.QueryRow(ctx, `select setting from pg_config where name = 'BINDIR'`).Scan(&binaries)
	if err != nil {
		return err
	}
	yesterday := time.Now().UTC().AddDate(0, 0, -1).Format(time.DateOnly)
	return work(&shop{Rig: database, folder: folder, env: append(os.Environ(),
		"PATH="+folder+":"+binaries+":"+os.Getenv("PATH"), "LC_ALL=C.UTF-8", "REPRISE_DATABASE_URL="+database.URL(),
		"REPRISE_CONFIG="+filepath.Join(folder, "reprise.toml"), "PROVIDER="+provider.URL, "CLIENTS="+clients,
		"EVENTS="+strconv.Itoa(events), "DAY="+yesterday,
	)})
}

// prelude gives every script the function sql, which reads statements from its input.
const prelude = `set -eo pipefail
sql() { psql -XqAt -v ON_ERROR_STOP=1 -v events="$EVENTS" -v day="$DAY" "$@" "$REPRISE_DATABASE_URL"; }
`

// run returns the seconds and the output of a script. The exit code for work that needs a person is no failure.
func (s *shop) run(ctx context.Context, script, input string) (seconds float64, output string, err error) {
	const needsPerson = 3
	command := exec.CommandContext(ctx, "bash", "-c", prelude+script)
	command.Dir = s.folder
	command.Env = s.env
	command.Stdin = strings.NewReader(input)
	began := time.Now()
	printed, err := command.CombinedOutput()
	seconds = time.Since(began).Seconds()
	if isOfReprise := strings.Contains(script, "reprise "); isOfReprise &&
		command.ProcessState.ExitCode() == needsPerson {
		err = nil
	}
	if err != nil {
		err = fmt.Errorf("%s: %w\n%.2000s", script, err, printed)
	}
	return seconds, string(printed), err
}

// doBothSides does the plain side first, and rolls its SQL back, so that only Reprise's side changes the shop.
func (s *shop) doBothSides(ctx context.Context, one job) (plain, own float64, err error) {
	if _, _, err := s.run(ctx, one.Before, ""); err != nil {
		return 0, 0, err
	}
	plain, _, err = s.run(ctx, one.Script+"\n"+sqlScript(one), "begin;\n"+one.SQL+";\nrollback")
	if err != nil {
		return 0, 0, err
	}
	one.Before = ""
	own, err = s.doOwnSide(ctx, one)
	return plain, own, err
}

func sqlScript(one job) string {
	if one.SQL == "" {
		return ""
	}
	return "sql >plain.out"
}

var writes = lazy.Regexp(`(?m)^(insert into|update) (evento_arquivado|efeito_aplicado|fees)`)

func (s *shop) doOwnSide(ctx context.Context, one job) (seconds float64, err error) {
	if _, _, err := s.run(ctx, one.Before, ""); err != nil {
		return 0, err
	}
	// Rows that the plain side has rolled back must not slow the other one.
	if writes().MatchString(one.SQL) {
		if err := s.Exec(ctx, "vacuum evento_arquivado, efeito_aplicado, fees"); err != nil {
			return 0, err
		}
	}
	seconds, output, err := s.run(ctx, one.Run, "")
	if err == nil && !strings.Contains(output, one.Says) {
		err = fmt.Errorf("%s does not say %q:\n%.2000s", one.Run, one.Says, output)
	}
	return seconds, err
}
