package text

import (
	"encoding/json"
	"slices"
	"testing"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
)

func TestApprovalSheet_JoinsKindsInALongListOfHolds(t *testing.T) {
	sheet := record.ApprovalSheet{Held: []record.HeldBack{
		{Reason: record.HoldLeftOut, Count: 1},
		{Kind: "charge", Reason: record.HoldLeftOut, Count: 2},
		{Kind: "charge", Reason: record.HoldErased, Count: 5},
		{Kind: "mail", Reason: record.HoldLeftOut, Count: 4},
	}}
	parts := (&Printer{Language: message.English}).ApprovalSheet(record.ApprovalPreview{Sheet: &sheet}, record.Limits{})
	want := []string{"1 row is left out", "charge + mail: 6 are left out", "charge: 5 belong to erased events"}
	if got := parts[len(parts)-1].Lines; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestApprovalSheet_HasEachAmountInBrief(t *testing.T) {
	var sheet record.ApprovalSheet
	err := json.Unmarshal([]byte(`{"Effects": [
		{"Kind": "charge", "Provider": "pay", "Count": 7, "Keys": {"Count": 7}, "Sums": [
			{"Member": "amount.value", "Currency": "CHF", "Total": 1600},
			{"Member": "amount.value", "Currency": "EUR", "Total": -27.5}]},
		{"Kind": "mail", "Provider": "post", "Count": 1, "Sums": [
			{"Member": "fee", "Currency": "EUR", "Total": 3}, {"Member": "tax", "Currency": "EUR", "Total": 1}]}]}`), &sheet)
	if err != nil {
		t.Fatal(err)
	}
	parts := (&Printer{Language: message.English}).ApprovalSheet(record.ApprovalPreview{Sheet: &sheet}, record.Limits{})
	want := []string{"charge: 7, for 7 orders (1,600 CHF; -27.5 EUR)", "mail: 1 (fee 3 EUR; tax 1 EUR)"}
	if got := parts[len(parts)-1].BriefLines; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
