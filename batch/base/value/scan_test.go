package value

import (
	"bytes"
	"encoding/json"
	"strings"
	"testing"
	"time"
	"unicode/utf8"
)

var fuzzLines = []string{
	`{"posicao":1,"id":"ev-1","tipo":"t","pedido_id":"P","versao":1,"payload":{"a":[1.5e2,-0,true,null,"\ud83d\ude00é"]},"ocorrido_em":"2026-10-14T12:30:05.123456789-03:00"}`,
	`{"posicao":1,"id":"\u0000","tipo":"\ud800","pedido_id":"P","versao":1e400,"payload":{"a":1,"a":2},"ocorrido_em":"infinity"}`,
	`[[[[{"":{}}]]]]`, `1e-400`, `"\u12"`, `{"a":01}`, "\"\xff\"", `tru`, `{"a":1,}`, `-`, `1.`, `1e`, "{\"a\":\"\t\"}",
	`"\x"`, `{"a" 1}`, `[1 2]`, ` `, `0e-99999`, `"\\u0000"`, `"\\\u0000"`,
}

// FuzzScan: the scanner and encoding/json agree on whether a text is JSON.
func FuzzScan(f *testing.F) {
	for _, l := range fuzzLines {
		f.Add([]byte(l))
	}
	var s Scanner
	f.Fuzz(func(t *testing.T, text []byte) {
		before := string(text)
		fault := s.Scan(text)
		if string(text) != before {
			t.Errorf("%q has become %q", before, text)
		}
		switch {
		case fault == nil:
			if !json.Valid(text) || !utf8.Valid(text) {
				t.Errorf("%q is accepted", text)
			}
			var value any
			if err := json.Unmarshal(text, &value); err != nil {
				t.Errorf("%q is accepted, but: %v", text, err)
			}
			if bytes.Contains(text, []byte(`\u0000`)) && !bytes.Contains(text, []byte(`\\u0000`)) {
				t.Errorf("%q is accepted", text)
			}
		case fault.Column < 1 || fault.Column > len(text)+1 || fault.Reason == nil ||
			!utf8.ValidString(fault.Reason.Error()):
			t.Errorf("%q: fault %+v", text, fault)
		case fault.Code == CodeBadJSON && json.Valid(text):
			t.Errorf("%q is refused: %s", text, fault.Reason)
		}
	})
}

// FuzzInstant: an accepted RFC 3339 time is the instant that package time reads.
func FuzzInstant(f *testing.F) {
	for _, text := range []string{
		"2026-10-14T12:30:05Z", "2026-02-29 00:00:00+00",
		"2024-02-29T23:59:59.999999999-15:59", "infinity", "2026-10-14T12:30:05",
	} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		at, fault := ParseInstant([]byte(text), nil)
		want, err := time.Parse(time.RFC3339Nano, text)
		switch {
		case err == nil && fault == nil && want.UnixMicro() != at.Micros:
			t.Errorf("%q is %s, not %s", text, want, time.UnixMicro(at.Micros).UTC())
		case err == nil && fault != nil && want.Year() > firstYear && want.Year() < lastYear &&
			!strings.ContainsAny(text, ",") && !strangeOffset(want):
			t.Errorf("%q is refused: %s", text, fault.Reason)
		}
	})
}

// strangeOffset: package time takes offsets up to 24 hours.
func strangeOffset(t time.Time) bool {
	_, seconds := t.Zone()
	return seconds >= 16*3600 || seconds <= -16*3600
}

func TestScan_Codes(t *testing.T) {
	var s Scanner
	for text, want := range map[string]string{
		`"\\u0000"`: "", `"\\\u0000"`: CodeNUL, `["\ud800"]`: CodeSurrogate, `["a",\ud800]`: CodeBadJSON,
		`{"":1,"":2}`: CodeDuplicateKey, "{} \xff": CodeUTF8, `"\ud83d`: CodeBadJSON,
	} {
		var got string
		if fault := s.Scan([]byte(text)); fault != nil {
			got = fault.Code
		}
		if got != want {
			t.Errorf("%s: %q, want %q", text, got, want)
		}
	}
}
