package noprobe

import (
	"fmt"
	"os"
	"testing"

	"reprise.dev/reprise/schema/pgtest"
)

const childVariable = "REPRISE_NOPROBE_TEST_CHILD"

func TestMain(m *testing.M) {
	if os.Getenv(childVariable) == "" {
		os.Exit(m.Run())
	}
	before := os.Getenv("TERM")
	Restore()
	after, set := os.LookupEnv("TERM")
	fmt.Printf("%s, then %q %v", before, after, set)
}

// TestRestore: pagers and other children inherit TERM as the user had it, and none if there was none.
func TestRestore(t *testing.T) {
	for want, env := range map[string][]string{
		`dumb, then "" false`:     nil,
		`dumb, then "" true`:      {"TERM="},
		`dumb, then "xterm" true`: {"TERM=xterm"},
	} {
		cmd := pgtest.Command(t, os.Args[0])
		cmd.Env = append([]string{childVariable + "=1"}, env...)
		if got, err := cmd.Output(); err != nil || string(got) != want {
			t.Errorf("%v: %s (%v), want %s", env, got, err, want)
		}
	}
}
