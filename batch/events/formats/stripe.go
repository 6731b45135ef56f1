package formats

import (
	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/events/decode"
	"reprise.dev/reprise/schema/bilingual"
)

// stripeFormat is Stripe's events, one a line. They have no versions, and their times are whole seconds.
var stripeFormat = &decode.Format{
	Name: "stripe",
	Matches: func(doc gjson.Result) bool {
		return doc.Get("object").Str == "event" && doc.Get("data.object").Exists()
	},
	Rule: bilingual.New(
		"posicao: sorted by created; versao: counted per order, sorted likewise",
		"posicao: na ordem de created; versao: contada por pedido nessa ordem",
	),
	Decode: func(c *decode.Document, r *decode.Row) {
		c.Constant("livemode", c.Get("livemode").Raw, "import live and test events apart")
		r.NewestFirst = c.D.List == "data" // a page of the API
		r.ID = c.Text("id")
		r.Kind = c.Text("type")
		r.Order = c.Scalar(orderIDs("data.object.metadata.")...)
		r.Payload = c.Verbatim("data.object")
		r.At = c.Epoch(c.Get("created"), value.UnitSeconds)
	},
}
