package archive

import (
	"context"
	"slices"
	"strings"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/events/decode"
)

// Renaming gives another id to a row whose own id a restored table or a new topic has given before. All other rows keep
// their ids, because the team's consumer records its effects under those.
type Renaming struct {
	// Base is the prefix that all ids of the source have.
	Base string `json:"base,omitempty"`
	// Spares take the place of Base in an id that collides. The oldest comes first.
	Spares []Spare `json:"spares,omitempty"`
	// OfOffsets go between Base and an id that is made of an offset, if that collides. The oldest comes first.
	OfOffsets []string `json:"-"`
	// Rereads says that the rows were read before, so one that differs from its event has been edited since. Spares
	// then only find the rows that were renamed.
	Rereads bool `json:"-"`
}

// Spare is a prefix for rows that collide with an event up to a position. A row that collides with a later event is no
// result of the restore, and may be the same event delivered twice.
type Spare struct {
	Prefix string `json:"prefix"`
	UpTo   int64  `json:"up_to"`
}

// spareID is an id that a row may have been given, or may be given now.
type spareID struct {
	Spare
	id       string
	ofOffset bool
}

// spareIDs returns the other ids of a row, the newest first.
func (n Renaming) spareIDs(r *decode.Row) (ids []spareID) {
	for _, spare := range n.Spares {
		ids = append(ids, spareID{Spare: spare, id: spare.Prefix + strings.TrimPrefix(string(r.ID), n.Base)})
	}
	if offset := namesOf(r).OffsetID; offset != "" {
		for _, prefix := range n.OfOffsets {
			ids = append(ids, spareID{id: n.Base + prefix + offset, ofOffset: true})
		}
	}
	slices.Reverse(ids)
	return ids
}

// OwnIDs returns the ids that the source may have given to an archived event. There are none unless it looks renamed.
func (n Renaming) OwnIDs(archived string) (ids []string) {
	add := func(prefix string) {
		if rest, isRenamed := strings.CutPrefix(archived, prefix); isRenamed {
			ids = append(ids, n.Base+rest)
		}
	}
	for _, spare := range n.Spares {
		add(spare.Prefix)
	}
	for _, prefix := range n.OfOffsets {
		add(n.Base + prefix)
	}
	return ids
}

// rename returns the rows with the ids under which they are archived, or are to be. It leaves its argument unchanged.
func (a *Appender) rename(ctx context.Context, q db.Querier, rows []decode.Row) ([]decode.Row, error) {
	if len(a.Renaming.Spares)+len(a.Renaming.OfOffsets) == 0 {
		return rows, nil
	}
	var ids []string
	for i := range rows {
		ids = append(ids, string(rows[i].ID))
		for _, spare := range a.Renaming.spareIDs(&rows[i]) {
			ids = append(ids, spare.id)
		}
	}
	v := a.newView(q)
	if err := v.readEvents(ctx, ids, nil); err != nil {
		return nil, err
	}
	rows = slices.Clone(rows)
	for i := range rows {
		rows[i].ID = []byte(v.chooseID(&rows[i]))
	}
	return rows, nil
}

// chooseID returns the id of the event that a row is, or else a free one if its own collides.
func (v *view) chooseID(r *decode.Row) string {
	own := v.ids[string(r.ID)]
	spares := v.Renaming.spareIDs(r)
	holders := []*event{own}
	for _, spare := range spares {
		holders = append(holders, v.ids[spare.id])
	}
	holders = slices.DeleteFunc(holders, func(e *event) bool { return e == nil })
	var edited *event
	var lastPosition int64
	for _, e := range holders {
		switch differs := e.differences(r); {
		case differs == "" || e.wasUpdatedTo(r):
			return e.id
		case differs == "payload" || e.seemsEditedTo(r):
			edited = e
		}
		lastPosition = max(lastPosition, e.position)
	}
	// A CloudEvent of another source has a longer id of its own.
	if own == nil || (own.source != "" && own.source != namesOf(r).Source) {
		return string(r.ID)
	}
	for _, spare := range spares {
		// A record of a topic cannot be edited, but a row of a table can.
		mayTake := spare.ofOffset || (edited == nil && !v.Renaming.Rereads && lastPosition <= spare.UpTo)
		if mayTake && v.ids[spare.id] == nil {
			return spare.id
		}
	}
	if edited != nil {
		return edited.id
	}
	return own.id
}

// seemsEditedTo reports whether a row has an event's time, and also its key or its payload. A new row under an old id
// would not.
func (e *event) seemsEditedTo(r *decode.Row) bool {
	return e.at == r.At.Micros && (e.order == string(r.Order) || e.holds(r))
}
