package batch

import (
	"log/slog"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/robfig/cron/v3"

	"reprise.dev/reprise/batch/base/schedule"
	"reprise.dev/reprise/batch/engine"
	"reprise.dev/reprise/batch/engine/runner"
	"reprise.dev/reprise/batch/judge/verify"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/send"
	"reprise.dev/reprise/batch/store"
	"reprise.dev/reprise/ledger"
)

// The vocabulary of replays.
//
// Deprecated: use the same names in package replay.
type (
	ApprovalPreview = replay.ApprovalPreview
	ClosedError     = replay.ClosedError
	Counters        = replay.Counters
	DiffBucket      = replay.DiffBucket
	DiffQuery       = replay.DiffQuery
	DiffRow         = replay.DiffRow
	DiffSort        = replay.DiffSort
	DiffTotals      = replay.DiffTotals
	Divergence      = replay.Divergence
	EffectCounters  = replay.EffectCounters
	Event           = replay.Event
	Failure         = replay.Failure
	Firing          = replay.Firing
	Gap             = replay.Gap
	Handler         = replay.Handler
	Handlers        = replay.Handlers
	Host            = replay.Host
	KindPreview     = replay.KindPreview
	Limits          = replay.Limits
	Mode            = replay.Mode
	NextFiring      = replay.NextFiring
	Partition       = replay.Partition
	Preview         = replay.Preview
	Progress        = replay.Progress
	Replay          = replay.Replay
	Request         = replay.Request
	Rule            = replay.Rule
	Scope           = replay.Scope
	Stage           = replay.Stage
	State           = replay.State
	Summary         = replay.Summary
	Wanted          = replay.Wanted
)

// Modes, sort orders, states, stages and the values of rules.
//
// Deprecated: use the same names in package replay.
const (
	Apply             = replay.Apply
	Simulate          = replay.Simulate
	ByAfter           = replay.ByAfter
	ByBefore          = replay.ByBefore
	ByDelta           = replay.ByDelta
	ByOrder           = replay.ByOrder
	ByPercent         = replay.ByPercent
	ByVersion         = replay.ByVersion
	Queued            = replay.Queued
	Running           = replay.Running
	Paused            = replay.Paused
	Done              = replay.Done
	Partial           = replay.Partial
	Failed            = replay.Failed
	Cancelled         = replay.Cancelled
	Projecting        = replay.Projecting
	Writing           = replay.Writing
	Working           = replay.Working
	ModeApply         = replay.ModeApply
	ModeSuppress      = replay.ModeSuppress
	WhenAlways        = replay.WhenAlways
	WhenWritten       = replay.WhenWritten
	DefaultPartitions = replay.DefaultPartitions
)

// The errors of commands on replays.
//
// Deprecated: use the same names in package replay.
var (
	ErrExists     = replay.ErrExists
	ErrHeld       = replay.ErrHeld
	ErrNotAllowed = replay.ErrNotAllowed
	ErrNotFound   = replay.ErrNotFound
	ErrState      = replay.ErrState
	ErrUsage      = replay.ErrUsage
)

// The store, its schedules and its jobs.
//
// Deprecated: use the same names in package store.
type (
	Store      = store.Store
	Schedule   = store.Schedule
	Task       = store.Task
	FinishArgs = store.FinishArgs
	PlanArgs   = store.PlanArgs
	ResendArgs = store.ResendArgs
	SliceArgs  = store.SliceArgs
	StateArgs  = store.StateArgs
	SweepArgs  = store.SweepArgs
)

// The engine. Its loops are methods of [runner.Runner].
//
// Deprecated: use the same names in package engine.
type (
	Engine       = engine.Engine
	LiveProgress = engine.LiveProgress
	Options      = engine.Options
)

// The runner.
//
// Deprecated: use the same names in package runner.
type (
	OnceReport = runner.OnceReport
	Runner     = runner.Runner
)

// Sending and sweeping.
//
// Deprecated: use the same names in package send.
type (
	Provider    = send.Provider
	SweepReport = send.SweepReport
)

// Deprecated: use [store.Options].
type StoreOptions = store.Options

// Deprecated: use [query.Count].
type Count = query.Count

// Deprecated: use [query.Replays].
type ReplayQuery = query.Replays

// Deprecated: use [verify.EffectCheck].
type EffectCheck = verify.EffectCheck

// Deprecated: use [verify.Report].
type VerifyReport = verify.Report

// Deprecated: use [query.CountLimit].
const CountLimit = query.CountLimit

// Deprecated: use [store.RiverSchema].
const RiverSchema = store.RiverSchema

// Deprecated: use [store.New].
func NewStore(pool *pgxpool.Pool, o StoreOptions) (*Store, error) { return store.New(pool, o) }

// Deprecated: use [engine.New]. The options must have the handlers and the rules.
func NewEngine(pool *pgxpool.Pool, s *Store, l *ledger.Ledger, providers map[string]Provider, o Options,
	log *slog.Logger,
) *Engine {
	return engine.New(pool, s, l, providers, o, log)
}

// Deprecated: use [query.NewCollector].
func NewCollector(s *Store) prometheus.Collector { return query.NewCollector(s.Reader) }

// Deprecated: use [schedule.Parse].
func ParseSpec(spec string) (cron.Schedule, error) { return schedule.Parse(spec) }

// Deprecated: use [schedule.Next].
func NextSlot(s cron.Schedule, zone *time.Location, after time.Time) time.Time {
	return schedule.Next(s, zone, after)
}

// Counted returns one if n is 1, else many.
//
// Deprecated: the texts of package message choose their own plural.
func Counted[N int | int64 | float64](n N, one, many string) string {
	if n == 1 {
		return one
	}
	return many
}
