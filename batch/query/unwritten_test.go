package query_test

import (
	"errors"
	"slices"
	"testing"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
)

// events reads the ids of all that a query selects, in pages of seven.
func events(t *testing.T, b *batchtest.Bench, id string, o record.Outcome) (ids []string) {
	t.Helper()
	for q := (query.Events{Execution: id, Outcome: o, Limit: 7}); ; {
		page, err := b.Store().Events(t.Context(), q)
		if err != nil {
			t.Fatalf("%+v: %v", q, err)
		}
		for _, e := range page {
			ids = append(ids, e.ID)
		}
		if len(page) < q.Limit {
			return ids
		}
		q.After = &page[len(page)-1]
	}
}

// wantEvents asserts that behind each count there are as many events, each once.
func wantEvents(t *testing.T, b *batchtest.Bench, r record.Replay) {
	t.Helper()
	for _, o := range record.Outcomes {
		ids := events(t, b, r.ID, o)
		if want := o.Of(r.Summary.Counters); int64(len(ids)) != want {
			t.Errorf("%s: %d events are listed as %s, %d were counted: %q", r.ID, len(ids), o, want, ids)
		}
		slices.Sort(ids)
		if n := len(slices.Compact(slices.Clone(ids))); n != len(ids) {
			t.Errorf("%s: %d events are listed twice as %s", r.ID, len(ids)-n, o)
		}
	}
}

// TestEvents_ByOutcome: an apply lists which events found their state right, gave way to a newer version, or are of a
// type that its handler does not take; also after it was resumed, and once another replay wrote over it.
func TestEvents_ByOutcome(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	const payload = `{"valorCentavos":10000,"percentual":5}`
	b.Event(1, "P-a", 1, payload)
	b.Event(2, "P-a", 2, payload)
	b.Event(3, "P-b", 1, payload)
	b.Event(4, "P-c", 1, payload)
	b.Event(5, "P-d", 1, `{}`)
	b.Event(6, "P-e", 1, payload)
	b.Exec(`update evento_arquivado set tipo = 'pedido.visto' where posicao = 4`)
	b.Exec(`insert into comissao (pedido_id, valor_centavos, versao_evento) values ('P-b', 1, 9), ('P-e', 500, 1)`)
	want := func(when string, r record.Replay, same, newer, other []string) {
		t.Helper()
		for o, ids := range map[record.Outcome][]string{
			record.Unchanged: same, record.Newer: newer, record.OtherType: other,
		} {
			if got := events(t, b, r.ID, o); !slices.Equal(got, ids) {
				t.Errorf("%s, %s: %q, want %q", when, o, got, ids)
			}
		}
		wantEvents(t, b, r)
	}
	first := b.Replay(record.Apply, 6)
	b.WantState(first, record.Partial)
	want("apply", first, []string{"ev-6"}, []string{"ev-1", "ev-3"}, []string{"ev-4"})

	b.Exec(`update evento_arquivado set payload = $1 where posicao = 5`, payload)
	resumed := b.Run(first.ID)
	want("resumed", resumed, []string{"ev-6"}, []string{"ev-1", "ev-3"}, []string{"ev-4"})

	second := b.Replay(record.Apply, 6)
	want("again", second, []string{"ev-2", "ev-5", "ev-6"}, []string{"ev-1", "ev-3"}, []string{"ev-4"})
	want("before", resumed, []string{"ev-6"}, []string{"ev-1", "ev-3"}, []string{"ev-4"})
}

// TestEvents_Refused: an unknown outcome is a mistake; of a replay that kept only numbers, this is said.
func TestEvents_Refused(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Archive(1, 2)
	b.Replay(record.Apply, 2)
	again := b.Replay(record.Apply, 2).ID
	read := func(q query.Events) error {
		_, err := b.Store().Events(t.Context(), q)
		return err
	}
	if err := read(query.Events{Execution: again, Outcome: "lost"}); !errors.Is(err, record.ErrUsage) {
		t.Error(err)
	}
	if err := read(query.Events{Execution: "none", Outcome: record.Newer}); !errors.Is(err, record.ErrNotFound) {
		t.Error(err)
	}
	b.Exec(`delete from reprocessamento_evento`)
	if err := read(query.Events{Execution: again, Outcome: record.Unchanged}); !errors.Is(err, record.ErrNotAllowed) {
		t.Errorf("only the number is known: %v", err)
	}
}
