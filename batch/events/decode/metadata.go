package decode

import (
	"strings"

	"github.com/tidwall/gjson"
)

// metadataColumn is the archive's column for [Row.Metadata].
const metadataColumn = "metadados_origem"

// object collects the members of an event's metadata. Of two with one name the database keeps the last.
type object []byte

func (o *object) add(name string, v gjson.Result) {
	for _, secret := range [...]string{"authorization", "proxy-authorization", "cookie"} {
		if strings.EqualFold(name, secret) {
			return
		}
	}
	if v.Type != gjson.Null {
		*o = append(append(gjson.AppendJSONString(append(*o, ','), name), ':'), v.Raw...)
	}
}

// merge adds an object, a list of alternating names and values, or one of objects with key and value.
func (o *object) merge(members gjson.Result) {
	var name gjson.Result
	members.ForEach(func(key, v gjson.Result) bool {
		switch {
		case members.IsObject():
			o.add(key.Str, v)
		case name.Exists():
			o.add(name.Str, v)
			name = gjson.Result{}
		case v.IsObject():
			o.add(v.Get("key").Str, v.Get("value"))
		default:
			name = v
		}
		return true
	})
}

// metadata returns the headers of an event's message, and what its store keeps beside the payload; nil if there is
// nothing.
func (c *Document) metadata(r *Row) []byte {
	var o object
	if c.Message != nil {
		o.merge(c.Headers)
	}
	if c.Raw != string(r.Payload) {
		c.beside(&o, c.Result, r.Place != nil && r.Names.Source != "" && c.Result.Get("specversion").Exists())
	}
	if o == nil {
		return nil
	}
	o[0] = '{'
	return append(o, '}')
}

func (c *Document) beside(o *object, doc gjson.Result, cloudEvent bool) {
	var row gjson.Result // of a change
	for _, m := range c.D.Members(doc) {
		if cloudEvent { // named as in the headers of a message
			if m.Key != "data" && m.Key != "data_base64" {
				o.add("ce_"+m.Key, m.Value)
			}
			continue
		}
		switch v := m.Value; m.Key {
		case "after":
			row = v
		case "tenant", "tenant_id", "correlation_id", "causation_id":
			o.add(m.Key, v)
		case "metadata", "metaData", "meta_data", "message_metadata", "event_metadata", "metadados", "headers",
			metadataColumn:
			if v.Type == gjson.String { // JSON as text or as bytes; anything else stays a text
				quiet := Document{Result: v, D: c.D}
				if text := quiet.Bytea("."); text != nil {
					v = gjson.ParseBytes(text)
				}
			}
			if v.IsObject() {
				o.merge(v)
			} else if v.Raw != `""` {
				o.add(m.Key, v)
			}
		}
	}
	if row.IsObject() {
		c.beside(o, row, false)
	}
}
