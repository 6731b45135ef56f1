package formats

import (
	"strings"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/events/decode"
)

// changePrefix is that of the attributes in which Debezium's converter for CloudEvents puts what a change says of itself.
const changePrefix = "iodebezium"

// isChangeEvent recognizes a change of a table that Debezium wrote as a CloudEvent.
func isChangeEvent(doc gjson.Result) bool {
	return doc.Get("specversion").Exists() && (doc.Get(changePrefix+"op").Exists() || isChange(changeIn(doc)))
}

func openChangeEvent(_ *decode.Decoder, doc gjson.Result) []decode.Part {
	return []decode.Part{{Doc: changeIn(doc)}}
}

// changeIn is the change as Debezium writes it without CloudEvents.
func changeIn(doc gjson.Result) gjson.Result {
	data := doc.Get("data")
	if inner := data.Get("payload"); data.Get("schema").Exists() && inner.Exists() {
		data = inner
	}
	if !doc.Get(changePrefix + "op").Exists() {
		return data
	}
	source, ts := []byte("{"), "null"
	doc.ForEach(func(key, v gjson.Result) bool {
		name, own := strings.CutPrefix(key.Str, changePrefix)
		if !own {
			return true
		}
		if name == "tsms" {
			name, ts = "ts_ms", decode.Written(v)
		}
		if len(source) > 1 {
			source = append(source, ',')
		}
		source = append(gjson.AppendJSONString(source, name), ':')
		if text := decode.Written(v); name != "file" && gjson.Parse(text).Type == gjson.Number { // attributes are texts
			source = append(source, text...)
		} else {
			source = gjson.AppendJSONString(source, text)
		}
		return true
	})
	after := data.Get("after").Raw
	if after == "" {
		after = "null"
	}
	return gjson.Parse(`{"op":` + string(gjson.AppendJSONString(nil, doc.Get(changePrefix+"op").String())) +
		`,"ts_ms":` + ts + `,"source":` + string(source) + `},"after":` + after + `}`)
}
