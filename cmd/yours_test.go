package cmd

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"reprise.dev/reprise/schema/pgtest"
)

// TestReadme_YourEvents runs the example in jq word for word, but for the port of the mail service.
func TestReadme_YourEvents(t *testing.T) {
	t.Parallel()
	readme, err := os.ReadFile("manual/handlers.md")
	if err != nil {
		t.Fatal(err)
	}
	_, section, _ := strings.Cut(string(readme), "\n## In jq\n")
	section, _, _ = strings.Cut(section, "\n## ")
	var script, config string
	for _, block := range regexp.MustCompile("(?s)```(sh|toml)\n(.*?)```").FindAllStringSubmatch(section, -1) {
		if block[1] == "sh" {
			script += block[2]
		} else {
			config += block[2]
		}
	}
	address := freeAddress(t)
	folder := t.TempDir()
	config = strings.ReplaceAll(config, "127.0.0.1:8025", address)
	if err := os.WriteFile(filepath.Join(folder, "reprise.toml"), []byte(config), 0o600); err != nil {
		t.Fatal(err)
	}
	scripts, err := filepath.Abs("../scripts")
	if err != nil {
		t.Fatal(err)
	}
	if err := os.Symlink(scripts, filepath.Join(folder, "scripts")); err != nil {
		t.Fatal(err)
	}
	path, err := binary()
	if err != nil {
		t.Fatal(err)
	}
	shell := pgtest.Command(t, "bash", "-euc", "trap 'kill $(jobs -p)' EXIT\n"+
		strings.ReplaceAll(script, "127.0.0.1:8025", address))
	shell.Dir = folder
	shell.Env = append(os.Environ(), "PATH="+filepath.Dir(path)+":"+os.Getenv("PATH"), "REPRISE_DATABASE_URL="+
		pgtest.NewURL(t), "LANG=C.UTF-8")
	defer endBy(shell, 90*time.Second).Stop()
	out, err := shell.CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	for _, want := range []string{
		`{"effects":[{"content":{"order":"order-400","to":"customer400@shop.example"},"kind":"order-mail"}]}`,
		"events    50, for 50 keys", "50 read\n", "order-mail: 50 applied", "the review queue is empty",
		"requests 50, keys 50, deliveries 50, keys delivered more than once 0",
	} {
		if !strings.Contains(string(out), want) {
			t.Errorf("%q is not in\n%s", want, out)
		}
	}
}

// TestHandler_Commands: the commands for a team's CI, and an event without a repeatable result.
func TestHandler_Commands(t *testing.T) {
	t.Parallel()
	s := &site{t: t, config: filepath.Join(t.TempDir(), "reprise.toml"), env: os.Environ()}
	write := func(name, text string) string {
		t.Helper()
		path := filepath.Join(filepath.Dir(s.config), name)
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return path
	}
	write("mail.jq", `if .content.to == "" then error("no address") else {path: "/to/\(.content.to)", form: {key}} end`)
	write("reprise.toml", `
[effects.mail]
mode = "aplicar"
provider = "gateway"
[providers.gateway]
url = "https://127.0.0.1:1/v1"
request_file = "mail.jq"
[handlers.mails]
events = ["order.placed"]
program = '{effects: [{kind: "mail", content: {to: .payload.email, n: (.payload.n // 0)}}]}'
[handlers.counter]
events = ["order.placed"]
folder = "."
command = ["sh", "-c", '''n=0; while read -r line; do
  if [ -n "$line" ]; then n=$((n + 1)); echo '{"id":"'"$(expr "$line" : '.*"id":"\([^"]*\)"')"'","result":{"skip":"'$n'"}}'; else echo; fi; done''']
`)
	const placed = `{"id":"ev-1","type":"order.placed","key":"O-1","payload":{"email":"a@b.example","n":9007199254740993}}`
	good := write("good.ndjson", `{"name":"a mail","event":`+placed+
		`,"expect":{"effects":[{"kind":"mail","content":{"n":9007199254740993,"to":"a@b.example"}}]}}`)
	bad := write("bad.ndjson", `{"name":"a mail","event":`+placed+
		`,"expect":{"effects":[{"kind":"mail","content":{"to":"x","cc":"y","n":9007199254740992}}]}}`)
	if out := s.want(0, "handler", "test", good, "--handler", "mails").out; out != "1 of 1 case as expected\n" {
		t.Error(out)
	}
	want := "✗ " + bad + ": a mail\n" +
		"    effects[0].content.cc: expected \"y\", missing\n" +
		"    effects[0].content.n: expected 9007199254740992, got 9007199254740993\n" +
		"    effects[0].content.to: expected \"x\", got \"a@b.example\"\n0 of 1 case as expected\n"
	if out := s.want(1, "handler", "test", bad, "--handler", "mails").out; out != want {
		t.Errorf("got\n%swant\n%s", out, want)
	}
	if r := s.want(2, "handler", "test", good); !strings.Contains(r.errout, "name one of the handlers: counter, mails") {
		t.Errorf("without a name: %s", r.errout)
	}
	try := func(handler string, code int) result {
		t.Helper()
		cmd := s.command("handler", "try", "-", "--handler", handler)
		cmd.Stdin = strings.NewReader(placed + strings.ReplaceAll(placed, "ev-1", "ev-2") +
			`{"posicao":3,"id":"ev-3","tipo":"order.paid","pedido_id":"O-1","versao":2,"payload":{},"ocorrido_em":"2026-10-14T12:30:05Z"}`)
		out, err := cmd.CombinedOutput()
		if cmd.ProcessState == nil || cmd.ProcessState.ExitCode() != code {
			t.Fatalf("%v: %s", err, out)
		}
		return result{code: code, out: string(out)}
	}
	if out := try("mails", 0).out; !strings.Contains(out, "ev-2  order.placed of O-1, version 1\n    {\"effects\":") ||
		!strings.Contains(out, "\n    "+`ev-2:mail is sent as {"form":{"key":"ev-2:mail"},"path":"/to/a@b.example"}`+"\n") ||
		!strings.Contains(out, `{"skip":"mails does not take events of type order.paid"}`) {
		t.Error(out)
	}
	if out := try("counter", 1).out; !strings.Contains(out,
		"2 of 3 events led to something else when they were tried again") {
		t.Error(out)
	}
}
