package send

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"sync/atomic"
	"time"

	"reprise.dev/reprise/batch/handler/accepted"
	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/rows/write"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/ledger/canonical"
)

// sweepHolder is the name under which sweeps and resends get their share of a provider's concurrent calls.
const sweepHolder = "sweep"

// sweptReservations are the abandoned reservations that a sweep passes through the gate together.
type sweptReservations struct {
	byKey map[string]abandonedReservation
	// lacksConfiguration is set if the reservations are bound to a configuration that differs from this host's. This
	// host then cannot tell whether an effect is still wanted, so it withdraws none.
	lacksConfiguration bool
}

// absentHandler is the placeholder that a sweep uses if this host has no handler for an event. For example, the event
// may belong to a live consumer that the team wrote itself.
type absentHandler struct{ replay.Handler }

func (absentHandler) Name() string    { return "" }
func (absentHandler) Types() []string { return nil }
func (absentHandler) Kinds() []string { return []string{} }

// newSweepRun reconstructs the run that reserved a group of effects, with its scope and its approval.
func (s *Sender) newSweepRun(ctx context.Context, group reservationGroup) (*Run, error) {
	target := write.Target{Execution: group.execution, Mode: record.Apply, Handler: absentHandler{}, Rules: s.Rules}
	run := &Run{
		Target: target, Corrections: record.Corrections(s.Rules), Holder: sweepHolder, Live: true,
		Stopped: new(atomic.Bool), Stopping: s.Stopping,
	}
	var acceptances accepted.Changes
	if group.execution != ledger.Live {
		apply, err := s.Reader.Replay(ctx, group.execution)
		if err == nil {
			run.Live = false
			run.Scope = apply.Scope
			run.Simulation = apply.Simulation
			run.wasRedeployed = len(s.Reader.Mismatch(apply)) > 0
			acceptances, err = accepted.OfReplay(ctx, s.Pool, apply.ID)
		}
		// An id that names no replay belongs to another program, which is treated like a live consumer.
		if err != nil && !errors.Is(err, record.ErrNotFound) {
			return nil, err
		}
	}
	if group.handler == "" {
		return run, nil
	}
	run.Handler = s.Handlers[group.handler]
	table, err := s.Reader.Table(ctx, run.Handler)
	if err != nil {
		return nil, err
	}
	run.Table = table
	run.Events = projection.NewReader(run.Handler, table)
	run.Events.Accepted = acceptances
	return run, nil
}

// newSweepWork prepares abandoned reservations to be sent in the same way as effects from a queue.
func (s *Sender) newSweepWork(ctx context.Context, group reservationGroup, reservations []abandonedReservation,
	callingTime time.Duration,
) (*chunkWork, error) {
	run, err := s.newSweepRun(ctx, group)
	if err != nil {
		return nil, err
	}
	chunk, err := s.eventsOfReservations(ctx, run, reservations)
	if err != nil {
		return nil, err
	}
	eventsByID := make(map[string]*projection.Event, len(chunk))
	isPoison := map[string]bool{}
	for i := range chunk {
		eventsByID[chunk[i].ID] = &chunk[i]
		isPoison[chunk[i].ID] = chunk[i].Fate == projection.Poison
	}
	swept := &sweptReservations{byKey: map[string]abandonedReservation{}, lacksConfiguration: group.lacksConfiguration}
	var owedEvents, replannedEvents []*projection.Event
	waited := make([]waitingEffect, 0, len(reservations))
	for _, reservation := range reservations {
		event := eventsByID[reservation.EventID]
		if event == nil {
			return nil, message.Refuse(message.EventNotFound(reservation.EventID), record.ErrNotFound)
		}
		reservation.isOwnKind = reservation.isOwnKind && !isPoison[reservation.EventID]
		// A reviewer who resends a returned step has seen its newest values, which then replace the approved ones.
		if reservation.Resend && reservation.ApprovedContent != nil && !reservation.IsResentAsPlanned {
			reservation.Content = json.RawMessage(*reservation.ApprovedContent)
			switch {
			case !s.Rules[reservation.Kind].IsStep:
				owedEvents = append(owedEvents, event)
			case !run.wantsAsReserved(event, reservation):
				replannedEvents = append(replannedEvents, event)
			}
			run.assumeWanted(event, reservation)
		} else if !reservation.isOwnKind {
			run.assumeWanted(event, reservation)
		}
		effect := waitingEffect{Position: event.Position, Key: reservation.Key, Kind: reservation.Kind}
		if reservation.WasPutOff {
			effect.Reason = message.AwaitsDelivery
		}
		swept.byKey[reservation.Key] = reservation
		waited = append(waited, effect)
	}
	// The reservations may be those of a team's consumer, which deletes rows without leaving a tombstone.
	asSweep := run.Target
	asSweep.Execution = sweepHolder
	if err := write.New(s.Pool, s.Chunk, s.Log).FindOvertaken(ctx, &asSweep, chunk); err != nil {
		return nil, err
	}
	for _, event := range owedEvents {
		// The row may be marked as deleted by the very chain that the person wants to have finished.
		event.RowMarked = false
		event.Watched = nil
	}
	// The owed step of a repair file leaves only while its row is as it was approved. Somebody may have mended that row
	// by hand, as is likely for one that an approval has left out.
	for _, event := range replannedEvents {
		event.RowMarked = true
	}
	work, err := s.newChunkWork(ctx, run, chunk)
	if err != nil {
		return nil, err
	}
	work.swept = swept
	work.restrictToWaiting(waited, callingTime)
	return work, nil
}

