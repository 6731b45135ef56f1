package cmd

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"reprise.dev/reprise/batch/provider/faultprovider"
	"reprise.dev/reprise/schema/devserver"
	"reprise.dev/reprise/schema/pgtest"
)

// reader follows the guides on a server of its own.
type reader struct {
	*site
	server *devserver.Server
	folder string
}

var (
	guideBlock = regexp.MustCompile("(?ms)^## (.*?)$|^ *```(\\w+)\n(.*?)^ *```")
	guideWord  = regexp.MustCompile(`"([^"]*)"|(\S+)`)
)

// TestGuides plays the nightly check and the pages that go on with its shop: their files, their SQL, and their commands
// with exit codes and the output that they show. The database has a publication for all tables, as Debezium makes one.
func TestGuides(t *testing.T) {
	t.Parallel()
	now := time.Now().UTC()
	if now.Add(5*time.Minute).Day() != now.Day() {
		t.Skip("left out: the guides, whose yesterday would change at midnight UTC")
	}
	provider, err := faultprovider.Start(faultprovider.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer provider.Close()
	r := reader{server: pgtest.Server(t)}
	r.site = initSite(t, r.server.URL(pgtest.Database))
	// The guide begins with a database that has no ledger.
	r.exec(`drop schema public, river cascade; create schema public`)
	r.exec(`create publication dbz_publication for all tables`)
	r.folder = filepath.Dir(r.config)
	r.must(os.MkdirAll(r.folder, 0o700))
	pages := textOfFile(t, "manual/nightly.md") + textOfFile(t, "manual/change-a-handler.md") +
		textOfFile(t, "manual/findings.md") + textOfFile(t, "manual/operation.md")
	page := strings.NewReplacer("/etc/reprise/", r.folder+"/", "http://127.0.0.1:8025", provider.URL,
		"2026-10-14", now.AddDate(0, 0, -1).Format(time.DateOnly)).Replace(pages)
	guides := 0
	for _, m := range guideBlock.FindAllStringSubmatch(page, -1) {
		switch guide, language, text := m[1], m[2], m[3]; language {
		case "":
			guides++
			switch guide {
			case "Restore":
				r.loseTheLastEvent()
			case "Upgrade PostgreSQL":
				r.upgradeWhileTheShopSells()
			}
		case "sh", "js", "text": // These examples are no part of the shop's story.
		case "sql":
			r.psql(text)
		case "console":
			r.console(text)
		default:
			name, _, _ := strings.Cut(strings.TrimPrefix(strings.TrimSpace(text), "# "), "\n")
			r.must(os.WriteFile(name, []byte(text), 0o600))
		}
	}
	if doctor := r.run("doctor"); !strings.Contains(doctor.out, "dbz_publication: Reprise's tables are published too") {
		t.Errorf("doctor does not warn of the publication:\n%s", doctor.out)
	}
	want := []string{"19:notice", "20:notice", "21:notice"}
	for _, odd := range strings.Fields("1 3 5 7 9 11 13 15 17 19") {
		want = append(want, odd+":correction~1")
	}
	slices.Sort(want)
	if got := slices.Sorted(slices.Values(provider.Keys())); !slices.Equal(got, want) || guides != 15 {
		t.Errorf("%d guides; the provider got %v, want %v", guides, got, want)
	}
	for _, key := range want {
		if n := provider.Requests(key); n != 1 {
			t.Errorf("%s was sent %d times", key, n)
		}
	}
}

// loseTheLastEvent moves to a copy of the database, whose ledger does not know what became of the newest event.
func (r reader) loseTheLastEvent() {
	r.exec(`insert into public.outbox values (default, 'order-23', 'OrderPaid', '{"cents": 500}', now())`)
	r.moveTo(r.server.URL("postgres"))
	r.exec(`create database restored template ` + pgtest.Database)
	r.moveTo(r.server.URL("restored"))
}

// upgradeWhileTheShopSells moves to an upgraded cluster, in which the shop writes an event before the first pull.
func (r reader) upgradeWhileTheShopSells() {
	database := r.text(`select current_database()`)
	r.moveTo(r.pgUpgrade(r.server, r.programs(r.server)).URL(database))
	r.exec(`insert into public.outbox values (default, 'order-24', 'OrderPaid', '{"cents": 500}', now())`)
}

func (r reader) psql(text string) {
	statements, copying, _ := strings.Cut(text, `\copy `)
	r.exec(statements)
	if copying == "" {
		return
	}
	parts := strings.Split(copying, "'sent.csv'")
	file, err := os.Create(filepath.Join(r.folder, "sent.csv"))
	r.must(err)
	conn, err := r.pool.Acquire(r.t.Context())
	r.must(err)
	defer conn.Release()
	_, err = conn.Conn().PgConn().CopyTo(r.t.Context(), file, "copy "+parts[0]+"stdout"+parts[1])
	r.must(errors.Join(err, file.Close()))
}

func (r reader) console(text string) {
	for _, step := range strings.Split(text, "$ reprise ")[1:] {
		line, shown, _ := strings.Cut(step, "\n")
		line, remark, _ := strings.Cut(line, "  #")
		var args []string
		for _, word := range guideWord.FindAllStringSubmatch(line, -1) {
			args = append(args, word[1]+word[2])
		}
		if strings.HasPrefix(line, "review decide") { // in place of the wait
			r.exec(`update reprise.efeito_aplicado set quarentena_ate = now() where estado = 'incerto'`)
		}
		process := r.command(args...)
		process.Dir = r.folder
		out, err := process.CombinedOutput()
		if _, exited := errors.AsType[*exec.ExitError](err); !exited {
			r.must(err)
		}
		if code := map[bool]int{true: exitPartial}[strings.Contains(remark, "exits with 3")]; process.ProcessState.ExitCode() != code {
			r.t.Fatalf("%s: %v, want exit code %d\n%s", line, err, code, out)
		}
		rest := strings.Join(strings.Fields(string(out)), " ")
		for want := range strings.Lines(strings.ReplaceAll(shown, "…", "\n")) {
			var found bool
			_, rest, found = strings.Cut(rest, strings.Join(strings.Fields(want), " "))
			if !found {
				r.t.Fatalf("%s: the guide shows %q, which is not in its place in\n%s", line, want, out)
			}
		}
	}
}
