package cmd

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"reprise.dev/reprise/schema/pgtest"
)

// TestOwnMain: the program in this package's documentation, in a module of its own, has all commands with its handler.
func TestOwnMain(t *testing.T) {
	fullOnly(t, "builds another program")
	t.Parallel()
	doc, err := os.ReadFile("doc.go")
	if err != nil {
		t.Fatal(err)
	}
	var own strings.Builder
	for line := range strings.Lines(string(doc)) {
		if code, ok := strings.CutPrefix(line, "//\t"); ok {
			own.WriteString(code)
		}
	}
	root, err := filepath.Abs("..")
	if err != nil {
		t.Fatal(err)
	}
	folder := t.TempDir()
	// In a workspace our packages have no version, so they are not compiled once more, and nothing is downloaded.
	mod, err := os.ReadFile(filepath.Join(root, "go.mod"))
	if err != nil {
		t.Fatal(err)
	}
	goVersion := string(regexp.MustCompile(`(?m)^go .*`).Find(mod))
	for name, text := range map[string]string{
		"go.mod":  "module example.org/shop\n" + goVersion + "\n",
		"go.work": fmt.Sprintf("%s\nuse .\nuse %q\n", goVersion, root),
		"main.go": own.String(), "reprise.toml": `providers.p.transport = "gateway"`,
		"gateway.go": `package main
			import ("context"; "encoding/json"; "reprise.dev/reprise/cmd"; "reprise.dev/reprise/ledger")
			var notify func(context.Context, string, json.RawMessage) (json.RawMessage, error)
			func init() {` + strings.TrimSuffix(recipe(t, "In Go", "go"), "cmd.Main()\n") + "}",
	} {
		if err := os.WriteFile(filepath.Join(folder, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	build := pgtest.Command(t, "go", "build", "-ldflags=-w", "-o", "shop", ".") // with our flags, so from our cache
	build.Dir = folder
	build.Env = append(os.Environ(), "GOPROXY=off")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	shop := func(stdin string, args ...string) string {
		t.Helper()
		run := pgtest.Command(t, filepath.Join(folder, "shop"), append([]string{"--config", "reprise.toml"}, args...)...)
		run.Dir, run.Stdin = folder, strings.NewReader(stdin)
		out, err := run.CombinedOutput()
		if err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
		return string(out)
	}
	if out := shop("", "config", "check"); !strings.Contains(out, "is fine") { // it finds the transport
		t.Error(out)
	}
	if out := shop("", "handler", "list"); !strings.Contains(out, "mails    order.placed  none: effects only  Go") ||
		strings.Contains(out, "comissao") {
		t.Error(out)
	}
	if out := shop(`{"type":"order.placed","payload":{"to":"a"}}`, "handler", "try", "-"); !strings.Contains(out,
		`{"effects":[{"content":{"to":"a"},"kind":"mail"}]}`) {
		t.Error(out)
	}
}
