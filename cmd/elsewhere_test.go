package cmd

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/batch/status"
)

// distantHandler is a handler whose code no folder of the configuration holds. It reads its version and its fee from a
// file when it starts, and notes each start.
const distantHandler = `
echo >>"$0.starts"
read -r version fee <"$0.release" || exit 255
echo "{\"version\":\"$version\"}"
while read -r line; do
	test -z "$line" && echo && continue
	id=${line#*\"id\":\"} values="{\"fee\":$fee,\"text\":\"fee\"}"
	echo "{\"id\":\"${id%%\"*}\",\"result\":{\"state\":$values,\"effects\":[{\"kind\":\"notificar-vendedor\",\"content\":$values}]}}"
done`

// newDistantTeam returns a team with such a handler, the way to deploy it, and the path of its script.
func newDistantTeam(t *testing.T) (m *team, release func(versionAndFee string), script string) {
	t.Helper()
	m, script = newTeam(t, ""), filepath.Join(t.TempDir(), "handler")
	m.must(os.WriteFile(script, []byte(distantHandler), 0o600))
	m.configure(`program_file = "fees.jq"`, `command = ["sh", "`+script+`"]`)
	release = func(versionAndFee string) { m.must(os.WriteFile(script+".release", []byte(versionAndFee+"\n"), 0o600)) }
	release("v1 500")
	return m, release, script
}

// TestP21_Elsewhere_Deploy: a stated version tells a deploy, names it, and binds a replay.
func TestP21_Elsewhere_Deploy(t *testing.T) {
	const commit = "3f9c2e1d0b4a5c6d7e8f90123456789abcdef012"
	m, release, _ := newDistantTeam(t)
	m.trade(3, 2)
	m.pass()
	release(commit + " 50")
	m.trade(2, 1)
	found := m.pass(status.Change)
	wantPhrases(t, found[0].What.String(), "fees (3f9c2e1d0b4a)")
	wantPhrases(t, m.want(exitDone, "change", "show", "--verbose").out, "contradicts version v1", " 3f9c2e1d0b4a\n")

	release("v3 500")
	m.pass(status.Change)
	if c := m.wantChange(change.Open, 2); c.StatedVersion != "v3" || c.Doubted {
		t.Errorf("want v3, which agrees with v1: %+v", c)
	}
	wantPhrases(t, m.want(exitDone, "change", "list").out, "v1", "3f9c2e1d0b4a", "v3")
	m.want(exitDone, "replay", "approve", "change-3", "--id", "fix")

	release("v4 7")
	m.answers("replay run fix", exitRefused, "v4")
	m.wantFee("P-3", 50)
	release("v3 500")
	m.pass()
	m.wantFee("P-3", 500)
	m.wantCorrected(3)
}

// TestP20_Elsewhere_OutOfReach: code that cannot be reached is a finding, and keeps nobody from the brakes.
func TestP20_Elsewhere_OutOfReach(t *testing.T) {
	m, release, script := newDistantTeam(t)
	m.trade(3, 2)
	m.pass()
	m.want(exitDone, "replay", "queue", "--id", "waits", "--positions", "1:2", "--handler", "fees", "--apply")
	m.must(os.Remove(script + ".release"))

	m.must(os.Remove(script + ".starts"))
	m.want(exitDone, "stop", "--note", "in doubt")
	m.want(exitDone, "replay", "pause", "waits")
	m.want(exitDone, "replay", "cancel", "waits")
	if _, err := os.Stat(script + ".starts"); err == nil {
		t.Error("a brake has started the handler")
	}
	m.want(exitDone, "lift", "--note", "fine")

	refused := m.run("replay", "queue", "--id", "never", "--positions", "1:2", "--handler", "fees")
	if refused.code == exitDone || !strings.Contains(refused.errout, "exit status 255") {
		t.Errorf("a replay of unknown code is queued: %+v", refused)
	}
	m.want(exitError, "run", "--once")
	m.answers("status", exitPartial, "the code of fees cannot be reached")

	release("v1 500")
	m.pass()
	if versions := m.int(`select count(*) from mudanca`); versions != 1 {
		t.Errorf("an outage has made %d versions of one", versions)
	}
}
