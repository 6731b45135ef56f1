package text

import (
	"encoding/json"
	"slices"
	"strings"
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
	printer := &Printer{Language: message.English}
	_, parts := printer.ApprovalSheet(record.ApprovalPreview{Sheet: &sheet}, record.Limits{})
	want := []string{"1 row is left out", "charge + mail: 6 are left out", "charge: 5 belong to erased events"}
	if got := parts[len(parts)-1].Lines; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestApprovalSheet_HasALineForEachKindAndCurrency(t *testing.T) {
	var preview record.ApprovalPreview
	err := json.Unmarshal([]byte(`{"Totals": {"Shape": {"Measure": {"Column": "cents"}}}, "Sheet": {
		"Rows": {"Changed": 5, "ChangedIn": {"EUR": 3, "JPY": 2}, "ChangedSums": [
			{"Currency": "EUR", "Before": "1295", "After": "12950"}, {"Currency": "JPY", "Before": "1236", "After": "123"}]},
		"Effects": [
			{"Kind": "charge", "Provider": "pay", "Count": 7, "Keys": {"Count": 7}, "Sums": [
				{"Member": "amount", "Currency": "CHF", "Total": 1600, "Count": 6},
				{"Member": "amount", "Currency": "EUR", "Total": -27.5, "Count": 1},
				{"Member": "seats", "Currency": "CHF", "Total": 9, "Count": 6}],
				"Example": {"Content": {"amount":1}, "Request": {"body":{"value":1}}}},
			{"Kind": "fix", "Provider": "post", "Count": 2, "IsCorrection": true, "Example": {"Content": {"told":1}},
				"Sums": [{"Member": "cents", "Currency": "EUR", "Total": 300, "Count": 2}, {"Member": "seats", "Total": 4}],
				"ToldSums": [{"Member": "cents", "Currency": "EUR", "Total": 30}, {"Member": "seats", "Total": 4}]}]}}`), &preview)
	if err != nil {
		t.Fatal(err)
	}
	printer := &Printer{Language: message.English}
	table, parts := printer.ApprovalSheet(preview, record.Limits{})
	got := printer.SumTable(table, 76)
	for _, part := range parts {
		got = append(got, part.Lines...)
	}
	want := []string{
		"               count  amount          before     after  difference",
		"change orders      3  EUR              12.95    129.50     +116.55",
		"                   2  JPY           1,236       123      -1,113",
		"send charge        6  amount (CHF)      —     1,600      +1,600",
		"                   1  amount (EUR)      —       -27.5       -27.5",
		"  (also: seats 9 CHF)",
		"send fix           2  EUR               0.30      3.00       +2.70",
		`charge to pay, for 7 orders: {"body":{"value":1}}`,
		`fix to post: {"told":1}`,
	}
	if !slices.Equal(got, want) {
		t.Errorf("got\n%s", strings.Join(got, "\n"))
	}
}

func TestSumTable_CutsNoNumber(t *testing.T) {
	printer := &Printer{Language: message.English}
	table := printer.LinesOfKind(strings.Repeat("kind", 20), 1, SumTable{{After: "123456789012345678", Remark: "to the bank"}})
	lines := printer.SumTable(table, 50)
	if !strings.HasSuffix(lines[1], "123,456,789,012,345,678") || Width(lines[1]) > 50 || lines[2] != "  to the bank" {
		t.Errorf("got\n%s", strings.Join(lines, "\n"))
	}
}
