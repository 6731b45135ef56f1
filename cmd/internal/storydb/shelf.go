package storydb

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"
)

// Shelf keeps migrated databases with their sessions from one test to the next. A new session spends more time on
// reading the catalogue and on planning than a story spends on its rows. The zero value is an empty shelf.
//
// A test may do anything to its database. The shelf takes it back only if it is then like a new one again, and
// otherwise drops it.
type Shelf struct {
	lock sync.Mutex
	idle []*keptDatabase
}

// Borrow returns a migrated database without rows, which is the test's alone until it ends. The first URL leads
// straight to the server, and the second through the kept sessions.
func (s *Shelf) Borrow(t *testing.T) (directURL, warmURL string) {
	t.Helper()
	database := s.takeIdle()
	if database == nil {
		database = newKeptDatabase(t)
	}
	t.Cleanup(func() {
		ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
		defer cancel()
		if err := database.reset(ctx); err != nil {
			t.Log("no other test gets this database:", err)
			must(t, database.owner.cleanUp())
			return
		}
		s.lock.Lock()
		defer s.lock.Unlock()
		s.idle = append(s.idle, database)
	})
	return database.url, database.keeper.URL()
}

func (s *Shelf) takeIdle() *keptDatabase {
	s.lock.Lock()
	defer s.lock.Unlock()
	if len(s.idle) == 0 {
		return nil
	}
	last := s.idle[len(s.idle)-1]
	s.idle = s.idle[:len(s.idle)-1]
	return last
}

// Close drops the databases, after the last test has ended.
func (s *Shelf) Close() (err error) {
	for database := s.takeIdle(); database != nil; database = s.takeIdle() {
		err = errors.Join(err, database.owner.cleanUp())
	}
	return err
}

// lastingOwner stands for the test that creates a database, and holds its clean-ups back beyond that test's end.
type lastingOwner struct {
	testing.TB
	cleanUps []func()
	err      error
}

func (o *lastingOwner) Cleanup(cleanUp func()) { o.cleanUps = append(o.cleanUps, cleanUp) }

func (o *lastingOwner) Errorf(format string, args ...any) {
	o.err = errors.Join(o.err, fmt.Errorf(format, args...))
}

func (o *lastingOwner) cleanUp() error {
	for _, cleanUp := range slices.Backward(o.cleanUps) {
		cleanUp()
	}
	return o.err
}
