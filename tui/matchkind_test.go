package tui

import (
	"context"
	"testing"

	"reprise.dev/reprise/batch/exports/match"
	"reprise.dev/reprise/tui/internal/screen"
	"reprise.dev/reprise/tui/internal/tuitest"
)

// listedTwice is a world in which a provider's list fits two kinds, until one is named.
type listedTwice struct{ listed }

func (s listedTwice) MatchList(ctx context.Context, arguments string) (match.Preview, error) {
	if arguments != `list.csv --zone UTC --kind "publicar-extrato"` {
		return match.Preview{}, &match.SeveralKindsError{Kinds: []string{"charge", "publicar-extrato"}}
	}
	return s.listed.MatchList(ctx, "list.csv")
}

func TestMatch_OffersTheKindsThatFit(t *testing.T) {
	const key = "ev-1045:publicar-extrato"
	r := newRig(t, rigOptions{data: func(s *tuitest.Store) Data { return listedTwice{listed{s, []string{key}}} }})
	r.open(screen.Review, "")
	r.press(":", `"match list.csv --zone UTC"`, "enter")
	r.sees("Which effects does the list have?", "charge", "publicar-extrato")
	r.press("ctrl+s")
	r.sees("Choose a kind")
	r.press("right", "right", "ctrl+s")
	r.sees("Decide 1 effect by list.csv?")
	if decided := r.decisions(key); len(decided) > 0 {
		t.Errorf("choosing a kind has decided %v", decided)
	}
}
