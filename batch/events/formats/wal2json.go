package formats

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/events/decode"
	"reprise.dev/reprise/schema/bilingual"
)

// isWal2json recognises the output of PostgreSQL's plug-in wal2json: a transaction a line, or in version 2 a change a
// line.
func isWal2json(doc gjson.Result) bool {
	switch doc.Get("action").Str {
	case "I", "U", "D", "T":
		return doc.Get("schema").Exists() && doc.Get("table").Exists()
	case "B", "C", "M":
		return hasOnly(doc, "action", "xid", "timestamp", "origin", "lsn", "nextlsn", "transactional", "prefix", "content")
	}
	first := doc.Get("change.0")
	return doc.Get("change").IsArray() && (doc.Get("nextlsn").Exists() ||
		hasOnly(doc, "change", "xid", "timestamp", "origin") && (!first.Exists() || decode.Has("kind", "table")(first)))
}

// openWal2json converts changes to Debezium's form, so that both are read the same way.
func openWal2json(_ *decode.Decoder, doc gjson.Result) []decode.Part {
	if list := doc.Get("change"); list.IsArray() {
		var parts []decode.Part
		for i, change := range list.Array() {
			names, values := change.Get("columnnames").Array(), change.Get("columnvalues").Array()
			parts = append(parts, changed(doc, change.Get("kind").Str, doc.Get("nextlsn").Str, i,
				func(i int) (string, gjson.Result, bool) {
					if i >= min(len(names), len(values)) {
						return "", gjson.Result{}, false
					}
					return names[i].Str, values[i], true
				}))
		}
		if parts == nil { // a transaction on other tables
			return []decode.Part{changed(doc, "C", "", 0, nil)}
		}
		return parts
	}
	columns := doc.Get("columns").Array()
	return []decode.Part{changed(doc, doc.Get("action").Str, doc.Get("lsn").Str, 0,
		func(i int) (string, gjson.Result, bool) {
			if i >= len(columns) {
				return "", gjson.Result{}, false
			}
			return columns[i].Get("name").Str, columns[i].Get("value"), true
		})}
}

func changed(doc gjson.Result, action, lsn string, row int, column func(int) (string, gjson.Result, bool)) decode.Part {
	switch action {
	case "I", "insert":
	case "B", "C": // begin and end of a transaction
		return decode.Part{Fault: &value.Fault{Code: value.CodeIgnored, Reason: errTransactionMark}}
	default:
		return decode.Part{Fault: &value.Fault{Code: value.CodeIgnored, Reason: decode.NoInsert(action)}}
	}
	source := fmt.Appendf(nil, `{"connector":%q,"row":%d`, byWal2json, row)
	if committed := doc.Get("timestamp"); committed.Exists() {
		at, f := value.ParseInstant([]byte(committed.Str), nil)
		if f != nil {
			return decode.Part{Fault: f}
		}
		source = fmt.Appendf(source, `,"ts_ms":%d,"ts_us":%d`, at.Micros/value.UnitMillis, at.Micros)
	}
	if lsn != "" {
		high, low, _ := strings.Cut(lsn, "/")
		upper, wrong := strconv.ParseUint(high, 16, 31)
		lower, wrong2 := strconv.ParseUint(low, 16, 32)
		if wrong != nil || wrong2 != nil {
			return decode.Part{Fault: value.Faultf(value.CodePosition,
				"lsn is %q, not like 1/AF0", "lsn é %q, e não como 1/AF0", value.Excerpt(lsn))}
		}
		source = fmt.Appendf(source, `,"lsn":%d`, upper<<32|lower)
	}
	after := []byte{'{'}
	for i := 0; ; i++ {
		name, v, more := column(i)
		if !more {
			break
		}
		if i > 0 {
			after = append(after, ',')
		}
		after = append(append(gjson.AppendJSONString(after, name), ':'), v.Raw...)
	}
	return decode.Part{Doc: gjson.Parse(fmt.Sprintf(`{"op":"c","source":%s},"after":%s}}`, source, after))}
}

var errTransactionMark = bilingual.New("mark of a transaction", "marca de uma transação")
