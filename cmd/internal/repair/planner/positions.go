package planner

import (
	"slices"
)

// positionSet has one bit for each event of a list, so that millions of rows take little memory.
type positionSet struct {
	first int64
	words []uint64
}

func newPositionSet(first int64) *positionSet { return &positionSet{first: first} }

func (s *positionSet) add(position int64) {
	offset := int(position - s.first)
	if lacking := offset/64 + 1 - len(s.words); lacking > 0 {
		s.words = slices.Grow(s.words, lacking)[:len(s.words)+lacking]
	}
	s.words[offset/64] |= 1 << (offset % 64)
}

func (s *positionSet) has(position int64) bool {
	if s == nil || position < s.first {
		return false
	}
	offset := int(position - s.first)
	return offset/64 < len(s.words) && s.words[offset/64]&(1<<(offset%64)) != 0
}

// positionSets has a set for each of some names, such as standings. A name without positions needs no entry.
type positionSets[Name comparable] map[Name]*positionSet

func (sets positionSets[Name]) add(name Name, position int64) {
	if sets[name] == nil {
		// Each list begins at a multiple of its length, and positions are negative.
		offset := (position%positionsOfList + positionsOfList) % positionsOfList
		sets[name] = newPositionSet(position - offset)
	}
	sets[name].add(position)
}
