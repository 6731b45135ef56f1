package main

import (
	"context"
	"fmt"
	"time"

	"reprise.dev/reprise/batch/provider/faultprovider"
)

const defaultInFlight = 16

// load is what all sides of a contest that sends have in common.
type load struct {
	events, inFlight, kills int
	latency                 time.Duration
	handler                 string                // its part of Reprise's configuration; "": the built-in one
	provider                *faultprovider.Server // counts, and does not deduplicate
}

func (b *bench) send(ctx context.Context) error {
	return b.atEachConcurrency(ctx, "effects", b.applier)
}

func (b *bench) peers(ctx context.Context) error {
	return b.atEachConcurrency(ctx, "peers", b.river, b.dbos)
}

func (b *bench) killed(ctx context.Context) error {
	l := load{events: b.effects, inFlight: defaultInFlight, kills: b.kills}
	return b.race(ctx, fmt.Sprintf("%d kills", b.kills), l, b.river, b.riverOnce, b.dbos)
}

// sendSlowly uses a provider that takes 50 ms. No side can send more than concurrency divided by latency.
func (b *bench) sendSlowly(ctx context.Context) error {
	for _, n := range []int{16, 64} {
		l := load{events: min(b.effects, 500*n), inFlight: n, latency: 50 * time.Millisecond}
		if err := b.race(ctx, "50 ms a call", l, b.applier); err != nil {
			return err
		}
	}
	return nil
}

func (b *bench) atEachConcurrency(ctx context.Context, name string, rivals ...func(load) sender) error {
	for _, n := range b.concurrencies() {
		l := load{events: b.effects, inFlight: n}
		if n == 1 {
			l.events = min(l.events, b.serial)
		}
		if err := b.race(ctx, name, l, rivals...); err != nil {
			return err
		}
	}
	return nil
}

// race holds a contest between the rivals and the builds of Reprise.
func (b *bench) race(ctx context.Context, name string, l load, rivals ...func(load) sender) (err error) {
	if l.provider, err = faultprovider.Start(faultprovider.Options{Delay: l.latency}); err != nil {
		return err
	}
	defer l.provider.Close()
	c := contest{name: fmt.Sprintf("%s, %d in flight", name, l.inFlight), events: l.events}
	for _, rival := range rivals {
		c.sides = append(c.sides, b.sending(l, rival(l)))
	}
	c.sides = append(c.sides, b.builds(b.sending(l, b.reprise(l)))...)
	return b.hold(ctx, c)
}

// sending returns the side of a sender. Without kills, a run counts only if each effect was delivered once.
func (b *bench) sending(l load, s sender) side {
	var kills int
	var build string
	if s.migrated {
		build = b.server.Program()
	}
	return side{
		name: s.name, build: build, before: s.before,
		run: func(ctx context.Context, t *trial) (err error) {
			l.provider.Reset()
			kills, err = l.runToEnd(ctx, t, s, b.paid)
			return err
		},
		after: func(ctx context.Context, t *trial) error {
			h, err := audit(ctx, t, l.provider.Delivered, s.shownSQL)
			if l.kills > 0 {
				h.Kills, t.harm = kills, &h
			} else if err == nil && h != (harm{}) {
				err = fmt.Errorf("not every effect was delivered once: %+v", h)
			}
			return err
		},
	}
}
