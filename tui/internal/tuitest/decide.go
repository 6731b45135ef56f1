package tuitest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"reprise.dev/reprise/ledger"
)

// Decide decides as the reviewer of this terminal.
func (s *Store) Decide(ctx context.Context, d ledger.Decision) (ledger.DecisionRecord, error) {
	if err := s.call(ctx); err != nil {
		return ledger.DecisionRecord{}, err
	}
	return s.DecideAs("revisor_a", d)
}

// DecideAs decides as another reviewer.
func (s *Store) DecideAs(reviewer string, d ledger.Decision) (ledger.DecisionRecord, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	i := s.index(d.Key)
	if i < 0 || !s.uncertain[i].Version.Equal(d.Seen) {
		return ledger.DecisionRecord{}, fmt.Errorf("decide %s: %w", d.Key, ErrStale)
	}
	if s.full(s.uncertain[i]).QuarantineLeft > 0 && !d.Force {
		return ledger.DecisionRecord{}, fmt.Errorf("decide %s: %w", d.Key, ErrQuarantine)
	}
	r := ledger.DecisionRecord{
		ID: s.records(), Key: d.Key, Verdict: d.Verdict,
		Reviewer: s.text(reviewer), Origin: d.Origin, Note: d.Note, Forced: d.Force, Reason: s.uncertain[i].Reason,
		At: s.now(),
	}
	s.decisions[d.Key] = append(s.decisions[d.Key], r)
	s.decided = append(s.decided, s.uncertain[i])
	s.uncertain = append(s.uncertain[:i:i], s.uncertain[i+1:]...)
	return r, nil
}

// ErrFollowed is the error of a late undo.
var ErrFollowed = errors.New("the decision had consequences")

func (s *Store) Undo(ctx context.Context, id int64, note, origin string) (ledger.DecisionRecord, error) {
	if err := s.call(ctx); err != nil {
		return ledger.DecisionRecord{}, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for key, all := range s.decisions {
		for i, d := range all {
			j := slices.IndexFunc(s.decided, func(e ledger.UncertainEffect) bool { return e.Key == key })
			if d.ID != id || d.Undone || j < 0 {
				continue
			}
			e := s.decided[j]
			e.Since, e.Version = s.now(), s.now()
			s.decided = slices.Delete(s.decided, j, j+1)
			s.uncertain = append(s.uncertain, e)
			all[i].Undone = true
			r := ledger.DecisionRecord{
				ID: s.records(), Key: key, Verdict: ledger.Undo, Undoes: id, Reviewer: s.text("revisor_a"), Origin: origin,
				Note: note, At: s.now(),
			}
			s.decisions[key] = append(all, r)
			return r, nil
		}
	}
	return ledger.DecisionRecord{}, fmt.Errorf("undo decision %d: %w", id, ErrFollowed)
}

// records returns the number of the next record.
func (s *Store) records() int64 {
	n := int64(1)
	for _, all := range s.decisions {
		n += int64(len(all))
	}
	return n
}

func (s *Store) DecisionLog(ctx context.Context, before int64, limit int) ([]ledger.DecisionRecord, error) {
	if err := s.call(ctx); err != nil {
		return nil, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	var out []ledger.DecisionRecord
	for _, all := range s.decisions {
		for _, d := range all {
			if before == 0 || d.ID < before {
				out = append(out, d)
			}
		}
	}
	slices.SortFunc(out, func(a, b ledger.DecisionRecord) int { return cmp.Compare(b.ID, a.ID) })
	return out[:min(len(out), limit)], nil
}
