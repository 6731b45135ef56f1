package engine_test

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	gocmp "github.com/google/go-cmp/cmp"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/schema/pgtest"
)

// accounts is a fold: a balance that events add to, and a message with each new balance.
type accounts struct{ opening *replay.Snapshot }

func (accounts) Name() string               { return "contas" }
func (accounts) Types() []string            { return []string{"pedido.pago"} }
func (accounts) Kinds() []string            { return []string{batchtest.Notify} }
func (accounts) Meaning() map[string]string { return nil }

func (a accounts) State() *replay.Table {
	return &replay.Table{
		Name: "conta", Key: "id", Version: "versao", Fold: true, Snapshot: a.opening, Measure: "saldo",
		Columns: []replay.Column{{Name: "saldo"}, {Name: "movimentos"}, {Name: "ultimo"}},
	}
}

type account struct {
	Balance json.Number `json:"saldo"`
	Moves   int         `json:"movimentos"`
	Last    string      `json:"ultimo"`
}

func (accounts) Project(_ context.Context, events []replay.Event) ([]replay.Result, error) {
	return replay.Each(events, func(e replay.Event) replay.Result {
		var before account
		if e.Before != nil {
			if err := json.Unmarshal(e.Before, &before); err != nil {
				return replay.Result{Err: err}
			}
		}
		var move struct{ Add int }
		if json.Unmarshal(e.Payload, &move) != nil {
			return replay.Result{Err: errors.New("no move")}
		}
		if move.Add == 0 {
			return replay.Result{}
		}
		cents := int(must(json.Number(cmp.Or(string(before.Balance), "0")).Float64())*100+0.5) + move.Add
		after := account{json.Number(fmt.Sprintf("%d.%02d", cents/100, cents%100)), before.Moves + 1, e.ID}
		state, err := json.Marshal(after)
		return replay.Result{
			State: json.RawMessage(state), Err: err,
			Effects: []replay.Wanted{{
				Kind:    batchtest.Notify,
				Content: json.RawMessage(fmt.Sprintf(`{"saldo":%s}`, after.Balance)),
			}},
		}
	})
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// move is an archived event as the naive replay sees it.
type move struct {
	position, version int64
	key               string
	add               int // 0: changes nothing; -1: cannot be processed
}

// opening is the snapshot state of a key.
type opening struct {
	version      int64
	cents, moves int
	last         string
}

// naively leads each key through all of its events, one after the other: the rows, and what each event sends.
func naively(history []move, openings map[string]opening) (rows []string, sent map[int64]string,
	poison map[int64]bool,
) {
	sent, poison = map[int64]string{}, map[int64]bool{}
	sorted := slices.Clone(history)
	slices.SortFunc(sorted, func(a, b move) int {
		return cmp.Or(strings.Compare(a.key, b.key),
			cmp.Compare(a.version, b.version))
	})
	for len(sorted) > 0 {
		key, stuck := sorted[0].key, false
		from := openings[key]
		cents, moves, last, version := from.cents, from.moves, from.last, from.version
		for len(sorted) > 0 && sorted[0].key == key {
			m := sorted[0]
			sorted = sorted[1:]
			if m.version <= from.version {
				poison[m.position] = true
				continue
			}
			version = m.version
			if stuck = stuck || m.add < 0; stuck {
				poison[m.position] = true
			} else if m.add > 0 {
				cents, moves, last = cents+m.add, moves+1, batchtest.EventID(m.position)
				sent[m.position] = fmt.Sprintf("%d.%02d", cents/100, cents%100)
			}
		}
		if moves > 0 && !stuck {
			rows = append(rows, fmt.Sprintf("%s %d %d.%02d %d %s", key, version, cents/100, cents%100, moves, last))
		}
	}
	return rows, sent, poison
}

// TestP7_P8_P9_Fold: over random histories, a replay of a window gives the same states as a naive fold over all events
// of each key. It sends only the effects of events in the window, and a simulation predicts the same with any number of
// workers, partitions and events per read. Some keys start from a snapshot: their older events are listed as failures.
func TestP7_P8_P9_Fold(t *testing.T) {
	t.Parallel()
	seeds := uint64(4)
	if pgtest.IsSampled() {
		seeds = 2
	}
	for seed := range seeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			random := rand.New(rand.NewPCG(20261014, seed))
			b := batchtest.New(t)
			var handler accounts
			if seed%2 == 1 {
				handler.opening = &replay.Snapshot{Table: "abertura", Key: "conta", Columns: map[string]string{"saldo": "valor"}}
			}
			b.Handlers = record.Handlers{"contas": handler}
			b.Exec(`create table conta (id text primary key, versao bigint not null, saldo numeric(12,2) not null, movimentos int not null, ultimo text)`)
			b.Exec(`create table abertura (conta text primary key, versao bigint not null, valor numeric(12,2), movimentos int, ultimo text)`)
			b.Engine.Chunk = 1 + int(seed)*7
			var history []move
			versions := map[string]int64{}
			for _, p := range random.Perm(60) {
				key := fmt.Sprintf("C-%d", random.IntN(9))
				versions[key] += 1 + random.Int64N(2)
				m := move{int64(p) + 1, versions[key], key, random.IntN(500)}
				payload := fmt.Sprintf(`{"Add":%d}`, m.add)
				if random.IntN(40) == 0 {
					m.add, payload = -1, `"?"`
				}
				history = append(history, m)
				b.Event(m.position, m.key, m.version, payload)
			}
			openings := map[string]opening{}
			for _, key := range slices.Sorted(maps.Keys(versions)) {
				if handler.opening != nil && random.IntN(3) > 0 {
					o := opening{random.Int64N(versions[key] + 2), random.IntN(9000), 1 + random.IntN(50), "antes"}
					openings[key] = o
					b.Exec(`insert into abertura values ($1, $2, $3 / 100.0, $4, $5)`, key, o.version, o.cents, o.moves, o.last)
				}
			}
			const first, last = 11, 40
			touched := map[string]bool{}
			for _, m := range history {
				if m.position >= first && m.position <= last && m.version > openings[m.key].version {
					touched[m.key] = true
				}
			}
			all, sent, poison := naively(history, openings)
			rows := slices.DeleteFunc(all,
				func(row string) bool { key, _, _ := strings.Cut(row, " "); return !touched[key] })

			var said []string
			for _, workers := range []int{1, 2, 4, 8} {
				b.Engine.Workers = workers
				sim := b.Run(b.QueueWith(record.Request{
					Mode: record.Simulate, Scope: batchtest.Positions(first, last),
					Partitions: 1 + 4*(workers-1),
				}))
				said = append(said, batchtest.Scan[string](b,
					`select coalesce(string_agg(concat_ws(' ', pedido_id, depois_versao, depois_estado), E'\n' order by pedido_id), '')
					from reprocessamento_diff where execucao_id = $1`, sim.ID)+
					fmt.Sprintf("\n%+v", sim.Summary.Counters))
			}
			for _, other := range said {
				if diff := gocmp.Diff(said[0], other); diff != "" {
					t.Errorf("another simulation with other workers:\n%s", diff)
				}
			}
			if n := b.Provider.Totals().Requests + batchtest.Scan[int64](b, `select count(*) from conta`); n != 0 {
				t.Errorf("a simulation wrote or sent %d times", n)
			}

			r := b.Run(b.QueueWith(record.Request{
				Mode: record.Apply, Scope: batchtest.Positions(first, last),
				Partitions: 3,
			}))
			var failed int64
			for p := int64(1); p <= 60; p++ {
				inside := p >= first && p <= last
				if inside && poison[p] {
					failed++
				}
				want := ""
				if balance, ok := sent[p]; ok && inside {
					want = `{"saldo":` + balance + `}`
				}
				if got := strings.ReplaceAll(b.Provider.Count(batchtest.Key(p)).Body, " ", ""); !sameNumber(got,
					want) || b.Provider.Delivered(batchtest.Key(p)) > 1 {
					t.Errorf("position %d: sent %q, want %q", p, got, want)
				}
			}
			if r.Summary.Poison != failed || r.Summary.Read != last-first+1 ||
				(r.State == record.Done) != (failed == 0) {
				t.Errorf("%s: %d poison, want %d: %+v", r.State, r.Summary.Poison, failed, r.Summary)
			}
			const stored = `select coalesce(string_agg(concat_ws(' ', id, versao, saldo, movimentos, ultimo), E'\n' order by id), '') from conta`
			if diff := gocmp.Diff(strings.Join(rows, "\n"), batchtest.Scan[string](b, stored)); diff != "" {
				t.Errorf("not as the naive replay (-naive +stored):\n%s", diff)
			}
			report, err := b.Verify(handler, batchtest.Positions(first, last))
			if err != nil || report.WrongN != 0 {
				t.Errorf("%v %+v", err, report)
			}
		})
	}
}

