package decode

import (
	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/events/input"
)

// Record converts a table's record to a JSON object of texts. An empty field is null.
func Record(names []string, fields [][]byte) gjson.Result {
	return objectOfFields(names, fields, false)
}

// objectOfFields does the same. With texts, a field that is empty but not nil is an empty text.
func objectOfFields(names []string, fields [][]byte, texts bool) gjson.Result {
	doc := append(make([]byte, 0, 48*len(names)), '{')
	for i, name := range names {
		if i >= len(fields) {
			break
		}
		if i > 0 {
			doc = append(doc, ',')
		}
		doc = append(gjson.AppendJSONString(doc, name), ':')
		if fields[i] == nil || len(fields[i]) == 0 && !texts {
			doc = append(doc, "null"...)
		} else {
			doc = gjson.AppendJSONString(doc, string(fields[i]))
		}
	}
	return gjson.ParseBytes(append(doc, '}'))
}

// tableRows decodes the records of another system's table.
func (d *Decoder) tableRows(t *input.Table) func(emit func(Row, *value.Fault)) error {
	d.table = true
	texts := d.Format.EmptyTexts && t.TellsNull && d.Past == NoMapping
	return func(emit func(Row, *value.Fault)) error {
		fields, l, f, err := t.Next()
		if err != nil {
			return err
		}
		if f == nil {
			f = wellFormed(l, len(fields), len(t.Names))
		}
		if f != nil {
			r := Row{Line: l}
			if d.Format.Rule != nil && fields != nil { // its order may still be legible, and has to wait for it
				d.quiet().events(l, Record(t.Names, fields), func(read Row, _ *value.Fault) {
					if read.Place != nil && read.Log == "" {
						r.Order, r.Place = read.Order, read.Place
					}
				})
			}
			emit(r, f)
			return nil
		}
		d.events(l, objectOfFields(t.Names, fields, texts), emit)
		return nil
	}
}
