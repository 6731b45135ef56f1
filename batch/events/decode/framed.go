package decode

import (
	"bytes"
	"encoding/hex"
	"strings"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/value"
)

// Keys, headers and values are bytes in Kafka, and kcat writes them into its line as they are.

// frame is what serializers that use a schema registry put before keys and values: 0, and the number of the schema.
const frame = 5

// Unframed returns a line that kcat wrote as text: without the bytes of a schema registry before JSON, and with a key
// or header that is no text in hexadecimal, as PostgreSQL writes bytes.
func Unframed(line []byte) []byte {
	plain, _ := asText(line)
	return plain
}

// asText does so, and reports whether the value is framed and no JSON.
func asText(line []byte) (plain []byte, foreign bool) {
	doc := gjson.ParseBytes(line)
	if !doc.IsObject() || !Has("offset", "payload")(doc) || !gjson.ValidBytes(line) {
		return line, false
	}
	plain = make([]byte, 0, len(line))
	copied := 0
	replace := func(v gjson.Result, text string) {
		if v.Type == gjson.String && text != v.Str {
			plain = gjson.AppendJSONString(append(plain, line[copied:v.Index]...), text)
			copied = v.Index + len(v.Raw)
		}
	}
	doc.ForEach(func(name, v gjson.Result) bool {
		switch name.Str {
		case "headers":
			v.ForEach(func(_, h gjson.Result) bool { replace(h, legible(h.Str)); return true })
		case "key":
			replace(v, legible(unframe(v.Str)))
		case "payload":
			text := unframe(v.Str)
			replace(v, text)
			foreign = strings.HasPrefix(text, "\x00")
		}
		return true
	})
	return append(plain, line[copied:]...), foreign
}

// unframe cuts the frame if a JSON object or text follows it.
func unframe(raw string) string {
	if len(raw) > frame && raw[0] == 0 && strings.ContainsRune(`{"`, rune(raw[frame])) &&
		storable(raw[frame:]) != "" && gjson.Valid(raw[frame:]) {
		return raw[frame:]
	}
	return raw
}

func legible(raw string) string {
	if storable(raw) == raw {
		return raw
	}
	return `\x` + hex.EncodeToString([]byte(raw))
}

// unframed does so for a line that would be rejected for such bytes.
func (d *Decoder) unframed(line []byte, f *value.Fault) ([]byte, *value.Fault) {
	if f == nil || f.Code != value.CodeNUL && f.Code != value.CodeUTF8 {
		return line, f
	}
	plain, foreign := asText(line)
	switch {
	case foreign:
		return line, value.Faultf(value.CodeUnsupported,
			"it was written with a schema registry, in Avro or Protobuf; kcat reads Avro: kcat -J -s avro -r REGISTRY …",
			"foi gravada com um schema registry, em Avro ou Protobuf; o kcat lê Avro: kcat -J -s avro -r REGISTRY …",
		)
	case bytes.Equal(plain, line):
		return line, f
	}
	if still := d.scan.Scan(plain); still != nil { // the reject is the line as it came
		still.Column = 0
		return line, still
	}
	return plain, nil
}
