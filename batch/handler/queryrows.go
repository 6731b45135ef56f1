package handler

import (
	"cmp"
	"errors"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/ledger/canonical"
)

// mostBytes bounds the memory for the rows of one run, of which each counts rowBytes beside its text. A join that
// lacks its condition would otherwise fill the machine.
const (
	mostBytes = 16 << 20
	rowBytes  = 64
)

var errTooMuch = errors.New("the rows of the query are too large")

// collector turns the rows of a query into the results of a batch.
type collector struct {
	events    []replay.Event
	results   []replay.Result
	places    map[string]int    // of the events, by id; nil while the rows come in their order
	last      int               // the place of the last row's event
	kinds     map[string]string // those that are valid, so that each is checked and allocated once
	strangers []string          // ids outside the batch
	bytes     int
}

func newCollector(events []replay.Event, results []replay.Result) *collector {
	return &collector{events: events, results: results, kinds: map[string]string{}}
}

// read takes rows with the texts of event, kind, content and part.
func (c *collector) read(rows pgx.Rows) error {
	for rows.Next() {
		values := rows.RawValues() // a text is the same in both formats of the protocol
		id, kind, content, part := values[0], values[1], values[2], values[3]
		if c.bytes += rowBytes + len(content) + len(part); c.bytes > mostBytes {
			return errTooMuch
		}
		if id == nil {
			return faulty(message.QueryUnknownEvent("null"))
		}
		place, inBatch := c.placeOf(id)
		if !inBatch {
			c.strangers = append(c.strangers, string(id))
			continue
		}
		result := &c.results[place]
		if wanted, why := c.effectOf(kind, content, part); why.IsZero() {
			result.Effects = append(result.Effects, wanted)
		} else {
			result.Err = message.NewError(message.BadResult(why))
		}
	}
	return rows.Err()
}

func (c *collector) placeOf(id []byte) (place int, inBatch bool) {
	for _, near := range [...]int{c.last + 1, c.last} {
		if near < len(c.events) && c.events[near].ID == string(id) {
			c.last = near
			return near, true
		}
	}
	if c.places == nil {
		c.places = make(map[string]int, len(c.events))
		for i := range c.events {
			c.places[c.events[i].ID] = i
		}
	}
	if place, inBatch = c.places[string(id)]; inBatch {
		c.last = place
	}
	return place, inBatch
}

func (c *collector) effectOf(kind, content, part []byte) (wanted replay.Wanted, why message.Message) {
	var known bool
	if wanted.Kind, known = c.kinds[string(kind)]; !known {
		if wanted.Kind = string(kind); ledger.ValidKind(wanted.Kind) != nil {
			return wanted, message.BadKind("kind", message.Excerpt(cmp.Or(wanted.Kind, "null")))
		}
		c.kinds[wanted.Kind] = wanted.Kind
	}
	if content == nil {
		return wanted, message.Absent("content")
	}
	var err error
	if wanted.Part = string(part); wanted.Part != "" {
		if err = ledger.ValidPart(wanted.Kind, wanted.Part); err != nil {
			return wanted, message.Unstorable("part", err)
		}
	}
	if wanted.Content, err = canonical.JSON(content); err != nil {
		return wanted, message.Unstorable("content", err)
	}
	return wanted, why
}

// finish sorts the effects of each event, because rows come in no certain order, and refuses a key that comes twice.
// That is the sign of a wrong join, which may have made other rows wrong too.
func (c *collector) finish() error {
	for i := range c.results {
		result := &c.results[i]
		slices.SortFunc(result.Effects, func(a, b replay.Wanted) int {
			return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Part, b.Part))
		})
		for n := 1; n < len(result.Effects); n++ {
			if a, b := result.Effects[n-1], result.Effects[n]; a.Kind == b.Kind && a.Part == b.Part {
				return faulty(message.QueryKeyTwice(ledger.PartKey(c.events[i].ID, b.Kind, b.Part)))
			}
		}
		if result.Err != nil {
			result.Effects = nil
		}
	}
	return nil
}
