package reads

import (
	"encoding/json"
	"testing"

	"reprise.dev/reprise/batch/provider"
	"reprise.dev/reprise/cmd/internal/repair/file"
)

func TestP26_Subjects_RowsThatAskAboutOneThing(t *testing.T) {
	// The orders have one account. The third has the charge of the first, and the others have no coupon.
	rows := []string{
		`{"id": 1, "account": "a", "charge": "x", "coupon": null}`, `{"id": 2, "account": "a", "charge": "y", "coupon": null}`,
		`{"id": 3, "account": "a", "charge": "x", "coupon": "c"}`,
	}
	for request, want := range map[string][2]string{
		`{path: "/\(.charge)"}`:                                               {"", ""},
		`{path: "/\(.charge | @uri)", headers: {account}}`:                    {"", ""},
		`{path: "/\(.account)/charges/\(.charge).json"}`:                      {"", ""},
		`{path: "/\(.charge)", query: {account}}`:                             {"", ""},
		`{query: {charge}, headers: {account}}`:                               {"", ""},
		`{query: {id, coupon}}`:                                               {"", ""},
		`{path: "/\(.charge)", query: {id}}`:                                  {"", "charge"},
		`{path: "/\(.charge)/refunds", query: {id}}`:                          {"", "charge"},
		`{query: {charge, id}, headers: {account}}`:                           {"", "charge"},
		`{method: "POST", body: {id, of: (.charge | @base64)}}`:               {"", "charge"},
		`{headers: {charge, id: "\(.id)"}}`:                                   {"", "charge"},
		`{query: {charge, id}, headers: {charge}}`:                            {"", "charge"},
		`{query: {charge, account}}`:                                          {"account", "account"},
		`{path: "/\({x: "a", y: "b"}[.charge] | ascii_upcase)", query: {id}}`: {"", "charge"},
	} {
		read := &file.Read{Provider: provider.Config{Like: "stripe", Request: ".content | " + request}}
		noted, err := newSubjects(&file.File{Steps: []*file.Step{{Provider: read.Provider}}}, read)
		if err != nil {
			t.Fatal(err)
		}
		var got [2]string
		for i, row := range rows {
			for range 2 { // A row is read several times.
				noted.note(t.Context(), json.RawMessage(row), string(noted.calculate(t.Context(), "", []byte(row), nil)))
			}
			got[max(i-1, 0)] = noted.firstShared()
		}
		if got != want {
			t.Errorf("%s: got %q, want %q", request, got, want)
		}
	}
}
