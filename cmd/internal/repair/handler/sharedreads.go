package handler

import (
	"context"
	"sync"
)

// sharedReads lets rows with an equal read take turns. Two orders may share a charge, and the read for the second is
// worth nothing until the refund for the first has ended.
type sharedReads struct {
	lock sync.Mutex
	// endOf has a channel for each request that a row holds. It is closed when that row's first step has ended.
	endOf map[string]chan struct{}
}

// hold waits until no other row has any of some requests, and then takes all of them.
func (s *sharedReads) hold(ctx context.Context, requests []string) (release func(), err error) {
	ended := make(chan struct{})
	for other := s.take(requests, ended); other != nil; other = s.take(requests, ended) {
		select {
		case <-other:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
	return func() {
		s.lock.Lock()
		defer s.lock.Unlock()
		for _, request := range requests {
			delete(s.endOf, request)
		}
		close(ended)
	}, nil
}

// take returns the channel of a row that stands in the way, or nil if it has taken the requests.
func (s *sharedReads) take(requests []string, ended chan struct{}) (other chan struct{}) {
	s.lock.Lock()
	defer s.lock.Unlock()
	for _, request := range requests {
		if s.endOf[request] != nil {
			return s.endOf[request]
		}
	}
	if s.endOf == nil {
		s.endOf = map[string]chan struct{}{}
	}
	for _, request := range requests {
		s.endOf[request] = ended
	}
	return nil
}
