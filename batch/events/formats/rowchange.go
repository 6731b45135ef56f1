package formats

import (
	"fmt"
	"strings"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/events/decode"
)

// isRowChange recognises changes of tables by Maxwell and Canal, those that Debezium flattened, and rows of an outbox
// table.
func isRowChange(doc gjson.Result) bool {
	return isOutboxRow(doc) || isMaxwell(doc) || isCanal(doc) || isFlattened(doc)
}

func isMaxwell(doc gjson.Result) bool {
	return doc.Get("data").IsObject() && decode.Has("database", "table", "type", "ts")(doc)
}

func isCanal(doc gjson.Result) bool { return decode.Has("isDdl", "table", "type", "data")(doc) }

// isFlattened recognises a row with the values that Debezium's ExtractNewRecordState adds to it.
func isFlattened(doc gjson.Result) bool {
	return doc.Get("__op").Exists() || doc.Get("__deleted").Exists()
}

var outboxColumns = []string{"id", "aggregatetype", "aggregateid", "type", "payload"}

func isOutboxRow(doc gjson.Result) bool {
	return decode.Has(outboxColumns...)(doc)
}

// openRowChange converts a change to Debezium's form, so that all are read the same way.
func openRowChange(_ *decode.Decoder, doc gjson.Result) []decode.Part {
	switch {
	case isMaxwell(doc):
		source := writtenBy(byMaxwell) // its position is optional
		file, pos, _ := strings.Cut(doc.Get("position").Str, ":")
		if _, whole := value.WholeNumber([]byte(pos)); whole {
			row := doc.Get("xoffset").Int()
			if doc.Get("commit").Bool() { // the last row of a transaction has this instead
				row = lastRow
			}
			source = fmt.Sprintf(`{"connector":%q,"file":%s,"pos":%s,"row":%d}`, byMaxwell,
				gjson.AppendJSONString(nil, file), pos, row)
		}
		return []decode.Part{rowChange(doc.Get("type").Str, doc.Get("ts").Raw+"000", source, doc.Get("data"))}
	case isCanal(doc):
		var parts []decode.Part
		for _, row := range doc.Get("data").Array() {
			parts = append(parts, rowChange(doc.Get("type").Str, doc.Get("es").Raw, writtenBy(byCanal), row))
		}
		if parts == nil { // a change of the schema
			parts = []decode.Part{rowChange(doc.Get("type").Str, "", "{}", gjson.Result{})}
		}
		return parts
	case !isFlattened(doc):
		return []decode.Part{rowChange("", "", writtenBy(byExport), doc)}
	}
	op := doc.Get("__op").Str
	if doc.Get("__deleted").String() == "true" {
		op = "d"
	}
	return []decode.Part{rowChange(op, "", "{}", doc)}
}

func writtenBy(connector string) string { return `{"connector":"` + connector + `"}` }

// operations are Debezium's letters for the words of others. A row without an operation is as good as inserted.
var operations = map[string]string{"": "c", "insert": "c", "update": "u", "delete": "d", "bootstrap-insert": "r"}

func rowChange(kind, millis, source string, row gjson.Result) decode.Part {
	op, known := operations[strings.ToLower(kind)]
	if !known {
		op = kind
	}
	if millis == "" {
		millis = "null"
	}
	after := row.Raw
	if after == "" {
		after = "null"
	}
	return decode.Part{Doc: gjson.Parse(`{"op":` + string(gjson.AppendJSONString(nil, op)) + `,"ts_ms":` + millis +
		`,"source":` + source + `,"after":` + after + `}`)}
}
