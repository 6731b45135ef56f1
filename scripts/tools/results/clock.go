package main

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
)

type testName struct{ pkg, test string }

// testClock adds up the seconds of each test. "go test" leaves parallel subtests out of their parent's time, so that a
// large matrix would seem to take none.
type testClock struct {
	isParallel map[testName]bool
	seconds    map[testName]float64
}

func newTestClock() *testClock {
	return &testClock{isParallel: map[testName]bool{}, seconds: map[testName]float64{}}
}

func (c *testClock) note(e event) {
	name := testName{e.Package, e.Test}
	parent, _, isSubtest := strings.Cut(e.Test, "/")
	hasEnded := e.Test != "" && (e.Action == "pass" || e.Action == "fail")
	switch {
	case e.Action == "pause":
		c.isParallel[name] = true
	case hasEnded && (!isSubtest || c.isParallel[name]):
		c.seconds[testName{e.Package, parent}] += e.Elapsed
	}
}

// write prints a line for each test, the slowest first.
func (c *testClock) write(out io.Writer) error {
	slowestFirst := func(a, b testName) int { return cmp.Compare(c.seconds[b], c.seconds[a]) }
	for _, name := range slices.SortedFunc(maps.Keys(c.seconds), slowestFirst) {
		folder := strings.TrimPrefix(name.pkg, "reprise.dev/reprise/")
		if _, err := fmt.Fprintf(out, "%5.0f s  %s %s\n", c.seconds[name], folder, name.test); err != nil {
			return err
		}
	}
	return nil
}
