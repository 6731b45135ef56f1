package archive

import (
	"strings"

	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/events/decode"
	"reprise.dev/reprise/ledger/canonical"
)

var nameless decode.Names

func namesOf(r *decode.Row) *decode.Names {
	if r.Place == nil {
		return &nameless
	}
	return &r.Names
}

// aliases returns the ids that another way into the archive may have given a row. A row with its own position and
// version needs none: these give it away.
func (a *Appender) aliases(r *decode.Row) (ids []string) {
	if r.Place == nil {
		return nil
	}
	n := &r.Names
	for _, id := range [...]string{n.Long, n.Short, n.Offset, n.Unprefixed, n.First} {
		if id != "" && id != string(r.ID) {
			ids = append(ids, id)
		}
	}
	if n.Unprefixed == "" {
		for _, prefix := range a.Prefixes {
			ids = append(ids, prefix+string(r.ID))
		}
	}
	return ids
}

// identify looks for a row among the events. The outcome of a new row has only its id.
func (v *view) identify(r *decode.Row) Outcome {
	n, id := namesOf(r), r.ID
	own := v.ids[string(id)]
	if own != nil && own.id == n.Short && own.source != "" && own.source != n.Source {
		id, own = []byte(n.Long), v.ids[n.Long] // a CloudEvent's id is unique within its source only
	}
	var differs string
	if own != nil {
		if differs = own.differences(r); differs == "" || own.wasUpdatedTo(r) {
			return own.known()
		}
	}
	for _, e := range v.origins[n.Origin] {
		// With a prefix, a person says that there are several logs of this name.
		if e != own && !e.isAncestor(n) && (n.Unprefixed == "" || e.order == string(r.Order) && e.holds(r)) {
			return e.spelling(r)
		}
	}
	for _, alias := range v.aliases(r) {
		if e := v.ids[alias]; e != nil && e != own && e.isTwin(r) {
			return e.spelling(r)
		}
	}
	if own != nil {
		outcome := own.contradicted(differs)
		outcome.Moved = own.hasOtherPlace(r)
		return outcome
	}
	return Outcome{New: true, ID: id}
}

// wasUpdatedTo reports whether a row is a later form of the event with its id. Two rows of one batch are not: their
// table has that id twice.
func (e *event) wasUpdatedTo(r *decode.Row) bool {
	return namesOf(r).Updatable && e.archived && e.kind == string(r.Kind) && e.order == string(r.Order)
}

// isTwin reports whether the event under an alias of a row is that row. Offsets and serial numbers repeat in other
// logs, so the content has to agree as well.
func (e *event) isTwin(r *decode.Row) bool {
	n := &r.Names
	switch {
	case e.id == n.Long:
		return true
	case e.id == n.First && e.header != "":
		return !e.isAncestor(n)
	case e.id == n.Short && e.source != "":
		return e.source == n.Source
	case e.at != r.At.Micros && e.at != n.Sent || !e.holds(r):
		return false
	case e.id == n.Short:
		return e.kind == string(r.Kind)
	}
	return e.order == string(r.Order) || e.id == n.Offset && n.Unprefixed == ""
}

// isAncestor reports whether an event has the first id header of a row, and came in another message.
func (e *event) isAncestor(n *decode.Names) bool {
	return e.id == n.First && e.header != "" && e.header != n.Last
}

// spelling is the outcome of a row that is archived under another id. Type and order may come from the envelope.
func (e *event) spelling(r *decode.Row) Outcome {
	if !e.holds(r) {
		return e.contradicted("payload")
	}
	return e.known()
}

func (e *event) holds(r *decode.Row) bool {
	return canonical.IsPurged(e.payload) || canonical.Equal(e.payload, r.Payload)
}

// differences names the columns in which a row contradicts the event with its id.
func (e *event) differences(r *decode.Row) string {
	var names []string
	for column, differs := range [decode.Columns]bool{
		r.Place == nil && r.Position != 0 && r.Position != e.position,
		false,
		e.kind != string(r.Kind) && !namesOf(r).Repeats,
		e.order != string(r.Order),
		r.Version != 0 && r.Version != e.version,
		!e.holds(r),
		e.at != r.At.Micros && (r.OtherAt == 0 || e.at != r.OtherAt) && !namesOf(r).Resendable && !namesOf(r).Repeats,
	} {
		if differs {
			names = append(names, decode.ColumnNames[column])
		}
	}
	return strings.Join(names, ", ")
}

// hasOtherPlace reports whether a row gives the event with its id another key, type or version.
func (e *event) hasOtherPlace(r *decode.Row) bool {
	hasOtherType := e.kind != string(r.Kind) && !namesOf(r).Repeats
	return hasOtherType || e.order != string(r.Order) || (r.Version != 0 && r.Version != e.version)
}

func (e *event) known() Outcome {
	return Outcome{ID: []byte(e.id), Position: e.position, Version: e.version, History: e.history}
}

func (e *event) contradicted(columns string) Outcome {
	o := e.known()
	o.Edited = columns == "payload"
	o.Fault = value.Faultf(value.CodeOtherContent, "event %s is archived with another %s",
		"o evento %s está arquivado com outro %s", e.id, columns)
	return o
}
