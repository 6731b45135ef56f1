package source_test

import (
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/events/source"
	"reprise.dev/reprise/schema"
	"reprise.dev/reprise/schema/pgtest"
)

var tableHistories = flag.Int("table-histories", 12, "histories that TestP18_Table_Property plays")

// written is a row, as its writer knows it.
type written struct {
	number int64
	key    int
	bad    bool // the first mapping rejects it
}

// history is a table with its writers. It knows nothing of the reader but what the status says.
type history struct {
	*shop
	random *rand.Rand
	log    []string

	cached    bool       // each writer takes some numbers at once
	blocks    [2][]int64 // those that are left
	committed []written  // in the order of commits
	open      []openRow
	deleted   map[int64]bool
	named     [][2]int64 // ranges that the status has called lost
	clock     int
	mended    bool
}

type openRow struct {
	written
	tx pgx.Tx
}

const pullerVariable = "REPRISE_TEST_PULL_TABLE"

// TestP18_Table_Property: each committed row is archived once and in its key's order, or the status names its loss.
func TestP18_Table_Property(t *testing.T) {
	if mapping, target, ok := strings.Cut(os.Getenv(pullerVariable), "\n"); ok {
		pool, err := schema.Open(t.Context(), target, schema.Options{ApplicationName: "puller"})
		if err == nil {
			s := &shop{Config: source.Config{Table: "outbox", Cursor: "seq", Mapping: mapping}, pool: pool}
			_, err = s.source().Pull(t.Context(), nil)
		}
		t.Log(err)
		return
	}
	t.Parallel()
	histories := *tableHistories
	if testing.Short() {
		histories = min(histories, 2)
	} else if pgtest.IsSampled() {
		histories = min(histories, 4)
	}
	for seed := range uint64(histories) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			h := &history{
				shop: newShop(t), random: rand.New(rand.NewPCG(seed, 18)), cached: seed%3 == 0,
				deleted: map[int64]bool{},
			}
			defer func() {
				if t.Failed() {
					t.Log(strings.Join(h.log, "\n"))
				}
			}()
			h.play()
			h.judge()
		})
	}
}

func (h *history) say(format string, args ...any) {
	h.log = append(h.log, fmt.Sprintf(format, args...))
}

func (h *history) play() {
	if h.cached {
		h.exec("alter table outbox alter seq drop default; alter sequence outbox_seq_seq owned by none increment 5")
	}
	h.program(".payload.bad")
	h.begin()
	h.end(0, true)
	if h.committed[0].bad { // a source starts anew until it has an event
		h.exec("update outbox set payload = '{}'")
		h.committed[0].bad = false
	}
	h.pullOnce()
	for range 60 {
		switch n := h.random.IntN(40); {
		case n < 14:
			if h.begin() {
				h.end(len(h.open)-1, n < 12)
			}
		case n < 18:
			h.begin()
		case n < 23 && len(h.open) > 0:
			h.end(h.random.IntN(len(h.open)), n < 22)
		case n < 33:
			h.pullOnce()
		case n < 36:
			h.cleanUp()
		case n < 38:
			h.say("retry")
			h.retry()
		case n == 38:
			h.mend()
		default:
			h.kill()
		}
	}
	for len(h.open) > 0 {
		h.end(0, true)
	}
	h.mend()
	h.pullOnce()
	h.retry()
}

// begin writes a row in a transaction that stays open. As with a lock on the aggregate, a key has one writer at a time.
func (h *history) begin() bool {
	w := written{key: h.random.IntN(4), bad: h.random.IntN(8) == 0}
	if len(h.open) > 1 || slices.ContainsFunc(h.open, func(o openRow) bool { return o.key == w.key }) {
		return false
	}
	tx, number := h.shop.open("select"), "nextval('outbox_seq_seq')"
	if h.cached {
		block := &h.blocks[h.random.IntN(2)]
		if len(*block) == 0 {
			h.must(h.pool.QueryRow(h.t.Context(), "select array[n, n + 1, n + 2, n + 3, n + 4] from "+number+" n").Scan(block))
		}
		number, *block = fmt.Sprint((*block)[0]), (*block)[1:]
	}
	if h.cached || h.random.IntN(2) == 0 { // else it shares its time with the row before
		h.clock++
	}
	h.must(tx.QueryRow(h.t.Context(), `
		insert into outbox (seq, id, aggregateid, payload, created_at)
		select n, n, $1::int, jsonb_build_object('bad', $2::bool), '2026-10-14Z'::timestamptz + $3::int * interval '1 second'
		from `+"(select "+number+") t(n) returning seq", w.key, w.bad, h.clock).Scan(&w.number))
	h.say("write %+v at %d", w, h.clock)
	h.open = append(h.open, openRow{w, tx})
	return true
}

func (h *history) end(i int, commit bool) {
	o := h.open[i]
	h.open = slices.Delete(h.open, i, i+1)
	if h.say("end %d, commit %v", o.number, commit); commit {
		h.must(o.tx.Commit(h.t.Context()))
		h.committed = append(h.committed, o.written)
	} else {
		h.must(o.tx.Rollback(h.t.Context()))
	}
}

