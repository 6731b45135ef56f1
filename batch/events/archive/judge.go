package archive

import (
	"math"

	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/events/decode"
	"reprise.dev/reprise/batch/events/number"
	"reprise.dev/reprise/schema/bilingual"
)

// judge decides about the next row.
func (v *view) judge(r *decode.Row) Outcome {
	o := Outcome{New: true, ID: r.ID}
	if v.indexed {
		o = v.identify(r)
	}
	before := v.newest[string(r.Order)]
	if !o.New {
		if before != nil && before.version == o.Version {
			before.met = true
		}
		return o
	}
	o.Position, o.Version = r.Position, r.Version
	if o.Version == 0 {
		if r.Held != nil {
			return Outcome{Fault: r.Held}
		}
		if before.follows(r) {
			return Outcome{Fault: value.Faultf(value.CodeLate,
				"the archive holds later events of order %s, and no version is free before them",
				"o arquivo de eventos tem eventos posteriores do pedido %s, e nenhuma versão livre antes deles",
				value.Excerpt(r.Order))}
		}
		o.Version = before.version + 1
	}
	if o.Position == 0 {
		if v.last >= math.MaxInt64-1 {
			return Outcome{Fault: &value.Fault{Code: value.CodePosition, Reason: number.ErrFull}}
		}
		if o.Position = v.last + 1; r.Place != nil && r.Own {
			o.Position = max(o.Position, r.Number)
		}
	}
	if v.indexed {
		if clash := v.clash(r, o); clash.Fault != nil {
			return clash
		}
		v.add(r, o)
	}
	if v.last = max(v.last, o.Position); before != nil && o.Version > before.version {
		*before = newest{o.Version, r.At.Micros, true}
	}
	return o
}

// follows reports whether an order's newest event is later than a row. Counted after it, the row would become the
// order's state.
func (n *newest) follows(r *decode.Row) bool {
	if r.Unplaced {
		return n.version > 0 && !n.met && n.at >= r.At.Micros
	}
	return n.version > 0 && n.at > max(r.At.Micros, r.Passed)
}

// clash rejects a row whose version or position is another event's.
func (v *view) clash(r *decode.Row, o Outcome) (c Outcome) {
	var reasons []error
	code := value.CodePositionTaken
	if c.SameVersion = v.versions[version{string(r.Order), o.Version}]; c.SameVersion != "" {
		code = value.CodeSameVersion
		reasons = append(reasons, bilingual.Errorf("version %d of order %s is event %s",
			"a versão %d do pedido %s é o evento %s", o.Version, string(r.Order), c.SameVersion))
	}
	if other := v.positions[o.Position]; other != "" {
		reasons = append(reasons, bilingual.Errorf("posicao %d is event %s", "posicao %d é o evento %s", o.Position, other))
	}
	if reasons != nil {
		c.Fault = &value.Fault{Code: code, Reason: bilingual.List(reasons)}
	}
	return c
}

func (v *view) add(r *decode.Row, o Outcome) {
	n := namesOf(r)
	e := &event{
		id: string(o.ID), kind: string(r.Kind), order: string(r.Order), source: n.Source,
		position: o.Position, version: o.Version, at: r.At.Micros, payload: r.Payload,
	}
	v.ids[e.id], v.positions[e.position], v.versions[version{e.order, e.version}] = e, e.id, e.id
	if n.Origin != "" && n.Offset != e.id {
		v.origins[n.Origin] = append(v.origins[n.Origin], e)
	}
}
