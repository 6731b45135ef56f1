package main

import (
	"context"

	"github.com/riverqueue/river"
	"github.com/riverqueue/river/riverdriver/riverpgxv5"
	"github.com/riverqueue/river/rivermigrate"
)

// Kind implements [river.JobArgs].
func (notification) Kind() string { return "notification" }

// river works one job an effect. attempts 0 is River's default.
func (p *peer) river(ctx context.Context, attempts int) error {
	if p.migrate {
		return p.migrateRiver(ctx)
	}
	workers := river.NewWorkers()
	river.AddWorker(workers, river.WorkFunc(func(ctx context.Context, job *river.Job[notification]) error {
		_, err := p.notify(ctx, job.Args)
		return err
	}))
	client, err := river.NewClient(riverpgxv5.New(p.pool), &river.Config{
		Schema: schema, Workers: workers, Logger: p.log, MaxAttempts: attempts,
		Queues:     map[string]river.QueueConfig{river.QueueDefault: {MaxWorkers: p.inFlight}},
		JobTimeout: callTimeout, RescueStuckJobsAfter: p.rescue,
		// The default would limit it to ten fetches a second.
		FetchCooldown: river.FetchCooldownMin,
	})
	if err != nil {
		return err
	}
	notifications, err := p.apply(ctx, `select args->>'key' from peer.river_job`)
	if err != nil {
		return err
	}
	if len(notifications) > 0 {
		jobs := make([]river.InsertManyParams, len(notifications))
		for i, n := range notifications {
			jobs[i].Args = n
		}
		if _, err := client.InsertManyFast(ctx, jobs); err != nil {
			return err
		}
		// A table that has been in use has statistics.
		if _, err := p.pool.Exec(ctx, `analyze peer.river_job (state, queue, priority, scheduled_at, id)`); err != nil {
			return err
		}
	}
	if err := client.Start(ctx); err != nil {
		return err
	}
	return p.drain(ctx, `
		select from (select from peer.river_job where state in ('available', 'running', 'retryable')
			order by state limit 1) by_index`)
}

func (p *peer) migrateRiver(ctx context.Context) error {
	if _, err := p.pool.Exec(ctx, `create schema `+schema); err != nil {
		return err
	}
	migrator, err := rivermigrate.New(riverpgxv5.New(p.pool), &rivermigrate.Config{Schema: schema, Logger: p.log})
	if err == nil {
		_, err = migrator.Migrate(ctx, rivermigrate.DirectionUp, nil)
	}
	return err
}
