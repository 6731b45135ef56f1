package cmd

import (
	"fmt"
	"sync"
	"testing"

	"reprise.dev/reprise/batch/provider/faultprovider"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/schema/failpoint"
)

func TestP37_Sequence_IsKeptByDefault(t *testing.T) {
	t.Parallel()
	const keys = 60
	s, w := orderedSite(t, keys, false, "")
	w.throttles = true
	s.want(exitDone, "replay", "run", "a")
	if w.count() != 3*keys || w.throttled == 0 {
		t.Errorf("%d effects have arrived, and %d calls were put off", w.count(), w.throttled)
	}
}

func TestP37_Sequence_DoesNotWaitForAPerson(t *testing.T) {
	m := newTeam(t, "")
	m.configure("concurrency = 8", "concurrency = 8\nrefused_statuses = [422]")
	m.sell(2, 1)
	m.archiveNext("P-1", 2)
	m.provider.Script(effectKey(1), faultprovider.Refuse)
	m.applyPositions("fix", "1:2", exitDone)
	if m.provider.Delivered(effectKey(2)) != 1 {
		t.Fatalf("the second mail waits: %v", m.provider.Keys())
	}

	// The resend would arrive last, so it comes back once, with that reason.
	m.want(exitDone, "review", "resend", "--all", "--note", "the address is mended")
	m.pass(status.Refused)
	m.wantDelivered(1, 0)
	m.want(exitDone, "review", "resend", "--all", "--reason", "overtaken", "--note", "still of use")
	m.pass()
	m.wantDelivered(1, 1)
}

func (m *team) wantDelivered(position, want int) {
	m.t.Helper()
	if got := m.provider.Delivered(effectKey(position)); got != want {
		m.t.Fatalf("the mail of event %d has arrived %d times, want %d", position, got, want)
	}
}

// newTeamWithOvertakenMail has lost the mails of events 2 and 3. The order of event 2 has had a later mail since.
func newTeamWithOvertakenMail(t *testing.T, when string, edits ...string) *team {
	t.Helper()
	m := newTeam(t, "")
	m.configure(`on_failure = "manter"`, "on_failure = \"manter\"\n"+when)
	m.configure(edits...)
	m.sell(3, 1)
	m.consumeFrom(1, true)
	m.sell(2, 2)
	m.archiveNext("P-2", 1)
	m.replay("later", "4:4", "--apply")
	m.replay("sim", "2:3")
	return m
}

func TestP37_Overtaken_NeedsAnAnswer(t *testing.T) {
	t.Parallel()
	t.Run("of a reviewer", func(t *testing.T) {
		m := newTeamWithOvertakenMail(t, "")
		m.answers("replay approve sim", exitPartial, "--accept overtaken; keys: 1 (P-2)")
		m.pass(status.Refused)
		m.wantHandlerSent("ev-3 ev-4")
		m.run("review", "resend", "--all", "--note", "whatever was refused")
		m.pass(status.Refused)
		m.want(exitDone, "review", "discard", "--all", "--reason", "overtaken", "--note", "old news")
		m.pass()
		m.wantHandlerSent("ev-3 ev-4")
	})
	t.Run("also without an approval", func(t *testing.T) {
		m := newTeamWithOvertakenMail(t, "")
		m.applyPositions("fix", "2:3", exitPartial)
		m.wantHandlerSent("ev-3 ev-4")
	})
	t.Run("also of a renamed kind", func(t *testing.T) {
		m := newTeamWithOvertakenMail(t, `formerly = ["`+notify+`"]`+"\n", "[effects."+notify+"]", "[effects.letter]",
			`effects = ["`+notify+`"]`, `effects = ["letter"]`)
		m.answers("replay approve sim", exitPartial, "--accept overtaken; keys: 1 (P-2)")
		m.pass(status.Refused)
		m.wantHandlerSent("ev-3 ev-4")
	})
	for name, c := range map[string]struct{ when, flags, sent string }{
		"of the approver": {"", " --accept overtaken", "ev-2 ev-3 ev-4"},
		"always":          {`when = "always"`, "", "ev-2 ev-3 ev-4"},
		"if written":      {`when = "if-written"`, "", "ev-3 ev-4"},
	} {
		t.Run(name, func(t *testing.T) {
			m := newTeamWithOvertakenMail(t, c.when)
			m.answers("replay approve sim"+c.flags, exitDone, "queued")
			m.pass()
			m.wantHandlerSent(c.sent)
		})
	}
}

