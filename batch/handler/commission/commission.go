// Package commission is the handler of seller commissions. The commission of a paid order is a share of its value; the
// handler stores it in table comissao and notifies the seller.
package commission

import (
	"context"
	"encoding/json"
	"fmt"
	"strconv"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/replay"
)

const (
	// NotifySeller is the kind of effect that notifies the seller.
	NotifySeller = "notificar-vendedor"
	// OrderPaid is the type of event that leads to a commission.
	OrderPaid = "pedido.pago"
)

// The arithmetics. Both round halves towards plus infinity.
const (
	IEEE  = "ieee"  // doubles, with the same results as a consumer in JavaScript
	Exact = "exact" // decimal
)

// Options configure the handler.
type Options struct {
	Arithmetic string // [IEEE], the default, or [Exact]
	Divisor    int64  // divisor of percentual: 100, the default, for per cent; 1000 for per mille
	Ordered    bool   // see [record.IsOrdered]
}

type handler struct {
	arithmetic string
	divisor    int64
	ordered    bool
}

// New returns the handler, named "comissao". It panics on options that the configuration would have refused.
func New(o Options) replay.Handler {
	h := handler{arithmetic: o.Arithmetic, divisor: o.Divisor, ordered: o.Ordered}
	if h.arithmetic == "" {
		h.arithmetic = IEEE
	}
	if h.divisor == 0 {
		h.divisor = 100
	}
	if h.arithmetic != IEEE && h.arithmetic != Exact || h.divisor < 0 {
		panic(fmt.Sprintf("commission: options %+v: arithmetic is ieee or exact, divisor positive", o))
	}
	return h
}

// table is the state table of the live consumer.
var table = replay.Table{
	Name: "comissao", Key: "pedido_id", Version: "versao_evento", Touched: "atualizado_em",
	Columns: []replay.Column{{Name: "valor_centavos"}}, Measure: "valor_centavos", Unit: "R$", Places: 2,
}

func (handler) Name() string         { return "comissao" }
func (handler) Types() []string      { return []string{OrderPaid} }
func (handler) Kinds() []string      { return []string{NotifySeller} }
func (handler) State() *replay.Table { return &table }

func (h handler) Meaning() map[string]string {
	return map[string]string{"arithmetic": h.arithmetic, "divisor": strconv.FormatInt(h.divisor, 10)}
}

func (h handler) Ordered() bool { return h.ordered }

func (h handler) Project(_ context.Context, events []replay.Event) ([]replay.Result, error) {
	return replay.Each(events, h.project)
}

// project computes the commission in cents. The error of an invalid event starts with the live consumer's text and adds
// the cause.
func (h handler) project(e replay.Event) replay.Result {
	p, err := parse(e.Payload)
	if err != nil {
		return replay.Result{Err: message.Refuse(message.BadPayload(OrderPaid, message.Of(err)), err)}
	}
	value, err := p.commission(h.arithmetic, h.divisor)
	if err != nil {
		return replay.Result{Err: message.Refuse(message.BadPayload(OrderPaid, message.Of(err)), err)}
	}
	other := Exact
	if h.arithmetic == Exact {
		other = IEEE
	}
	otherwise, err := p.commission(other, h.divisor)
	return replay.Result{
		State:   value,
		Effects: []replay.Wanted{{Kind: NotifySeller, Content: notification(e.OrderID, value)}},
		Differs: err == nil && otherwise != value,
	}
}

// notification returns the content of the effect; the provider's contract defines its keys.
func notification(order string, cents int64) json.RawMessage {
	const keys = len(`{"pedidoId":"","valorCentavos":-9223372036854775808}`)
	b := make([]byte, 0, keys+len(order))
	b = append(b, `{"pedidoId":`...)
	b = gjson.AppendJSONString(b, order)
	b = append(b, `,"valorCentavos":`...)
	b = strconv.AppendInt(b, cents, 10)
	return append(b, '}')
}
