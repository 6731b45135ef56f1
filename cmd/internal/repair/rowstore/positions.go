package rowstore

import (
	"slices"
)

// PositionSet has one bit for each event of a list, so that millions of rows take little memory.
type PositionSet struct {
	first int64
	words []uint64
}

func NewPositionSet(first int64) *PositionSet { return &PositionSet{first: first} }

func (s *PositionSet) Add(position int64) {
	offset := int(position - s.first)
	if lacking := offset/64 + 1 - len(s.words); lacking > 0 {
		s.words = slices.Grow(s.words, lacking)[:len(s.words)+lacking]
	}
	s.words[offset/64] |= 1 << (offset % 64)
}

func (s *PositionSet) Has(position int64) bool {
	if s == nil || position < s.first {
		return false
	}
	offset := int(position - s.first)
	return offset/64 < len(s.words) && s.words[offset/64]&(1<<(offset%64)) != 0
}

// PositionSets has a set for each of some names, such as standings. A name without positions needs no entry.
type PositionSets[Name comparable] map[Name]*PositionSet

func (sets PositionSets[Name]) Add(name Name, position int64) {
	if sets[name] == nil {
		// Each list begins at a multiple of its length, and positions are negative.
		offset := (position%positionsOfList + positionsOfList) % positionsOfList
		sets[name] = NewPositionSet(position - offset)
	}
	sets[name].Add(position)
}
