package tui

import (
	"context"
	"errors"
	"testing"
	"time"

	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/tui/internal/screen"
	"reprise.dev/reprise/tui/internal/tuitest"
)

const (
	lostWriteKey    = "ev-1042:notificar-vendedor"
	lostWriteNotice = "is an SQL statement"
)

// restoredSource is a source whose first effect is a lost write.
type restoredSource struct{ *tuitest.Store }

func (s restoredSource) About(ctx context.Context, keys []string) ([]query.About, error) {
	list, err := s.Store.About(ctx, keys)
	for i := range list {
		list[i].IsLostWrite = list[i].Key == lostWriteKey
	}
	return list, err
}

func newRestoredRig(t *testing.T, width, height int) *rig {
	t.Helper()
	r := newRig(t, rigOptions{w: width, h: height, data: func(s *tuitest.Store) Data { return restoredSource{s} }})
	r.open(screen.Review, "")
	r.advance(time.Second)
	return r
}

func TestDecide_LostWriteWarns(t *testing.T) {
	r := newRestoredRig(t, 200, 50)
	r.sees(lostWriteNotice)
	r.press("down")
	r.advance(time.Second)
	r.seesNot(lostWriteNotice)

	r = newRestoredRig(t, 80, 24) // This screen has no room for the evidence, so only the dialog can warn.
	r.seesNot(lostWriteNotice)
	r.press("c")
	r.sees(lostWriteNotice)
	t.Log("\n" + r.frame())
	r.press(`"the job has run"`, "enter", "enter")
	if len(r.decisions(lostWriteKey)) != 1 {
		t.Error("a reviewer who has read the warning cannot confirm the effect")
	}
}

// rekeyedSource says of one effect that a restore may have lost its key.
type rekeyedSource struct{ *tuitest.Store }

func (s rekeyedSource) About(ctx context.Context, keys []string) ([]query.About, error) {
	list, err := s.Store.About(ctx, keys)
	for i := range list {
		list[i].MayLackKey = list[i].Key == lostWriteKey
	}
	return list, err
}

func TestDecide_WarnsOfAKeyThatARestoreMayHaveLost(t *testing.T) {
	r := newRig(t, rigOptions{w: 80, h: 24, data: func(s *tuitest.Store) Data { return rekeyedSource{s} }})
	r.open(screen.Review, "")
	r.advance(time.Second)
	r.press("r")
	r.sees("The restore may have lost a resend")
	t.Log("\n" + r.frame())
	r.press("esc", "down")
	r.advance(time.Second)
	r.press("r")
	r.seesNot("The restore may have lost a resend")
}

func TestBulk_ConfirmsNoLostWrite(t *testing.T) {
	r := newRestoredRig(t, 80, 24)
	r.press(" ", " ", "c")
	r.sees("Marked SQL statements")
	r.press(`"listed"`, "enter", "enter")
	r.advance(time.Second)
	r.sees("Nothing was confirmed")
	t.Log("\n" + r.frame())
	if len(r.decisions(lostWriteKey))+len(r.decisions("ev-1043:notificar-vendedor")) > 0 {
		t.Fatal("marked effects were confirmed")
	}
	r.press("esc", "d")
	r.sees("Marked SQL statements", "would lack those writes")
	r.press("esc", "r")
	r.seesNot("Marked SQL statements")
	r.press(`"missing"`, "enter", "enter")
	r.advance(time.Second)
	r.sees("2 decided")
}

// unsureSource cannot tell which effects are lost writes.
type unsureSource struct{ *tuitest.Store }

func (unsureSource) About(context.Context, []string) ([]query.About, error) {
	return nil, errors.New("the ledger is out of reach")
}

func TestBulk_ConfirmsNothingWithoutKnowingOfLostWrites(t *testing.T) {
	r := newRig(t, rigOptions{data: func(s *tuitest.Store) Data { return unsureSource{s} }})
	r.open(screen.Review, "")
	r.press(" ", " ", "c", `"listed"`, "enter", "enter")
	r.advance(time.Second)
	r.sees("Confirm that 2 effects arrived?", "the ledger is out of reach")
	if len(r.decisions(lostWriteKey)) > 0 {
		t.Error("a marked effect was confirmed")
	}
}