// sameNumber compares contents that hold one number, which the ledger writes in its own form.
func sameNumber(a, b string) bool {
	if a == "" || b == "" {
		return a == b
	}
	var x, y map[string]float64
	return json.Unmarshal([]byte(a), &x) == nil && json.Unmarshal([]byte(b), &y) == nil && x["saldo"] == y["saldo"]
}

// TestFold_Live: the live consumer continues from the stored state, and starts over when an older event arrives late.
func TestFold_Live(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Handlers = record.Handlers{"contas": accounts{}}
	b.Exec(`create table conta (id text primary key, versao bigint not null, saldo numeric(12,2) not null, movimentos int not null, ultimo text)`)
	from := int64(0)
	follower, err := b.Host().Follow(t.Context(), accounts{}, &from)
	if err != nil {
		t.Fatal(err)
	}
	for p, m := range []move{
		{version: 1, add: 100},
		{version: 3, add: 50},
		{version: 2, add: 7},
		{version: 4, add: 1},
	} {
		b.Event(int64(p)+1, "C-1", m.version, fmt.Sprintf(`{"Add":%d}`, m.add))
		if _, err := follower.Slice(t.Context(), nil); err != nil {
			t.Fatal(err)
		}
	}
	if got := batchtest.Scan[string](b, `select concat_ws(' ', versao, saldo, movimentos, ultimo) from conta`); got != "4 1.58 4 ev-4" {
		t.Error(got)
	}
	b.WantDelivered(1, 1, 2, 3, 4)
	for p, want := range map[int64]string{1: "1.00", 2: "1.50", 3: "1.07", 4: "1.58"} {
		if got := b.Provider.Count(batchtest.Key(p)).Body; !sameNumber(got, `{"saldo":`+want+`}`) {
			t.Errorf("position %d: sent %s, want %s", p, got, want)
		}
	}
}