// cleanUp deletes the oldest rows, or all but some that have failed. It stays within what the manual promises: it
// spares numbers that were fetched in advance until they are read, and never the last two rows that were.
func (h *history) cleanUp() {
	var seen []int64
	h.must(h.pool.QueryRow(h.t.Context(), `select array(
		select id::bigint from evento_arquivado union select lugar::bigint from fonte_mensagem order by 1)`).Scan(&seen))
	upTo, byAge := h.random.Int64N(seen[len(seen)-1]+8), h.random.IntN(2) == 0
	var numbers []int64
	for _, w := range h.committed {
		failed := !byAge && h.random.IntN(4) == 0 && w.number != seen[max(len(seen)-2, 0)]
		if (!byAge || w.number <= upTo) && !failed && (!h.cached || slices.Contains(seen, w.number)) {
			numbers, h.deleted[w.number] = append(numbers, w.number), true
		}
	}
	h.say("delete %v", numbers)
	_, err := h.pool.Exec(h.t.Context(), "delete from outbox where seq = any($1)", numbers)
	h.must(err)
}

var lostRange = regexp.MustCompile(`numbers from (\d+) to (\d+)`)

func (h *history) pullOnce() {
	for {
		r, err := h.source().Pull(h.t.Context(), nil)
		if h.say("pull: %d read, %d rejected, %v", r.Read, r.Rejected, err); !errors.Is(err, source.ErrStopped) {
			h.must(err)
			return
		}
		if h.cached && len(h.deleted) > 0 && strings.Contains(err.Error(), "a clean-up has left only older rows") {
			h.accept()
			continue
		}
		found := lostRange.FindStringSubmatch(err.Error())
		if found == nil || len(h.deleted) == 0 {
			h.t.Fatalf("stopped for no reason: %v", err)
		}
		h.needs(found[0])
		first, _ := strconv.ParseInt(found[1], 10, 64)
		last, _ := strconv.ParseInt(found[2], 10, 64)
		h.named = append(h.named, [2]int64{first, last})
		h.accept()
	}
}

func (h *history) mend() {
	if !h.mended {
		h.pullOnce()
		h.say("mend the mapping")
		h.program("false")
		h.accept()
		h.mended = true
	}
}

// kill ends a process that has archived a batch, and is about to move its cursor.
func (h *history) kill() {
	if os.Getenv("REPRISE_PGTEST_MODE") != "" {
		return // a pooler hides when the killed process's session ends
	}
	h.pullOnce()
	if !h.begin() {
		return
	}
	h.end(len(h.open)-1, true)
	h.say("kill a pull")
	h.exec(`create or replace function halt() returns trigger language plpgsql
			as 'begin perform pg_advisory_xact_lock(18); return new; end';
		create or replace trigger halt before update of visto_em, perda on fonte for each row execute function halt()`)
	gate := h.shop.open("select pg_advisory_xact_lock(18)")
	puller := pgtest.Command(h.t, os.Args[0], "-test.run=^TestP18_Table_Property$")
	puller.Env = append(os.Environ(), pullerVariable+"="+h.Mapping+"\n"+h.pool.Config().ConnString())
	h.must(puller.Start())
	const sessions = `from pg_stat_activity where datname = current_database() and application_name = 'puller'`
	h.await(`select count(*) > 0 ` + sessions + ` and wait_event = 'advisory'`)
	h.must(puller.Process.Kill())
	_ = puller.Wait() // it was killed
	h.must(gate.Rollback(h.t.Context()))
	h.await(`select count(*) = 0 ` + sessions)
	h.exec(`update fonte set ocupada_ate = now()`)
}

func (h *history) judge() {
	archived := map[int][]int64{}
	rows, err := h.pool.Query(h.t.Context(),
		`select substr(pedido_id, 7)::int, id::bigint from evento_arquivado order by pedido_id, versao`)
	h.must(err)
	var w written
	_, err = pgx.ForEachRow(rows, []any{&w.key, &w.number}, func() error {
		archived[w.key] = append(archived[w.key], w.number)
		return nil
	})
	h.must(err)
	want := map[int][]int64{}
	for _, w := range h.committed {
		switch {
		case slices.Contains(archived[w.key], w.number):
			want[w.key] = append(want[w.key], w.number)
		case !h.deleted[w.number]:
			h.t.Errorf("%d is neither archived nor deleted: %s", w.number,
				h.text(fmt.Sprintf("select motivo[1] from fonte_mensagem where lugar = '%d'", w.number)))
		case !slices.ContainsFunc(h.named, func(r [2]int64) bool { return r[0] <= w.number && w.number <= r[1] }):
			h.t.Errorf("%d is lost in silence", w.number)
		}
	}
	if fmt.Sprint(archived) != fmt.Sprint(want) {
		h.t.Errorf("archived %v, committed %v", archived, want)
	}
	h.needs("")
}
