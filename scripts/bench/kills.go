package main

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/ledger/sleep"
)

// harm counts effects, by what the provider has received.
type harm struct {
	Kills       int `json:"kills"`
	Lost        int `json:"lost"` // neither delivered nor shown
	Twice       int `json:"delivered_twice"`
	Shown       int `json:"shown_to_a_person"`
	Undelivered int `json:"shown_and_not_delivered"`
}

// runToEnd starts the sender again after each kill. The kills are spread evenly over the effects.
func (l load) runToEnd(ctx context.Context, t *trial, s sender, effects int) (kills int, err error) {
	for ; ; kills++ {
		life, kill := context.WithCancel(ctx) // ends the process with SIGKILL
		if kills < l.kills {
			due := max(int64(effects*(kills+1)/(l.kills+1)), l.provider.Totals().Keys+1)
			go func() {
				for sleep.For(life, time.Millisecond) {
					if l.provider.Totals().Keys >= due {
						kill()
					}
				}
			}()
		}
		_, err = t.output(s.command(life, t))
		killed := err != nil && life.Err() != nil && ctx.Err() == nil
		kill()
		if !killed {
			return kills, err
		}
	}
}

// audit compares the effects that the archive wants with the deliveries.
func audit(ctx context.Context, t *trial, delivered func(key string) int, shownSQL string) (h harm, err error) {
	rows, err := t.Pool.Query(ctx, `select chave, chave in (`+shownSQL+`) from (`+wanted+`) w`)
	if err != nil {
		return h, err
	}
	var key string
	var shown bool
	_, err = pgx.ForEachRow(rows, []any{&key, &shown}, func() error {
		h.count(delivered(key), shown)
		return nil
	})
	return h, err
}

func (h *harm) count(deliveries int, shown bool) {
	if shown {
		h.Shown++
	}
	switch {
	case deliveries > 1:
		h.Twice++
	case deliveries == 0 && shown:
		h.Undelivered++
	case deliveries == 0:
		h.Lost++
	}
}
