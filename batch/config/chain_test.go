package config

import (
	"strings"
	"testing"

	"reprise.dev/reprise/batch/record"
)

func TestAfter(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"[effects.a]\nafter = 'x'": `"x" has no table`,
		"[effects.a]\nafter = 'a'": "a → a is a cycle",
		"[effects.a]\nafter = 'b'\n[effects.b]\nafter = 'c'\n[effects.c]\nafter = 'b'": "b → c → b is a cycle",
		"[effects.a]\ncorrection = 'b'\n[effects.b]\nafter = 'a'":                      "cannot be part of a chain",
		"[effects.a]\nafter = 'b'\n[effects.b]\n" +
			"[handlers.h]\nevents = ['E']\nprogram = '.'\neffects = ['a']": "within one handler",
	} {
		if _, err := validated(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %s", text, err, want)
		}
	}
	c, err := validated("[effects.a]\nafter = 'b'\n[effects.b]\nformerly = ['old']\n" +
		"[handlers.h]\nevents = ['E']\nprogram = '.'\nordered = true")
	if err != nil {
		t.Fatal(err)
	}
	if after := c.Rules()["a"].After; after != "old" || !record.IsOrdered(c.Handlers()["h"]) {
		t.Errorf("after %q, or not ordered", after)
	}
}
