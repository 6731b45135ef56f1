package formats

import (
	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/events/decode"
)

// axonFormat is table domain_event_entry of Axon Framework 4, a row a line. Sequence numbers count from 0; large gaps
// in its index come from its allocation of numbers.
var axonFormat = &decode.Format{
	Name: "axon",
	Matches: func(doc gjson.Result) bool {
		for i, key := range axonID {
			if doc.Get(key).Exists() && doc.Get(axonAggregate[i]).Exists() {
				return true
			}
		}
		return false
	},
	Decode: func(c *decode.Document, r *decode.Row) {
		r.Position = c.Count(value.CodePosition, 0, "global_index", "globalIndex", "globalindex")
		r.ID = c.Text(axonID...)
		r.Kind = c.Text("payload_type", "payloadType", "payloadtype")
		r.Order = c.Text(axonAggregate...)
		r.Version = c.Count(value.CodeVersion, 1, "sequence_number", "sequenceNumber", "sequencenumber")
		r.Payload = c.Bytea("payload")
		r.At = c.Instant("time_stamp", "timeStamp", "timestamp")
	},
}

var (
	axonID        = []string{"event_identifier", "eventIdentifier", "eventidentifier"}
	axonAggregate = []string{"aggregate_identifier", "aggregateIdentifier", "aggregateidentifier"}
)
