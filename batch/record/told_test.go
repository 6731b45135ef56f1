package record

import (
	"testing"

	"reprise.dev/reprise/ledger"
)

func TestThread_UnknownIsNotNothing(t *testing.T) {
	t.Parallel()
	purged := []byte(`{"expurgado": "removed by reprise purge"}`)
	after := func(kind string) Thread {
		return Thread{First: []byte(`1`), Later: []ledger.Entry{
			{Kind: kind, Part: "1", State: ledger.Done, Result: ledger.Applied, Content: purged, Hash: []byte{1}},
		}}
	}
	for name, c := range map[string]struct {
		thread Thread
		truth  []byte
		want   string
	}{
		"seeded without content": {Thread{}, nil, `{"told":"unknown","true":null}`},
		"purged":                 {Thread{First: purged}, []byte(`2`), `{"told":"unknown","true":2}`},
		"a purged correction":    {after("fix"), []byte(`2`), `{"told":"unknown","true":2}`},
		"a purged retraction":    {after("void"), []byte(`2`), `{"told":null,"true":2}`},
	} {
		got := c.thread.Next(Rule{Correction: "fix", Retraction: "void"}, c.truth, "r").Body()
		if string(got) != c.want {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
	}
}