// TestFold_Live_Snapshot: the live consumer continues from the snapshot or the stored state, whichever is newer, and
// lists events that are older than the snapshot.
func TestFold_Live_Snapshot(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	handler := accounts{&replay.Snapshot{Table: "abertura"}}
	b.Handlers = record.Handlers{"contas": handler}
	for _, table := range []string{"conta", "abertura"} {
		b.Exec(`create table ` + table + ` (id text primary key, versao bigint not null, saldo numeric(12,2) not null, movimentos int not null, ultimo text)`)
	}
	b.Exec(`insert into conta values ('C-1', 2, 0.02, 2, 'x')`)
	b.Exec(`insert into abertura values ('C-1', 5, 3.00, 5, 'antes')`)
	from := int64(0)
	follower, err := b.Host().Follow(t.Context(), handler, &from)
	if err != nil {
		t.Fatal(err)
	}
	for p, version := range []int64{6, 4, 7} {
		b.Event(int64(p)+1, "C-1", version, `{"Add":50}`)
		if _, err := follower.Slice(t.Context(), nil); err != nil {
			t.Fatal(err)
		}
	}
	if got := batchtest.Scan[string](b, `select concat_ws(' ', versao, saldo, movimentos, ultimo) from conta`); got != "7 4.00 7 ev-3" {
		t.Error(got)
	}
	b.WantDelivered(1, 1, 3)
	b.WantDelivered(0, 2)
	if got := batchtest.Scan[string](b, `select string_agg(evento_id, ' ') from reprocessamento_falha where motivo like '%snapshot%'`); got != "ev-2" {
		t.Errorf("listed are %q", got)
	}
}

// TestP8_Fold_RefusedRow: a key whose state the database refuses costs its own events, in a replay and live. All others
// are written and sent.
func TestP8_Fold_RefusedRow(t *testing.T) {
	t.Parallel()
	for name, constraint := range map[string]string{
		"check": `alter table conta add constraint pequena check (id <> 'C-2')`,
		"at commit": strings.Replace(refuse("conta", "insert", `new.id = 'C-2'`, violation), "trigger recusa before insert on conta",
			"constraint trigger recusa after insert on conta deferrable initially deferred", 1),
	} {
		for _, live := range []bool{false, true} {
			t.Run(fmt.Sprint(name, "/live ", live), func(t *testing.T) {
				t.Parallel()
				b := batchtest.New(t)
				b.Handlers = record.Handlers{"contas": accounts{}}
				b.Exec(`create table conta (id text primary key, versao bigint not null, saldo numeric(12,2) not null, movimentos int not null, ultimo text)`)
				b.Exec(constraint)
				for p := range int64(12) {
					b.Event(p+1, fmt.Sprintf("C-%d", p%4), p/4+1, `{"Add":100}`)
				}
				execution := "ao-vivo/contas"
				if live {
					from := int64(0)
					follower, err := b.Host().Follow(t.Context(), accounts{}, &from)
					if err != nil {
						t.Fatal(err)
					}
					for range 3 {
						if _, err := follower.Slice(t.Context(), nil); err != nil {
							t.Fatal(err)
						}
					}
				} else {
					r := b.Replay(record.Apply, 12)
					b.WantState(r, record.Partial)
					execution = r.ID
					if r.Summary.Poison != 3 {
						t.Errorf("%+v", r.Summary)
					}
				}
				if got := batchtest.Scan[string](b, `select string_agg(concat_ws(' ', id, versao, saldo), ', ' order by id) from conta`); got !=
					"C-0 3 3.00, C-1 3 3.00, C-3 3 3.00" {
					t.Error(got)
				}
				b.WantDelivered(1, 1, 2, 4, 5, 6, 8, 9, 10, 12)
				b.WantDelivered(0, 3, 7, 11)
				if got := batchtest.Scan[string](b, `select string_agg(evento_id, ' ' order by posicao) from reprocessamento_falha
					where execucao_id = $1 and (motivo like '%pequena%' or motivo like '%refused here%')`, execution); got != "ev-3 ev-7 ev-11" {
					t.Errorf("listed are %q", got)
				}
			})
		}
	}
}
