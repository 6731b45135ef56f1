package store

import (
	"context"
	"time"

	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/store/recovery"
	"reprise.dev/reprise/batch/store/slots"
)

// This file forwards to package internal/recovery.

// ContinuitySQL reads whether the database is on the server that the ledger knows, and when a runner last sent a
// heartbeat on a known server.
const ContinuitySQL = recovery.ContinuitySQL

// Continuity reports whether the ledger knows all effects that were sent. If not, everything after seen is uncertain.
func (s *Store) Continuity(ctx context.Context) (known bool, seen time.Time, err error) {
	return s.recoveryService().Continuity(ctx)
}

// Interrupt records that an earlier snapshot of the same disk came back, which the database cannot detect. Nothing is
// sent until [Store.Recover].
func (s *Store) Interrupt(ctx context.Context) error {
	return s.recoveryService().Interrupt(ctx)
}

// Recovery is a person's statement after a restore or a fail-over. Without Since and Backup nothing was lost.
type Recovery struct {
	// Since puts the effects of all events from this time on in doubt.
	Since *time.Time
	Note  string
	// Backup is the time up to which the database knows everything. The effects that may have left since are in doubt:
	// those of later events, and of earlier ones that a live consumer had not read.
	Backup *time.Time
	// Replayed are the scopes of applies that were queued in the lost time, of which the database knows nothing. A
	// pointer keeps the type comparable.
	Replayed *[]replay.Scope
}

// Scopes returns the scopes of Replayed, or nil if there are none.
func (r Recovery) Scopes() []replay.Scope {
	return recovery.Recovery(r).Scopes()
}

// Recover allows effects to be sent again. First it puts the effects into review that may have left without a record:
// those that the statement names, those that waited, were refused or were uncertain, and those of open applies. watch
// receives their number so far. An interrupted call may be repeated.
//
// It fails with [replay.ErrState] if nothing is in doubt, or if Since alone is given
// and a running apply covers earlier events.
func (s *Store) Recover(ctx context.Context, loss Recovery, watch func(marked int64)) (marked int64, err error) {
	return s.recoveryService().Recover(ctx, recovery.Recovery(loss), watch)
}

// Disorder is how far a consumer without a checkpoint may have been behind its own last effect.
const Disorder = recovery.Disorder

// NightlyReach is how far before a backup the day may begin that a nightly apply after it covers. A host without the
// configuration cannot rule such a schedule out.
const NightlyReach = recovery.NightlyReach

// Coverage is what a recovery learns from the database, beside the person's statement.
type Coverage struct {
	// Followed names the handlers whose live consumer keeps a checkpoint.
	Followed []string
	// Blind names the other handlers. Their events are in doubt from the consumer's last effect on.
	Blind []string
	// Applies names the applies that were open.
	Applies []string
	// Unlisted are the types of event whose handlers this host lacks. Their effects become uncertain only when
	// something tries to send them.
	Unlisted []string
	// AllTypes says that the same holds for every other type, since this host has no configuration.
	AllTypes bool
	// Untaken has the types of the newest events for which no handler is known. They are held like Unlisted.
	Untaken []string
}

// Coverage returns what [Store.Recover] would take into account now.
func (s *Store) Coverage(ctx context.Context) (coverage Coverage, err error) {
	found, err := s.recoveryService().Coverage(ctx)
	return Coverage(found), err
}

// LostApply is the scope of an apply that a schedule may have queued in the time that a restore has lost.
type LostApply struct {
	Schedule string
	Scope    replay.Scope
}

// LostApplies returns the applies that schedules may have queued since a backup, for [Recovery.Replayed]. For the
// given schedules these are their slots since. For any other that the database knows, it is all events from the day
// of its last apply on.
func (s *Store) LostApplies(ctx context.Context, schedules []Schedule, backup time.Time) (lost []LostApply, err error) {
	entries := make([]slots.Schedule, len(schedules))
	for i, entry := range schedules {
		entries[i] = entry.forSlots()
	}
	found, err := s.recoveryService().LostApplies(ctx, entries, backup)
	for _, apply := range found {
		lost = append(lost, LostApply(apply))
	}
	return lost, err
}
