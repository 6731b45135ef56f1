package replay_test

import (
	"fmt"
	"testing"

	"reprise.dev/reprise/batch/replay"
)

func TestChanges_OfAList(t *testing.T) {
	row := replay.DiffRow{
		BeforeState: []byte(`{"lines":[{"q":1,"sku":"a"},{"q":1,"sku":"a"},{"q":2,"sku":"b"}]}`),
		AfterState:  []byte(`{"lines":[{"q":1,"sku":"a"},{"q":5,"sku":"b"},{"q":3,"sku":"c"}]}`),
	}
	for want, key := range map[string][]string{
		`[{lines[b].q 2 5} {lines[c]  {"q":3,"sku":"c"}} {lines[a] {"q":1,"sku":"a"} }]`:                                        {"sku"},
		`[{lines[]  {"q":5,"sku":"b"}} {lines[]  {"q":3,"sku":"c"}} {lines[] {"q":1,"sku":"a"} } {lines[] {"q":2,"sku":"b"} }]`: nil,
	} {
		shape := replay.Shape{Columns: []string{"lines"}, Lists: []replay.List{{Name: "lines", Key: key}}}
		if got := fmt.Sprint(row.Changes(shape)); got != want {
			t.Errorf("got %s\nwant %s", got, want)
		}
	}
}
