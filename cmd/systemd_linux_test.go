package cmd

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"syscall"
	"testing"

	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/pgtest"
)

// servicePath is where systemd looks for programs.
const servicePath = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"

// installation lays scratch file systems over what the packages change, and installs the program $1 and the handlers.
// The empty /run keeps the packages' script away from this machine's service manager.
const installation = `
mount --make-rprivate /
for folder in /run /opt /var/log; do mount -t tmpfs -o mode=755 tmpfs $folder; done
mkdir /run/changes /run/work
mount -t overlay -o lowerdir=/etc,upperdir=/run/changes,workdir=/run/work overlay /etc || exit 77
rm -rf /etc/reprise
sh ../scripts/packaging/postinstall
install -D "$1" /opt/bin/reprise
install -D -m 644 -t /opt/handler testdata/units/* ../scripts/handlers/serve.mjs ../scripts/handlers/serve.py`

// installed is a site whose machine has the packages' user and folders, and the configuration that the manual shows.
type installed struct {
	*site
	unit string // its file
}

// serviceCommand returns a command with the environment of a service. The shell looks for the program, because Go
// would take it from the test's own PATH.
func serviceCommand(t *testing.T, args ...string) *exec.Cmd {
	t.Helper()
	cmd := pgtest.Command(t, "/bin/sh", append([]string{"-c", `exec "$@"`, "sh"}, args...)...)
	cmd.Env = []string{"PATH=/opt/bin:" + servicePath}
	return cmd
}

func needServicePrograms(t *testing.T, programs ...string) {
	t.Helper()
	for _, program := range programs {
		if serviceCommand(t, program, "--version").Run() != nil {
			t.Skipf("left out: the systemd units with %s, which is not on the PATH of services", program)
		}
	}
}

// install gives the test's goroutine, and the processes that it starts, a view of the files of their own. Nothing
// outside of it changes.
func install(t *testing.T, unit, handlerCommand string) installed {
	t.Helper()
	s := installed{newSite(t, ledger.Keep, ""), "../scripts/systemd/" + unit + ".service"}
	program, err := binary()
	s.must(err)
	runtime.LockOSThread() // The view belongs to the thread, which ends with this goroutine.
	if err := syscall.Unshare(syscall.CLONE_NEWNS); err != nil {
		t.Skipf("left out: the rules of the systemd units, which need the right to mount: %v", err)
	}
	setup := serviceCommand(t, "sh", "-ec", "umask 022"+installation, "sh", program)
	if out, err := setup.CombinedOutput(); setup.ProcessState.ExitCode() == 77 {
		t.Skip("left out: the rules of the systemd units, which need an overlay file system")
	} else if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	s.config = "/etc/reprise/reprise.toml"
	s.must(os.WriteFile("/etc/reprise/credentials/database", []byte(s.url), 0o600))
	s.must(os.WriteFile(s.config, fmt.Appendf(nil, `%s
[handlers.h]
events = ["pedido.pago"]
folder = "/opt/handler"
command = %s
[effects.notify]
mode = "apply"
provider = "p"
[providers.p]
url = %q
`, s.find("manual/runners.md", "(?s)## Under systemd\n.*?```toml\n(.*?)```"), handlerCommand,
		s.provider.URL+"/notify"), 0o600))
	s.must(os.Chmod(s.config, 0o644))
	return s
}

// find returns what the pattern's group matches in a file.
func (s installed) find(file, pattern string) string {
	s.t.Helper()
	text, err := os.ReadFile(file)
	found := regexp.MustCompile(pattern).FindSubmatch(text)
	if found == nil {
		s.t.Fatalf("%s lacks %s: %v", file, pattern, err)
	}
	return string(found[1])
}

// confined returns a command that runs under the unit's rules.
func (s installed) confined(line string) *exec.Cmd {
	return serviceCommand(s.t, strings.Fields("python3 testdata/units/confine.py "+s.unit+" "+line)...)
}

// succeeds runs a command of the program under the unit's rules.
func (s installed) succeeds(arguments string) {
	s.t.Helper()
	if out, err := s.confined("reprise --config " + s.config + " " + arguments).CombinedOutput(); err != nil {
		s.t.Fatalf("reprise %s: %v\n%s", arguments, err, out)
	}
}

// serveUntil runs the unit's own command, and stops it as systemd does once the work is done.
func (s installed) serveUntil(what string, done func() bool) {
	s.t.Helper()
	said, ended := new(output), make(chan error, 1)
	// A new live consumer would begin after the events that the test has archived.
	service := s.confined(strings.ReplaceAll(s.find(s.unit, `\nExecStart=(.*)`), "%i", "h --from 0"))
	service.Stdout, service.Stderr = said, said
	s.must(service.Start())
	s.t.Cleanup(func() { _ = service.Process.Kill() })
	go func() { ended <- service.Wait() }()
	s.waitUntil(what, func() bool {
		return len(ended) > 0 || done() || strings.Contains(said.String(), "report to the folder")
	})
	if s.find(s.unit, `\nType=(.*)`) != "oneshot" {
		_ = service.Process.Signal(syscall.SIGTERM) // It may have ended.
	}
	if err := <-ended; err != nil || !done() {
		s.t.Fatalf("the service ended with %v, and should have brought about that %s:\n%s", err, what, said)
	}
}

// TestSystemd_Units_RunWhatTheManualShows: the command of each unit runs under the rules in its file, with real
// handlers, and with the report folder and the audit file of the manual.
func TestSystemd_Units_RunWhatTheManualShows(t *testing.T) {
	t.Parallel()
	const events = 3
	for _, unit := range []string{"reprise-once", "reprise-run", "reprise-live@"} {
		for language, command := range map[string]string{
			"node": `["node", "handler.mjs"]`, "python3": `["python3", "handler.py"]`, "java": `["java", "Handler"]`,
		} {
			t.Run(unit+"/"+language, func(t *testing.T) {
				matrixCase(t, language == "node" || unit == "reprise-once")
				needServicePrograms(t, "systemd-analyze", "python3", language)
				s := install(t, unit, command)
				if language == "java" {
					needServicePrograms(t, "javac")
					s.must(serviceCommand(t, "sh", "-c", "umask 022; javac /opt/handler/Handler.java").Run())
				}
				s.archive(events)
				allSent := func() bool { return s.provider.Totals().Keys == events }
				reported := func() bool {
					pages, _ := filepath.Glob(s.find(s.config, `\[report]\nfolder = "(.*)"`) + "/*.html")
					return len(pages) > 0
				}
				if unit == "reprise-live@" {
					s.serveUntil("the effects are sent", allSent)
				} else {
					s.succeeds(fmt.Sprintf("replay queue --id a --positions 1:%d --apply --partitions 1", events))
					s.serveUntil("the effects are sent and reported", func() bool { return allSent() && reported() })
				}
				s.succeeds("four-eyes on apply")
				s.find(s.find(s.config, `\[audit]\nfile = "(.*)"`), `(head \S+ ligar)`)
				if out, err := s.confined("touch /etc/reprise/x").CombinedOutput(); !strings.Contains(string(out), "Read-only") {
					t.Errorf("the rules were not in force: %v %s", err, out)
				}
			})
		}
	}
}
