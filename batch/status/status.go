// Package status gives the overview that an operator needs at night, from one snapshot: failures, tasks for a person,
// running replays and the next slots. Its cost depends on recent and open items only, not on the size of the tables.
package status

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/base/roundtrip"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/batch/status/remedy"
	"reprise.dev/reprise/schema"
)

// Status is the overview.
type Status struct {
	At    time.Time // the database's clock
	Since time.Time // start of the period for ended items; open ones count whenever they began

	Needs []Finding // needs a person; most urgent first
	Notes []Finding // worth knowing, but needs no action

	Active []Activity // unfinished replays, in the order of work
	Fired  []Outcome  // the newest slot of each schedule in the period, except sweeps
	Newest []Outcome  // the newest replays that ended in the period
	Ended  []Count    // all replays that ended in the period
	Next   []record.NextFiring
	Hosts  []record.Host // running processes

	Verdicts []record.Verdict `json:",omitempty"` // the newest of each schedule, and all that are open or have lag

	Changes []change.Change `json:",omitempty"` // of code: those that are being compared, or need a person

	// Incidents are those that are open or have ended in the period. They are read if a check or a deploy needs a
	// person, or if nights are asked for.
	Incidents []record.Incident `json:",omitempty"`

	Passes      *Passes    `json:",omitempty"` // nil: none are expected, or a daemon is up
	Live        []Consumer `json:",omitempty"`
	NewestEvent *time.Time `json:",omitempty"` // of the archive

	Sources []SourceState `json:",omitempty"`

	// Covered says for which events the ledger has all that was sent of each kind.
	Covered []record.Coverage `json:",omitempty"`

	Rows []RowCoverage `json:",omitempty"` // of each handler whose rows are compared in rotation

	Nights  []query.Night `json:",omitempty"` // of the days that [Query.Nights] asks for
	Resends *Resends      `json:",omitempty"` // nil: none waits
}

// Well reports whether nothing needs a person.
func (s Status) Well() bool { return len(s.Needs) == 0 }

// Causes counts what needs a person. An incident is one thing, and so is a finding with those that only follow from it.
func (s Status) Causes() (count int64) {
	for at, f := range s.Needs {
		if !f.Follows && !IsFurtherOfIncident(s.Needs, at) {
			count++
		}
	}
	return count
}

// Still reports whether no runner is up, or passes have stopped: nothing fires.
func (s Status) Still() bool {
	return s.Passes != nil && s.Passes.Overdue ||
		slices.ContainsFunc(s.Needs, func(f Finding) bool { return f.Kind == NoRunner })
}

// Finding is one problem or note.
type Finding struct {
	Kind    Kind
	What    message.Message
	Count   int64             `json:",omitempty"`
	Since   *time.Time        `json:",omitempty"` // when it began; of several, the oldest
	Details []message.Message `json:",omitempty"`
	Subject string            `json:",omitempty"` // the replay or schedule, if it is about one
	Poison  bool              `json:",omitempty"` // the replay could not process some events: its failures have the details
	Handler string            `json:"-"`          // of a check or a deploy; its table has the word for a key
	Repair  string            `json:",omitempty"` // the repair file, if Subject is one of its inner replays
	Command string            // shows the details, or settles it
	// Follows says that the finding lists what the live consumer of the finding before it has left undone.
	Follows bool `json:",omitempty"`
	// Incident names the incident of the finding. Those of one incident stand together.
	Incident string `json:",omitempty"`
	// Apply is set in the note on a finding whose repair is approved and on its way.
	Apply string      `json:",omitempty"`
	Ways  remedy.Ways `json:",omitempty"` // the three answers to a check, a deploy or a silent consumer
	// Decisions are the commands that the dashboard offers for any other finding that a person has to decide.
	Decisions []remedy.Decision `json:"-"`
}

// Kind identifies the topic of a finding, for programs.
type Kind string

// The kinds of findings.
const (
	Interrupted Kind = "interrupted" // restored, and no recovery confirmed
	Stopped     Kind = "stopped"     // an emergency stop is in force
	NoRunner    Kind = "no-runner"
	Pass        Kind = "pass"     // overdue, died or failed
	Archive     Kind = "archive"  // no recent event
	Source      Kind = "source"   // stopped, failing or behind, or it has rejected messages
	LiveLag     Kind = "live-lag" // a live consumer does not keep up
	ProcessGone Kind = "process-gone"
	Versions    Kind = "versions"
	Settings    Kind = "settings" // of hosts differ
	Clock       Kind = "clock"
	Uncertain   Kind = "uncertain"
	Refused     Kind = "refused"
	Abandoned   Kind = "abandoned"
	LivePoison  Kind = "live-poison"
	Replay      Kind = "replay"  // failed or partial
	Paused      Kind = "paused"  //
	Waits       Kind = "waits"   // for something that needs a person
	Stalled     Kind = "stalled" // without a known reason
	Gaps        Kind = "gaps"
	Slots       Kind = "slots"   // missed or failed
	Reports     Kind = "reports" // could not be sent
	Change      Kind = "change"  // a handler's new code gives other results for the past, or does not start
	Check       Kind = "check"   // the verdict of a scheduled simulation

	Override Kind = "override" // waits for the approval of a second person
	Owed     Kind = "owed"     // approved effects that no run is going to send
	Rotation Kind = "rotation" // a note on how much of a table has been compared, and when; a need if it stands still
	PutOff   Kind = "put-off"  // a note on the findings that were acknowledged without a repair
	Resend   Kind = "resend"   // a note on the effects that a person has decided to send again, and that have not left
)

