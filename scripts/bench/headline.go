package main

import (
	"context"
	"fmt"
	"os"
)

// The short form has smaller sizes, so that it ends in about five minutes on two cores.
const (
	headlineSuite   = "headline"
	headlineEvents  = 200_000
	headlineEffects = 10_000
)

// chooseShortForm makes -against alone mean the headline figures. given has the flags of the command line.
func (o *options) chooseShortForm(given map[string]bool) {
	if given["against"] && !given["only"] {
		o.only = headlineSuite
	}
	if o.only != headlineSuite {
		return
	}
	if !given["events"] {
		o.events = headlineEvents
	}
	if !given["effects"] {
		o.effects = headlineEffects
	}
}

// headline measures each figure that a release must not lose.
func (b *bench) headline(ctx context.Context) error {
	folder, err := nodeFolder(b.serveFile)
	if err != nil {
		return err
	}
	defer os.RemoveAll(folder)
	builtIn, node := simulating("")+checked, simulating("")+fmt.Sprintf(nodeHandler, folder)
	wrong, right := []string{wrongStateSQL}, []string{rightStateSQL, fullLedgerSQL}
	beside := func(sql string, builds []side) []side { return append(b.setBased(sql), builds...) }
	for _, c := range []contest{
		{"simulate, every order changes", b.events, wrong, beside(diffSQL, b.replays(simulating(""), "--simulate"))},
		{"state", b.events, nil, beside(stateSQL, b.replays("", "--apply"))},
		{"verify, built-in", b.events, right, beside(compareSQL, b.verifies(builtIn))},
		{"verify, Node", b.events, right, beside(compareSQL, b.verifies(node))},
		{"check", b.events, right, beside(compareSQL, b.checks(builtIn))},
		{"check without the rotation", b.events, right, b.checksWithoutRotation(builtIn)},
		{"deploy", b.events, right, beside(compareSQL, b.deployed(builtIn))},
		{"far status", b.events, right, b.fromAfar(node, "status")},
		{"far idle pass", b.events, right, b.fromAfar(node, "run", "--once")},
	} {
		if err := b.hold(ctx, c); err != nil {
			return err
		}
	}
	return b.race(ctx, "effects", load{events: b.effects, inFlight: defaultInFlight}, b.applier, b.river, b.dbos)
}
