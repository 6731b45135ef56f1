package cmd

import (
	"sync/atomic"
	"testing"

	"reprise.dev/reprise/batch/provider/faultprovider"
	"reprise.dev/reprise/ledger"
)

// TestP1_StoryOfTwoBugs is the demo's story at length. The live consumer dies with a bug, its repair is killed while
// the provider loses answers, and a second bug follows. Every seller hears each change once.
func TestP1_StoryOfTwoBugs(t *testing.T) {
	fullOnly(t, "many processes")
	t.Parallel()
	s := newSite(t, ledger.Keep, "[effects.fix]\nmode = 'aplicar'\nprovider = 'p'\n[commission]\ndivisor = 1000\n")
	s.configure("on_failure", "correction = 'fix'\non_failure", `"15s"`, `"50s"`, `"5s"`, `"45s"`,
		"concurrency = 8", "concurrency = 2")
	s.archive(120)
	ends := func(args ...string) {
		t.Helper()
		if r := s.run(args...); r.code != exitDone && r.code != exitPartial {
			t.Fatalf("%v: exit %d\n%s%s", args, r.code, r.out, r.errout)
		}
	}
	delivers := func(id, positions string) int64 {
		t.Helper()
		before := s.provider.Totals().Deliveries
		s.want(exitDone, "replay", "queue", "--id", id, "--positions", positions, "--apply")
		ends("replay", "run", id)
		return s.provider.Totals().Deliveries - before
	}

	s.killAtCall(40, "live", "--from", "0")
	s.configure("divisor = 1000\n", "divisor = 100\n")
	s.want(exitDone, "replay", "queue", "--id", "sim", "--positions", "1:120")
	ends("replay", "run", "sim")
	s.want(exitDone, "replay", "approve", "sim", "--id", "fix")
	s.provider.Script(effectKey(100), faultprovider.ActThenDrop)
	s.provider.Script(effectKey(110), faultprovider.Drop)
	s.killAtCall(30, "replay", "run", "fix")
	ends("replay", "run", "fix")
	for _, e := range decode[[]struct{ Key string }](t, s.want(exitDone, "review", "list", "--json").out) {
		verdict := "resend"
		if s.provider.Delivered(e.Key) > 0 {
			verdict = "confirm"
		}
		s.want(exitDone, "review", "decide", e.Key, verdict, "--note", "by the provider's records", "--force")
	}
	ends("run", "--once")
	if delivers("again", "1:120") == 0 {
		t.Error("the consumer's last call was confirmed, and is not corrected")
	}
	s.configure("divisor = 100\n", "divisor = 1000\n")
	wrong := delivers("second-bug", "1:12")
	s.configure("divisor = 1000\n", "divisor = 100\n")
	if right, more := delivers("second-fix", "1:12"), delivers("last", "1:120"); wrong != 12 || right != 12 || more != 0 {
		t.Errorf("the second bug told %d sellers, its fix %d, the last replay %d", wrong, right, more)
	}
	for i := 1; i <= 120; i++ {
		if n := s.provider.Delivered(effectKey(i)); n != 1 {
			t.Errorf("%s was delivered %d times", effectKey(i), n)
		}
	}
	if totals := s.provider.Totals(); totals.Twice != 0 || totals.Deliveries != totals.Keys {
		t.Errorf("%+v", totals)
	}
	s.want(exitDone, "verify")
}

// killAtCall kills a command before it hears the answer to its nth call, and sweeps what it leaves.
func (s *site) killAtCall(nth int64, args ...string) {
	s.t.Helper()
	var calls atomic.Int64
	reached, dead := make(chan struct{}), make(chan struct{})
	s.provider.OnRequest(func(string) {
		n := calls.Add(1)
		if n == nth {
			close(reached)
		}
		if n >= nth {
			<-dead
		}
	})
	process, _, errout := s.start(args...)
	go func() { _ = process.Wait(); close(dead) }()
	select {
	case <-reached:
	case <-dead:
		s.t.Fatalf("%v ended early: %s", args, errout)
	}
	s.must(process.Process.Kill())
	<-dead
	s.provider.OnRequest(nil)
	s.exec(`select pg_terminate_backend(pid, 120000) from pg_stat_activity
		where datname = current_database() and application_name like 'reprise%'`)
	s.age()
	s.want(exitDone, "sweep")
}
