package projection

import (
	"context"
	"encoding/json"
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"reprise.dev/reprise/batch/handler/state"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/schema/pgtest"
)

// way is a fold whose state lists its events; each event requests an effect with that list.
type way struct{ sees }

func (way) State() *replay.Table {
	return &replay.Table{
		Name: "caminho", Key: "id", Version: "versao", Columns: []replay.Column{{Name: "passos"}}, Fold: true,
		Snapshot: &replay.Snapshot{Table: "abertura"}, Versions: replay.Sparse,
	}
}

func (way) Kinds() []string { return []string{"contar"} }

func (way) Project(_ context.Context, events []replay.Event) ([]replay.Result, error) {
	return replay.Each(events, func(e replay.Event) replay.Result {
		var before struct{ Passos string }
		if e.Before != nil {
			if err := json.Unmarshal(e.Before, &before); err != nil {
				return replay.Result{Err: err}
			}
		}
		told, err := json.Marshal(before.Passos + " " + e.ID)
		return replay.Result{
			State: json.RawMessage(`{"passos":` + string(told) + `}`), Err: err,
			Effects: []replay.Wanted{{Kind: "contar", Content: told}},
		}
	})
}

// TestP7_Fold_GoesOnFromSnapshots: for any history, snapshot, scope and read size, each key gets the state of a naive
// fold from its snapshot. Each event in scope is reported with its effects, or as older than the snapshot.
func TestP7_Fold_GoesOnFromSnapshots(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	exec := func(sql string, args ...any) {
		if _, err := pool.Exec(t.Context(), sql, args...); err != nil {
			t.Fatal(err)
		}
	}
	exec(`create table caminho (id text primary key, versao bigint not null, passos text not null)`)
	exec(`create table abertura (id text primary key, versao bigint not null, passos text not null)`)
	table, err := state.Read(t.Context(), pool, "caminhos", *way{}.State())
	if err != nil {
		t.Fatal(err)
	}
	said := func(quoted string) (text string) {
		if err := json.Unmarshal([]byte(quoted), &text); err != nil {
			t.Fatal(err)
		}
		return text
	}
	rapid.Check(t, func(rt *rapid.T) {
		exec(`truncate evento_arquivado, abertura`)
		keys := []string{"a", "b", "c"}
		first := rapid.Int64Range(1, 15).Draw(rt, "first")
		last := rapid.Int64Range(first, 25).Draw(rt, "last")
		want, ended := map[int64]string{}, map[string]string{}
		var threads []*Thread
		position := int64(0)
		for _, key := range keys {
			opening, passed := int64(0), ""
			if rapid.Bool().Draw(rt, "snapshot of "+key) {
				opening, passed = rapid.Int64Range(1, 9).Draw(rt, "its version"), "…"
				exec(`insert into abertura values ($1, $2, $3)`, key, opening, passed)
			}
			thread, version, seen, scoped := NewThread(key), int64(0), int64(0), false
			known := rapid.Bool().Draw(rt, "nobody says which of its events is the first in scope")
			for range rapid.IntRange(0, 8).Draw(rt, "events of "+key) {
				position++
				version += rapid.Int64Range(1, 2).Draw(rt, "step")
				kind := rapid.SampledFrom([]string{"t", "t", "other"}).Draw(rt, "type")
				exec(`insert into evento_arquivado (posicao, id, tipo, pedido_id, versao, payload, ocorrido_em)
					values ($1, $2, $3, $4, $5, '{}', 'epoch')`, position, fmt.Sprint("e", position), kind, key, version)
				inside := position >= first && position <= last
				switch {
				case kind != "t":
					continue
				case version <= opening && inside:
					want[position] = "older"
				case version > opening:
					seen, passed = version, passed+fmt.Sprint(" e", position)
					scoped = scoped || inside
					if inside {
						want[position] = passed
					}
				}
				if inside && !known {
					thread.Since, known = version, true
				}
			}
			threads = append(threads, thread)
			if scoped {
				ended[key] = fmt.Sprint(seen, passed)
			}
		}
		got, at := map[int64]string{}, map[string]string{}
		folder := NewFolder(way{}, table, record.Scope{FirstPos: &first, LastPos: &last},
			rapid.IntRange(1, 12).Draw(rt, "page"), func(_ context.Context, scoped []Event) error {
				for _, p := range scoped {
					if got[p.Position] != "" {
						rt.Errorf("position %d is told of twice", p.Position)
					}
					got[p.Position] = "older"
					if p.Fate != Poison {
						got[p.Position] = said(string(p.Effects[0].Content))
					}
				}
				return nil
			})
		if err := folder.Fold(t.Context(), pool, threads); err != nil {
			rt.Fatal(err)
		}
		for _, p := range Ended(threads) {
			at[p.Order] = fmt.Sprint(p.Version, said(p.Values[1:len(p.Values)-1]))
		}
		if diff := cmp.Diff(want, got) + cmp.Diff(ended, at); diff != "" {
			rt.Errorf("not as the naive replay (-naive +fold):\n%s", diff)
		}
	})
}
