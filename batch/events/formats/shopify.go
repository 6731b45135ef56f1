package formats

import (
	"strings"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/events/decode"
	"reprise.dev/reprise/schema/bilingual"
)

// shopifyFormat is Shopify's order webhooks with their headers. The payload is converted for handlers of payments:
// valorCentavos, exactly, and percentual, if the order has a note attribute of that name.
var shopifyFormat = &decode.Format{
	Name: "shopify",
	Matches: func(doc gjson.Result) bool {
		return doc.Get("body.id").Exists() && doc.Get(shopifyHeader(doc, "Topic")).Exists()
	},
	Rule: bilingual.New(
		"posicao: sorted by (updated_at, triggered at); versao: counted per order, sorted likewise; payload: total_price in cents and note attribute percentual",
		"posicao: na ordem de (updated_at, triggered at); versao: contada por pedido nessa ordem; payload: total_price em centavos e o atributo percentual",
	),
	Decode: func(c *decode.Document, r *decode.Row) {
		r.ID = c.Text(shopifyHeader(c.Result, "Event-Id"))
		r.Kind = c.Text(shopifyHeader(c.Result, "Topic"))
		r.Order = c.Scalar("body.id")
		r.At = c.Instant(shopifyHeader(c.Result, "Triggered-At"), "body.updated_at")
		r.Instant, r.Minor = c.Instant("body.updated_at").Micros, r.At.Micros
		r.Original = []byte(c.Get("body").Raw)
		r.Payload = payment(c, c.First("body.total_price"), c.Get("body.currency").Str,
			c.Get(`body.note_attributes.#(name=="percentual").value`))
	},
}

// shopifyHeader returns the path of a header, in whichever case the server that received it wrote its name.
func shopifyHeader(doc gjson.Result, name string) string {
	name = "X-Shopify-" + name
	doc.Get("headers").ForEach(func(key, _ gjson.Result) bool {
		if strings.EqualFold(key.Str, name) {
			name = key.Str
		}
		return true
	})
	return "headers." + name
}

// payment returns a payload with an amount in a currency and a rate in per cent.
func payment(c *decode.Document, amount gjson.Result, currency string, percent gjson.Result) []byte {
	digits, f := value.CurrencyDigits(currency)
	if f != nil {
		c.Note(f)
		return nil
	}
	cents, f := value.MinorUnits(decode.Written(amount), digits)
	if f != nil {
		c.Note(f)
		return nil
	}
	payload := append([]byte(`{"valorCentavos":`), cents...)
	if percent.Exists() {
		rate, f := value.Decimal(decode.Written(percent))
		if f != nil {
			f.In("percentual")
			c.Note(f)
			return nil
		}
		payload = append(append(payload, `,"percentual":`...), rate...)
	}
	return append(payload, '}')
}
