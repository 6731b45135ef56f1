package input

import (
	"bytes"
	"encoding/json"
	"math/big"
	"unicode/utf8"

	"github.com/twmb/avro/ocf"
)

// avroLines converts the records of an Avro file to lines of JSON.
type avroLines struct {
	records *ocf.Reader
	line    bytes.Buffer
}

func (a *avroLines) Read(p []byte) (int, error) {
	if a.line.Len() == 0 {
		var record any
		if err := a.records.Decode(&record); err != nil {
			return 0, err
		}
		e := json.NewEncoder(&a.line)
		e.SetEscapeHTML(false)
		if err := e.Encode(plain(record)); err != nil {
			return 0, err
		}
	}
	return a.line.Read(p)
}

// plain converts an Avro value to usual JSON: readable bytes become text, others base64, decimals become numbers. Times
// get their zone.
func plain(v any) any {
	switch v := v.(type) {
	case []byte:
		if utf8.Valid(v) {
			return string(v)
		}
	case *big.Rat:
		places, _ := v.FloatPrec()
		return json.Number(v.FloatString(places))
	case map[string]any:
		for name, member := range v {
			v[name] = plain(member)
		}
	case []any:
		for i, element := range v {
			v[i] = plain(element)
		}
	}
	return v
}
