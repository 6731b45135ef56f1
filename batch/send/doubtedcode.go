package send

import (
	"context"
	"slices"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/ledger/canonical"
)

// This file keeps a sweep from changing effects while the handler's code is in doubt.
//
// The live consumer may leave behind a reserved effect that was certainly not sent. A sweep then runs the handler
// again, so that the effect benefits from any bug fix. But nobody reviews what a sweep sends. So if the code is in
// doubt and would change or withdraw the effect, the sweep skips the reservation.
//
// The same goes for the reservations of another program, and for those of an apply that had other code. An approved
// apply is not tested here, because its simulation restricts what may be sent.

// skipIfCodeInDoubt returns the reservations that the sweep may process. If the handler's code is in doubt, it omits
// those that this code would withdraw or send with changed content. On an error it returns the whole list, so that the
// caller can report them all as unfinished.
func (s *Sender) skipIfCodeInDoubt(ctx context.Context, group reservationGroup, reservations []abandonedReservation,
	report *SweepReport,
) ([]abandonedReservation, error) {
	isComputed := func(reservation abandonedReservation) bool { return reservation.Content == nil }
	dependsOnCode := group.handler != "" && slices.ContainsFunc(reservations, isComputed)
	if !dependsOnCode || s.MayTrust == nil {
		return reservations, nil
	}
	trusted, err := s.MayTrust(ctx, group.handler)
	if err != nil || trusted {
		return reservations, err
	}
	run, err := s.newSweepRun(ctx, group)
	if err != nil {
		return reservations, err
	}
	isApproved := run.Simulation != ""
	hasOwnCode := !run.Live && !run.wasRedeployed
	if isApproved || hasOwnCode {
		return reservations, nil
	}
	unchanged, err := s.findUnchanged(ctx, run, reservations)
	if err != nil {
		return reservations, err
	}
	var allowed []abandonedReservation
	for _, reservation := range reservations {
		if isComputed(reservation) && !unchanged[reservation.Key] {
			report.countUnfinished(message.HeldForCode(group.handler))
		} else {
			allowed = append(allowed, reservation)
		}
	}
	return allowed, nil
}

// findUnchanged computes the content of each reserved effect again with the current code. It returns the keys of the
// effects whose content is still the same as in the ledger.
func (s *Sender) findUnchanged(ctx context.Context, run *Run, reservations []abandonedReservation) (
	map[string]bool, error,
) {
	chunk, err := s.eventsOfReservations(ctx, run, reservations)
	if err != nil {
		return nil, err
	}
	if err := run.Events.ExpectEffects(ctx, s.Pool, s.Ledger, run.Rules, chunk); err != nil {
		return nil, err
	}
	var asked entryQuery
	for _, reservation := range reservations {
		asked.add(reservation.EventID, reservation.Kind)
	}
	entries, err := s.readEntries(ctx, asked)
	unchanged := map[string]bool{}
	for _, entry := range entries {
		eventIndex := indexOfEvent(chunk, entry.EventID)
		if eventIndex < 0 {
			continue
		}
		event := &chunk[eventIndex]
		if wantedIndex := run.indexOfWanted(event, entry.Key); wantedIndex >= 0 {
			content, invalid := canonical.JSON(event.Effects[wantedIndex].Content)
			unchanged[entry.Key] = invalid == nil && entry.HasContent(content)
		}
	}
	return unchanged, err
}
