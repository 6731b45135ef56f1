package histories_test

import (
	"encoding/json"
	"slices"
)

// judge checks a request before the provider answers it. A 429 counts like any other, because the sender could not
// know of it.
func (w *world) judge(r *request, k knowledge, context json.RawMessage) {
	w.judgeRepeat(r, k)
	w.judgeRules(r)
	w.judgeContent(r, k)
	w.judgeStops(r, k)
	w.judgeApproval(r, k)
	w.judgeAccepted(r, k)
	w.judgeAge(r, k)
	w.judgeSequence(r, k)
	if w.ordered {
		w.judgeOvertaking(r)
		w.judgeOvertaken(r)
	}
	var given struct{ Recipient struct{ ID string } }
	if w.rule(r.sort).recipient && (json.Unmarshal(context, &given) != nil || given.Recipient.ID != r.key) {
		w.fail("without recipient", "%s has the context %s", r.name, context)
	}
}

func (w *world) judgeRepeat(r *request, k knowledge) {
	var first *request // of those that may have left
	for _, earlier := range w.requests {
		if first == nil && earlier.name == r.name && (earlier.delivered || earlier.answer.ambiguous()) {
			first = earlier
		}
	}
	safe := w.deduplicates() && first != nil && w.passed-first.passed < dedupWindow
	switch delivery := w.delivery(r.name); {
	case k.settled || delivery != nil && !safe:
		w.fail("twice", "%s has arrived before", r.name)
	case k.discarded > 0:
		w.fail("discarded", "%s was given up", r.name)
	case k.allowed || k.last == nil:
	case k.last.answer == refused && k.last.name == r.name && w.ledger[r.name].Key != "":
		w.fail("again without a decision", "%s was refused", r.name)
	case k.last.answer.ambiguous() && !w.deduplicates(), k.last.answer.ambiguous() && !safe && !r.reviewed:
		w.fail("again without a decision", "%s may have arrived", r.name)
	}
}

func (w *world) judgeRules(r *request) {
	switch rule := w.rule(r.sort); {
	case rule.suppressed:
		w.fail("suppressed", "%s", r.name)
	case w.marked(r.key):
		w.fail("marked row", "%s", r.name)
	case rule.ifWritten && r.version > r.event.version:
		w.fail("superseded", "%s, while the state has version %d", r.name, r.version)
	}
	if r.sort != mail || !w.chained() {
		return
	}
	for _, leader := range w.threads(r.event) {
		if leader.kind == pay && w.truth(leader) != nothing && w.delivery(leader.String()) == nil {
			w.fail("out of chain", "%s before %s", r.name, leader)
		}
	}
}

// judgeAge allows an old payment only if a person has released it, or if it may have left while it was young.
func (w *world) judgeAge(r *request, k knowledge) {
	isOld := w.ages && r.sort == pay && w.passed-r.event.passed > maxAge
	if isOld && !r.reviewed && (k.last == nil || !k.last.answer.ambiguous()) {
		w.fail("too old", "%s", r.name)
	}
}

func (w *world) judgeContent(r *request, k knowledge) {
	truth, retry := w.truth(r.thread), k.last != nil && k.last.answer.ambiguous()
	// What a reviewer has found missing may take today's content, once the provider has forgotten its key.
	if retry && k.allowed && k.last.amount != r.amount && (!w.deduplicates() || w.passed-k.last.passed >= dedupWindow) {
		retry = false
	}
	if retry && k.last.amount != r.amount {
		w.fail("content changed", "%s may have arrived with %d", r.name, k.last.amount)
	}
	// What a reviewer saw leaves unchanged, also if it was only a restore that made it uncertain.
	seen := r.reviewed && w.restored > 0 && slices.ContainsFunc(w.requests, func(earlier *request) bool {
		return earlier.name == r.name && earlier.amount == r.amount
	})
	for _, simulation := range w.runs { // A recovery shows the reviewer what an open apply was approved to send.
		shown, isListed := simulation.shown[r.name]
		hasApprovedAmount := isListed && shown == r.amount && w.restored > simulation.queued
		seen = seen || (r.reviewed && hasApprovedAmount)
	}
	switch {
	case r.sort == r.kind && truth == nothing:
		w.fail("unwanted", "the handler does not return %s", r.name)
	case retry || seen || w.keepsAccepted(r):
	case !w.wasTrue(r):
		w.fail("untrue", "%s says %d, the truth is %d", r.name, r.amount, truth)
	case r.sort == r.kind:
	case (r.sort == void) != (r.amount == nothing):
		w.fail("untrue", "%s is of the wrong kind", r.name)
	case w.delivery(r.thread.String()) == nil:
		w.fail("correction of nothing", "%s never arrived", r.thread)
	case r.told != unknown && r.told != w.told(r.thread) && !w.unseen(r.thread):
		w.fail("untrue", "%s says that %d was told, it was %d", r.name, r.told, w.told(r.thread))
	}
}

// wasTrue allows for a fold that was computed before a late event arrived.
func (w *world) wasTrue(r *request) bool {
	since := r.archived
	if run, found := w.runs[r.by]; found {
		since = run.queued
	}
	return r.amount == w.truth(r.thread) || w.fold && slices.ContainsFunc(w.events, func(late *event) bool {
		return late.archived > since && r.amount == w.truthAt(r.thread, late.archived)
	})
}

