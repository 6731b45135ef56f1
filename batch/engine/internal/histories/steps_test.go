package histories_test

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"pgregory.net/rapid"
)

// step is one action with three drawn numbers. An action reads them against what it finds, and does nothing if it finds
// nothing to act on. So any step of a history can be left out.
type step struct {
	action  string
	a, b    int
	weather weather
}

type history struct {
	config config
	steps  []step
}

type action struct {
	name   string
	weight int
	always bool // else a history has it by chance, so that the others meet more often
	do     func(*world, step)
	then   string // one of them often follows
}

// actions that often find nothing to act on have much weight, because then they cost nothing.
var actions = []action{
	{"events", 6, true, (*world).addEvents, "live live live replay queue busy consume"},
	{"live", 6, true, (*world).liveStep, "change change decide discard backup sweep replay"},
	{"replay", 4, true, (*world).replayStep, "change change decide discard backup pause cancel revert resume purge"},
	{"queue", 2, true, (*world).queueStep, "events events late pause purge backup busy throttle"},
	{"work", 5, true, (*world).workStep, "pause cancel restore"},
	{"sweep", 5, true, func(w *world, _ step) { w.sweep() }, ""},
	{"decide", 6, true, (*world).decideStep, "undo work work live backup cancel"},
	{"change", 5, true, (*world).changeStep, "replay replay queue queue sweep backup accept"},
	{"accept", 1, false, (*world).acceptStep, "replay replay queue resume work"},
	{"late", 4, false, (*world).lateStep, "live work purge lose-list"},
	{"simulate", 1, false, (*world).simulateStep, "late decide approve edit"},
	{"edit", 3, false, (*world).editStep, "resume revert"},
	{"consume", 9, true, (*world).consumeStep, "events events replay change"},
	{"approve", 3, false, (*world).approveStep, "late purge lose-list"},
	{"pause", 4, false, (*world).pauseStep, "sweep decide resume"},
	{"resume", 4, false, (*world).resumeStep, "work"},
	{"cancel", 3, false, (*world).cancelStep, "sweep decide"},
	{"revert", 3, false, (*world).revertStep, "sweep resume decide"},
	{"lose-list", 2, false, (*world).loseListStep, "late work"},
	{"discard", 4, false, (*world).discardStep, "undo live live work"},
	{"undo", 5, false, (*world).undoStep, "decide"},
	{"address", 1, false, (*world).addressStep, ""},
	{"seed", 2, false, (*world).seedStep, ""},
	{"purge", 3, false, (*world).purgeStep, "late work resume"},
	{"backup", 2, false, (*world).backupStep, "decide decide events replay resume work"},
	{"restore", 3, false, (*world).restoreStep, "decide change"},
	{"stop", 2, false, (*world).stopStep, "live work sweep"},
	{"lift", 3, false, (*world).liftStep, ""},
	{"busy", 4, false, (*world).busyStep, "pause cancel revert events work"},
	{"mark", 3, false, (*world).markStep, "events live work replay decide revert"},
	{"throttle", 2, false, (*world).throttleStep, "work busy revert"},
	{"bounce", 0, true, (*world).bounceStep, ""}, // It is drawn last, so that the other draws stay as they are.
	{"minutes", 2, true, (*world).minutesStep, "sweep"},
	{"day", 2, false, (*world).dayStep, "decide"},
}

func actionOf(name string) action {
	return actions[slices.IndexFunc(actions, func(a action) bool { return a.name == name })]
}

var histories = rapid.Custom(func(t *rapid.T) history {
	h := history{config: drawConfig(t)}
	var urn []string
	for _, a := range actions {
		if a.always || chance(t, 60) {
			urn = append(urn, slices.Repeat([]string{a.name}, a.weight)...)
		}
	}
	// Corrections need effects that have arrived, and a handler that has changed since.
	if chance(t, 45) {
		for _, name := range []string{"events", map[bool]string{true: "live", false: "replay"}[h.config.live]} {
			h.steps = append(h.steps, step{action: name, a: 2, b: 4 * uniform(t, 180)})
		}
		h.steps = append(h.steps, step{action: "change", b: uniform(t, 720)})
	}
	name := "events"
	for range 14 + uniform(t, 16) {
		h.steps = append(h.steps, step{name, uniform(t, 720), uniform(t, 720), weather(uniform(t, 720))})
		from := urn
		if then := actionOf(name).then; then != "" && chance(t, 60) {
			from = strings.Fields(then)
		}
		name = from[uniform(t, len(from))]
	}
	// A backup matters only if it is restored, the live consumer may be ahead of the runners, and look-ups
	// need a sweep.
	for _, name := range []string{"live", "work", "restore", "sweep"} {
		if chance(t, 70) {
			h.steps = append(h.steps, step{action: name, a: uniform(t, 720), b: uniform(t, 720)})
		}
	}
	h.config.query, h.config.statement = chance(t, 60), h.config.policy == 0 && chance(t, 50)
	h.config.marks, h.config.tenants = chance(t, 50), chance(t, 50)
	h.config.longPast = chance(t, 50)
	h.config.strict = chance(t, 40)
	if chance(t, 40) {
		place := len(h.steps)/3 + uniform(t, len(h.steps)/2)
		h.steps = slices.Insert(h.steps, place, step{action: "bounce", a: uniform(t, 720)})
	}
	return h
})

