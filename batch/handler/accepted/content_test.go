package accepted_test

import (
	"strings"
	"testing"

	"reprise.dev/reprise/batch/handler/accepted"
)

func TestP22_ExpectContent(t *testing.T) {
	for name, c := range map[string]struct {
		told, computed, members string
		want                    string // "" if the correction is held
		stays                   bool
	}{
		"only accepted members differ": {`{"n":1,"u":"a"}`, `{"n":2,"u":"a"}`, "n", `{"n":1,"u":"a"}`, true},
		"a number stays":               {`{"n":1,"u":"a"}`, `{"n":2,"u":"b"}`, "n", `{"n":1,"u":"b"}`, false},
		"a nested number stays":        {`{"p":{"n":1,"u":"a"}}`, `{"p":{"n":2,"u":"b"}}`, "p.n", `{"p":{"n":1,"u":"b"}}`, false},
		"a single word stays":          {`{"n":1,"u":"a"}`, `{"n":2,"u":"b"}`, "u", `{"n":2,"u":"a"}`, false},
		"a sentence follows the number that is corrected": {
			`{"n":1,"t":"sent 1"}`, `{"n":2,"t":"paid 2"}`, "t", `{"n":2,"t":"paid 2"}`, false,
		},
		"a sentence would contradict the accepted number": {
			`{"n":1,"t":"paid 1","u":"a"}`, `{"n":2,"t":"paid 2","u":"b"}`, "n t", "", false,
		},
		"a sentence would quote the corrected number beside another than the accepted one": {
			`{"n":1,"m":5,"t":"paid 1 of 5"}`, `{"n":2,"m":6,"t":"paid 2 of 6"}`, "n", "", false,
		},
		"the accepted number is in the sentence alone": {
			`{"t":"paid 1","u":"a"}`, `{"t":"paid 2","u":"b"}`, "t", "", false,
		},
	} {
		got := accepted.ExpectContent([]byte(c.told), []byte(c.computed), strings.Fields(c.members))
		if got.Held != (c.want == "") || got.Stays != c.stays || (!got.Held && string(got.JSON) != c.want) {
			t.Errorf("%s: got %s (held %t, stays %t), want %q", name, got.JSON, got.Held, got.Stays, c.want)
		}
	}
}
