package file

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"reprise.dev/reprise/cmd/internal/repair/rowquery"
)

const payStep = "[[step]]\nname = 'pay'\nurl = 'https://example.com'\n"

// loadAfterPay returns a file whose second step has a program, or SQL if that begins with a verb.
func loadAfterPay(t *testing.T, per, code string) *File {
	t.Helper()
	keys := fmt.Sprintf("url = 'https://example.com'\nrequest = %q", code)
	if strings.HasPrefix(code, "select ") || strings.HasPrefix(code, "update ") {
		keys = fmt.Sprintf("statement = %q", code)
	}
	if per != "" {
		keys += "\nper = '" + per + "'"
	}
	file, err := load(t, "x.toml", head+payStep+"[[step]]\nname = 'b'\n"+keys)
	if err != nil {
		t.Fatal(code, err)
	}
	return file
}

func TestP29_Step_Uses(t *testing.T) {
	for _, row := range []struct{ per, code, want string }{
		{"", `{body: {content}}`, "cents fee"},
		{"", `{body: .}`, "cents fee"},
		{"", `{body: .["content"]}`, "cents fee"},
		{"", `{text: tojson}`, "cents fee"},
		{"", `{path: "/\(.content.id)"}`, "cents fee"},
		{"", `if .content.id then {body: 1} else {method: "PUT"} end`, "cents fee"},
		{"", `{method: "DELETE", path: "/\(.content.fee)"}`, "fee"},
		{"", `{body: (.content | {cents})}`, "cents"},
		{"", `{body: .content.cents} | .headers.a = "b"`, "cents"},
		{"", `{body: {fee: .content.cents, note: "fee .content"}} # fee`, "cents"},
		{"email", `{body: .content.rows}`, "cents fee"},
		{"email", `{body: .content.rows[0]}`, "cents fee"},
		{"email", `{body: (.content.rows | length)}`, ""},
		{"email", `{body: (.content.rows | sort_by(.id) | map(.fee))}`, "fee"},
		{"", `update t set fee = @cents, note = '@fee' -- @fee`, "cents"},
		{"email", `select f(@rows::jsonb)`, "cents fee"},
		{"email", `select sum((item->>'fee')::int) from jsonb_array_elements(@rows) item -- cents`, "fee"},
		{"email", `select * from jsonb_populate_recordset(null::credits, @rows::jsonb)`, "cents fee"},
		{"email", `select e::text from jsonb_array_elements(@rows::jsonb) e where e->>'id' > '0'`, "cents fee"},
		{"email", `select * from jsonb_array_elements(@rows::jsonb)`, "cents fee"},
		{"email", `select f(e - 'id') from jsonb_array_elements(@rows::jsonb) e`, "cents fee"},
		{"email", `select f(value) from json_array_elements(@rows::json) as e`, "cents fee"},
		{"email", `select e.item->'fee' from jsonb_array_elements(@rows) with ordinality as e(item, n)`, "fee"},
		{"email", `select cents from jsonb_to_recordset(@rows) item (cents int)`, "cents"},
	} {
		step := loadAfterPay(t, row.per, row.code).Steps[1]
		used := slices.DeleteFunc([]string{"cents", "fee"}, func(column string) bool { return !step.Uses(column) })
		if got := strings.Join(used, " "); got != row.want {
			t.Errorf("%s uses %q, want %q", row.code, got, row.want)
		}
	}
}

func TestP26_CheckColumns_GoesByWhatIsRead(t *testing.T) {
	columns := []rowquery.Column{{Name: "id"}, {Name: "email"}, {Name: "meta"}}
	for _, row := range []struct{ per, code, want string }{
		{"", `{body: "https://cdn.content.example"} # was .content.amount`, ""},
		{"", `{body: [.content.meta.content.note, pay_answer.content.id]}`, ""},
		{"", `{body: [.content["gift"], (.content | .gift)]}`, ""},
		{"", `.content.note = "x" | {body: .content}`, ""},
		{"", `{body: {pay_receipt: "pay_receipt"}} # pay_receipt`, ""},
		{"", `update t set pay_receipt = '@pay_receipt' -- @pay_receipt`, ""},
		{"", `{body: pay_receipt}`, "this step has no receipt"},
		{"", `{body: "\(.content.gift)"}`, `no "gift" here`},
		{"email", `{body: .content.rows[0].gift}`, `no "gift" here`},
		{"email", `{body: (.content.rows | map(.content.id))}`, `no "id" here`},
		{"email", `{body: (.content.rows | map(.gift))}`, ""},
	} {
		err := loadAfterPay(t, row.per, row.code).CheckColumns(columns)
		if (err == nil) != (row.want == "") || !strings.Contains(fmt.Sprint(err), row.want) {
			t.Errorf("%s: got %v, want %q", row.code, err, row.want)
		}
	}
}

func TestP26_Load_KeepsTheQuotedMembers(t *testing.T) {
	for _, row := range []struct{ per, code, want string }{
		{"", `{body: (pay_answer | .data["id"])} # pay_answer.note`, `["data.id"]`},
		{"", `{body: [pay_answer.lines[0].id, pay_answer.meta["a.b"]]}`, `["lines" "meta"]`},
		{"", `{body: (after_answer | length)}`, `[""]`},
		{"email", `{body: (.content.rows | sort | map(.pay_answer.id))}`, `["id"]`},
		{"email", `{body: (.content.rows | map(getpath(["pay_answer", "id"])))}`, `[""]`},
		{"", `select @pay_answer.lines.0.id -- @pay_answer`, `["lines"]`},
		{"email", `select jsonb_path_query(@rows, '$[*].pay_answer.id')`, `["id"]`},
	} {
		if got := fmt.Sprintf("%q", loadAfterPay(t, row.per, row.code).Steps[0].Provider.QuotedPaths); got != row.want {
			t.Errorf("%s: got %s, want %s", row.code, got, row.want)
		}
	}
}

func TestReturnsRow(t *testing.T) {
	for statement, want := range map[string]bool{
		`update t set a = 1 RETURNING id`: true, `update t set "select" = 'select' -- returning id`: false,
	} {
		if returnsRow(statement) != want {
			t.Errorf("%s: want %v", statement, want)
		}
	}
}
