package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func writeFile(t *testing.T, path, text string) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

func TestCheck_NewNames(t *testing.T) {
	module := t.TempDir()
	baselines := t.TempDir()
	writeFile(t, filepath.Join(module, "go.mod"), "module shop\n\ngo 1.27\n")
	const order = "package orders\ntype Order struct{ ID int }\n"
	for _, release := range []struct{ name, source string }{{"b-first", "package orders"}, {"a-second", order}} {
		writeFile(t, filepath.Join(module, "orders/order.go"), release.source)
		if err := run([]string{"store", module, filepath.Join(baselines, release.name+baselineSuffix)}); err != nil {
			t.Fatal(err)
		}
	}
	const refund = "package orders\nfunc Refund() {}"
	for name, c := range map[string]struct{ file, source, reasons, want string }{
		"nothing new":     {"orders/more.go", "package orders\nfunc refund() {}", "", ""},
		"under internal":  {"internal/texts/more.go", "package texts\nconst Title = 1", "", ""},
		"a function":      {"orders/more.go", refund, "", "orders.Refund would be a promise"},
		"a method":        {"orders/more.go", "package orders\nfunc (Order) Pay() {}", "", "Order.Pay would be a promise"},
		"a field":         {"orders/order.go", "package orders\ntype Order struct{ ID, Fee int }", "", "Order.Fee would be"},
		"a package":       {"texts/more.go", "package texts\nconst Title = 1", "", "texts.Title would be a promise"},
		"with its reason": {"orders/more.go", refund, "# heading\norders.Refund: shops call it\n", ""},
		"without reason":  {"orders/more.go", refund, "orders.Refund: \n", "NAME: REASON"},
		"a stale reason":  {"orders/more.go", "package orders", "orders.Order: was released", "is no new name"},
	} {
		writeFile(t, filepath.Join(module, c.file), c.source)
		writeFile(t, filepath.Join(baselines, "a-second"+newNamesSuffix), c.reasons)
		err := run([]string{"check", module, baselines})
		if (err == nil) != (c.want == "") || (err != nil && !strings.Contains(err.Error(), c.want)) {
			t.Errorf("%s: got %v, want %q", name, err, c.want)
		}
		if err := os.Remove(filepath.Join(module, c.file)); err != nil {
			t.Fatal(err)
		}
		writeFile(t, filepath.Join(module, "orders/order.go"), order)
	}
}
