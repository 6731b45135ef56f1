package formats

import (
	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/events/decode"
)

// carriedFormat is events in the archive's own format, in the messages of a transport: their numbers are their own.
var carriedFormat = &decode.Format{
	Name:    decode.Native.Name,
	Matches: nothing,
	Decode: func(c *decode.Document, r *decode.Row) {
		r.Position = c.Count(value.CodePosition, 0, "posicao")
		r.ID = c.Text("id")
		r.Kind = c.Text("tipo")
		r.Order = c.Text("pedido_id")
		r.Version = c.Count(value.CodeVersion, 0, "versao")
		r.Payload = c.Verbatim("payload")
		r.At = c.Instant("ocorrido_em")
	},
}
