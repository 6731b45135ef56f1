package tui

import (
	"context"
	"testing"
	"time"

	"reprise.dev/reprise/batch/exports/match"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/tui/internal/screen"
	"reprise.dev/reprise/tui/internal/tuitest"
)

func TestBulk_MarkedRows(t *testing.T) {
	r := newRig(t, rigOptions{})
	r.open(screen.Review, "")
	r.press(" ", " ", "down", " ")
	r.sees("3 marked", "●P-1042", "●P-1043", "●P-1045")
	r.press("d")
	r.sees("Discard 3 effects: never send them?", "2  notificar-vendedor", "1  publicar-extrato")
	r.press(`"ticket 7"`, "enter", "enter")
	r.advance(time.Second)
	r.sees("3 decided")
	for _, key := range []string{
		"ev-1042:notificar-vendedor", "ev-1043:notificar-vendedor",
		"ev-1045:publicar-extrato",
	} {
		if len(r.decisions(key)) != 1 {
			t.Fatalf("%s was not decided", key)
		}
	}
	if len(r.decisions("ev-1044:notificar-vendedor")) != 0 {
		t.Fatal("decided a row that was not marked")
	}
}

func TestBulk_FilteredRowsOnly(t *testing.T) {
	r := newRig(t, rigOptions{world: tuitest.Options{Uncertain: 400}})
	r.open(screen.Review, "")
	r.press("K", "K") // the second kind
	r.advance(time.Second)
	r.press("A")
	r.sees("57 marked")
	r.press("d", `"all asked for"`, "enter")
	r.press("enter", "enter")
	r.sees("Type 57")
	r.press(`"57"`, "enter")
	r.other("ev-1052:publicar-extrato", ledger.Confirm)
	r.press("enter")
	r.advance(time.Second)
	r.sees("56 decided", "1 settled by others meanwhile")
	r.advance(30 * time.Second)
	r.sees("Nothing matches the filter; esc shows all.") // of other kinds there are some
	r.press("esc")
	r.advance(time.Second)
	r.seesNot("Nothing matches")
	counts, err := r.store.UncertainCounts(context.Background(), ledger.UncertainQuery{})
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range counts {
		if c.Kind == "publicar-extrato" {
			t.Fatalf("%d of the kind are left", c.Effects)
		}
	}
}

// listed is a world in which a provider's list has the same effects whenever it is read.
type listed struct {
	*tuitest.Store
	keys []string
}

func (s listed) MatchList(ctx context.Context, file string) (preview match.Preview, err error) {
	preview.File = file
	for _, key := range s.keys {
		row, _, err := s.UncertainByKey(ctx, key)
		if err != nil {
			return preview, err
		}
		preview.Arrived.Effects = append(preview.Arrived.Effects,
			match.Effect{Key: key, Verdict: ledger.Confirm, Version: row.Version})
	}
	return preview, nil
}

func TestBulk_AListNamesWhatAColleagueDecidedFirst(t *testing.T) {
	const ours, theirs = "ev-1045:publicar-extrato", "ev-1052:publicar-extrato"
	r := newRig(t, rigOptions{world: tuitest.Options{Uncertain: 400}, data: func(s *tuitest.Store) Data {
		return listed{s, []string{ours, theirs}}
	}})
	r.open(screen.Review, "")
	r.press(":", `"match list.csv"`, "enter")
	r.sees("Decide 2 effects by list.csv?")
	r.press(`"by the list"`, "enter")
	r.other(theirs, ledger.Resend)
	r.press("enter")
	r.advance(time.Second)
	r.sees("Others were first", theirs+":", "by revisor_b")
	if len(r.decisions(ours)) != 1 || len(r.decisions(theirs)) != 1 {
		t.Fatalf("decided %v and %v", r.decisions(ours), r.decisions(theirs))
	}
}