const mostEvents = 9

// keys are the same number of two tenants.
var keys = [2]string{"A/1", "B/1"}

// addEvents lets the source write up to three events. One of them may be slow to reach the archive.
func (w *world) addEvents(s step) {
	for i := range min(1+s.a%3, mostEvents-len(w.events)) {
		e := &event{key: keys[s.b/(i+1)%3/2], position: len(w.events) + 1, version: 1, occurred: w.clock()}
		e.passed = w.passed
		for _, earlier := range w.events {
			if earlier.key == e.key {
				e.version++
			}
		}
		e.id, e.amount = fmt.Sprint(e.key[:1], e.version), 1<<len(w.events)
		if w.ages && s.b%2 == 0 { // It was delayed on its way.
			e.passed, e.occurred = e.passed-2*maxAge, e.occurred.Add(-2*maxAge)
		}
		w.events = append(w.events, e)
		if i == 0 && s.a%3 > 0 && s.a%5 >= 3 {
			w.say("event %s at %d is late", e.id, e.position)
			continue
		}
		w.archive(e)
	}
}

const archiveSQL = `
	insert into evento_arquivado (posicao, id, tipo, pedido_id, versao, payload, ocorrido_em)
	values ($1, $2, $3, $4, $5, $6, $7)`

func (w *world) archive(e *event) {
	w.say("event %s at %d, amount %d", e.id, e.position, e.amount)
	w.exec(archiveSQL, e.position, e.id, eventType, e.key, e.version, contentOf(e.amount), e.occurred.Add(-w.passed))
	if e.archived == 0 {
		e.archived = w.now()
	}
	if w.live {
		w.owe(liveID, e)
	}
}

func (w *world) lateStep(step) {
	for _, e := range w.events {
		if e.archived == 0 {
			w.archive(e)
			return
		}
	}
}

func (w *world) liveStep(step) {
	if w.live {
		w.follow()
	}
}

func (w *world) workStep(s step) {
	turns := everyJob
	if s.a%4 == 3 {
		turns = 1 + s.b%4
	}
	w.say("  work, %d turns", turns)
	w.work("", turns)
}

// changeStep deploys another handler or rule to all hosts.
func (w *world) changeStep(s step) {
	kind := s.b % 6 % len(kinds)
	if !w.has(kinds[kind]) {
		kind = 0
	}
	switch r := &w.rules[kind]; s.a % 6 {
	case 4:
		r.suppressed = !r.suppressed
		w.say("change: %s.suppressed = %t", kinds[kind], r.suppressed)
	case 5:
		r.ifWritten = !r.ifWritten
		w.say("change: %s.if-written = %t", kinds[kind], r.ifWritten)
	default:
		w.program = (w.program + 1 + s.b%(programs-1)) % programs
		w.say("change: program %d", w.program)
	}
	w.changed = w.now()
	if len(w.requests) > 0 {
		w.meet(map[bool]string{true: "changed rule", false: "changed handler"}[s.a%6 >= 4])
	}
}

// addressStep adds the recipient that is missing at first.
func (w *world) addressStep(step) {
	if !w.addressed {
		w.say("key %s gets an address", keys[1])
		w.exec(`insert into address values ($1)`, keys[1])
		w.addressed = true
	}
}

func (w *world) minutesStep(step) {
	w.say("ten minutes pass")
	w.pass(10 * time.Minute)
}

func (w *world) dayStep(step) {
	if len(w.debts) > 0 {
		w.meet("day")
	}
	busy := w.cron()
	w.status()
	w.needs(busy)
}
