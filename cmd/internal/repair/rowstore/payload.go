package rowstore

import (
	"bytes"
	"encoding/json"
	"maps"
	"slices"
	"time"

	"reprise.dev/reprise/schema/lazy"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/cmd/internal/repair/file"
	"reprise.dev/reprise/cmd/internal/repair/reads"
	"reprise.dev/reprise/ledger/canonical"
)

// Payload is that of any event of a repair. An event that the newest plan does not have is an empty object.
type Payload struct {
	// Values are the columns of a row. A group has only its own column here.
	Values json.RawMessage `json:"values,omitempty"`
	// Reading is nil unless the file has reads. If a read has skipped the row or has failed for it, the payload has
	// nothing but the reading.
	Reading *reads.Reading `json:"reading,omitempty"`
	// Per and Members belong to a group.
	Per     string   `json:"per,omitempty"`
	Members []Member `json:"members,omitempty"`
	// Done has the names of the steps that an undo takes back, and Answers what those have left in the ledger.
	Done    []string `json:"done,omitempty"`
	Answers Answers  `json:"answers,omitempty"`
	// Set has the values that a reviewer has given in place of the planned ones. Those under "" are for the whole
	// event, and the others for the member with that id.
	Set map[string]Answers `json:"set,omitempty"`
	// Kept has, by kind, the contents of the steps that had begun when the reviewer gave those values.
	Kept Answers `json:"kept,omitempty"`
	// Unset is used only by the database, which needs it to take a reviewer's values back when their resend is taken
	// back.
	Unset json.RawMessage `json:"unset,omitempty"`
}

// Answers has values by their names, such as "refund_receipt".
type Answers map[string]json.RawMessage

// Member is a row of a group.
type Member struct {
	Position int64           `json:"position"`
	Values   json.RawMessage `json:"values"`
	Answers  Answers         `json:"answers,omitempty"`
	// IsOwed says that the row has begun with the group of an earlier column, so the query is not asked about it again.
	IsOwed bool `json:"owed,omitempty"`
}

const (
	EmptyPayload = "{}"
	// plainRowStart begins the payload of a row that has nothing but its values, as the database prints it.
	plainRowStart = `{"values": `
)

// ParsePayload reads the payload of an event. It takes the values of a plain row without decoding them, because
// decoding a million rows would take longer than reading them.
func ParsePayload(list List, text string) (parsed Payload, err error) {
	if list == Rows {
		values := gjson.Get(text, "values").Raw
		if isPlain := values != "" && len(text) == len(plainRowStart)+len(values)+len("}"); isPlain {
			return Payload{Values: json.RawMessage(values)}, nil
		}
	}
	err = json.Unmarshal([]byte(text), &parsed)
	return parsed, err
}

func (p Payload) text() string {
	isPlainRow := p.Values != nil && p.Per == "" && p.Done == nil && p.Set == nil && p.Reading == nil
	if isPlainRow {
		return plainRowStart + string(p.Values) + "}"
	}
	text, _ := json.Marshal(p) // The database has written every value, so each is valid JSON.
	return string(text)
}

// WithNewValues returns the payload with a reviewer's values in the places of the planned ones.
func (p Payload) WithNewValues() Payload {
	if p.Set == nil {
		return p
	}
	p.Values = WithValues(p.Values, p.Set[""])
	p.Members = slices.Clone(p.Members)
	for i := range p.Members {
		row := &p.Members[i]
		row.Values = WithValues(row.Values, p.NewValuesOf(*row))
	}
	return p
}

// NewValuesOf returns what a reviewer has given to a row of the group.
func (p Payload) NewValuesOf(row Member) Answers {
	given := Answers{}
	maps.Copy(given, p.Set[""])
	maps.Copy(given, p.Set[row.ID()])
	return given
}

func (m Member) ID() string { return Cell(m.Values, "id").String() }