// wantsAsReserved reports whether the handler still wants a reserved effect with the reservation's content.
func (r *Run) wantsAsReserved(event *projection.Event, reservation abandonedReservation) bool {
	at := r.indexOfWanted(event, reservation.Key)
	return at >= 0 && canonical.Equal(event.Effects[at].Content, reservation.Content)
}

// assumeWanted adds a reserved effect to its event's wanted effects, with the content from the ledger. It is used when
// no handler can tell whether the effect is still wanted. The effect then passes the gate like any other.
func (r *Run) assumeWanted(event *projection.Event, reservation abandonedReservation) {
	isCorrection := r.Corrections[reservation.Kind] != ""
	if reservation.Content == nil || isCorrection || r.indexOfWanted(event, reservation.Key) >= 0 {
		return
	}
	if event.Fate == projection.Poison {
		event.Fate = projection.Stateless
	}
	event.Effects = append(slices.Clip(event.Effects),
		replay.Wanted{Kind: reservation.Kind, Part: reservation.Part, Content: reservation.Content})
}

// eventsOfReservations reads the events of abandoned reservations, and runs the handler on them. If this host has no
// handler for them, it returns a placeholder with the id of each event.
func (s *Sender) eventsOfReservations(ctx context.Context, run *Run, reservations []abandonedReservation) (
	[]projection.Event, error,
) {
	if run.Events != nil {
		var positions []int64
		for _, reservation := range reservations {
			positions = append(positions, *reservation.Position)
		}
		slices.Sort(positions)
		return s.recomputeEvents(ctx, run, slices.Compact(positions))
	}
	var placeholders []projection.Event
	for _, reservation := range reservations {
		if indexOfEvent(placeholders, reservation.EventID) < 0 {
			placeholders = append(placeholders, projection.Event{
				Position: int64(len(placeholders)), ID: reservation.EventID, Fate: projection.Poison,
				Order: reservation.EventKey, Version: reservation.EventVersion,
				Reason: message.NoLongerSent(reservation.EventID, reservation.Kind),
			})
		}
	}
	return placeholders, nil
}

func indexOfEvent(chunk []projection.Event, id string) int {
	return slices.IndexFunc(chunk, func(event projection.Event) bool { return event.ID == id })
}

// restrictToSwept limits a sweep to the abandoned reservations that it found. The sweep must not send any new effect or
// correction.
//
// The function also makes an effect use the content from the ledger instead of the handler's current content, in two
// cases: the effect may already have been sent, or a reviewer has seen the stored content.
func (w *chunkWork) restrictToSwept() {
	if w.swept == nil {
		return
	}
	for i := range w.tasks {
		task := &w.tasks[i]
		reservation, isSwept := w.swept.byKey[task.effect.Key()]
		if !isSwept {
			task.role = roleObserved
			continue
		}
		task.role = roleOwned
		if reservation.Content != nil && task.correction == nil && task.stage == stageWanted {
			task.isOutdatedInSweep = reservation.Resend && reservation.ApprovedContent == nil &&
				!w.swept.lacksConfiguration && task.effect.Content != nil &&
				!canonical.Equal(task.effect.Content, reservation.Content)
			task.effect.Content = reservation.Content
		}
	}
}

// wasAdmittedBeforeSweep reports whether a sweep may send an effect without comparing it with the approved simulation.
// The comparison is not needed in two cases. In the first, the sweep sends the content that is stored in the ledger,
// and that content passed the comparison when the effect was first reserved. In the second, a reviewer has approved a
// resend of the effect.
func (w *chunkWork) wasAdmittedBeforeSweep(task *effectTask) bool {
	if w.swept == nil {
		return false
	}
	reservation := w.swept.byKey[task.effect.Key()]
	return reservation.Content != nil || reservation.Resend
}
