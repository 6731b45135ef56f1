package handler

import (
	"strings"
	"testing"
	"time"

	"golang.org/x/text/encoding/htmlindex"
)

func TestReadCases_Spellings(t *testing.T) {
	const one = `{"event": {"type": "t", "payload": {}, "time": "2026-10-03 12:30:05Z"}, "expect": {}}`
	for _, text := range []string{one + one, "[" + one + ",\r\n" + one + "]", "\ufeff" + one + "\n\n" + one} {
		cases, err := ReadCases(strings.NewReader(text), "")
		if err != nil || len(cases) != 2 ||
			!cases[1].Event.OccurredAt.Equal(time.Date(2026, 10, 3, 12, 30, 5, 0, time.UTC)) {
			t.Errorf("%s: %v, %v", text, cases, err)
		}
	}
	for text, says := range map[string]string{
		"[" + one:                            "cut off",
		one + "\n5":                          `object 2: "5" is no JSON object (line 2)`,
		`{"event": {"key": 7}}`:              "event.key must be a text",
		`{"event": {"version": "7"}}`:        "event.version must be a whole number",
		`{"event": []}`:                      "event must be an object",
		`{"evnt": {}}`:                       `unknown field "evnt"`,
		"{\"name\": \"Jo\xe3o\"}":            "line 1 is not UTF-8. Name the file's encoding: --encoding windows-1252",
		"{\x00}\x00":                         "--encoding utf-16le",
		strings.Replace(one, "05Z", "05", 1): "with its zone",
	} {
		if _, err := ReadCases(strings.NewReader(text), ""); err == nil || !strings.Contains(err.Error(), says) {
			t.Errorf("%s: %v", text, err)
		}
	}
}

func TestReadCases_NamedEncoding(t *testing.T) {
	const text = `{"name": "João", "event": {"type": "t", "payload": {}}, "expect": {}}`
	for _, name := range []string{"windows-1252", "utf-16le"} {
		named, _ := htmlindex.Get(name)
		stored, _ := named.NewEncoder().String(text)
		cases, err := ReadCases(strings.NewReader(stored), name)
		if err != nil || len(cases) != 1 || cases[0].Name != "João" {
			t.Errorf("%s: %v, %v", name, cases, err)
		}
	}
}
