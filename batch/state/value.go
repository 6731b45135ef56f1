package state

import (
	"cmp"
	"encoding/json"
	"strconv"
	"strings"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/replay"
)

// Encode converts a handler's state for its table: to an integer if the table has a single bigint, else to a JSON array
// of the values. An error fails the event.
func (t *Table) Encode(state any) (integer int64, values string, err error) {
	if n, ok := state.(int64); ok && t.Integer() {
		return n, "", nil
	}
	object, err := objectOf(state)
	if err != nil {
		return 0, "", err
	}
	return t.encode(object, false)
}

// EncodeFor is [Table.Encode] for the state of a key. It refuses a state that names another key, which it would not
// reach.
func (t *Table) EncodeFor(key string, state any) (integer int64, values string, err error) {
	if _, plain := state.(int64); plain {
		return t.Encode(state)
	}
	object, err := objectOf(state)
	if err != nil {
		return 0, "", err
	}
	err = t.checkNamedKey(&t.Key, len(t.keyStart), object, key)
	for place := range t.keyStart {
		err = cmp.Or(err, t.checkNamedKey(&t.keyStart[place], place, object, key))
	}
	if err != nil {
		return 0, "", err
	}
	return t.encode(object, false)
}

// checkNamedKey refuses a state that has another value for a column of the key than its event's key has at that place.
func (t *Table) checkNamedKey(c *column, place int, object []byte, key string) error {
	if c.source == "" {
		return nil
	}
	v := gjson.GetBytes(object, c.source)
	isNamed := v.Type == gjson.String || v.Type == gjson.Number
	if !isNamed || numberOf(v) == key {
		return nil
	}
	parts, hasParts := t.splitKey(strings.TrimPrefix(key, t.Prefix()))
	if !hasParts {
		return t.CheckKey(key)
	}
	row, _ := t.storedForm(c.kind, parts[place])
	text, fits := c.kind.encode(v)
	if numberOf(v) == row || (fits && numberOf(gjson.Parse(text)) == row) {
		return nil
	}
	return message.NewError(message.OtherKey(c.Name, excerpt(v.Raw), excerpt(key)))
}

// FromStored does the same for an object from [Table.States].
func (t *Table) FromStored(object []byte) (integer int64, values string, err error) {
	return t.encode(object, true)
}

// Overlay returns an encoded state with the values of an object that has the names of some columns. It ignores names
// that the table does not have any more.
func (t *Table) Overlay(integer int64, values string, object []byte) (int64, string, error) {
	if t.Integer() && !gjson.GetBytes(object, t.Columns[0].path(true)).Exists() {
		return integer, values, nil
	}
	if t.Integer() {
		return t.FromStored(object)
	}
	texts := make([]string, len(t.Columns))
	for i, own := range gjson.Parse(values).Array() {
		c := &t.Columns[i]
		texts[i] = own.Raw
		decided := gjson.GetBytes(object, c.path(true))
		if !decided.Exists() {
			continue
		}
		text, err := c.encode(c.Name, decided, true)
		if err != nil {
			return 0, "", err
		}
		texts[i] = text
	}
	return 0, "[" + strings.Join(texts, ",") + "]", nil
}

// encode converts a handler's state, or with stored an object that has the names of the columns.
func (t *Table) encode(object []byte, stored bool) (integer int64, values string, err error) {
	b := make([]byte, 0, 16*len(t.Columns))
	for i := range t.Columns {
		c := &t.Columns[i]
		source := c.path(stored)
		text, err := c.encode(source, gjson.GetBytes(object, source), stored)
		if err != nil {
			return 0, "", err
		}
		if i > 0 {
			b = append(b, ',')
		}
		b = append(b, text...)
	}
	if t.Integer() {
		integer, err = strconv.ParseInt(string(b), 10, 64)
		return integer, "", err
	}
	return 0, "[" + string(b) + "]", nil
}

func (c *column) path(stored bool) string {
	if stored {
		return gjson.Escape(c.Name)
	}
	return c.source
}

// encode converts one value, which the handler calls field.
func (c *column) encode(field string, v gjson.Result, stored bool) (text string, err error) {
	if !v.Exists() {
		return "", message.NewError(message.Absent(field))
	}
	if c.child != nil {
		return c.child.encodeRows(field, v, stored)
	}
	text, ok := "null", !c.NotNull
	if v.Type != gjson.Null {
		text, ok = c.kind.encode(v)
	}
	if !ok {
		return "", message.NewError(c.misfit(field, v))
	}
	return text, nil
}

// misfit says why the column cannot hold a value, which the handler calls field.
func (c *column) misfit(field string, v gjson.Result) message.Message {
	if v.Type == gjson.Null {
		return message.BadValue(field, "null", c.Name, c.Type+" not null")
	}
	if labels := c.kind.scalar().labels; labels != nil {
		return message.BadValue(field, excerpt(v.Raw), c.Name, c.Type+" ("+excerpt(strings.Join(*labels.Load(), ", "))+")")
	}
	if rounding := c.kind; rounding.setRounding() {
		if _, fitsRounded := rounding.encode(v); fitsRounded {
			return message.ManyPlaces(field, excerpt(v.Raw), c.Name, c.Type)
		}
	}
	return message.BadValue(field, excerpt(v.Raw), c.Name, c.Type)
}

func objectOf(state any) (object []byte, err error) {
	switch s := state.(type) {
	case json.RawMessage:
		object = s
	case map[string]any:
		if object, err = json.Marshal(s); err != nil {
			return nil, err
		}
	}
	if !gjson.ValidBytes(object) || !gjson.ParseBytes(object).IsObject() {
		return nil, message.NewError(message.NotObject())
	}
	return object, nil
}

// Object returns a state from [Table.Encode] as an object with a member for each column.
func (t *Table) Object(integer int64, values string) json.RawMessage {
	if t.Integer() {
		values = "[" + strconv.FormatInt(integer, 10) + "]"
	}
	list := gjson.Parse(values).Array()
	b := []byte{'{'}
	for i, c := range t.Columns {
		if i > 0 {
			b = append(b, ',')
		}
		b = append(gjson.AppendJSONString(b, c.Name), ':')
		b = append(b, list[i].Raw...)
	}
	return append(b, '}')
}

// sourceOf returns the path of a column's value in the handler's result.
func sourceOf(c replay.Column) string {
	if c.Source != "" {
		return c.Source
	}
	return gjson.Escape(c.Name)
}

func excerpt(s string) string {
	const most = 60
	if len(s) > most {
		return strings.ToValidUTF8(s[:most], "") + "…"
	}
	return s
}
