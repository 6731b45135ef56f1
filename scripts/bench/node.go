package main

import (
	"context"
	"fmt"
	"os"
)

// withNode measures the usual night and a sending apply with a handler in Node, as teams bring their own.
func (b *bench) withNode(ctx context.Context) error {
	folder, err := nodeFolder(b.serveFile)
	if err != nil {
		return err
	}
	defer os.RemoveAll(folder)
	handler := fmt.Sprintf(nodeHandler, folder)
	own := b.replays(simulating("")+handler, "--simulate")[0]
	own.name = "Reprise, handler in Node"
	sides := append(append(b.setBased(simulateSQL), b.replays(simulating(""), "--simulate")...), own)
	night := contest{"simulate, nothing differs", b.events, []string{rightStateSQL, fullLedgerSQL}, sides}
	if err := b.hold(ctx, night); err != nil {
		return err
	}
	return b.race(ctx, "effects", load{events: b.effects, inFlight: defaultInFlight}, b.applier, func(l load) sender {
		l.handler = handler
		s := b.reprise(l)
		s.name, s.migrated = own.name, true
		return s
	})
}
