package daemon

import (
	"testing"

	"reprise.dev/reprise/cmd/internal/app/apptest"
	"reprise.dev/reprise/schema/pgtest"
)

const checkedHandler = `schedule = [{ name = "nightly", spec = "30 2 * * *", task = "queue" }]
[handlers.fees]
events = ["paid"]
`

func TestDeploys_OnlyWorkingCodeTakesOver(t *testing.T) {
	t.Parallel()
	const first = `program = '{skip: "first"}'`
	a, _ := apptest.New(t, pgtest.NewURL(t), checkedHandler+first)
	if _, err := a.Store(t.Context()); err != nil {
		t.Fatal(err)
	}
	watcher := &deploys{app: a, codes: a.Config.Codes()}
	for _, step := range []struct {
		code                 string
		isReplaced, isBroken bool
	}{
		{first + " # a comment", false, false},
		{`program = 'no such program('`, true, true},
		{first + "\nstate = { table = 'absent', key = 'id', version = 'version', columns = { fee = '' } }", true, true},
		{`program = '{skip: "second"}'`, true, false},
		{first, true, false}, // Only a successor tells the database that the code is back.
	} {
		apptest.Configure(t, a, checkedHandler+step.code)
		isReplaced := watcher.look()
		if broken := watcher.broken(t.Context()); isReplaced != step.isReplaced || (len(broken) > 0) != step.isBroken {
			t.Errorf("%s: replaced is %v, and broken are %v", step.code, isReplaced, broken)
		}
	}
}
