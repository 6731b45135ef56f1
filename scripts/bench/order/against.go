package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
)

// ownHandler has a table and no "when", so that all checks before a call apply to it.
const ownHandler = `
[handlers.fees]
events = ["pedido.pago"]
program = '{state: {fee: 1}, effects: [{kind: "notificar-vendedor", content: {order: .key}}]}'
state = { table = "fees", key = "id", version = "version", columns = { fee = "" } }`

// against has this program and another take turns at the same applies, with default settings. Each ratio is the median
// of the rounds, because the machine's speed drifts.
func (b *bench) against(ctx context.Context, program string, events, rounds int) (rows []row, err error) {
	beside, err := b.Beside(ctx, "other", program)
	if err != nil {
		return nil, err
	}
	defer beside.Close()
	if err := beside.Configure(""); err != nil {
		return nil, err
	}
	const feesSQL = `create table fees (id text primary key, version bigint not null, fee bigint not null)`
	_, err = beside.Run(ctx, "migrate")
	if err := errors.Join(err, beside.Exec(ctx, feesSQL), b.Exec(ctx, feesSQL)); err != nil {
		return nil, err
	}
	other := &bench{Rig: beside, provider: b.provider}
	for _, shape := range []layout{{perKey: 1}, {perKey: 3}, {perKey: 3, isScattered: true}} {
		var measured []row
		for range rounds {
			theirs, err := other.apply(ctx, "the other program", ownHandler, events, shape)
			if err != nil {
				return nil, err
			}
			ours, err := b.apply(ctx, fmt.Sprintf("%d a key, %s", shape.perKey, shape), ownHandler, events, shape)
			if err != nil {
				return nil, err
			}
			ours.Ratio = ours.Rate / theirs.Rate
			measured = append(measured, ours)
		}
		slices.SortFunc(measured, func(a, b row) int { return cmp.Compare(a.Ratio, b.Ratio) })
		rows = append(rows, measured[rounds/2])
	}
	return rows, nil
}
