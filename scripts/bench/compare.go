package main

import (
	"context"
	"fmt"
)

// compare compares two simulations with the same results, and two that differ in every order and every effect.
func (b *bench) compare(ctx context.Context) error {
	if err := b.compareDivisors(ctx, "nothing differs", [2]int{100, 100}); err != nil {
		return err
	}
	return b.compareDivisors(ctx, "everything differs", [2]int{100, 1000})
}

func (b *bench) compareDivisors(ctx context.Context, name string, divisors [2]int) error {
	var ids [2]string
	return b.hold(ctx, contest{name: "compare, " + name, events: b.events, sides: b.builds(side{
		before: func(ctx context.Context, t *trial) (err error) {
			for i, divisor := range divisors {
				config := simulating(fmt.Sprintf("[commission]\ndivisor = %d", divisor))
				if ids[i], err = b.queue(ctx, t, config, "--simulate"); err != nil {
					return err
				}
				if _, err := t.Run(ctx, "replay", "run", ids[i]); err != nil {
					return err
				}
			}
			return nil
		},
		run: func(ctx context.Context, t *trial) error {
			_, err := t.output(t.Command(ctx, "replay", "compare", ids[0], ids[1]))
			return err
		},
	})})
}