// WithValues gives other values to some members of an object. It adds none.
func WithValues(object json.RawMessage, values Answers) json.RawMessage {
	if len(values) == 0 || object == nil {
		return object
	}
	var members [][]byte
	gjson.ParseBytes(object).ForEach(func(name, value gjson.Result) bool {
		if given, isGiven := values[name.Str]; isGiven {
			value.Raw = string(given)
		}
		members = append(members, []byte(name.Raw+": "+value.Raw))
		return true
	})
	return slices.Concat([]byte("{"), bytes.Join(members, []byte(", ")), []byte("}"))
}

func Cell(values []byte, column string) gjson.Result {
	return gjson.GetBytes(values, gjson.Escape(column))
}

// IsSameText reports whether two JSON values are the same apart from spaces and the sequence of members. It tells 4.90
// from 4.900, because a request may print a number as it is written.
func IsSameText(a, b json.RawMessage) bool {
	if bytes.Equal(a, b) {
		return true
	}
	a, errA := canonical.JSON(a)
	b, errB := canonical.JSON(b)
	return errA == nil && errB == nil && bytes.Equal(a, b)
}

// HasSameValues is [IsSameText] for two readings of a row. It compares times as instants, because the roles that have
// read the row may have different time zones.
func HasSameValues(a, b json.RawMessage) bool {
	return IsSameText(a, b) || IsSameText(inUTC(a), inUTC(b))
}

// IsAsPlanned is [HasSameValues] without the columns that no step uses, and that the file's own statements may change.
func IsAsPlanned(f *file.File, planned, found json.RawMessage) bool {
	if HasSameValues(planned, found) {
		return true
	}
	unused := f.OwnWrites().Unused
	return len(unused) > 0 && HasSameValues(WithoutColumns(planned, unused), WithoutColumns(found, unused))
}

// zonedTime is a timestamptz as JSON has it, or as the text of a range does.
var zonedTime = lazy.Regexp(`\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(\.\d+)?[+-]\d\d(:\d\d)?`)

func inUTC(values []byte) []byte {
	return zonedTime().ReplaceAllFunc(values, func(written []byte) []byte {
		for _, layout := range []string{time.RFC3339, time.DateTime + "Z07:00", time.DateTime + "Z07"} {
			if at, err := time.Parse(layout, string(written)); err == nil {
				return []byte(at.UTC().Format(time.RFC3339Nano))
			}
		}
		return written
	})
}

// DifferingColumns returns the columns whose found value is not the planned one. It compares only the columns that both
// have, so that an edited query may select a further one.
func DifferingColumns(planned, found json.RawMessage) (columns []string) {
	today := gjson.ParseBytes(found).Map()
	gjson.ParseBytes(planned).ForEach(func(column, value gjson.Result) bool {
		now, isShared := today[column.Str]
		if isShared && value.Raw != now.Raw && !canonical.Equal(inUTC([]byte(value.Raw)), inUTC([]byte(now.Raw))) {
			columns = append(columns, column.Str)
		}
		return true
	})
	return columns
}

// WithMembers adds members to an object that is not empty. It leaves the object's numbers as they are written.
func WithMembers(object json.RawMessage, more Answers) json.RawMessage {
	joined := slices.Clone(object[:len(object)-1])
	for _, name := range slices.Sorted(maps.Keys(more)) {
		quoted, _ := json.Marshal(name) // Encoding a string cannot fail.
		joined = slices.Concat(joined, []byte(","), quoted, []byte(":"), more[name])
	}
	return append(joined, '}')
}

func (p Payload) ReadColumns() []string {
	if p.Reading == nil {
		return nil
	}
	return p.Reading.Columns
}

// WithoutColumns returns an object without some members.
func WithoutColumns(values json.RawMessage, columns []string) json.RawMessage {
	return keptColumns(values, func(name string) bool { return !slices.Contains(columns, name) })
}

func OnlyColumns(values json.RawMessage, columns []string) json.RawMessage {
	return keptColumns(values, func(name string) bool { return slices.Contains(columns, name) })
}

func keptColumns(values json.RawMessage, isKept func(name string) bool) json.RawMessage {
	kept := Answers{}
	for name, value := range gjson.ParseBytes(values).Map() {
		if isKept(name) {
			kept[name] = json.RawMessage(value.Raw)
		}
	}
	object, _ := json.Marshal(kept) // Its members come from valid JSON.
	return object
}
