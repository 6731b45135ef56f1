package clients

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/provider/faultprovider"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema"
	"reprise.dev/reprise/schema/devserver"
	"reprise.dev/reprise/schema/pgtest"
	"reprise.dev/reprise/schema/seedsql"
)

func run(t testing.TB, cmd *exec.Cmd) string {
	t.Helper()
	cmd.Stderr = t.Output()
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%s: %v\n%s", cmd, err, out)
	}
	return strings.TrimSpace(string(out))
}

// patched applies the manual's diff to the original applier.
func patched(t *testing.T, applier string) string {
	page := string(must(os.ReadFile("../../cmd/manual/live-consumer.md")))
	diff := regexp.MustCompile("(?s)```diff\n(.*?)```").FindStringSubmatch(page)[1]
	if n := strings.Count(diff, "\n+"); n > 10 {
		t.Errorf("the manual changes %d lines", n)
	}
	for hunk := range strings.SplitSeq(diff, "@@\n") {
		before := regexp.MustCompile(`(?m)^(\+.*\n|.)`).ReplaceAllString(hunk, "")
		if strings.Count(applier, before) != 1 {
			t.Fatalf("not once in the applier:\n%s", before)
		}
		applier = strings.Replace(applier, before, regexp.MustCompile(`(?m)^(-.*\n|.)`).ReplaceAllString(hunk, ""), 1)
	}
	return applier
}

// TestManual_Applier follows the manual from the original applier to the packed client. A replay then corrects the
// wrong contents and no others, whatever their hash, and counts the unknown ones.
func TestManual_Applier(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("runs npm")
	}
	b, app := batchtest.NewWith(t, faultprovider.Options{KeepBodies: true}, keep), t.TempDir()
	b.Ledger = ledger.Options{}
	b.Archive(batchtest.UpTo(7)...)
	target := asConsumer(t, b.Pool)
	write := func(name, text string) {
		if err := os.WriteFile(filepath.Join(app, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	consume := func(last string, want int) {
		sent := run(t, command(t, "node", target, filepath.Join(app, "consumer.js"), last))
		if len(strings.Fields(sent)) != want {
			t.Fatalf("up to %s it sent %q, want %d", last, sent, want)
		}
	}
	npm := func(args ...string) string {
		cmd := pgtest.Command(t, "npm", append(args, "--offline", "--silent", "--cache", filepath.Join(app, "cache"))...)
		cmd.Dir = app
		return run(t, cmd)
	}
	client := must(filepath.Abs(command(t, "node", target).Dir))
	write("package.json", `{"type": "module"}`)
	npm("install", "--legacy-peer-deps", "--no-audit", "./"+npm("pack", client))
	if err := os.Symlink(filepath.Join(client, "node_modules/pg"), filepath.Join(app, "node_modules/pg")); err != nil {
		t.Fatal(err)
	}
	must(os.Stat(filepath.Join(app, "node_modules/reprise-ledger/ledger.d.ts")))
	must(os.Stat(filepath.Join(app, "node_modules/reprise-ledger/types.d.ts")))

	applier := string(must(os.ReadFile("testdata/aplicador.js")))
	write("consumer.js", string(must(os.ReadFile("testdata/consumer.js"))))
	write("aplicador.js", applier)
	write("comissao.js", `export const calcularComissao = (p) => p.valorCentavos * p.percentual / 1000;`)
	consume("1", 1)
	write("aplicador.js", patched(t, applier))
	consume("4", 3)
	write("comissao.js", `export const calcularComissao = (p) => p.valorCentavos * p.percentual / 100;`)
	consume("7", 3)
	b.Exec(`update efeito_aplicado set conteudo_hash = null where evento_id in ('ev-3', 'ev-6');
		update efeito_aplicado set conteudo_hash = sha256(conteudo::text::bytea) where evento_id in ('ev-4', 'ev-7')`)

	rule := b.Rules[batchtest.Notify]
	b.Rules["corrigir"], rule.Correction = rule, "corrigir"
	for _, mode := range []record.Mode{record.Simulate, record.Apply} {
		got := b.Replay(mode, 7).Summary.Effects[batchtest.Notify]
		if got != (record.EffectCounters{Registered: 7, Differs: 3, Unknown: 1}) {
			t.Errorf("%s: %+v", mode, got)
		}
		b.Rules[batchtest.Notify] = rule // the simulation counts also without a correction
	}
	if got := strings.Join(b.Provider.Keys(), " "); got != "ev-2:corrigir~1 ev-3:corrigir~1 ev-4:corrigir~1" {
		t.Errorf("the replay sent %s", got)
	}
	got := must(b.Verify(b.Handlers["comissao"], record.Scope{})).Effects[batchtest.Notify]
	if got.Differs != 0 || got.Unknown != 1 {
		t.Errorf("verify: %+v", got)
	}
}

// BenchmarkNode has a server of its own, because that of the tests does not wait for the disk.
func BenchmarkNode(b *testing.B) {
	dir := must(os.MkdirTemp("", "reprise-server-")) // the server's user could not enter root's b.TempDir
	defer os.RemoveAll(dir)
	server := must(devserver.New(devserver.Options{Dir: dir, TCP: true}))
	if err := server.Start(b.Context()); err != nil {
		b.Fatal(err)
	}
	defer func() { _ = server.Stop(b.Context()) }()
	pool := must(schema.Open(b.Context(), server.URL("postgres"), schema.Options{}))
	defer pool.Close()
	must(schema.Migrate(b.Context(), pool))
	for b.Loop() {
		b.Log(run(b, command(b, "node", server.URL("postgres"), "bench.js", seedsql.Reserve, seedsql.Complete)))
	}
}
