package histories_test

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/ledger"
)

// unstaffed are the findings about processes, of which a history starts none, and about the test's own clock.
var unstaffed = []status.Kind{status.NoRunner, status.Pass, status.Archive, status.Clock}

func (w *world) status() []status.Finding {
	needs := slices.DeleteFunc(must(status.Read(w.ctx, w.pools["requester"], status.Query{})).Needs,
		func(f status.Finding) bool { return slices.Contains(unstaffed, f.Kind) })
	w.say("status: %s", describe(needs))
	for _, f := range needs {
		if f.Kind == status.Replay && w.runs[f.Subject].stopped > 0 {
			w.fail("false alarm", "%s was cancelled or reverted: %s", f.Subject, f.What)
		}
	}
	return needs
}

// needs lets a day pass and reads the status, which must show whatever is owed. busy: work is left for a runner.
func (w *world) needs(busy bool) []status.Finding {
	w.say("a day passes")
	w.pass(25 * time.Hour)
	w.look()
	needs := w.status()
	if owed := w.owed(func(d debt) bool { return !w.purged[d.id] }); len(needs) == 0 && !busy && len(owed) > 0 {
		w.fail("owed and not shown", "%v", owed)
		clear(w.debts)
	}
	return needs
}

func describe(needs []status.Finding) string {
	var list []string
	for _, f := range needs {
		list = append(list, strings.TrimSpace(fmt.Sprint(f.Kind, " ", f.Subject)))
	}
	return "[" + strings.Join(list, ", ") + "]"
}

// mostRounds is enough for each version of a key to need a decision of its own, and then a replay.
const mostRounds = 2*mostEvents + 6

// settle follows the remedies until nothing needs a person, and reports whether there were any.
func (w *world) settle() (remedied bool) {
	var needs []status.Finding
	idle, replays := 0, 0
	for range mostRounds {
		before := len(w.requests) + w.jobsDone
		busy := w.cron()
		needs = w.needs(busy)
		if len(needs) == 0 && !busy {
			return remedied
		}
		remedied = true
		moved := w.remedy(needs) || len(w.requests)+w.jobsDone > before
		// What is left may wait for work that the next pass does, so a new replay is the last resort.
		idle++
		if moved {
			idle = 0
		}
		if idle >= 2 && replays < 3 && w.replayAgain(needs) {
			idle, replays = 0, replays+1
		}
		w.look()
		if idle >= 3 {
			break
		}
	}
	var topics, said []string
	for _, f := range needs {
		topics, said = append(topics, string(f.Kind)), append(said, f.What.String())
	}
	w.fail("no way out of "+strings.Join(slices.Compact(topics), ", "), "%q; the sweep says %q", said, w.sweepSaid)
	panic(abort{})
}

// remedy does what the findings ask for, short of replaying again, and reports whether that was anything.
func (w *world) remedy(needs []status.Finding) (did bool) {
	before := len(w.log)
	first, last := len(w.events), 0 // of the applies that no host can work any more
	for _, f := range needs {
		switch f.Kind {
		case status.Stopped:
			w.liftStep(step{})
		case status.Uncertain:
			for _, r := range w.rowsWhere(row.uncertain) {
				w.review(r)
			}
		case status.Refused:
			w.look() // Those that are too old are a finding of their own.
			for _, r := range w.rowsWhere(row.refused) {
				w.review(r)
			}
		case status.LivePoison, status.LiveLag, status.Abandoned:
			// Their details name a missing recipient, or an effect that is put off.
			w.addressStep(step{})
			w.look() // an earlier remedy may have settled it
			for _, r := range w.rowsWhere(func(r row) bool { return r.State == "reservado" && w.putsOff(r.Key) }) {
				w.decide(r, ledger.Discard)
			}
		case status.Settings:
			w.undoOutdatedResends()
		case status.Owed:
			w.discardDebts(f.Subject)
		case status.Paused, status.Waits, status.Stalled, status.Replay:
			if r := w.runs[f.Subject]; w.remedyReplay(f) {
				first, last = min(first, r.first), max(last, r.last)
			}
		}
	}
	w.replayAll(first, last)
	return len(w.log) > before && !strings.HasPrefix(w.log[len(w.log)-1], "    refused")
}

