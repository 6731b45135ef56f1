package main

import (
	"context"
	"fmt"
	"os/exec"
	"strconv"

	"reprise.dev/reprise/scripts/bench/rig"
)

// sender is a program that writes the commissions of the archive and notifies the sellers.
type sender struct {
	name     string
	before   step
	command  func(context.Context, *trial) *exec.Cmd // carries on if it is started again
	migrated bool                                    // it needs the tables of this build
	shownSQL string                                  // keys that it leaves to a person
}

const (
	uncertainSQL = `select chave from efeito_aplicado where estado = 'incerto'`
	discardedSQL = `select args->>'key' from peer.river_job where state = 'discarded'`
	failedSQL    = `select workflow_uuid from peer.workflow_status where status <> 'SUCCESS'`

	// abandonedAfter is when the work of a killed process is taken up: just after its last call must have ended.
	abandonedAfter = "7s"
)

func (b *bench) reprise(l load) sender {
	var id, ages string
	if l.kills > 0 {
		ages = fmt.Sprintf("[ledger]\nsweep_age = %q\nmargin = \"1s\"", abandonedAfter)
	}
	return sender{
		shownSQL: uncertainSQL,
		before: func(ctx context.Context, t *trial) (err error) {
			id, err = b.queue(ctx, t, rig.Effects(l.provider.URL, l.inFlight, ages)+l.handler, "--apply")
			return err
		},
		command: func(ctx context.Context, t *trial) *exec.Cmd { return t.Command(ctx, "replay", "run", id, asText) },
	}
}

func (b *bench) applier(l load) sender {
	return sender{
		name: "the JavaScript applier", shownSQL: uncertainSQL,
		command: func(ctx context.Context, t *trial) *exec.Cmd {
			return exec.CommandContext(ctx, "node", b.applierFile,
				t.URL(), l.provider.URL+"/notify", strconv.Itoa(l.inFlight))
		},
	}
}

func (b *bench) river(l load) sender { return b.peer(l, "River", "river", discardedSQL) }
func (b *bench) riverOnce(l load) sender {
	return b.peer(l, "River, one attempt", "river-once", discardedSQL)
}
func (b *bench) dbos(l load) sender { return b.peer(l, "DBOS", "dbos", failedSQL) }

func (b *bench) peer(l load, name, engine, shownSQL string) sender {
	command := func(ctx context.Context, t *trial) *exec.Cmd {
		return exec.CommandContext(ctx, b.peersFile, "-engine", engine, "-database", t.URL(),
			"-provider", l.provider.URL+"/notify", "-in-flight", strconv.Itoa(l.inFlight), "-rescue", abandonedAfter)
	}
	return sender{name: name, command: command, shownSQL: shownSQL, before: func(ctx context.Context, t *trial) error {
		cmd := command(ctx, t)
		cmd.Args = append(cmd.Args, "-migrate")
		_, err := rig.Output(cmd)
		return err
	}}
}
