package main

import (
	"encoding/json"
	"io"
	"strings"
	"testing"
)

func TestReport(t *testing.T) {
	var in, out, leftOut strings.Builder
	in.WriteString("no JSON\n")
	for _, e := range []struct{ Action, Package, Test, Output string }{
		{"build-output", "", "", "x.go:1: undefined\n"},
		{"output", "b", "TestOne", "=== RUN   TestOne\n"},
		{"output", "b", "TestOne", "wrong\n"},
		{"output", "a", "TestOne", "left out: only logged\n"},
		{"output", "a", "TestPacked/xz", "    a_test.go:1: left out: no xz\n"},
		{"output", "a", "TestVolume", "    a_test.go:2: volume\n"},
		{"skip", "a", "TestVolume", ""},
		{"skip", "a", "TestPacked/xz", ""},
		{"pass", "a", "TestOne", ""},
		{"output", "a", "", "PASS\n"},
		{"output", "a", "", "ok a\n"},
		{"pass", "a", "", ""},
		{"fail", "b", "TestOne", ""},
		{"output", "b", "TestFine", "noise\n"},
		{"pass", "b", "TestFine", ""},
		{"output", "b", "TestHangs", "panic: test timed out\n"},
		{"output", "b", "", "FAIL b\n"},
		{"fail", "b", "", ""},
	} {
		if err := json.NewEncoder(&in).Encode(e); err != nil {
			t.Fatal(err)
		}
	}
	if err := report(strings.NewReader(in.String()), &out, &leftOut, io.Discard); err != nil {
		t.Fatal(err)
	}
	want := "no JSON\nx.go:1: undefined\nok a\n=== TestOne\nwrong\n=== TestHangs\npanic: test timed out\nFAIL b\n"
	if out.String() != want {
		t.Errorf("printed %q, want %q", &out, want)
	}
	if want := "in TestPacked: no xz\n"; leftOut.String() != want {
		t.Errorf("left out %q, want %q", &leftOut, want)
	}
}