func (w *world) remedyReplay(f status.Finding) (again bool) {
	id := f.Subject
	r, found := w.runs[id]
	if !found {
		return false
	}
	stored := must(w.storeOf("requester").Replay(w.ctx, id))
	cutShort := slices.ContainsFunc(stored.Lacks(), message.Message.EndsRun)
	switch {
	case !r.apply || r.stopped > 0:
		w.cancel(id)
	case r.config != w.config:
		w.cancel(id)
		return true
	case f.Kind == status.Paused:
		w.resume(id, r.limit)
	case stored.State == record.Failed || stored.State == record.Partial && cutShort:
		w.resume(id, 0)
	case f.Kind == status.Replay:
		w.addressStep(step{})
	}
	return false
}

// replayAgain simulates and approves for what was held or failed. Nothing can process a purged event, so there a person
// gives up.
func (w *world) replayAgain(needs []status.Finding) (did bool) {
	for _, f := range needs {
		if f.Kind == status.Abandoned && w.sweepSaid.Code() == message.NoPrerequisite("", "").Code() {
			did = true
		}
		if f.Kind != status.LivePoison && f.Kind != status.Replay {
			continue
		}
		did = true
		for _, e := range w.events {
			r, replayed := w.runs[f.Subject]
			switch {
			case !w.purged[e.id]:
			case !replayed:
				w.say("dismiss %s", e.id)
				_, err := w.storeOf("requester").DismissFailures(w.ctx, handlerName, int64(e.position), int64(e.position), "purged")
				w.accepted(err)
			case r.covers(e) && r.stopped == 0:
				w.cancel(f.Subject)
			}
		}
		w.repeatWithoutPurgedKey(w.runs[f.Subject])
	}
	if did {
		w.replayAll(1, len(w.events))
	}
	return did
}

// repeatWithoutPurgedKey repeats an apply that has left out the key of a purged event. Only one replay of its whole
// scope ends its finding, and [world.replayAll] would split that scope.
func (w *world) repeatWithoutPurgedKey(r run) {
	isLeftOut := func(e *event) bool {
		return w.purged[e.id] && e.key == r.withoutKey && r.first <= e.position && e.position <= r.last
	}
	if r.stopped == 0 && slices.ContainsFunc(w.events, isLeftOut) {
		w.approveAs(run{simulation: w.simulate(r.first, r.last), withoutKey: r.withoutKey})
	}
}

// replayAll simulates and approves the events between two positions, around the purged ones.
func (w *world) replayAll(first, last int) {
	first, last = max(first, 1), min(last, len(w.events))
	for from, to := first, first; from <= last; to++ {
		if to <= last && !w.purged[w.events[to-1].id] {
			continue
		}
		if from < to {
			w.approve(w.simulate(from, to-1), 0)
		}
		from = to + 1
	}
}

// conclude ends a history with a provider that works, a complete archive, and people who do what they are told.
func (w *world) conclude() {
	w.say("-- the end")
	w.weather, w.concluding = 0, true
	for range w.events {
		w.lateStep(step{})
	}
	if w.chained() && w.rules[0].suppressed && !w.rule(mail).suppressed { // else its followers are held for ever
		w.changeStep(step{a: 4})
	}
	w.look()
	w.settle()
	w.judgeComparison()
	for range 2 * mostEvents { // a restore can hide one correction behind the other
		w.say("-- a last replay")
		w.replayAll(1, len(w.events))
		if !w.settle() {
			w.judgeTruth()
			w.judgeComparison()
			return
		}
	}
	w.fail("no way out", "each replay needs a person again")
}
