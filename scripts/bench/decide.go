package main

import (
	"context"
	"errors"
	"fmt"
	"time"
)

// jqHandler computes the commission of the built-in handler, and adds a bonus.
const jqHandler = `
[handlers.jq]
events = ["pedido.pago"]
program = '''((.payload.valorCentavos * .payload.percentual / 100 + 0.5 | floor) + %d) as $value
	| {state: {valor_centavos: $value},
		effects: [{kind: "notificar-vendedor", content: {pedidoId: .key, valorCentavos: $value}}]}'''
state = { table = "comissao", key = "pedido_id", version = "versao_evento", columns = { valor_centavos = "" } }
`

// newNightSQL gives the rotation the budget that the pass before has spent. An earlier release has no rotation.
const newNightSQL = `do $$ begin delete from rodizio; exception when undefined_table then null; end $$`

// checks returns the sides that make a whole pass, which checks the day of all events and finds nothing.
func (b *bench) checks(config string) []side {
	return b.builds(side{
		before: func(ctx context.Context, t *trial) error {
			if err := passWith(ctx, t, config); err != nil {
				return err
			}
			yesterday := time.Now().UTC().AddDate(0, 0, -1).Format(time.DateOnly)
			_, err := t.Run(ctx, "schedule", "run", "nightly", "--day", yesterday)
			return errors.Join(err, t.Exec(ctx, newNightSQL))
		},
		run:   command("run", "--once", asText),
		after: requires(`select exists (select from verificacao where estado = 'em-ordem' and eventos > 0)`),
	})
}

// accepts returns "verify" as the baseline, and the acceptance of a change that touches every row and message.
func (b *bench) accepts() []side {
	withBonus := func(cents int) string { return simulating("") + fmt.Sprintf(jqHandler, cents) + checked }
	baseline := b.verifies(withBonus(0))[0]
	baseline.name = "verify"
	return []side{baseline, {
		name: "change accept", build: b.server.Program(),
		before: func(ctx context.Context, t *trial) error {
			return errors.Join(passWith(ctx, t, withBonus(0)), passWith(ctx, t, withBonus(1)))
		},
		run:   command("change", "accept", "--note", "a bonus from now on"),
		after: requires(`select (select count(*) from excecao_valor) = (select count(*) from comissao)`),
	}}
}

// passWith makes a pass with a configuration, outside the measured time.
func passWith(ctx context.Context, t *trial, config string) error {
	if err := t.Configure(config); err != nil {
		return err
	}
	_, err := t.Run(ctx, "run", "--once")
	return err
}

// command is the step that runs the side's program.
func command(args ...string) step {
	return func(ctx context.Context, t *trial) error {
		_, err := t.output(t.Command(ctx, args...))
		return err
	}
}

// requires is the step that fails unless a query returns true.
func requires(sql string) step {
	return func(ctx context.Context, t *trial) error {
		var holds bool
		if err := t.Pool.QueryRow(ctx, sql).Scan(&holds); err != nil || holds {
			return err
		}
		return fmt.Errorf("the work was not done: %s", sql)
	}
}
