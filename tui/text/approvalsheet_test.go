package text

import (
	"slices"
	"testing"

	"reprise.dev/reprise/batch/replay"
)

func TestApprovalSheet_JoinsKindsInALongListOfHolds(t *testing.T) {
	sheet := replay.ApprovalSheet{Held: []replay.HeldBack{
		{Reason: replay.HoldLeftOut, Count: 1},
		{Kind: "charge", Reason: replay.HoldLeftOut, Count: 2},
		{Kind: "charge", Reason: replay.HoldErased, Count: 5},
		{Kind: "mail", Reason: replay.HoldLeftOut, Count: 4},
	}}
	parts := (&Printer{Language: English}).ApprovalSheet(replay.ApprovalPreview{Sheet: &sheet}, replay.Limits{})
	want := []string{"1 row is left out", "charge + mail: 6 are left out", "charge: 5 belong to erased events"}
	if got := parts[len(parts)-1].Lines; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
