package tuitest

import (
	"context"
	"fmt"
	"strings"

	"reprise.dev/reprise/batch/record/change"
)

// RequireSecondPerson makes later overrides wait for an approval.
func (s *Store) RequireSecondPerson() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.secondPerson = true
}

// Override records that rows are right as they are; see [Store.Commanded].
func (s *Store) Override(ctx context.Context, request change.OverrideRequest) (change.Override, error) {
	err := s.call(ctx)
	if err != nil {
		return change.Override{}, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.commanded = append(s.commanded, fmt.Sprintf("override %s %s %v: %s",
		request.Handler, strings.Join(request.Keys, ","), request.Members, request.Note))
	s.overrides++
	override := change.Override{
		Number: s.overrides, Handler: request.Handler, Note: request.Note, Keys: int64(len(request.Keys)),
		DecidedBy: s.text("revisor_a"), DecidedAt: s.now(),
	}
	if !s.secondPerson {
		override.InForceAt = at(s.now())
	}
	return override, nil
}
