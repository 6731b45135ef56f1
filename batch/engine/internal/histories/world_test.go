package histories_test

import (
	"fmt"
	"iter"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
)

// event is one event of the source. Its position is its index in the world's list, plus one.
type event struct {
	id, key           string
	position, version int
	amount            int
	occurred          time.Time // on the world's clock
	passed            time.Duration
	archived          int // when it first reached the archive; 0: it is late
}

// thread is an effect together with its corrections and retractions.
type thread struct {
	*event
	kind, part string
}

func (t thread) String() string { return strings.TrimSuffix(t.id+":"+t.kind+"~"+t.part, "~") }

// run is a replay, as the people who commanded it know it. Its times are ticks.
type run struct {
	config      config
	first, last int
	simulation  string
	shown       map[string]int // of a simulation: the amounts that it would send, by key
	apply       bool
	limit       int
	begun       int // effects
	queued      int
	began       int // when it was first seen planned, or resumed after a revert
	resumed     int
	stopped     int // the last cancel or revert; 0: it is active
	paused      bool

	withoutKey, withoutKind string // what its approval has left out
}

func (r run) covers(e *event) bool {
	return r.first <= e.position && e.position <= r.last && e.key != r.withoutKey
}

// knowledge is what Reprise was told about a key, by its provider or a person.
type knowledge struct {
	last      *request // that counts: one that did not leave does not replace one that may have
	settled   bool     // it is known to have arrived
	resend    int      // when a reviewer last allowed another send
	allowed   bool     // that send is still to come
	discarded int
}

// memory is what a restore takes back.
type memory struct {
	runs       map[string]run
	known      map[string]knowledge
	debts      map[debt]bool
	stops      map[string]bool // emergency stops, by kind; "": all
	consumed   map[string]bool // keys whose rows the team's own consumer has written
	addressed  bool            // key B has got its address
	decision   decision        // the last one
	acceptance acceptance      // zero: none
}

func (m memory) clone() memory {
	m.runs, m.known = maps.Clone(m.runs), maps.Clone(m.known)
	m.debts, m.stops = maps.Clone(m.debts), maps.Clone(m.stops)
	m.consumed = maps.Clone(m.consumed)
	return m
}

// row is a row of the ledger, as a reviewer sees it.
type row struct {
	Key, State, Result, Reason string
	GivenBack, Purged          bool
	Blind                      bool // it has no trace of a content
	IsTooOld                   bool
	BegunAfterAcceptance       bool
	Asks                       bool // a look-up is to come
	Seen                       time.Time
}

// world is one history in progress.
type world struct {
	*site
	memory
	config
	events []*event
	passed time.Duration // the world's clock is the database's plus this
	backup *backup

	queued    int             // replays, also those that a restore lost
	sweepSaid message.Message // why the last sweep left effects unfinished
	jobsDone  int
	leftAlone map[string]bool // replays that have waited for a host with their configuration

	mu       sync.Mutex // calls are concurrent
	tick     int
	weather  weather
	requests []*request
	flying   map[*request]bool
	halted   bool // between a restore and its recovery
	// The last ticks at which the basis of earlier sends changed.
	restored, undone, reverted, changed int

	// What the database showed before the engine was last called.
	ledger   map[string]row
	states   map[string]record.State
	versions map[string]int // of the state, by key
	purged   map[string]bool

	markedKeys []string

	log    []string
	faults []fault
	met    map[string]bool

	concluding bool // the drawn steps are over
}

// fault is a broken promise. Shrinking keeps the promise the same.
type fault struct{ promise, detail string }

func (w *world) now() int {
	w.tick++
	return w.tick
}

func (w *world) say(format string, args ...any) { w.log = append(w.log, fmt.Sprintf(format, args...)) }

func (w *world) fail(promise, format string, args ...any) {
	w.faults = append(w.faults, fault{promise, fmt.Sprintf(format, args...)})
	w.say("  !! %s: %s", promise, w.faults[len(w.faults)-1].detail)
}

