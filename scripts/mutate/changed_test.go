package main

import "testing"

func TestChangedLines_TouchOnlyTheirMutants(t *testing.T) {
	const source = "one\ntwo\nthree\nfour\nfive\nsix\nseven\neight\nnine\n"
	changed := parseDiff(`diff --git batch/send/gate.go batch/send/gate.go
--- batch/send/gate.go
+++ batch/send/gate.go
@@ -2 +2 @@ func passGate() {
-zwei
+two
@@ -5,2 +4,0 @@
-gone
-gone too
@@ -9,0 +8,2 @@
+eight
+nine
`)
	for old, want := range map[string]bool{
		"one": false, "one\n": false, "one\ntwo": true, "two": true, "three": false, "four": true, "five": true,
		"six\nseven": false, "nine": true,
	} {
		if got := changed.touch(mutant{file: "../batch/send/gate.go", old: old}, source); got != want {
			t.Errorf("a mutant of %q counts as changed: %t", old, got)
		}
	}
	if changed.touch(mutant{file: "do.go", old: "two"}, source) {
		t.Error("a mutant of another file counts as changed")
	}
}
