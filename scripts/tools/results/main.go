// Command results reads "go test -json", and prints what "go test" would: a line for each package, and the output of
// what failed. It appends to a file the reasons of tests that skipped with "left out: REASON", which "go test" shows
// only among the output of all tests. To a second file it appends the seconds of each test. The verdict is the exit
// code of "go test".
//
//	go test -json ./... | results OMISSIONS DURATIONS
package main

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"os"
	"slices"
	"strings"
)

func main() {
	log.SetFlags(0)
	if len(os.Args) != 3 {
		log.Fatal("usage: go test -json | results OMISSIONS DURATIONS")
	}
	omissions := openToAppend(os.Args[1])
	durations := openToAppend(os.Args[2])
	err := report(os.Stdin, os.Stdout, omissions, durations)
	if err := errors.Join(err, omissions.Close(), durations.Close()); err != nil {
		log.Fatal(err)
	}
}

func openToAppend(path string) *os.File {
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	if err != nil {
		log.Fatal(err)
	}
	return file
}

// event is a line of "go doc cmd/test2json".
type event struct {
	Action, Package, Test, Output string
	Elapsed                       float64
}

func report(in io.Reader, out, leftOut, durations io.Writer) error {
	clock := newTestClock()
	// Output is kept until its test passes: a test that crashes or times out has no verdict of its own.
	kept := map[string][]event{}
	lines := bufio.NewScanner(in)
	lines.Buffer(nil, 64<<20)
	for lines.Scan() {
		var e event
		if json.Unmarshal(lines.Bytes(), &e) != nil {
			fmt.Fprintln(out, lines.Text())
			continue
		}
		clock.note(e)
		output := kept[e.Package]
		switch {
		case e.Action == "build-output":
			fmt.Fprint(out, e.Output)
		case e.Action == "output" && !strings.HasPrefix(e.Output, "=== "):
			kept[e.Package] = append(output, e)
		case e.Test != "" && (e.Action == "pass" || e.Action == "skip"):
			if err := noteSkip(leftOut, e, output); err != nil {
				return err
			}
			kept[e.Package] = slices.DeleteFunc(output, func(o event) bool { return o.Test == e.Test })
		case e.Test == "" && e.Action == "pass" && len(output) > 0:
			fmt.Fprint(out, output[len(output)-1].Output)
		case e.Test == "" && e.Action == "fail":
			printFailure(out, output)
		}
	}
	return errors.Join(lines.Err(), clock.write(durations))
}

func noteSkip(leftOut io.Writer, end event, output []event) error {
	if end.Action != "skip" {
		return nil
	}
	for _, o := range output {
		if _, reason, found := strings.Cut(o.Output, "left out: "); found && o.Test == end.Test {
			test, _, _ := strings.Cut(end.Test, "/")
			_, err := fmt.Fprintf(leftOut, "in %s: %s\n", test, strings.TrimSpace(reason))
			return err
		}
	}
	return nil
}

// printFailure says whose output follows, because parallel tests write in turns.
func printFailure(out io.Writer, output []event) {
	previous := ""
	for _, o := range output {
		if o.Test != previous && o.Test != "" {
			fmt.Fprintln(out, "===", o.Test)
		}
		previous = o.Test
		fmt.Fprint(out, o.Output)
	}
}