func (w *world) judgeStops(r *request, k knowledge) {
	run, found := w.runs[r.by]
	switch {
	case w.halted:
		w.fail("before recovery", "%s", r.name)
	case w.stops[""] || w.stops[r.sort]:
		w.fail("after an emergency stop", "%s", r.name)
	case !found:
		if r.by != liveID && r.by != "ao-vivo" && !r.reviewed {
			w.fail("unasked", "%s by %s", r.name, r.by)
		}
	case !run.apply || !run.covers(r.event) || r.sort == run.withoutKind:
		w.fail("unasked", "%s by %s", r.name, r.by)
	case run.stopped > k.resend:
		w.fail("after a cancel or revert", "%s by %s", r.name, r.by)
	case run.paused && run.stopped == 0:
		w.fail("during a pause", "%s by %s", r.name, r.by)
	case run.limit > 0 && run.begun >= run.limit && k.last == nil && !r.reviewed:
		w.fail("beyond the limit", "%s is effect %d of %s", r.name, run.begun+1, r.by)
	}
}

func (w *world) judgeApproval(r *request, k knowledge) {
	simulation, approved := w.runs[w.runs[r.by].simulation]
	if !approved || r.reviewed || k.last != nil && k.last.answer.ambiguous() {
		return
	}
	if shown, listed := simulation.shown[r.name]; !listed || shown != r.amount {
		w.fail("unapproved", "%s: %s showed %v", r, w.runs[r.by].simulation, simulation.shown)
	}
}

// judgeSequence holds for every handler. A run has one version of a key in flight at a time, and the first attempt of
// an effect follows a later one of its kind only if the kind or a person says so.
func (w *world) judgeSequence(r *request, k knowledge) {
	for flying := range w.flying {
		isOtherVersion := flying.key == r.key && flying.event.version != r.event.version
		if isOtherVersion && flying.by == r.by && !r.reviewed && !flying.reviewed {
			w.fail("two at once", "%s while %s is in flight", r.name, flying.name)
		}
	}
	if !w.lacksWhen(r.sort) || r.sort != r.kind || r.reviewed || k.last != nil || w.restored > 0 {
		return
	}
	for _, later := range w.requests {
		isLater := later.key == r.key && later.sort == r.sort && later.event.version > r.event.version
		if isLater && later.delivered && w.ledger[later.name].Key != "" && later.by != outsider {
			w.fail("overtaken", "%s after %s", r.name, later.name)
		}
	}
}

// judgeOvertaking looks for an earlier version whose effect was begun and is not settled.
func (w *world) judgeOvertaking(r *request) {
	for flying := range w.flying {
		if flying.key == r.key && flying.event.version < r.event.version {
			w.fail("out of order", "%s while %s is in flight", r.name, flying.name)
		}
	}
	for name, k := range sorted(w.known) {
		e := k.last
		if e == nil || e.key != r.key || e.event.version >= r.event.version || k.settled || k.discarded > 0 {
			continue
		}
		// Anything but a doubt may be withdrawn, once something has changed for it.
		untouched := k.resend == 0 && w.sameSince(e) && w.due(e.thread) == e.sort && w.lastOf(e.thread) == e &&
			w.truth(e.thread) == e.amount && w.ledger[name].Reason != "retirado"
		if e.answer.ambiguous() && !(k.resend > 0 && w.ledger[name].Result == "recusado") ||
			untouched && (e.answer == refused || w.runs[e.by].stopped == 0 && w.ledger[name].Key != "") {
			w.fail("out of order", "%s while %s is open (%s)", r.name, name, e.answer)
		}
	}
}

func (w *world) lastOf(t thread) *request {
	for _, r := range slices.Backward(w.requests) {
		if r.thread == t {
			return r
		}
	}
	return nil
}

// judgeOvertaken looks for a later version that left although this request's run owed it already.
func (w *world) judgeOvertaken(r *request) {
	since := max(r.archived, w.restored, w.undone)
	if run, found := w.runs[r.by]; found {
		if r.archived > run.began { // it may lie behind the checkpoint
			return
		}
		since = max(since, run.began)
	}
	for _, e := range w.events {
		if w.fold && r.sort != r.kind && e.key == r.key { // only then did it need a correction
			if run, found := w.runs[r.by]; found && e.archived > run.began && e.version < r.event.version {
				return // the apply finds the cause of this correction only in its last count
			}
			since = max(since, e.archived)
		}
	}
	supersedable := w.rule(r.sort).ifWritten || w.rule(pay).ifWritten
	for _, later := range w.requests {
		switch {
		case r.reviewed || later.key != r.key || later.event.version <= r.event.version || later.at < since:
		case later.by == outsider || !w.sameSince(later):
		case slices.Contains([]string{r.kind, r.sort}, w.runs[later.by].withoutKind):
			// A person has approved the later one without this kind, so it does not wait for whoever sends that.
		case supersedable && (later.version > r.event.version || later.at < w.reverted):
		case later.by != r.by && later.at < w.runs[r.by].resumed && w.mayBeHeld(r):
		case r.sort != r.kind && w.lastOf(r.thread) != nil && w.lastOf(r.thread).at > later.at:
			// The first request after the later one was judged, and this one follows from it.
		default:
			w.fail("out of order", "%s after %s, which left while %s owed it", r.name, later.name, r.by)
			return
		}
	}
}

// sameSince reports whether the configuration has stayed that of a request.
func (w *world) sameSince(r *request) bool { return r.at > w.changed }

// mayBeHeld reports whether an apply may have listed an effect as a failure, which holds nothing in other runs.
func (w *world) mayBeHeld(r *request) bool {
	return w.rule(r.sort).recipient || w.runs[r.by].simulation != "" ||
		r.sort == mail && w.chained() && w.rule(pay) != rule{}
}
