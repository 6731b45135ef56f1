package record_test

import (
	"fmt"
	"testing"

	"reprise.dev/reprise/batch/record"
)

func TestChanges_OfAList(t *testing.T) {
	row := record.DiffRow{
		BeforeState: []byte(`{"lines":[{"q":1,"sku":"a"},{"q":1,"sku":"a"},{"q":2,"sku":"b"}]}`),
		AfterState:  []byte(`{"lines":[{"q":1,"sku":"a"},{"q":5,"sku":"b"},{"q":3,"sku":"c"}]}`),
	}
	for want, key := range map[string][]string{
		`[{lines[b].q 2 5} {lines[c]  {"q":3,"sku":"c"}} {lines[a] {"q":1,"sku":"a"} }]`:                                        {"sku"},
		`[{lines[]  {"q":5,"sku":"b"}} {lines[]  {"q":3,"sku":"c"}} {lines[] {"q":1,"sku":"a"} } {lines[] {"q":2,"sku":"b"} }]`: nil,
	} {
		shape := record.Shape{Columns: []string{"lines"}, Lists: []record.List{{Name: "lines", Key: key}}}
		if got := fmt.Sprint(row.Changes(shape)); got != want {
			t.Errorf("got %s\nwant %s", got, want)
		}
	}
}
