package main

import (
	"context"
	"fmt"
	"os/exec"
	"path/filepath"

	"reprise.dev/reprise/scripts/bench/rig"
)

// builds returns a side for this build of Reprise and for each other one.
func (b *bench) builds(like side) []side {
	like.name, like.build = "Reprise", b.server.Program()
	sides := []side{like}
	for _, other := range b.against {
		like.name, like.build, like.isOtherBuild = filepath.Base(other), other, true
		sides = append(sides, like)
	}
	return sides
}

// queue queues a replay of all events. mode is a flag of "replay queue".
func (b *bench) queue(ctx context.Context, t *trial, config, mode string) (id string, err error) {
	if b.workers > 0 {
		config = fmt.Sprintf("[run]\nworkers = %d\n%s", b.workers, config)
	}
	if err := t.Configure(config); err != nil {
		return "", err
	}
	id = b.newName()
	_, err = t.Run(ctx, "replay", "queue", "--id", id, "--positions", fmt.Sprintf("1:%d", t.events), mode)
	return id, err
}

// replays returns the sides that queue a replay beforehand, and run it.
func (b *bench) replays(config, mode string) []side {
	var id string
	return b.builds(side{
		before: func(ctx context.Context, t *trial) (err error) {
			id, err = b.queue(ctx, t, config, mode)
			return err
		},
		run: func(ctx context.Context, t *trial) error { return t.replay(ctx, id) },
	})
}

// approvedReplays returns the sides that simulate and approve beforehand, and run the apply.
func (b *bench) approvedReplays() []side {
	var id string
	return b.builds(side{
		before: func(ctx context.Context, t *trial) error {
			simulation, err := b.queue(ctx, t, "", "--simulate")
			if err == nil {
				_, err = t.Run(ctx, "replay", "run", simulation)
			}
			if id = b.newName(); err == nil {
				_, err = t.Run(ctx, "replay", "approve", simulation, "--id", id)
			}
			return err
		},
		run: func(ctx context.Context, t *trial) error { return t.replay(ctx, id) },
	})
}

// asText makes a command print what a person sees. That takes more queries than its JSON.
const asText = "--json=false"

// replay runs a replay, and fails unless it has read all events.
func (t *trial) replay(ctx context.Context, id string) error {
	out, err := t.output(t.Command(ctx, "replay", "run", id, asText))
	if err != nil {
		return err
	}
	const readSQL = `select coalesce((resumo->>'Read')::bigint, 0) from reprocessamento where id = $1`
	var read int
	if err := t.Pool.QueryRow(ctx, readSQL, id).Scan(&read); err != nil || read == t.events {
		return err
	}
	return fmt.Errorf("%d of %d events were read: %s", read, t.events, out)
}

func (t *trial) output(cmd *exec.Cmd) ([]byte, error) {
	out, err := rig.Output(cmd)
	t.charge(cmd.ProcessState)
	return out, err
}
