package histories_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/schema/pgtest"
)

// accepted reports whether a command was carried out. The state of a replay may rightly refuse it.
func (w *world) accepted(err error) bool {
	if errors.Is(err, record.ErrState) || errors.Is(err, record.ErrHeld) {
		w.say("    refused: %v", err)
		return false
	}
	check(err)
	return true
}

func scopeOf(first, last int) record.Scope {
	return record.Scope{FirstPos: new(int64(first)), LastPos: new(int64(last))}
}

// scope is mostly all that the source has written.
func (w *world) scope(s step) (first, last int) {
	first, last = 1, max(1, len(w.events))
	switch s.a % 5 {
	case 3:
		first += s.b % last
	case 4:
		last -= s.b % last
	}
	return first, last
}

func limitOf(s step) int {
	if s.b%4 == 3 {
		return 1 + s.a%3
	}
	return 0
}

func (w *world) newID(prefix string) string {
	w.queued++
	return fmt.Sprint(prefix, w.queued)
}

func (w *world) queue(id string, mode record.Mode, r run) {
	must(w.storeOf("requester").Queue(w.ctx, record.Request{
		ID: id, Mode: mode, Scope: scopeOf(r.first, r.last), Partitions: 1 + w.partitions,
		Limits: record.Limits{Effects: int64(r.limit)},
	}))
	w.enter(id, r)
}

func (w *world) enter(id string, r run) {
	r.config, r.queued = w.config, w.now()
	w.runs[id] = r
	if !r.apply {
		return
	}
	if w.backup != nil {
		w.backup.replayed = append(w.backup.replayed, scopeOf(r.first, r.last))
	}
	for _, e := range w.events {
		if r.covers(e) {
			w.owe(id, e)
		}
	}
}

const shownSQL = `
	select concat(a.id, ':', e.tipo_efeito, '~' || nullif(u.parte, '')), coalesce(u.conteudo, 'null')
	from reprocessamento_efeito e, unnest(e.posicoes, e.partes, e.conteudos) u(posicao, parte, conteudo)
		join evento_arquivado a using (posicao)
	where e.execucao_id = $1 and e.destino not in ('suppressed', 'superseded')`

// simulate runs a simulation to its end, and notes what it shows to its approver.
func (w *world) simulate(first, last int) string {
	id := w.newID("sim")
	w.say("simulate %s over %d to %d", id, first, last)
	w.queue(id, record.Simulate, run{first: first, last: last, shown: map[string]int{}})
	for round := 0; w.work(id, everyJob); round++ {
		if round == 3 {
			check(fmt.Errorf("simulation %s does not end", id))
		}
	}
	w.look()
	for _, e := range rows[struct{ Key, Content string }](w.site, shownSQL, id) {
		w.runs[id].shown[e.Key] = readAmount(json.RawMessage(e.Content))
	}
	return id
}

func (w *world) approve(simulation string, limit int) string {
	return w.approveAs(run{simulation: simulation, limit: limit})
}

// approveDrawn sometimes leaves a key or a kind of effect out.
func (w *world) approveDrawn(simulation string, s step) string {
	asked := run{simulation: simulation, limit: limitOf(s)}
	e, found := pick(w.events, s.b)
	switch kind := kinds[1+s.a%2]; {
	case s.b%7 < 2 && found && e.archived > 0 && w.runs[simulation].covers(e):
		asked.withoutKey = e.key
	case s.b%7 == 2 && w.has(kind) && !w.rule(kind).suppressed:
		asked.withoutKind = kind
	}
	return w.approveAs(asked)
}

func (w *world) approveAs(asked run) string {
	id, of := w.newID("apply"), w.runs[asked.simulation]
	without := record.Exclusion{Orders: strings.Fields(asked.withoutKey), Kinds: strings.Fields(asked.withoutKind)}
	w.say("approve %s as %s, limit %d, without %v", asked.simulation, id, asked.limit, without)
	var accepted []string
	if w.concluding { // The approver has asked the provider by then.
		accepted = []string{record.AcceptUnrecorded, record.AcceptRepeat, record.AcceptEdit}
	}
	_, err := w.storeOf("approver").ApproveAs(w.ctx, record.Approval{
		Accepted:   accepted,
		Simulation: asked.simulation, NewID: id, Limits: &record.Limits{Effects: int64(asked.limit)}, LeftOut: without,
	})
	if of.queued < w.acceptance.at && errors.Is(err, record.ErrNotAllowed) || errors.Is(err, record.ErrNewWork) {
		// The simulation shows corrections that the acceptance has ruled out, or lacks what a decision has made due.
		w.say("    refused: %v", err)
		return ""
	}
	if !w.accepted(err) {
		return ""
	}
	if !without.IsZero() {
		w.meet("left out")
	}
	asked.apply, asked.first, asked.last = true, of.first, of.last
	w.enter(id, asked)
	return id
}