// Kinds lists all kinds of findings, so that absent ones report 0.
var Kinds = []Kind{
	Interrupted, NoRunner, ProcessGone, Versions, Settings, Clock, Uncertain, Refused, Abandoned, LivePoison, Replay,
	Paused, Waits, Stalled, Gaps, Slots, Reports, Check, Pass, Source, Archive, LiveLag, Stopped, Change, Override,
	Owed, Rotation, PutOff, Resend,
}

// aboutRunners are the kinds that a runner leaves out when it judges the status, for its exit code and its pings. They
// say that nothing runs, which the one that asks disproves; a pass reports its own failure as an error.
var aboutRunners = []Kind{NoRunner, Pass}

// RunnerNeeds returns what needs a person in the eyes of a runner: all but the absence of runners.
func (s Status) RunnerNeeds() []Finding {
	return slices.DeleteFunc(slices.Clone(s.Needs),
		func(f Finding) bool { return slices.Contains(aboutRunners, f.Kind) })
}

// Activity is an unfinished replay.
type Activity struct {
	Replay     record.Replay
	Completion record.Completion
	Speed      record.Speed
	Does       record.Activity // whether it makes progress

	owned bool // a process works on a partition
}

// Outcome is the result of a slot or a replay.
type Outcome struct {
	Name  string       // of the schedule, or the replay's id
	At    time.Time    // the slot, or the replay's end
	State message.Word // of the replay that the slot queued, if it queued one
	// Conclusion is that of the replay, or of the night that the slot has checked.
	Conclusion record.Conclusion `json:",omitzero" db:"-"`
	// Repair names the repair file of an inner replay.
	Repair string `json:",omitempty" db:"-"`
}

// Count is a number of replays.
type Count struct {
	Mode    record.Mode
	State   record.State
	Replays int64
	Seconds float64 // total duration
}

// Query selects the period and the schedules.
type Query struct {
	Since time.Time // zero: the last 24 hours
	// Next returns the next firings of the configured schedules. nil: there are none.
	Next func(now time.Time) []record.NextFiring

	Limits  Limits
	Sources []string // the configured ones; those that were ever pulled count anyway
	// Unreached has the reason for each handler whose code is elsewhere, and did not answer this host.
	Unreached map[string]error
	// Nights is for how many days before today the conclusions of the checks are read.
	Nights int
	// Rules are those of the configuration.
	Rules map[string]record.Rule
}

// Limits say when silence needs a person.
type Limits struct {
	ArchiveAge time.Duration `toml:"archive_age"` // of the newest event; 0: any
	LiveLag    time.Duration `toml:"live_lag"`    // 0: [DefaultLiveLag]
	SourceLag  time.Duration `toml:"source_lag"`  // 0: five minutes
}

// Read reads the status from one snapshot of the database.
func Read(ctx context.Context, pool *pgxpool.Pool, q Query) (Status, error) {
	r := reader{
		Status: Status{Since: q.Since}, limits: q.Limits, configured: q.Sources, nightsAsked: q.Nights, rules: q.Rules,
	}
	err := db.Snapshot(ctx, pool, func(tx pgx.Tx) error {
		r.tx, r.from = tx, roundtrip.Unprepared(tx)
		var err error
		if r.queueSchema, err = schema.FindQueue(ctx, r.from); err != nil {
			return fmt.Errorf("read the status: %w", err)
		}
		if err := r.clock(ctx); err != nil {
			return err
		}
		if r.Since.IsZero() {
			r.Since = r.At.Add(-24 * time.Hour)
		}
		if q.Next != nil {
			r.Next = q.Next(r.At)
		}
		r.unreached(q.Unreached)
		if r.from, err = roundtrip.Prefetch(ctx, tx, func(empty db.Querier) { r.rehearse(ctx, empty) }); err != nil {
			return fmt.Errorf("read the status: %w", err)
		}
		for _, look := range r.looks() {
			if err := look(ctx); err != nil {
				return err
			}
		}
		return nil
	})
	return r.Status, err
}

// reader collects the status.
type reader struct {
	Status
	tx     pgx.Tx
	from   db.Querier // reads in tx
	limits Limits

	configured  []string // sources
	queueSchema string
	nightsAsked int
	rules       map[string]record.Rule
}

// looks returns the steps that read the status, in the order of their findings.
func (r *reader) looks() []func(context.Context) error {
	return []func(context.Context) error{
		r.continuity, r.stops, r.active, r.processes, r.sources, r.archive, r.live, r.silentConsumers,
		r.changes, r.uncertain, r.refused, r.debts, r.restated, r.unanswered, r.leftAlone, r.abandoned, r.ended,
		r.reverts, r.checks, r.unprovenRepairs, r.livePoison, r.slots, r.reports, r.putOff, r.rotations,
		r.unstoredValues, r.resends, r.nights, r.coverage, r.incidents, r.nameRepairs,
	}
}

// rehearse shows which statements the looks send whatever the database holds. Its findings are thrown away.
func (r *reader) rehearse(ctx context.Context, empty db.Querier) {
	scratch := *r
	scratch.Status, scratch.from = Status{At: r.At, Since: r.Since, Next: r.Next}, empty
	for _, look := range scratch.looks() {
		_ = look(ctx) // A look that expects a row fails here, after its statement was noted.
	}
}

func (r *reader) need(f Finding) { r.Needs = append(r.Needs, f) }
func (r *reader) note(f Finding) { r.Notes = append(r.Notes, f) }
