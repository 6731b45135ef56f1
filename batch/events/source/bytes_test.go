package source_test

import (
	"encoding/binary"
	"errors"
	"fmt"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"reprise.dev/reprise/batch/events/importer"
	"reprise.dev/reprise/batch/events/input"
)

func header(name, value string) kgo.RecordHeader {
	return kgo.RecordHeader{Key: name, Value: []byte(value)}
}

func framed(schema uint32, text string) string {
	return string(binary.BigEndian.AppendUint32([]byte{0}, schema)) + text
}

func TestP18_Kafka_Bytes(t *testing.T) {
	t.Parallel()
	s, _ := newTopic(t)
	producer := s.producer(kgo.RecordPartitioner(kgo.ManualPartitioner()))
	cases := []struct {
		key, value string
		headers    []kgo.RecordHeader
		want       string // key and metadata
	}{
		{"a", `{"n":"é"}`, []kgo.RecordHeader{header("trace", "\xff\xfe\"")}, `a {"trace": "\\xfffe22"}`},
		{"b", `{"n":"é"}`, []kgo.RecordHeader{header("count", "\x00\x00\x00\x01")}, `b {"count": "\\x00000001"}`},
		{"c", framed(7, `{"n":"é"}`), nil, "c"},
		{"d", framed(200, `{"n":"é"}`), nil, "d"},
		{"e", framed(0xc3a9, `{"n":"é"}`), nil, "e"},
		{framed(128, `"f"`), framed(100001, `{"n":"é"}`), nil, "f"},
		{"\x00\x00\x00\x00\x00\x00\x00\x4d", `{"n":"é"}`, nil, `\x000000000000004d`},
		{"\x00\x00\x00\x00\x00{\x00\xc8", `{"n":"é"}`, nil, `\x00000000007b00c8`},
		{"g", `"{\"n\":\"é\"}"`, nil, "g"},
	}
	for _, c := range cases {
		record := kgo.Record{Key: []byte(c.key), Value: []byte(c.value), Headers: c.headers}
		s.must(producer.ProduceSync(t.Context(), &record).FirstErr())
	}
	_, err := s.source().Pull(t.Context(), nil)
	s.must(err)
	for i, c := range cases {
		if got := s.text(fmt.Sprintf(`select concat_ws(' ', pedido_id, metadados_origem) from evento_arquivado
			where id = 't-0-%d' and payload = '{"n":"é"}'`, i)); got != c.want {
			t.Errorf("%q: %q, want %q", c.key, got, c.want)
		}
	}
	s.wantVerified(int64(len(cases)), 0)

	o := importer.Options{Files: []string{s.file(
		`{"topic":"t","partition":0,"offset":20,"tstype":"create","ts":1791981005120,"headers":["h","a` + "\xe9" +
			`"],"key":"z","payload":"\u0000\u0000\u0000\u0000` + "\xc8" + `{\"n\":1}"}`,
	)}}
	if r, err := importer.Import(t.Context(), s.pool, o); !errors.Is(err, input.ErrEncoding) || r.Imported > 0 {
		t.Errorf("a file of kcat, without an encoding: %+v, %v", r, err)
	}
	o.Encoding = "utf-8"
	if r, err := importer.Import(t.Context(), s.pool, o); err != nil || r.Imported != 1 {
		t.Errorf("a file of kcat: %+v, %v", r, err)
	}
	if got := s.text(`select metadados_origem::text from evento_arquivado where id = 't-0-20'`); got != `{"h": "\\x61e9"}` {
		t.Errorf("its binary header: %s", got)
	}
}

func TestP18_Kafka_RepeatedHeaders(t *testing.T) {
	t.Parallel()
	s, _ := newTopic(t)
	child := func(after int64, id string) {
		s.produce(0, after, `{}`, header("id", "parent"), header("type", "old"), header("id", id), header("type", "new"))
	}
	// An earlier release archived the first of these under its first headers, and took the second for the same.
	s.exec(`insert into evento_arquivado (posicao, id, tipo, pedido_id, versao, payload, ocorrido_em, historico, metadados_origem)
		values (1, 'parent', 'old', 'P-1', 1, '{}', to_timestamp(1791981005.120), true, '{"id": "child1", "type": "new"}');
		insert into evento_origem values ('t-0-0@1791981005120000', 'parent'), ('t-0-1@1791981005121000', 'parent')`)
	child(0, "child1")
	child(1, "child2")
	child(2, "child3")
	child(3, "child1") // delivered again
	s.pull("parent child2 child3")
	s.wantVerified(4, 0)
}
