package jq

import (
	"bytes"
	"encoding/json"
	"reflect"
	"strings"
	"testing"
	"unicode/utf8"

	"reprise.dev/reprise/batch/base/nesting"
)

func TestDecode_Depth(t *testing.T) {
	nested := func(n int) []byte { return []byte(strings.Repeat(`{"[\"":`, n) + "1" + strings.Repeat("}", n)) }
	if _, err := Decode(nested(nesting.MostLevels)); err != nil {
		t.Error(err)
	}
	if _, err := Decode(nested(nesting.MostLevels + 1)); err == nil || !strings.Contains(err.Error(), "levels") {
		t.Errorf("one level more: %v", err)
	}
}

// FuzzDecode compares with encoding/json.
func FuzzDecode(f *testing.F) {
	for _, text := range []string{
		`-0`, ` 1 `, `1e400`, `123456789012345678`, `[[],{},[null,true,false]]`, `""`, `"a\\"`, `[1,]`, ``,
		"{ \"a\" :\n[ 1.50 ,\t-2 ] , \"\\u00e9\\\"\" : \"],\" , \"a\" : 3\r}",
	} {
		f.Add([]byte(text))
	}
	read := func(text []byte) (v any) {
		d := json.NewDecoder(bytes.NewReader(text))
		d.UseNumber()
		_ = d.Decode(&v)
		return v
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		got, err := Decode(text)
		if (err == nil) != json.Valid(text) {
			t.Fatalf("%q: %v", text, err)
		}
		if err != nil || !utf8.Valid(text) || bytes.Contains(bytes.ToLower(text), []byte(`\ud`)) {
			return // the two replace broken characters in different ways
		}
		if again, _ := json.Marshal(got); !reflect.DeepEqual(read(again), read(text)) {
			t.Errorf("%q is read as %s", text, again)
		}
	})
}
