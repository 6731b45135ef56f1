package record

import (
	"fmt"
	"testing"
)

// TestMeaning_KeyOfALaterVersion: an upgrade that brings a key leaves the replays that are under way to all hosts.
func TestMeaning_KeyOfALaterVersion(t *testing.T) {
	before := Meaning{"commission.divisor": "100", "providers.p.url": "a", "ledger.margin": "1s"}
	for want, after := range map[string]Meaning{
		"[]": {
			"commission.divisor": "100", "providers.p.url": "a", "ledger.margin": "1s",
			"providers.p.new": "x",
		},
		"[{providers.p.url a b}]": {"commission.divisor": "100", "providers.p.url": "b", "ledger.margin": "1s"},
		"[{providers.q  {…}}]": { // all of a table is one difference
			"commission.divisor": "100", "providers.p.url": "a", "ledger.margin": "1s",
			"providers.q.url": "a", "providers.q.timeout": "1s", "providers.q.receipt": "",
		},
		"[{commission.program  {}}]": {
			"commission.divisor": "100", "providers.p.url": "a", "ledger.margin": "1s",
			"commission.program": "{}",
		},
		"[{commission {…} }]": {"providers.p.url": "a", "ledger.margin": "1s"},
	} {
		if got := fmt.Sprint(before.Differences(after)); got != want {
			t.Errorf("%s, want %s", got, want)
		}
	}
}

// TestMeaning_TableOfALaterVersion: a new field of a state's table is a difference only where it is set.
func TestMeaning_TableOfALaterVersion(t *testing.T) {
	const key = "handlers.h.state"
	before := Meaning{key: `{"Name":"t","Columns":[{"Name":"a"}]}`}
	for after, want := range map[string]int{
		`{"Name":"t","Columns":[{"Name":"a","New":""}],"A":0,"B":false,"C":null,"D":[]}`: 0,

		`{"Name":"t","Columns":[{"Name":"a","New":"x"}]}`:   1,
		`{"Name":"t","Columns":[{"Name":"a"}],"B":true}`:    1,
		`{"Name":"t","Columns":[{"Name":"a"}],"E":{"F":0}}`: 1,
		`null`: 1,
	} {
		if got := before.Differences(Meaning{key: after}); len(got) != want {
			t.Errorf("%s: %v, want %d differences", after, got, want)
		}
	}
}
