package main

import (
	"strings"
	"testing"
)

func TestClock_CountsEachSecondOnce(t *testing.T) {
	clock := newTestClock()
	for _, e := range []event{
		{Action: "pass", Test: "TestSerial/one", Elapsed: 3},
		{Action: "pass", Test: "TestSerial", Elapsed: 4},
		{Action: "pause", Test: "TestMatrix/one"},
		{Action: "pause", Test: "TestMatrix/two"},
		{Action: "pass", Test: "TestMatrix/one", Elapsed: 5},
		{Action: "fail", Test: "TestMatrix/two", Elapsed: 6},
		{Action: "fail", Test: "TestMatrix", Elapsed: 1},
		{Action: "skip", Test: "TestVolume"},
		{Action: "fail", Elapsed: 99},
	} {
		e.Package = "reprise.dev/reprise/cmd"
		clock.note(e)
	}
	var out strings.Builder
	if err := clock.write(&out); err != nil {
		t.Fatal(err)
	}
	if want := "   12 s  cmd TestMatrix\n    4 s  cmd TestSerial\n"; out.String() != want {
		t.Errorf("printed %q, want %q", &out, want)
	}
}
