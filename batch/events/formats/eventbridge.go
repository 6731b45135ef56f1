package formats

import (
	"reprise.dev/reprise/batch/events/decode"
	"reprise.dev/reprise/schema/bilingual"
)

// eventBridgeFormat is Amazon EventBridge's event format, as captured in an archive.
var eventBridgeFormat = &decode.Format{
	Name:    "eventbridge",
	Matches: decode.Has("detail-type"),
	Rule: bilingual.New(
		"posicao: sorted by (time, versao, line); versao: the detail's, else counted per order",
		"posicao: na ordem de (horário, versao, linha); versao: a de detail, senão contada por pedido",
	),
	Decode: func(c *decode.Document, r *decode.Row) {
		if c.Message != nil {
			place(c, r)
		}
		r.ID = c.Text("id") // not the message's id, which changes when it is sent again
		if c.Get("replay-name").Exists() {
			c.D.Remark("EventBridge replayed it: check that its id is the one under which its effects were sent",
				"o EventBridge o reenviou: confira se o id é aquele com que seus efeitos foram enviados")
		}
		r.Kind = c.Text("detail-type")
		r.Order = c.Scalar(orderIDs("detail.")...)
		r.Payload = c.Verbatim("detail")
		r.Version = c.VersionIn(r.Payload)
		r.At = c.Instant("time")
	},
}
