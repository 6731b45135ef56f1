package jq

import (
	"errors"
	"testing"
)

func TestCompileRequest_Nulls(t *testing.T) {
	values := map[string]any{
		"recipient":       map[string]any{"email": nil, "name": nil, "phone": "7"},
		"original_answer": map[string]any{"data": []any{}},
	}
	for program, wantPath := range map[string]string{
		`{to: recipient.email}`:                                              "recipient.email",
		`{to: [recipient.phone, recipient.email]}`:                           "recipient.email",
		`{text: "Dear \(recipient.name)"}`:                                   "recipient.name",
		`{text: ("Dear " + recipient.name)}`:                                 "recipient.name",
		`{to: (recipient.name // recipient.email)}`:                          "recipient.email",
		`{path: "/\(original_answer.id | tostring)"}`:                        "original_answer.id",
		`{charge: original_answer.data[0].id}`:                               "original_answer.data[0].id",
		`{to: recipient.phone}`:                                              "",
		`{to: {name: recipient.name, address: recipient.phone}}`:             "",
		`{cc: (recipient.email // null)}`:                                    "",
		`{to: (recipient.email // recipient.phone)}`:                         "",
		`if recipient.email then {to: recipient.email} else {} end`:          "",
		`{mute: (recipient.email == null)}`:                                  "",
		`{cc: recipient.email} | with_entries(select(.value != null))`:       "",
		`if recipient.phone == "7" then {} else {to: recipient.email} end`:   "",
		`{cc: (recipient.email | if . then ascii_downcase else "none" end)}`: "",
	} {
		compiled, err := CompileRequest("", program, "recipient", "original_answer")
		if err != nil {
			t.Fatalf("%s: %v", program, err)
		}
		_, err = compiled.Once(t.Context(), Given(nil, values))
		null, isNull := errors.AsType[*NullError](err)
		if (wantPath == "" && err != nil) || (wantPath != "" && (!isNull || null.Path != wantPath)) {
			t.Errorf("%s: got %v, want a null at %q", program, err, wantPath)
		}
	}
}
