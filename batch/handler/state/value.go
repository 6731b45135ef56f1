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
	integer, isBare := state.(int64)
	if isBare && t.Integer() {
		return integer, "", nil
	}
	// A handler may give a bare integer for any table with one value, because it does not know the column's type.
	if isBare && len(t.Columns) == 1 {
		only := &t.Columns[0]
		text, err := only.encodeField(only.Name, gjson.Parse(strconv.FormatInt(integer, 10)), false)
		return 0, "[" + text + "]", err
	}
	object, err := objectOf(state)
	if err != nil {
		return 0, "", err
	}
	return t.encodeObject(object, false)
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
	return t.encodeObject(object, false)
}

// checkNamedKey refuses a state that has another value for a column of the key than its event's key has at that place.
func (t *Table) checkNamedKey(column *stateColumn, place int, object []byte, key string) error {
	if column.source == "" {
		return nil
	}
	value := gjson.GetBytes(object, column.source)
	isNamed := value.Type == gjson.String || value.Type == gjson.Number
	if !isNamed || numberOf(value) == key {
		return nil
	}
	parts, hasParts := t.splitKey(strings.TrimPrefix(key, t.Prefix()))
	if !hasParts {
		return t.CheckKey(key)
	}
	row, _ := t.storedForm(column.kind, parts[place])
	text, fits := column.kind.encodeValue(value)
	isSameOnceStored := fits && numberOf(gjson.Parse(text)) == row
	if numberOf(value) == row || isSameOnceStored {
		return nil
	}
	return message.NewError(message.OtherKey(column.Name, shortExcerpt(value.Raw), shortExcerpt(key)))
}

// FromStored is [Table.Encode] for an object from [Table.States].
func (t *Table) FromStored(object []byte) (integer int64, values string, err error) {
	return t.encodeObject(object, true)
}

// Overlay returns an encoded state with the values of an object that has the names of some columns. It ignores names
// that the table does not have any more.
func (t *Table) Overlay(integer int64, values string, object []byte) (int64, string, error) {
	if t.Integer() && !gjson.GetBytes(object, t.Columns[0].valuePath(true)).Exists() {
		return integer, values, nil
	}
	if t.Integer() {
		return t.FromStored(object)
	}
	texts := make([]string, len(t.Columns))
	for i, own := range gjson.Parse(values).Array() {
		column := &t.Columns[i]
		texts[i] = own.Raw
		decided := gjson.GetBytes(object, column.valuePath(true))
		if !decided.Exists() {
			continue
		}
		text, err := column.encodeField(column.Name, decided, true)
		if err != nil {
			return 0, "", err
		}
		texts[i] = text
	}
	return 0, "[" + strings.Join(texts, ",") + "]", nil
}

// encodeObject converts a handler's state, or with stored an object that has the names of the columns.
func (t *Table) encodeObject(object []byte, stored bool) (integer int64, values string, err error) {
	encoded := make([]byte, 0, 16*len(t.Columns))
	for i := range t.Columns {
		c := &t.Columns[i]
		source := c.valuePath(stored)
		text, err := c.encodeField(source, gjson.GetBytes(object, source), stored)
		if err != nil {
			return 0, "", err
		}
		if i > 0 {
			encoded = append(encoded, ',')
		}
		encoded = append(encoded, text...)
	}
	if t.Integer() {
		integer, err = strconv.ParseInt(string(encoded), 10, 64)
		return integer, "", err
	}
	return 0, "[" + string(encoded) + "]", nil
}

// valuePath returns where an object has the column's value. A stored row has it under the column's name.
func (c *stateColumn) valuePath(stored bool) string {
	if stored {
		return gjson.Escape(c.Name)
	}
	return c.source
}

// encodeField converts one value, which the handler calls field.
func (c *stateColumn) encodeField(field string, value gjson.Result, stored bool) (text string, err error) {
	if !value.Exists() {
		return "", message.NewError(message.Absent(field))
	}
	if c.child != nil {
		return c.child.encodeRows(field, value, stored)
	}
	text = "null"
	ok := !c.NotNull
	if value.Type != gjson.Null {
		text, ok = c.kind.encodeValue(value)
	}
	if !ok {
		return "", message.NewError(c.explainMisfit(field, value))
	}
	return text, nil
}

// explainMisfit says why the column cannot hold a value, which the handler calls field.
func (c *stateColumn) explainMisfit(field string, value gjson.Result) message.Message {
	if value.Type == gjson.Null {
		return message.BadValue(field, "null", c.Name, c.Type+" not null")
	}
	if labels := c.kind.scalarType().labels; labels != nil {
		return message.BadValue(field, shortExcerpt(value.Raw), c.Name,
			c.Type+" ("+shortExcerpt(strings.Join(*labels.Load(), ", "))+")")
	}
	if rounding := c.kind; rounding.setRounding() {
		if _, fitsRounded := rounding.encodeValue(value); fitsRounded {
			return message.ManyPlaces(field, shortExcerpt(value.Raw), c.Name, c.Type)
		}
	}
	return message.BadValue(field, shortExcerpt(value.Raw), c.Name, c.Type)
}

// objectOf returns a handler's state as JSON, and refuses anything but an object.
func objectOf(state any) (object []byte, err error) {
	switch s := state.(type) {
	case json.RawMessage:
		object = s
	case map[string]any:
		object, err = json.Marshal(s)
		if err != nil {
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
	encoded := []byte{'{'}
	for i, column := range t.Columns {
		if i > 0 {
			encoded = append(encoded, ',')
		}
		encoded = append(gjson.AppendJSONString(encoded, column.Name), ':')
		encoded = append(encoded, list[i].Raw...)
	}
	return append(encoded, '}')
}

// sourceOf returns the path of a column's value in the handler's result.
func sourceOf(wanted replay.Column) string {
	if wanted.Source != "" {
		return wanted.Source
	}
	return gjson.Escape(wanted.Name)
}

// shortExcerpt cuts a value to a length that fits in a message.
func shortExcerpt(text string) string {
	const most = 60
	if len(text) > most {
		return strings.ToValidUTF8(text[:most], "") + "…"
	}
	return text
}
