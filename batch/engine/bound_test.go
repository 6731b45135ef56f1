package engine_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/replay"
)

// reading is a handler whose effects depend on data outside the events.
type reading struct {
	replay.Handler
	effects func(position int64) ([]replay.Wanted, error)
}

func (h reading) Project(ctx context.Context, events []replay.Event) ([]replay.Result, error) {
	results, err := h.Handler.Project(ctx, events)
	for i := range results {
		results[i].Effects, results[i].Err = h.effects(events[i].Position)
	}
	return results, err
}

// tell makes the events, from position 1 on, want these contents: "" is no effect, "!" fails, "a=1 b=2" has parts.
func tell(b *batchtest.Bench, contents ...string) {
	divide(b, 100)
	b.Handlers["comissao"] = reading{b.Handlers["comissao"], func(position int64) (list []replay.Wanted, _ error) {
		if contents[position-1] == "!" {
			return nil, errors.New("no invoice yet")
		}
		for content := range strings.FieldsSeq(contents[position-1]) {
			w := replay.Wanted{Kind: batchtest.Notify, Content: []byte(content)}
			if part, rest, found := strings.Cut(content, "="); found {
				w.Part, w.Content = part, []byte(rest)
			}
			list = append(list, w)
		}
		return list, nil
	}}
}

// inOne runs a replay of the first hundred positions in one partition.
func inOne(b *batchtest.Bench, mode record.Mode) record.Replay {
	b.T.Helper()
	return b.Run(b.QueueWith(record.Request{Mode: mode, Scope: batchtest.Positions(1, 100), Partitions: 1}))
}

func applyOf(b *batchtest.Bench, sim record.Replay) record.Replay {
	b.T.Helper()
	return b.Run(must(batchtest.Approve(b.T.Context(), b.Store(), sim.ID, "")).ID)
}

func wantHeld(b *batchtest.Bench, id string, positions ...int64) {
	b.T.Helper()
	var held []int64
	for _, f := range must(b.Store().Failures(b.T.Context(), id, nil, 100)) {
		if f.Reason.IsHeld() {
			held = append(held, f.Position)
		}
	}
	if slices.Sort(held); !slices.Equal(held, positions) {
		b.T.Errorf("%s holds effects at %v, want %v", id, held, positions)
	}
}

func wantTotal(b *batchtest.Bench, deliveries int64) {
	b.T.Helper()
	if n := b.Provider.Totals(); n.Deliveries != deliveries || n.Twice != 0 {
		b.T.Fatalf("%+v, want %d deliveries", n, deliveries)
	}
}

func wantDrift(b *batchtest.Bench, sim record.Replay, m message.Message) {
	b.T.Helper()
	if drift := must(b.Store().ApprovalPreview(b.T.Context(), sim.ID, "")).Drift; !slices.ContainsFunc(drift, m.Equal) {
		b.T.Errorf("the approval says %v, want %s", drift, m)
	}
}

func TestP17_Approval_Binds(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Archive(1, 2, 3, 5, 6, 7)
	tell(b, "1", "1", "!", "", "", "a=1", "19.90")
	sim := inOne(b, record.Simulate)
	b.Archive(4, 8) // no simulation covered these
	tell(b, "1", "2", "1", "1", "1", "a=1 b=2", "19.9", "1")
	r := applyOf(b, sim)
	for range 2 {
		b.WantState(r, record.Partial)
		wantEffects(t, r, batchtest.Notify, record.EffectCounters{Applied: 3, Pending: 6, Barred: 6, Held: 6})
		wantHeld(b, r.ID, 2, 3, 4, 5, 6, 8)
		wantTotal(b, 3)
		if _, err := b.Store().Resume(t.Context(), sim.ID, nil); !errors.Is(err, record.ErrState) {
			t.Fatalf("the approved simulation runs again: %v", err)
		}
		r = b.Run(must(b.Store().Resume(t.Context(), r.ID, nil)).ID)
	}
	b.WantState(applyOf(b, inOne(b, record.Simulate)), record.Done)
	wantTotal(b, 9)
}

func TestP17_Approval_BindsCorrections(t *testing.T) {
	t.Parallel()
	b := correcting(t)
	b.Archive(1, 2, 3, 4, 5)
	tell(b, "1", "1", "1", "1", "1")
	inOne(b, record.Apply)
	tell(b, "2", "", "2", "1", "1")
	sim := inOne(b, record.Simulate)
	tell(b, "2", "", "3", "2", "")
	wantHeld(b, applyOf(b, sim).ID, 3, 4, 5)
	wantTotal(b, 7)
}

// TestP17_Approval_BindsTheSweep: the sweep computes an effect again that the apply gave back unsent.
func TestP17_Approval_BindsTheSweep(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Archive(1, 2)
	tell(b, "1", "1")
	r := must(batchtest.Approve(t.Context(), b.Store(), inOne(b, record.Simulate).ID, ""))
	b.Exec(`insert into efeito_aplicado
			(chave, evento_id, tipo_efeito, estado, execucao_id, ao_falhar, livre, pode_ter_saido)
		select id || ':' || $1, id, $1, 'reservado', $2, 'manter', true, false from evento_arquivado`,
		batchtest.Notify, r.ID)
	b.Age()
	tell(b, "1", "2")
	if report := b.Sweep(); report.Retried != 1 || !report.Waiting.IsHeld() {
		t.Errorf("%+v", report)
	}
	b.WantDelivered(0, 2)
}

