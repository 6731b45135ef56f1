package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestCheck(t *testing.T) {
	module, baselines := t.TempDir(), t.TempDir()
	write := func(dir, name, text string) {
		t.Helper()
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	write(module, "go.mod", "module shop\n\ngo 1.27\n")
	write(module, "shop.go", "package shop\nfunc Pay(int) {}")
	if err := run([]string{"check", module, baselines}); err == nil {
		t.Error("a check against no baseline passes")
	}
	if err := run([]string{"store", module, filepath.Join(baselines, "v1"+baselineSuffix)}); err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct{ source, accepted, want string }{
		"added":    {"func Pay(int) {}\nfunc refund() {}", "", ""},
		"renamed":  {"func Charge(int) {}", "", "breaks programs of v1: Pay: removed"},
		"changed":  {"func Pay(string) {}", "Pay: removed", "Pay: changed from func(int) to func(string)"},
		"accepted": {"", "# why\nPay: removed\n", ""},
		"mended":   {"func Pay(int) {}", "Pay: removed", "no longer true"},
	} {
		write(module, "shop.go", "package shop\n"+c.source)
		write(baselines, "v1.txt", c.accepted)
		err := run([]string{"check", module, baselines})
		if (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: got %v, want %q", name, err, c.want)
		}
	}
}
