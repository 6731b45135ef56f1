package formats

import (
	"cmp"
	"strings"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/events/decode"
	"reprise.dev/reprise/schema/bilingual"
)

// NonEvent returns what an entry of any event store is instead of an event; nil for events and for unknown entries. It
// is for mappings that read entries without the store's own format.
func NonEvent(doc gjson.Result) error {
	for _, f := range []*decode.Format{messageDBFormat, martenFormat, railsFormat, kurrentDBFormat} {
		if f.Matches(doc) {
			return f.NonEvent(doc)
		}
	}
	return nil
}

// railsLink recognises entries of the streams that begin with $: they are links.
func railsLink(doc gjson.Result) error {
	if strings.HasPrefix(doc.Get("stream").Str, "$") {
		return errLink
	}
	return nil
}

// notInMarten recognises events that were withdrawn, and the rows that fill the numbers of failed transactions.
func notInMarten(doc gjson.Result) error {
	switch {
	case doc.Get("is_skipped").Bool():
		return errSkipped
	case doc.Get("type").Str == "tombstone":
		return decode.ErrTombstone
	}
	return nil
}

func notInKurrentDB(doc gjson.Result) error {
	kind := cmp.Or(doc.Get("eventType").Str, doc.Get("summary").Str, doc.Get("type").Str)
	stream := cmp.Or(doc.Get("eventStreamId").Str, doc.Get("streamId").Str, doc.Get("positionStreamId").Str)
	switch {
	case kind == "$>": // a resolved link has the type and the stream of its event
		return errLink
	case strings.HasPrefix(kind, "$") || strings.HasPrefix(stream, "$"):
		return errSystemEvent
	}
	return nil
}

var (
	errSkipped     = bilingual.New("skipped event", "evento descartado")
	errLink        = bilingual.New("link", "link")
	errSystemEvent = bilingual.New("system event", "evento do sistema")
)
