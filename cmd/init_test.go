package cmd

import (
	"bufio"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/creack/pty"

	"reprise.dev/reprise/batch/config"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/schema"
	"reprise.dev/reprise/schema/pgtest"
)

// An event each hour for four days, so that last night has 24 at any time.
const shopSQL = `
	create table outbox (seq bigserial primary key, id uuid default gen_random_uuid(), aggregatetype text default 'order',
		aggregateid text, type text, payload jsonb default '{"total": 5, "end": 1, "a b": 2}', created_at timestamptz);
	insert into outbox (aggregateid, type, created_at)
	select g, (array['Paid', $$A'''"\(.)$$, 'Placed', 'Sent'])[g % 4 + 1], now() - g * interval '1 hour'
	from generate_series(95, 0, -1) g`

// initSite has no configuration yet.
func initSite(t *testing.T, url string) *site {
	t.Helper()
	s := &site{t: t, url: url, env: []string{"TZ=UTC"}}
	var err error
	s.pool, err = schema.Open(t.Context(), url, schema.Options{MaxConns: 1})
	s.must(err)
	t.Cleanup(s.pool.Close)
	return s.unconfigured()
}

func (s *site) unconfigured() *site {
	s.config = filepath.Join(s.t.TempDir(), "new folder", "reprise.toml")
	return s
}

func (s *site) configText() string {
	s.t.Helper()
	text, err := os.ReadFile(s.config)
	s.must(err)
	return string(text)
}

func TestInit_ToAVerdict(t *testing.T) {
	t.Parallel()
	url := pgtest.NewURL(t)
	s := initSite(t, url)
	s.exec(shopSQL)
	wantPhrases(t, s.want(exitDone, "init").out, "public.outbox, sorted by seq", "Placed (24)",
		"*/10 * * * * /", "run --once --config '"+s.config+"'")
	written := s.configText()
	secret, err := os.Stat(filepath.Join(filepath.Dir(s.config), "credentials", "database"))
	s.must(err)
	if strings.Count(written, "\n") > 30 || strings.Contains(written, "postgres:") || secret.Mode() != 0o600 {
		t.Errorf("the URL's file has mode %s, beside\n%s", secret.Mode(), written)
	}
	wantPhrases(t, s.want(exitUsage, "init", "--zone", "Asia/Tokyo").errout, "overwrites nothing")
	if s.configText() != written {
		t.Error("it was overwritten")
	}
	s.url = "" // as under cron
	wantPhrases(t, s.want(exitDone, "run", "--once", "--verbose").out, "18 suppressed")
	verdicts := decode[[]record.Verdict](t, s.want(exitDone, "schedule", "checks", "--json").out)
	if len(verdicts) == 0 || verdicts[0].State != record.VerdictClean || verdicts[0].Events != 24 {
		t.Errorf("%+v", verdicts)
	}

	s.url = url
	s.exec(`insert into ambiente (nome) values ('production')`)
	wantPhrases(t, s.unconfigured().want(exitUsage, "init").errout, "--table public.evento_arquivado\n")
	s.want(exitDone, "init", "--table", "evento_arquivado")
	if text := s.configText(); strings.Contains(text, "[sources") || !strings.Contains(text, `"production"`) {
		t.Errorf("for the archive:\n%s", text)
	}
}

