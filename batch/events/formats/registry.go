package formats

import (
	"bytes"
	"errors"
	"io"
	"path/filepath"
	"strings"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/events/decode"
	"reprise.dev/reprise/batch/events/input"
	"reprise.dev/reprise/schema/bilingual"
)

// FormatAuto selects the recognised format.
const FormatAuto = "auto"

// formats in the order of recognition, most specific first.
var formats = []*decode.Format{
	decode.Native, decode.CSV, messageDBFormat, martenFormat, debeziumFormat, kcatFormat, axonFormat, cloudEventsFormat,
	eventBridgeFormat,
	kurrentDBFormat, natsFormat, stripeFormat, shopifyFormat, railsFormat, commandedFormat, segmentFormat,
}

// Names lists the formats that a user can select.
func Names() []string {
	names := []string{FormatAuto}
	for _, f := range formats {
		names = append(names, f.Name)
	}
	return names
}

// Named returns a format by name.
func Named(name string) (*decode.Format, error) {
	for _, f := range formats {
		if f.Name == name {
			return f, nil
		}
	}
	return nil, bilingual.Errorf(
		"%w %q is unknown; there are %v",
		"%w %q desconhecido; existem %v",
		decode.ErrFormat, name, Names(),
	)
}

// nothing matches no line: such a format is recognised by its envelope.
func nothing(gjson.Result) bool { return false }

// ownFormat returns the format of a self-describing document; nil for others.
func ownFormat(doc gjson.Result) *decode.Format {
	for _, f := range []*decode.Format{
		debeziumFormat, cloudEventsFormat, eventBridgeFormat, stripeFormat, shopifyFormat,
		messageDBFormat, martenFormat,
		axonFormat, kurrentDBFormat, railsFormat, commandedFormat, segmentFormat,
	} {
		if f.Matches(doc) {
			return f
		}
	}
	return nil
}

// Open returns the events in the transport envelopes of a line: see [decode.Decoder.Open].
func Open(d *decode.Decoder, doc gjson.Result) []decode.Part { return opened(d, doc) }

// formatOf returns the format of a line; nil if it is unknown or the line holds no event.
func formatOf(s *input.Source, doc gjson.Result) *decode.Format {
	for _, f := range formats {
		if f.Matches(doc) {
			return f
		}
	}
	d := &decode.Decoder{File: filepath.Base(s.Name), Shared: &decode.Shared{Notes: map[string]int64{}}}
	for _, p := range opened(d, doc) {
		if f := ownFormat(p.Doc); f != nil {
			return f
		}
		if ofTable(p.Doc) {
			return nil
		}
		if p.Message != nil && decode.Native.Matches(p.Doc) {
			return carriedFormat
		}
		switch m := p.Message; {
		case m == nil || p.Doc.Type == gjson.Null:
		case strings.HasPrefix(m.Topic, routedTopic):
			return debeziumFormat
		case m.Log == "nats":
			return natsFormat
		default:
			return kcatFormat
		}
	}
	return nil
}

// Limits of what is read to recognise a format. Messages without content do not count as lines: a compacted topic may
// begin with thousands of them.
const (
	peekLines      = 20
	peekTombstones = 10_000
)

// Recognize determines a file's format from its first events, some of which may be damaged. The file's shape is known
// by then.
func Recognize(s *input.Source) (*decode.Format, error) {
	if s.Table != nil {
		return recognizeTable(s.Table)
	}
	tombstones := 0
	for len(s.Peeked)-tombstones < peekLines && tombstones < peekTombstones {
		l, err := s.ReadFresh()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			return nil, err
		}
		s.Peeked = append(s.Peeked, l)
		text := bytes.TrimSpace(l.Text)
		if len(text) == 0 {
			continue
		}
		if text[0] != '{' && s.Values == nil {
			return nil, bilingual.Errorf(
				"%w of %s is not known: it is text that begins %q, neither JSON nor a table",
				"%w de %s desconhecido: é um texto que começa com %q, nem JSON nem uma tabela",
				decode.ErrFormat, s.Name, value.Excerpt(text),
			)
		}
		doc := gjson.ParseBytes(decode.Unframed(text))
		if f := formatOf(s, doc); f != nil {
			return f, nil
		}
		parts := opened(&decode.Decoder{Shared: &decode.Shared{Notes: map[string]int64{}}}, doc)
		if isTombstone(doc) && !ofTable(parts[0].Doc) {
			tombstones++
			continue
		}
		if gjson.ValidBytes(text) && doc.IsObject() {
			return nil, unknownJSON(s, parts[0].Doc)
		}
	}
	if tombstones > 0 {
		return kcatFormat, nil
	}
	return decode.Native, nil // empty, or damaged throughout: its lines are rejected one by one
}

// unknownJSON returns the error for an unknown format, with some of its events.
func unknownJSON(s *input.Source, first gjson.Result) error {
	what := bilingual.Errorf("JSON whose events have the keys %s", "JSON cujos eventos têm as chaves %s",
		value.Printable(keysOf(first), mostNames))
	if ofTable(first) {
		what = bilingual.New("changes that Debezium wrote of a table that is no outbox",
			"mudanças que o Debezium gravou de uma tabela que não é um outbox")
		if by := converted(first.Get("source")); by != "" {
			what = bilingual.Errorf(
				"changes that %s wrote of a table that is no outbox (shown as a mapping's paths read them; "+
					"a program in jq gets the line as written)",
				"mudanças que o %s gravou de uma tabela que não é um outbox (mostradas como os caminhos de um "+
					"mapeamento as leem; um programa em jq recebe a linha como está)", by)
		}
	}
	events := []gjson.Result{first}
	for len(events) < maxSampled {
		l, err := s.ReadFresh()
		if err != nil {
			break
		}
		if !gjson.ValidBytes(l.Text) {
			continue
		}
		for _, p := range opened(&decode.Decoder{Shared: &decode.Shared{Notes: map[string]int64{}}},
			gjson.ParseBytes(l.Text)) {
			op := p.Doc.Get("op").Str
			if insert := op == "c" || op == "r"; p.Doc.IsObject() && (insert || !isChange(p.Doc)) {
				events = append(events, p.Doc)
			}
		}
	}
	if list := innerList(first, ""); list != "" && len(events) == 1 {
		what = bilingual.Errorf("%w; if its events are in the list %s: jq -c '.%s[]' %s | reprise import -",
			"%w; se os eventos estão na lista %s: jq -c '.%s[]' %s | reprise import -", what, list, list, s.Name)
	}
	found := unknown(s.Name, what)
	found.Events = events
	return found
}

// isTombstone reports whether a line is a message without content, which does not reveal the format.
func isTombstone(doc gjson.Result) bool {
	for _, t := range transports {
		if t.matches(doc) {
			return true
		}
	}
	return false
}