func (w *world) simulateStep(s step) { w.simulate(w.scope(s)) }

func (w *world) approveStep(s step) {
	id, found := pick(w.find(func(id string, r run) bool {
		return !r.apply && r.config == w.config && w.states[id] != record.Cancelled
	}), s.a)
	if found {
		w.approveDrawn(id, s)
	}
}

func (w *world) replayStep(s step) { w.begin(s, everyJob) }

// queueStep leaves an apply at some stage before its end.
func (w *world) queueStep(s step) { w.begin(s, s.b%5) }

// begin queues an apply, and gives its jobs some turns.
func (w *world) begin(s step, turns int) {
	var id string
	if first, last := w.scope(s); w.fourEyes || s.a%7 >= 4 {
		id = w.approveDrawn(w.simulate(first, last), s)
	} else {
		id = w.newID("apply")
		w.say("queue %s over %d to %d, limit %d", id, first, last, limitOf(s))
		w.queue(id, record.Apply, run{apply: true, first: first, last: last, limit: limitOf(s)})
	}
	w.say("  work %s, %d turns", id, turns)
	w.work(id, turns)
}

// find lists replays, the newest first.
func (w *world) find(where func(string, run) bool) (ids []string) {
	for id, r := range w.runs {
		if where(id, r) {
			ids = append(ids, id)
		}
	}
	slices.SortFunc(ids, func(a, b string) int { return w.runs[b].queued - w.runs[a].queued })
	return ids
}

// command picks an apply in one of some states.
func (w *world) command(s step, do func(id string), states ...record.State) {
	id, found := pick(w.find(func(id string, r run) bool {
		return r.apply && slices.Contains(states, w.states[id])
	}), s.a)
	if found {
		do(id)
	}
}

// update records a command that was accepted. It takes part in a history if its apply has begun to send or still owes.
func (w *world) update(id, feature string, err error, change func(*run)) {
	if !w.accepted(err) {
		return
	}
	r := w.runs[id]
	if r.begun > 0 || len(w.owed(func(d debt) bool { return d.by == id })) > 0 {
		w.meet(feature)
	}
	change(&r)
	w.runs[id] = r
}

func (w *world) pauseStep(s step) {
	w.command(s, func(id string) {
		w.say("pause %s", id)
		_, err := w.storeOf("requester").Pause(w.ctx, id)
		w.update(id, "pause", err, func(r *run) { r.paused = true })
	}, record.Queued, record.Running)
}

func (w *world) resumeStep(s step) {
	w.command(s, func(id string) {
		limit := 0
		if old := w.runs[id].limit; old > 0 && s.b%2 == 1 {
			limit = old + 1
		}
		w.resume(id, limit)
	}, record.Paused, record.Partial, record.Failed)
}

func (w *world) resume(id string, limit int) {
	w.say("resume %s, limit %d", id, limit)
	_, err := w.storeOf("approver").Resume(w.ctx, id, &record.Limits{Effects: int64(limit)})
	w.update(id, "resume", err, func(r *run) {
		r.resumed = w.now()
		if r.stopped > 0 {
			r.began = r.resumed
		}
		r.paused, r.stopped, r.limit = false, 0, limit
	})
}

func (w *world) cancelStep(s step) {
	w.command(s, w.cancel, record.Queued, record.Running, record.Paused, record.Partial, record.Failed)
}

func (w *world) cancel(id string) {
	w.say("cancel %s", id)
	_, err := w.storeOf("requester").Cancel(w.ctx, id)
	w.update(id, "cancel", err, func(r *run) { r.stopped = w.now() })
}

func (w *world) revertStep(s step) {
	w.command(s, func(id string) {
		w.say("revert %s", id)
		_, _, err := w.storeOf("requester").Revert(w.ctx, id)
		w.update(id, "revert", err, func(r *run) { r.stopped, w.reverted = w.now(), w.now() })
	}, record.Done, record.Partial, record.Failed, record.Cancelled, record.Paused)
}

// loseListStep removes the list of an approved simulation, as a purge of an earlier release did.
func (w *world) loseListStep(s step) {
	w.command(s, func(id string) {
		if simulation := w.runs[id].simulation; simulation != "" {
			w.say("the list of %s is lost", simulation)
			check(pgtest.Unguarded(w.ctx, w.pools["owner"], `delete from reprocessamento_efeito where execucao_id = $1`, simulation))
			w.meet("lost list")
		}
	}, record.Queued, record.Running, record.Paused, record.Partial)
}
