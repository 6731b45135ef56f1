package histories_test

import (
	"flag"
	"fmt"
	"runtime/debug"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"reprise.dev/reprise/schema/pgtest"
	"reprise.dev/reprise/schema/roles"
)

var (
	count   = flag.Int("histories", 0, "number of histories to play; 0: 40, or fewer in a sampled run")
	from    = flag.Int("histories.from", 1, "seed of the first history")
	workers = flag.Int("histories.workers", 2, "histories at a time, each in a database of its own")
)

const (
	usualCount   = 40
	sampledCount = 12
	fewCount     = 5
)

func howMany() int {
	if *count > 0 {
		return *count
	}
	if testing.Short() {
		return fewCount
	}
	if pgtest.IsSampled() {
		return sampledCount
	}
	return usualCount
}

// TestP20_Histories: whatever the configuration and the history, the provider receives only what every rule allows, the
// status shows what it lacks, and the remedies lead to the truth.
func TestP20_Histories(t *testing.T) {
	var mu sync.Mutex
	var failed atomic.Bool
	met, played, began := coverage{}, 0, time.Now()
	each(t, func(t *testing.T, s *site, seed int) bool {
		h := histories.Example(seed)
		w := s.play(h)
		if len(w.faults) > 0 && !failed.Swap(true) {
			t.Errorf("history %d: %s\nTo play it again: -histories 1 -histories.from %[1]d", seed, s.explain(h, w, w.faults[0].promise))
		}
		mu.Lock()
		defer mu.Unlock()
		met.add(w.met)
		played++
		return !failed.Load()
	})
	if played > 0 && !t.Failed() {
		t.Logf("%.2f s a history", time.Since(began).Seconds()/float64(played))
		met.report(t, played)
	}
}

// each hands out the seeds. A worker has a clock of its own, which moves only when everything waits for it: the
// engine's pauses cost nothing, and its slices end at the same point on a busy machine.
func each(t *testing.T, play func(t *testing.T, s *site, seed int) (goOn bool)) {
	defer debug.SetGCPercent(debug.SetGCPercent(800)) // the heap is small, and all of it is garbage
	var taken atomic.Int64
	var working sync.WaitGroup
	total := howMany()
	for worker := range min(*workers, total) {
		working.Go(func() {
			t.Run(fmt.Sprint("Worker", worker), func(t *testing.T) {
				urls := prepare(t)
				synctest.Test(t, func(t *testing.T) {
					s := open(t, urls)
					// The group commit of statements waits a moment for a successor, and the worker's clock stops when
					// this function returns.
					defer time.Sleep(time.Second)
					for {
						if n := int(taken.Add(1)); n > total || !play(t, s, *from+n-1) {
							return
						}
					}
				})
			})
		})
	}
	working.Wait()
}

// longPastSQL gives each key enough events for the sender to search from what is unsettled. The first one lies so far
// back that this search never gives up.
const longPastSQL = `
	insert into evento_arquivado (posicao, id, tipo, pedido_id, versao, payload, ocorrido_em, historico)
	select 1 - row_number() over (), concat('past ', key, version), 'other', key, version, '{}', '2000-01-01', true
	from unnest($1::text[]) key, (select generate_series(-64, 0) union all select -100000) past(version)`

// play goes on after a broken promise, and ends only at an error.
func (s *site) play(h history) (w *world) {
	w = &world{
		site: s, config: h.config, flying: map[*request]bool{}, met: map[string]bool{}, leftAlone: map[string]bool{},
		memory: memory{
			runs: map[string]run{}, known: map[string]knowledge{}, debts: map[debt]bool{}, stops: map[string]bool{},
			consumed: map[string]bool{},
		},
	}
	defer func() {
		switch ended := recover().(type) {
		case nil:
		case abort:
			if ended.error != nil {
				w.fail("error", "%v", ended.error)
			}
		default:
			panic(ended)
		}
	}()
	s.reset(h.config.hasTwoKeyColumns())
	s.setDefaults(h.config.strict)
	w.say("%s", h.config)
	if w.fourEyes {
		check(roles.SetRule(s.ctx, s.pools["owner"], "aplicar", true, ""))
		check(roles.SetRule(s.ctx, s.pools["owner"], "reenviar", true, ""))
	}
	if w.ordered && w.longPast {
		w.exec(longPastSQL, keys[:])
	}
	w.liveStep(step{}) // from now on it owes each event
	for _, step := range h.steps {
		before := len(w.log)
		w.weather = step.weather
		actionOf(step.action).do(w, step)
		if len(w.log) > before {
			w.look()
			w.meetRules()
		}
	}
	w.conclude()
	return w
}

// explain shrinks the history that was played last, and prints the simplest that broke the same promise.
func (s *site) explain(h history, w *world, promise string) string {
	var text string
	broke := func(w *world) bool {
		i := slices.IndexFunc(w.faults, func(f fault) bool { return f.promise == promise })
		if i >= 0 {
			text = fmt.Sprintf("%s: %s\n%s", promise, w.faults[i].detail, w.report())
		}
		return i >= 0
	}
	broke(w)
	shrink(h, func(h history) bool { return broke(s.play(h)) })
	return text
}
