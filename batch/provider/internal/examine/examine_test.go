package examine

import (
	"fmt"
	"strings"
	"testing"
)

func findingsOf(t *testing.T, url, program string, contents ...string) string {
	t.Helper()
	return findingsOfStep(t, Step{
		Kind: "coupon.refund", URL: url, Program: program, Given: []string{"pay_receipt", "pay_answer"},
		Columns: []string{"id", "cents", "fee", "email", "ref", "meta"}, Numbers: []string{"cents", "fee"},
	}, contents...)
}

func findingsOfStep(t *testing.T, step Step, contents ...string) string {
	t.Helper()
	examiner, err := New(step, nil)
	for i := 0; err == nil && i < len(contents); i++ {
		err = examiner.Add(t.Context(), fmt.Sprint(i), []byte(contents[i]), true)
	}
	if err != nil {
		t.Fatal(err)
	}
	var names []string
	for _, found := range examiner.Findings(t.Context()) {
		_, name, _ := strings.Cut(string(found.Name), ":")
		names = append(names, name)
	}
	return strings.Join(names, " ")
}

var twoRows = []string{
	`{"id": 1, "cents": 5, "fee": null, "email": "a@email.com", "ref": "a/b", "meta": {"note": "x", "tip": 1}}`,
	`{"id": 2, "cents": 5, "fee": null, "email": null, "ref": "c", "meta": {}}`,
}

func TestP26_Examine_Values(t *testing.T) {
	for want, values := range map[string][]string{
		"": {
			`null`, `.content.email`, `.content.meta.note`, `.gift // 0`, `.gift // null`, `.gift == null`,
			`.cents // .content.cents`, `del(.content.fee, .content.meta)`,
			`if .gift then 1 else null end`, `if has("x") then .x else null end`, `if .gift then 1 else .content.email end`,
			`.content.fee // null`, `.content.meta.tip // null`, `[.content.meta.tip // null, 1]`,
			`.content.fee // 0`, `.content.meta.gift?`, `"help@email.com"`, `pay_answer.charge.id`, `.content.meta | tojson`,
			`"mutation { refund {id} }"`, `{a: .x} | with_entries(select(.value != null))`,
			`"https://cdn.content.example/logo.png"`, `.content.meta["gift"]?`, `(.content.meta | .gift?)`,
		},
		"missing-member": {
			`.cents`, `.content | .Email`, `.content["E mail"]`, `"\(.cents) cents"`, `[.content] | map(.cent) | add`,
			`.contnt.cents`, `[.content.meta.gift, .cents]`, `{cents}`, `[pay_answer.id, .cents]`, `.pay_receipt`, `[null, .cents]`,
			`[.cents, "why .cents?"]`,
		},
		"absent-member": {`.content.meta.gift`, `.content.meta | .address.line2`, `.cents // 0`, `(.content.meta.gift)?`},
		"null-number": {
			`.content.fee`, `"fee \(.content.fee)"`, `.content.meta.tip`,
			`[.content.meta.tip, (.content.fee // null)]`, `{a: .content.meta.tip, b: (.content.meta.tip // null)}`,
			`.content | if .fee then .fee else null end`, `.content.meta.tip?`,
		},
		"placeholder": {`"@email"`, `"{cents} cents"`, `"(.content.cents)"`, `"${id}"`, `"@pay_receipt"`},
	} {
		for _, value := range values {
			program := `{body: {id: .content.id, value: (` + value + `)}}`
			if got := findingsOf(t, "https://example.com", program, twoRows...); got != want {
				t.Errorf("%s: got %q, want %q", value, got, want)
			}
		}
	}
}

func TestP26_Examine_Requests(t *testing.T) {
	for _, row := range []struct{ path, program, want string }{
		{"", `{body: {cents: .content.cents, key}}`, "equal-requests"},
		{"", `{body: {cents: .content.cents, of: pay_receipt}}`, ""},
		{"", `{method: "DELETE", path: "/\(.content.ref)"}`, "path-value"},
		{"", `{method: "DELETE", path: "/\(.content.email)"}`, "path-value"},
		{"", `{method: "DELETE", path: "/\(.content.ref | @uri)"}`, ""},
		{"/orders/@id", `{body: .content.id}`, "placeholder"},
		{"/orders/:id", `{body: .content.id}`, "placeholder"},
		{"", ``, "null-number"},
	} {
		if got := findingsOf(t, "https://example.com"+row.path, row.program, twoRows...); got != row.want {
			t.Errorf("%+v: got %q", row, got)
		}
	}
}

func TestP26_Examine_RowsOfAGroupThatDifferOnlyByID(t *testing.T) {
	const group = `{"rows": [{"id": 1, "cents": 5}, {"id": 2, "cents": 5}, {"id": "c", "cents": 7}]}`
	for body, want := range map[string]string{
		`map({Subject: "Order \(.id)", cents})`: "", `.`: "", `map(.id)`: "",
		`map(.cents) | add`: "equal-requests", `sort_by(.id) | map(.cents)`: "equal-requests",
		`[.[0].id, (map(.cents) | add)]`: "equal-requests",
	} {
		step := Step{Program: "{body: (.content.rows | " + body + ")}", Numbers: []string{"cents"}, HasOnlyGroups: true}
		if got := findingsOfStep(t, step, group); got != want {
			t.Errorf("%s: got %q, want %q", body, got, want)
		}
	}
}

func TestP26_Examine_Decimals(t *testing.T) {
	rows := []string{`{"id": 1, "cents": 12.50, "fee": 0.25}`, `{"id": 2, "cents": 19.99, "fee": 0.30000000000000004}`}
	for value, want := range map[string]string{
		`.cents * 100 | floor`: "inexact-amount", `.cents * 100`: "inexact-amount", `"\(.cents * 100)"`: "inexact-amount",
		`.cents * 100 | round`: "", `.cents`: "", `.fee`: "", `.cents / 3`: "", `.id / 3 | floor`: "",
	} {
		program := `.content | {body: {id, amount: (` + value + `)}}`
		if got := findingsOf(t, "https://example.com", program, rows...); got != want {
			t.Errorf("%s: got %q, want %q", value, got, want)
		}
	}
}

func TestP26_Examine_SumHidesANull(t *testing.T) {
	const group = `{"rows": [{"id": 1, "cents": 5}, {"id": 2, "cents": null}]}`
	for sum, want := range map[string]string{"map(.cents) | add": "null-number", "map(.cents // 0) | add": "", "length": ""} {
		if got := findingsOf(t, "https://example.com", "{body: (.content.rows | "+sum+")}", group); got != want {
			t.Errorf("%s: got %q, want %q", sum, got, want)
		}
	}
}
