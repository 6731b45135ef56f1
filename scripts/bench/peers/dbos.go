package main

import (
	"context"

	"github.com/dbos-inc/dbos-transact-golang/dbos"
	"golang.org/x/sync/errgroup"
)

// dbos runs one workflow an effect, with the effect's key as its id, as DBOS advises for events. A queue would add
// writes and polling.
func (p *peer) dbos(ctx context.Context) error {
	engine, err := dbos.NewContext(ctx, dbos.Config{
		AppName: "peer", ApplicationVersion: "1", SystemDBPool: p.pool, DatabaseSchema: schema, Logger: p.log,
	})
	if err != nil {
		return err
	}
	dbos.RegisterWorkflow(engine, p.workflow)
	if err := dbos.Launch(engine); err != nil || p.migrate { // recovers the workflows of a killed process
		return err
	}
	notifications, err := p.apply(ctx, `select workflow_uuid from peer.workflow_status`)
	if err != nil {
		return err
	}
	var group errgroup.Group
	group.SetLimit(p.inFlight)
	for _, n := range notifications {
		group.Go(func() error {
			handle, err := dbos.RunWorkflow(engine, p.workflow, n, dbos.WithWorkflowID(n.Key))
			if err == nil {
				_, err = handle.GetResult()
			}
			return err
		})
	}
	if err := group.Wait(); err != nil {
		return err
	}
	return p.drain(ctx, `select from peer.workflow_status where status in ('PENDING', 'ENQUEUED')`)
}

func (p *peer) workflow(ctx dbos.Context, n notification) (string, error) {
	return dbos.RunAsStep(ctx, func(ctx context.Context) (string, error) { return p.notify(ctx, n) })
}
