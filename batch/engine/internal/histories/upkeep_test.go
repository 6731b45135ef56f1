package histories_test

import (
	"fmt"
	"maps"
	"strings"
	"time"

	"reprise.dev/reprise/batch/exports/seed"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/store/purge"
	"reprise.dev/reprise/batch/store/recovery"
)

// seedStep lets an earlier system deliver an effect that Reprise has not touched. Its export has the effect, with or
// without the content, or leaves the event's time open.
func (w *world) seedStep(s step) {
	var untouched []thread
	for _, e := range w.events {
		for _, t := range w.threads(e) {
			if e.archived > 0 && !w.purged[e.id] && t.kind == pay && w.truth(t) != nothing && w.lastOf(t) == nil &&
				w.ledger[t.String()].Key == "" {
				untouched = append(untouched, t)
			}
		}
	}
	t, found := pick(untouched, s.a)
	if !found {
		return
	}
	r := &request{
		thread: t, name: t.String(), sort: t.kind, amount: w.truth(t), answer: ok, delivered: true, by: outsider,
		at: w.now(), passed: w.passed - dedupWindow,
	}
	o := seed.Options{Handlers: w.handlers(), Rules: w.productRules(), Apply: true, Note: "an export", Files: []string{"-"}}
	switch s.b % 3 {
	case 0:
		w.say("seed %s with %d", t, r.amount)
		o.Stdin = strings.NewReader(fmt.Sprintf(`{"key":%q,"content":%s}`+"\n", t, contentOf(r.amount)))
	case 1:
		w.say("seed %s without its content", t)
		o.Stdin = strings.NewReader(fmt.Sprintf(`{"key":%q}`+"\n", t))
	default:
		w.say("seed the time of %s as unknown; %s has arrived", t.id, t)
		from := t.occurred.Add(-w.passed)
		o.Files, o.Unknown = nil, &seed.Window{From: from, To: from.Add(time.Microsecond)}
	}
	o.Unmatched = true // an export may lack the other part
	must(seed.Run(w.ctx, w.pools["reviewer"], o))
	w.requests, w.known[r.name] = append(w.requests, r), knowledge{settled: o.Unknown == nil}
	w.backup = nil // a restore would need the seed again
	w.meet("seed")
}

// gaveUpSQL finds the applies that have listed an event as failed, and will not try it again by themselves:
// they have ended, or the reason is one of $2.
const gaveUpSQL = `
	select id from reprocessamento_falha join reprocessamento on id = execucao_id
	where posicao = $1 and (terminado_em is not null or motivo_msg->>'codigo' = any($2::text[]))`

// purgeStep purges all that may go, or what is older than half a day, or erases one event. That would end a fold.
func (w *world) purgeStep(s step) {
	if e, found := pick(w.events, s.a); found && e.archived > 0 && !w.fold && s.b%2 == 0 {
		w.say("erase %s", e.id)
		// An apply that has left an event as failed does not hold its erasure back.
		for _, apply := range column[string](w.site, gaveUpSQL, e.position, message.FailuresOfApproval()) {
			maps.DeleteFunc(w.debts, func(d debt, _ bool) bool { return d.by == apply && d.event == e })
		}
		if must(purge.Erasure{Events: []string{e.id}}.Apply(w.ctx, w.pools["owner"], nil)).Rows["evento_arquivado"] > 0 {
			w.meet("erasure")
		}
	} else {
		age := time.Duration(s.a%3/2) * 12 * time.Hour
		w.say("purge what is older than %s", age)
		p := purge.Purge{Before: w.clock().Add(-w.passed - age), Keep: purge.Folded(w.handlers())}
		if must(p.Apply(w.ctx, w.pools["owner"], purge.Rows{}, func(purge.Rows) {})).Sum() > 0 {
			w.meet("purge")
		}
	}
	before := w.purged
	w.look()
	lost := w.owed(func(d debt) bool {
		return w.purged[d.id] && !before[d.id] && d.by != liveID && w.states[d.by] != record.Done
	})
	if len(lost) > 0 {
		w.fail("purged while owed", "%v", lost)
	}
}

type backup struct {
	memory
	tick     int
	at       time.Time // on the world's clock
	passed   time.Duration
	replayed []record.Scope // of the applies that were queued since
}

func (w *world) backupStep(step) {
	w.say("backup")
	w.exec(`select backup.save()`)
	w.backup = &backup{memory: w.clone(), tick: w.now(), at: w.clock(), passed: w.passed}
}

// restoreStep puts the backup in place. The source delivers the lost events again, the newer ones perhaps only after
// the recovery, and hosts may start before it.
func (w *world) restoreStep(s step) {
	b := w.backup
	if b == nil {
		return
	}
	w.say("restore")
	w.exec(`select backup.put_back(), blank.date_back($1)`, w.passed-b.passed)
	check(w.storeOf("reviewer").Interrupt(w.ctx))
	w.memory, w.backup, w.restored, w.halted = b.memory, nil, w.now(), true
	if n := len(w.requests); n > 0 && w.requests[n-1].at > b.tick {
		w.meet("restore")
	}
	w.look()
	var afterwards []*event
	for _, e := range w.events {
		switch {
		case e.archived < b.tick:
		case s.a%2 == 1 && e.occurred.After(b.at):
			afterwards = append(afterwards, e)
		default:
			w.archive(e)
		}
	}
	if s.b%4 == 3 && afterwards == nil {
		w.cron()
	}
	w.say("recover")
	recovery := recovery.Recovery{Backup: new(b.at.Add(-w.passed)), Replayed: &b.replayed, Note: "restored"}
	if s.b%3 != 0 || !w.recoverAtDesk(recovery) {
		must(w.storeOf("reviewer").Recover(w.ctx, recovery, nil))
	}
	w.halted = false
	for _, e := range afterwards {
		w.archive(e)
	}
}

// recoverAtDesk reports whether the database knew enough.
func (w *world) recoverAtDesk(recovery recovery.Recovery) bool {
	w.say("  at a desk")
	_, err := w.atDesk("reviewer").Recover(w.ctx, recovery, nil)
	if !w.accepted(err) {
		return false
	}
	w.meet("desk")
	return true
}

func (w *world) stopStep(s step) {
	kind := []string{"", "", pay, mail, fix}[s.a%5]
	host := w.storeOf("requester")
	if s.b%3 == 0 {
		host = w.atDesk("requester")
	}
	if (kind == "" || w.has(kind)) && must(host.StopSending(w.ctx, kind, "an incident")) {
		if s.b%3 == 0 {
			w.meet("desk")
		}
		w.say("emergency stop of %q", kind)
		w.stops[kind] = true
	}
}

func (w *world) liftStep(step) {
	for kind := range sorted(w.stops) {
		w.say("lift the stop of %q", kind)
		must(w.storeOf("approver").LiftStop(w.ctx, kind, "it is over"))
		delete(w.stops, kind)
	}
}
