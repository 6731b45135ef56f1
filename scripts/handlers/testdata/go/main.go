// Command replay is a handler for paid orders.
package main

import (
	"errors"
	"fmt"
	"math"
	"os"

	"example.org/replay/handlers"
)

type event struct {
	Key     string
	Payload struct {
		ValorCentavos *int64
		Percentual    *float64
	}
}

type state struct {
	ValorCentavos int64 `json:"valor_centavos"`
}

type notice struct {
	PedidoID      string `json:"pedidoId"`
	ValorCentavos int64  `json:"valorCentavos"`
}

func main() {
	err := handlers.ServeVersion(os.Getenv("GIT_COMMIT"), func(e event) (r handlers.Result, err error) {
		if e.Payload.ValorCentavos == nil || e.Payload.Percentual == nil {
			return r, errors.New("payload de pedido.pago invalido")
		}
		cents := int64(math.Floor(float64(*e.Payload.ValorCentavos)**e.Payload.Percentual/100 + 0.5))
		r.State = state{cents}
		r.Effects = []handlers.Effect{{Kind: "notificar-vendedor", Content: notice{e.Key, cents}}}
		return r, nil
	})
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}