func TestInit_SaysWhatItFound(t *testing.T) {
	t.Parallel()
	s := initSite(t, pgtest.NewEmptyURL(t))
	wantPhrases(t, s.want(exitError, "init", "--database", "host="+t.TempDir()).errout, "reprise init --database")
	for _, c := range []struct{ sql, flags, said string }{
		{"", "", "has no tables"},
		{"create table users (id serial)", "", "payload: public.users"},
		{"create table log (kind text, body jsonb)", "", "public.log: no column seems to grow"},
		{"alter table log add n serial, add at timestamptz default now()", "", "public.log: it has no events yet"},
		{"insert into log values ('Paid', '{}')", "", "say --column key=NAME"},
		{shopSQL, "--table absent", "has no table or view absent"},
		{"", "--table outbox --cursor absent", "has no column absent"},
		{"", "--column owner=id", "write id, type, key"},
		{"", "--table outbox --column key=absent", "its columns are seq, id,"},
		{"", "--state absent", "there is no such table"},
		{"create table sums (day date unique, n int)", "--state sums", "no unique column that can hold a key"},
		{"", "--child users", "goes with --state"},
		{"", "--zone Mars/Olympus", "--zone"},
	} {
		s.exec(c.sql + ";")
		wantPhrases(t, s.want(exitUsage, strings.Fields("init "+c.flags)...).errout, c.said)
		if _, err := os.Stat(filepath.Dir(s.config)); err == nil {
			t.Fatalf("%+v: something was written", c)
		}
	}

	s.exec(`alter sequence outbox_seq_seq cache 10; update outbox set type = null where seq = 1;
		alter table outbox alter created_at type timestamp`)
	r := s.want(exitDone, "init", "--source-zone", "UTC")
	wantPhrases(t, r.errout, "needs cache 1", "created_at is a time", "create index", "1 of 96 rows")
	wantPhrases(t, r.out, " migrate\n")
	wantPhrases(t, s.configText(), "cursor = \"created_at\"\nzone = \"UTC\"")

	mapping := filepath.Join(t.TempDir(), "mapping.toml")
	s.must(os.WriteFile(mapping, []byte("[columns]\nid.from = 'n'\npedido_id.from = 'n'\ntipo.from = 'kind'\n"+
		"ocorrido_em.from = 'at'\npayload.from = 'body'\n"), 0o600))
	mapped := []string{"init", "--table", "log", "--mapping", mapping, "--source-url", "env:REPRISE_DATABASE_URL"}
	secrets := filepath.Join(filepath.Dir(s.unconfigured().config), "credentials")
	s.must(os.MkdirAll(secrets, 0o700))
	s.must(os.WriteFile(filepath.Join(secrets, "source"), []byte("another"), 0o600))
	wantPhrases(t, s.want(exitUsage, mapped...).errout, "source exists")
	if left, _ := os.ReadDir(secrets); len(left) != 1 {
		t.Errorf("left behind: %v", left)
	}
	s.unconfigured().want(exitDone, mapped...)
	wantPhrases(t, s.configText(), `credentials/source"`, mapping, `events = ["Paid"]`)
}

func TestInit_BuiltInHandler(t *testing.T) {
	t.Parallel()
	s := initSite(t, pgtest.NewURL(t))
	s.archive(3)
	s.exec(`insert into comissao values ('P-1', 50, 1)`)
	s.want(exitDone, "init")
	wantPhrases(t, s.configText(), "[commission]", "[effects.notificar-vendedor]\nmode = \"suppress\"")
}

func TestInit_Questions(t *testing.T) {
	t.Parallel()
	s := initSite(t, pgtest.NewEmptyURL(t))
	s.exec(shopSQL + `; create view "Outbox 2" as table outbox`)
	dialogue := [][2]string{{"name: ", s.url}}
	if !schema.HasPassword(s.url) {
		dialogue = append(dialogue, [2]string{"needs one: ", ""})
	}
	dialogue = append(dialogue, [][2]string{
		{"[1]: ", "3"},
		{"[1]: ", ""},
		{"[UTC]: ", "Mars"},
		{"[UTC]: ", "Asia/Tokyo"},
		{"[production]: ", "my shop"},
		{"[production]: ", ""},
		{"migrate --environment production", ""},
	}...)
	s.url = ""
	s.converse([]string{"init"}, dialogue)
	c, err := config.Parse(s.configText())
	if err != nil || c.Zone != "Asia/Tokyo" || c.Environment != "production" || c.Schema != "reprise" ||
		c.Sources["outbox-2"].Table != `public."Outbox 2"` {
		t.Errorf("%v in\n%s", err, s.configText())
	}
}

// converse runs a command on a terminal. In each turn it waits for a text, and types a line.
func (s *site) converse(args []string, dialogue [][2]string) {
	s.t.Helper()
	process := s.command(args...)
	process.Env = append(process.Environ(), "TERM=dumb")
	terminal, err := pty.StartWithSize(process, &pty.Winsize{Rows: 40, Cols: 120})
	s.must(err)
	defer terminal.Close()
	defer endBy(process, 3*time.Minute).Stop()
	screen := bufio.NewReader(terminal)
	for _, turn := range dialogue {
		for shown := ""; !strings.HasSuffix(shown, turn[0]); {
			r, _, err := screen.ReadRune()
			if shown += string(r); err != nil {
				s.t.Fatalf("%q is not in\n%s", turn[0], shown)
			}
		}
		_, _ = terminal.WriteString(turn[1] + "\n") // after the last turn it may have ended
	}
	s.must(process.Wait())
}
