package histories_test

import (
	"fmt"
	"maps"
	"slices"

	"reprise.dev/reprise/batch/record"
)

// debt is an effect that a run has taken on.
type debt struct {
	thread
	sort, by string
	amount   int // the truth at that time; a late event of a fold may change it once the run has sent it
}

// threads lists what an event could ever lead to.
func (w *world) threads(e *event) []thread {
	all := []thread{{e, pay, ""}}
	if w.parts {
		all = []thread{{e, pay, "x"}, {e, pay, "y"}}
	}
	if w.mails {
		all = append(all, thread{e, mail, ""})
	}
	return all
}

func (w *world) truth(t thread) int { return w.truthAt(t, w.tick+1) }

// truthAt is the amount that the present handler computes from the events that were archived before a tick.
func (w *world) truthAt(t thread, tick int) int {
	value := t.amount
	for _, e := range w.events {
		if w.fold && e.key == t.key && e.version < t.version && e.archived > 0 && e.archived < tick {
			value += e.amount
		}
	}
	for _, wanted := range w.wants(t.version, value) {
		if wanted.kind == t.kind && wanted.part == t.part {
			return wanted.amount
		}
	}
	return nothing
}

// told is the amount that the recipient heard last.
func (w *world) told(t thread) int {
	for _, r := range slices.Backward(w.requests) {
		if r.thread == t && r.delivered {
			return r.amount
		}
	}
	return nothing
}

// unseen reports whether something arrived of which the ledger has no trace: nothing has led Reprise to ask.
func (w *world) unseen(t thread) bool {
	return slices.ContainsFunc(w.requests, func(r *request) bool {
		return r.thread == t && r.delivered && (r.at < w.restored || r.by == outsider) && w.ledger[r.name].Key == ""
	})
}

func (w *world) superseded(kind string, e *event) bool {
	return w.marked(e.key) || (w.rule(kind).ifWritten && w.versions[e.key] > e.version)
}

func (w *world) sends(kind string, e *event) bool {
	return w.has(kind) && !w.rule(kind).suppressed && !w.superseded(kind, e)
}

// due returns the kind of effect that a recipient lacks now, or "". An effect that its rule keeps from leaving promises
// neither corrections nor followers.
func (w *world) due(t thread) string {
	truth, kind := w.truth(t), fix
	switch {
	case t.archived == 0 || truth == w.told(t) || !w.sends(t.kind, t.event):
		return ""
	case w.delivery(t.String()) == nil:
		if t.kind == mail && w.chained() && !w.sends(pay, t.event) {
			return ""
		}
		return t.kind
	case t.kind != pay || w.unseen(t) || w.stays(t):
		return ""
	case truth == nothing:
		kind = void
	case w.ledger[t.String()].Blind:
		return ""
	}
	if !w.sends(kind, t.event) {
		return ""
	}
	return kind
}

// givenUp reports whether a reviewer discarded what a thread lacks, or the effect that it comes after.
func (w *world) givenUp(t thread) bool {
	heard := 0
	for _, r := range w.requests {
		if r.thread == t && r.delivered && r.at > w.restored {
			heard = r.at
		}
	}
	for key, k := range w.known {
		of, kind := w.threadOf(key)
		leads := t.kind == mail && w.chained() && of.event == t.event && kind == pay
		if of == t && k.discarded > heard || leads && k.discarded > 0 {
			return true
		}
	}
	return false
}

// owe notes what a run takes on for an event. The live consumer corrects nothing.
func (w *world) owe(by string, e *event) {
	for _, t := range w.threads(e) {
		if kind := w.due(t); kind != w.runs[by].withoutKind && (kind == t.kind || kind != "" && by != liveID) {
			w.debts[debt{t, kind, by, w.truth(t)}] = true
		}
	}
}

// forgive drops the debts that are paid, that nothing wants any more, or that a later apply has taken over.
func (w *world) forgive() {
	maps.DeleteFunc(w.debts, func(d debt, _ bool) bool {
		run, replayed := w.runs[d.by]
		for id, later := range w.runs {
			ended := w.states[id] == record.Done || w.states[id] == record.Partial && later.limit == 0
			if replayed && later.apply && later.queued > run.queued && later.covers(d.event) && ended &&
				later.withoutKind == "" {
				return true
			}
		}
		return run.stopped > 0 || w.due(d.thread) != d.sort || w.told(d.thread) == d.amount ||
			replayed && w.hasLostItsRow(d, run)
	})
}

// hasLostItsRow reports whether a revert has deleted the row on which an effect depends, after its apply had begun.
func (w *world) hasLostItsRow(d debt, apply run) bool {
	dependsOnRow := w.rule(d.sort).ifWritten || d.kind == mail && w.chained() && w.rule(pay).ifWritten
	_, hasRow := w.versions[d.key]
	return dependsOnRow && !hasRow && apply.began > 0 && w.reverted > apply.began
}

// owed lists the debts that no reviewer has given up.
func (w *world) owed(where func(debt) bool) []string {
	var list []string
	for d := range w.debts {
		if !w.givenUp(d.thread) && where(d) {
			list = append(list, fmt.Sprintf("%s of %s by %s", d.sort, d.thread, d.by))
		}
	}
	slices.Sort(list)
	return list
}

// judgeTruth follows an apply over everything that has left nothing to do.
func (w *world) judgeTruth() {
	for _, e := range w.events {
		for _, t := range w.threads(e) {
			if kind := w.due(t); kind != "" && !w.purged[e.id] && !w.givenUp(t) {
				w.fail("not told the truth", "%s lacks a %s: it was told %d, the truth is %d", t, kind, w.told(t), w.truth(t))
			}
		}
	}
}
