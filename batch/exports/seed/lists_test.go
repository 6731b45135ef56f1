package seed_test

import (
	"fmt"
	"strings"
	"testing"

	"reprise.dev/reprise/batch/events/mapping"
	"reprise.dev/reprise/batch/exports/seed"
)

func TestP27_Seed_SavedLists(t *testing.T) {
	const head = "To,At,Sid\n"
	x := newTexts(t)
	for _, c := range []struct{ name, a, b, file, mapping, ledger, says string }{
		{
			name: "a cut id, days later", a: "8816178952467109", b: "bob", ledger: "a? b=/S2", says: "cut-id",
			file: head + "8816178952467100,@100h,S1\nbob,@1s,S2",
		},
		{
			name: "a rounded id", a: "8816178952467109", b: "bob", ledger: "a? b=/S2", says: "cut-id",
			file: head + "8816178952467110,@1s,S1\nbob,@1s,S2",
		},
		{
			name: "cut receipts", a: "ann", b: "bob", ledger: "a= b=", says: "are not stored",
			file: head + "ann,@1s,7716178952461110\nbob,@1s,7716178952461120",
		},
		{
			name: "whole receipts", a: "ann", b: "bob", ledger: "a=/7716178952461110 b=/7716178952461123",
			file: head + "ann,@1s,7716178952461110\nbob,@1s,7716178952461123",
		},
		{
			name: "a page with a next one", a: "ann", b: "bob", ledger: "a=/S1", says: "incomplete 1",
			file: `{"messages": [{"to": "ann", "at": "@1s", "sid": "S1"}], "next_page_uri": "/2"}`,
		},
		{
			name: "a line with a key and a list", a: "ann", b: "bob", ledger: "a=",
			file: `{"key": "#a:sms", "articles": [{"sku": "k1"}]}`,
		},
		{
			name: "a line that a mapping reads", a: "ann", b: "bob", ledger: "a=", mapping: "[columns]\nchave = { from = \"ref\" }",
			file: `{"ref": "#a:sms", "parts": [{"sku": "k1"}]}`,
		},
	} {
		x.stories++
		x.archive("a", 0, fmt.Sprintf(`{"to": %q}`, c.a))
		x.archive("b", 0, fmt.Sprintf(`{"to": %q}`, c.b))
		o := seed.Options{
			Files: []string{x.file(c.file)},
			Logs:  map[string]seed.Log{"sms": {Match: map[string]string{"to": "To"}, Time: "At", Receipt: "Sid"}},
		}
		if c.mapping != "" {
			o.Mapping = must(mapping.ReadEffects(x.file(c.mapping)))
		}
		r, err := x.seed(t, o)
		said := fmt.Sprintln(err, r.Notes, r.Logs["sms"], "incomplete", len(r.Incomplete))
		if got := x.ledger(); err != nil || got != c.ledger || !strings.Contains(said, c.says) {
			t.Errorf("%s: the ledger has %s, want %s and %q: %s", c.name, got, c.ledger, c.says, said)
		}
	}
}