const sightSQL = `
	select (select coalesce(json_object_agg(chave, json_build_object('Key', chave, 'State', estado, 'Result', desfecho,
				'Reason', motivo, 'GivenBack', estado = 'reservado' and livre and not pode_ter_saido and not reenvio,
				'Blind', conteudo is null and conteudo_hash is null, 'Purged', conteudo = expurgo_marca(),
				'Asks', estado = 'incerto' and consultar_em is not null, 'Seen', atualizado_em,
				'IsTooOld', resultado ->> 'motivo' = 'antigo',
				'BegunAfterAcceptance', primeira_tentativa_em > (select max(vigente_em) from excecao))), '{}')
			from efeito_aplicado),
		(select coalesce(json_object_agg(id, estado), '{}') from reprocessamento),
		(select coalesce(json_object_agg(id, version), '{}') from account),
		(select coalesce(json_object_agg(id, true), '{}') from evento_arquivado where payload = expurgo_marca()),
		array(select id from reprocessamento where planejado_em is not null),
		exists (select from efeito_espera where vez > now()),
		array(select id from account where marked_as is not null),
		array(select id from account where marked_as <> concat(version, ' ', n)),
		array(select id from account a where n <> (
			select coalesce(sum(1::bigint << place), 0) from digit where account = a.id and value = a.n)
			or exists (select from digit where account = a.id and value <> a.n))`

// look reads what people and the team's tables can tell, after anything has changed.
func (w *world) look() {
	var planned, rewritten, torn []string
	var pausing bool
	w.ledger, w.states, w.versions, w.purged = nil, nil, nil, nil
	check(w.pools["owner"].QueryRow(w.ctx, sightSQL).
		Scan(&w.ledger, &w.states, &w.versions, &w.purged, &planned, &pausing, &w.markedKeys, &rewritten, &torn))
	if len(rewritten) > 0 {
		w.fail("marked row written", "%v", rewritten)
	}
	if w.hasTwoKeyColumns() && len(w.versions) > 0 {
		w.meet("two key columns")
	}
	if w.lines && len(w.versions) > 0 {
		w.meet("child rows")
		if len(torn) > 0 {
			w.fail("child rows", "those of %v are not their parent's", torn)
		}
	}
	if pausing { // the database's clock ends these short pauses, so a history would depend on the machine's speed
		w.exec(`update efeito_espera set vez = now() - interval '1 second' where vez > now()`)
	}
	for _, id := range planned {
		if r := w.runs[id]; r.began == 0 {
			r.began = w.now()
			w.runs[id] = r
		}
	}
	for key, k := range w.known {
		if _, kept := w.ledger[key]; !kept && k.last != nil && k.last.answer == notSent {
			w.meet("withdrawal")
			delete(w.known, key)
		}
	}
	w.forgive()
}

// pass lets time go by.
func (w *world) pass(d time.Duration) {
	w.exec(`select blank.date_back($1)`, d)
	w.passed += d
}

func (w *world) clock() time.Time {
	return column[time.Time](w.site, `select clock_timestamp()`)[0].Add(w.passed)
}

func (w *world) report() string {
	var b strings.Builder
	for _, line := range w.log {
		fmt.Fprintln(&b, line)
	}
	w.dump(&b)
	fmt.Fprintln(&b, "provider:")
	for _, r := range w.requests {
		fmt.Fprintf(&b, "    %s\n", r)
	}
	return b.String()
}

func sorted[V any](m map[string]V) iter.Seq2[string, V] {
	return func(yield func(string, V) bool) {
		for _, key := range slices.Sorted(maps.Keys(m)) {
			if !yield(key, m[key]) {
				return
			}
		}
	}
}

// pick chooses by a drawn number among what a step can act on now.
func pick[T any](list []T, n int) (chosen T, found bool) {
	if len(list) == 0 {
		return chosen, false
	}
	return list[n%len(list)], true
}