func TestP37_Overtaken_Correction(t *testing.T) {
	t.Parallel()
	toldWrong := func(t *testing.T) *team {
		m := newTeam(t, "")
		m.deploy(feeBug + feeResult)
		m.sell(3, 1)
		m.archiveNext("P-1", 2)
		m.replay("live", "1:2", "--apply")
		m.deploy(feeRule + feeResult)
		return m
	}
	t.Run("alone", func(t *testing.T) {
		m := toldWrong(t)
		m.replay("sim", "1:1")
		m.answers("replay approve sim --id fix --accept change", exitPartial, "--accept overtaken")
		m.want(exitPartial, "replay", "run", "fix")
		m.wantCorrected()

		// A check that is made meanwhile ends when a reviewer lets the correction go.
		m.check(3)
		m.run("run", "--once")
		m.want(exitDone, "review", "resend", "--all", "--reason", "overtaken", "--note", "still of use")
		m.run("run", "--once")
		m.run("run", "--once")
		m.wantCorrected(1)
		if verdict := m.verdict("nightly-" + m.date(3)); verdict.Left.OtherValue > 0 {
			t.Errorf("the check still counts the mail: %+v", verdict)
		}
	})
	t.Run("followed by that of the later mail", func(t *testing.T) {
		m := toldWrong(t)
		m.replay("sim", "1:2")
		m.want(exitDone, "replay", "approve", "sim", "--id", "fix", "--accept", "change")
		m.want(exitDone, "replay", "run", "fix")
		m.wantCorrected(1, 2)
	})
}

func TestP37_Live_LeavesAnOldBacklogToAPerson(t *testing.T) {
	m := newTeam(t, "")
	m.sell(21, 2)
	m.sell(6, 1)
	m.sell(1, 1)
	m.follow("0", 4)
	m.wantHandlerSent("ev-3 ev-4")
	m.want(exitDone, "review", "resend", "--all", "--reason", "too old", "--note", "still of use")
	m.pass()
	m.wantHandlerSent("ev-1 ev-2 ev-3 ev-4")
}

// sendAlways lets a seller's mail leave after a later one.
func (m *team) sendAlways() {
	m.configure(`on_failure = "manter"`, "on_failure = \"manter\"\nwhen = \"always\"")
}

func TestP37_Overtaken_SecondForcedResendAnswers(t *testing.T) {
	m := newTeam(t, "")
	m.sell(2, 1)
	m.archiveNext("P-1", 2)
	m.provider.Script(effectKey(1), faultprovider.Unavailable)
	m.applyPositions("fix", "1:2", exitPartial)
	for arrivals := range 2 {
		m.want(exitDone, "review", "decide", effectKey(1), "resend", "--note", "absent", "--force")
		m.run("run", "--once")
		m.wantDelivered(1, arrivals)
		if arrivals == 0 {
			m.answers("review list", exitDone, "overtaken")
			m.answers("review decide resend --all --force --note hurried", exitRefused, "it would arrive last")
		}
	}
}

// After a kill, the calls that were in flight are uncertain. Their resends must not follow later versions unasked.
func TestP37_Sequence_Killed(t *testing.T) {
	t.Parallel()
	for _, step := range []string{failpoint.AfterReserve + ":5", failpoint.AfterCall + ":5", failpoint.BeforeCheckpoint} {
		t.Run(step, func(t *testing.T) {
			m := newTeam(t, "")
			m.sell(2, 4)
			for n := range 8 {
				m.archiveNext(fmt.Sprint("P-", 1+n%4), 2)
			}
			var mu sync.Mutex
			newest := map[int]int{}
			m.provider.OnRequest(func(key string) {
				mu.Lock()
				defer mu.Unlock()
				var position int
				_, _ = fmt.Sscanf(key, "ev-%d:", &position) // Any other key is 0, which is never the newest.
				if position <= newest[position%4] {
					t.Errorf("%s follows the mail of event %d", key, newest[position%4])
				}
				newest[position%4] = position
			})
			m.want(exitDone, "replay", "queue", "--id", "fix", "--positions", "1:12", "--apply", "--partitions", "3")
			m.killAt(step, "replay", "run", "fix")
			m.quiet("fix")
			for _, key := range column(t, m.pool, `select chave from efeito_aplicado where estado = 'incerto'`) {
				verdict := []string{"resend", "confirm"}[m.provider.Delivered(key)]
				m.want(exitDone, "review", "decide", key, verdict, "--note", "counted", "--force")
			}
			m.run("run", "--once")
			for position := 9; position <= 12; position++ {
				m.wantDelivered(position, 1)
			}
		})
	}
}