func TestP17_Approval_EarlierSimulations(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Archive(1, 2)
	tell(b, "1", "")
	listed, unlisted := inOne(b, record.Simulate), inOne(b, record.Simulate)
	b.Exec(`delete from reprocessamento_evento`)
	b.Exec(`delete from reprocessamento_efeito where execucao_id = $1`, unlisted.ID)
	b.Exec(`update reprocessamento set sem_lista = true`)
	tell(b, "1", "1")
	wantHeld(b, applyOf(b, listed).ID, 2)
	wantDrift(b, unlisted, message.ListGone(unlisted.ID))
	wantHeld(b, applyOf(b, unlisted).ID, 2)
	wantTotal(b, 1)
}

func TestP17_Approval_ChangedSnapshot(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Handlers = record.Handlers{"contas": accounts{&replay.Snapshot{Table: "abertura"}}}
	b.Exec(`create table conta (
			id text primary key, versao bigint not null, saldo numeric(12,2), movimentos int, ultimo text);
		create table abertura (like conta including all);
		insert into abertura values ('A', 1, 500, 1, 'x'), ('B', 1, 500, 1, 'x')`)
	b.Event(1, "A", 2, `{"Add":1000}`)
	b.Event(2, "B", 2, `{"Add":1000}`)
	sim := inOne(b, record.Simulate)
	b.Exec(`update abertura set saldo = 7000 where id = 'A'`)
	r := applyOf(b, sim)
	wantEffects(t, r, batchtest.Notify, record.EffectCounters{Applied: 1, Pending: 1, Barred: 1, Held: 1})
	// The row is the graver fault, and does not end when somebody sends the effect.
	failures := must(b.Store().Failures(t.Context(), r.ID, nil, 10))
	if len(failures) != 1 || !failures[0].Reason.Equal(message.RowAstray(sim.ID)) {
		t.Errorf("the failures are %+v", failures)
	}
	wantTotal(b, 1)
}

func TestP17_WithoutSimulation_EvaluatesTwice(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Archive(1, 2, 3)
	var calls atomic.Int64
	for name, change := range map[string]func(*replay.Wanted){
		"the clock":     func(w *replay.Wanted) { w.Content = fmt.Append(nil, time.Now().UnixMilli()) },
		"a random part": func(w *replay.Wanted) { w.Part = strconv.FormatInt(calls.Add(1), 10) },
	} {
		divide(b, 100)
		b.Handlers["comissao"] = reading{b.Handlers["comissao"], func(position int64) ([]replay.Wanted, error) {
			w := replay.Wanted{Kind: batchtest.Notify}
			if position == 3 {
				change(&w)
			}
			return []replay.Wanted{w}, nil
		}}
		r := b.Replay(record.Apply, 3)
		if r.State != record.Failed || !r.Error.Equal(message.Impure("comissao", "ev-3", 3)) {
			t.Errorf("%s: %s: %s", name, r.State, r.Error)
		}
	}
	wantTotal(b, 0)
	if n := batchtest.Scan[int](b, `select count(*) from comissao`); n != 0 {
		t.Errorf("%d states were written", n)
	}
}

func TestCorrections_OnlyForRealDifferences(t *testing.T) {
	t.Parallel()
	b := correcting(t)
	b.Archive(1, 2, 3, 4)
	b.Exec(`insert into efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id, conteudo, conteudo_hash)
		select id || ':' || $1, id, $1, 'concluido', 'ao-vivo', content::jsonb, sha256(hashed::bytea)
		from (values ('ev-1', '19.90', '19.90'), ('ev-2', '[1,2]', '[1, 2]'), ('ev-3', '5', null), ('ev-4', null, null))
			v(id, content, hashed)`, batchtest.Notify)
	tell(b, "19.9", "[1,2]", "7.50", "1")
	for _, mode := range []record.Mode{record.Simulate, record.Apply} {
		wantEffects(t, inOne(b, mode), batchtest.Notify, record.EffectCounters{Registered: 4, Differs: 1, Unknown: 1})
	}
	tell(b, "19.9", "[1,2]", "7.5", "1")
	inOne(b, record.Apply)
	wantTotal(b, 1)
	if got := b.Provider.Count(correctionKey(3, 1)).Body; got != `{"told":5,"true":7.50}` {
		t.Error(got)
	}
	c := must(b.Verify(b.Handlers["comissao"], record.Scope{})).Effects[batchtest.Notify]
	if c.Differs != 0 || c.Unknown != 1 {
		t.Errorf("verified: %+v", c)
	}
	if n := batchtest.Scan[int](b,
		`select iguais from semeadura_grava(null, array[$1], '{ev-1}', array[$2], '{19.9}', '{null}')`,
		batchtest.Key(1), batchtest.Notify); n != 1 {
		t.Error("seeding takes 19.9 for another content")
	}
}

// TestCorrections_SimulationOfAnOutdatedRetry: the simulation ends, although it cannot finish the correction.
func TestCorrections_SimulationOfAnOutdatedRetry(t *testing.T) {
	t.Parallel()
	b := correcting(t)
	b.Archive(1)
	tell(b, "1")
	inOne(b, record.Apply)
	b.Exec(`insert into efeito_aplicado
			(chave, evento_id, tipo_efeito, estado, execucao_id, ao_falhar, livre, conteudo, conteudo_hash)
		values ($1, 'ev-1', $2, 'reservado', 'x', 'liberar', true, '2', sha256('2'))`, correctionKey(1, 1), correct)
	tell(b, "3")
	wantEffects(t, inOne(b, record.Simulate), correct, record.EffectCounters{Applied: 1})
}
