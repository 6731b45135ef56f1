package importer_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/events/importer"
	mappings "reprise.dev/reprise/batch/events/mapping"
	"reprise.dev/reprise/schema/pgtest"
)

// TestPropose: columns are found by their usual names in two languages, in what MongoDB exports and in texts that hold
// JSON; a time is found whatever it is called.
func TestPropose(t *testing.T) {
	t.Parallel()
	for event, want := range map[string]string{
		`{"_id":{"$oid":"6f"},"type":"Paid","orderId":"P","createdAt":{"$date":"2026-10-14T12:30:05Z"}}`:          "_id.$oid type orderId . createdAt.$date",
		`{"log":"{\"id\":\"a\",\"type\":\"Paid\",\"order_id\":\"P\",\"data\":{}}","when":"2026-10-14T12:30:05Z"}`: "log.id log.type log.order_id log.data when",
		`{"evento_id":"7","Evento":"pago","Pedido":"P","Data":"14/10/2026 12:30"}`:                                "evento_id Evento Pedido . Data",
	} {
		found := map[string]string{}
		for _, g := range mappings.Propose([]gjson.Result{gjson.Parse(event)}).Columns {
			found[g.Column] = g.From
		}
		got := strings.Join([]string{
			found["id"], found["tipo"], found["pedido_id"], found["payload"], found["ocorrido_em"],
		}, " ")
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%s: %s", event, diff)
		}
	}
}

// TestMapping_KnownSource: a mapping over a known source changes columns, not what is an event.
func TestMapping_KnownSource(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	stream := func(n int, name string) string {
		return fmt.Sprintf(`{"global_position":%d,"position":0,"id":"m%d","time":"2026-10-14T12:30:05","stream_name":%q,"type":"T","data":{}}`, n, n, name)
	}
	call := func(n int, kind string) string {
		return fmt.Sprintf(`{"messageId":"s%d","type":%q,"event":"Paid","timestamp":"2026-10-14T12:30:0%dZ","originalTimestamp":"","properties":{"cart":"C"}}`, n, kind, n)
	}
	for _, c := range []struct {
		file, text string
		want       []string
	}{
		{write(t, "streams", stream(1, "pedido:command-7"), stream(2, "pedido-7")), `
			posicao = { from = "global_position" }
			id = { from = "id" }
			tipo = { value = "pedido.pago" }
			pedido_id = { from = "stream_name", cut_after = "-" }
			versao = { from = "position", add = 1 }
			payload = { from = "data" }
			ocorrido_em = { from = "time", zone = "UTC" }`, []string{"2 m2 7 1"}},
		{
			write(t, "calls", call(1, "page"), call(2, "track"), call(3, "track")),
			`pedido_id = { from = "properties.cart" }`,
			[]string{"1 s2 C 1", "2 s3 C 2"},
		},
	} {
		empty(t, pool)
		r := do(t, pool, importer.Options{Files: []string{c.file}, Mapping: mapping(t, "[columns]\n"+c.text)})
		if diff := cmp.Diff(c.want, numbersOf(archived(t, pool))); diff != "" || r.Partial() || len(r.Ignored) != 1 {
			t.Errorf("%s: %s%+v", c.file, diff, r)
		}
	}
}
