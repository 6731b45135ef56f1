package rowstore

import "slices"

// PositionSet has one bit for each event of one list, so that millions of rows take little memory. Its zero value is
// empty, and so is nil.
type PositionSet struct {
	first int64
	words []uint64
}

// Add puts a position into the set.
func (s *PositionSet) Add(position int64) {
	// Each list begins at a multiple of its length, and positions are negative.
	offset := int((position%positionsOfList + positionsOfList) % positionsOfList)
	s.first = position - int64(offset)
	if lacking := offset/64 + 1 - len(s.words); lacking > 0 {
		s.words = slices.Grow(s.words, lacking)[:len(s.words)+lacking]
	}
	s.words[offset/64] |= 1 << (offset % 64)
}

// Has reports whether a position is in the set. It is false for the positions of any other list.
func (s *PositionSet) Has(position int64) bool {
	if s == nil || position < s.first {
		return false
	}
	offset := int(position - s.first)
	return offset/64 < len(s.words) && s.words[offset/64]&(1<<(offset%64)) != 0
}

// PositionSets has a set for each of some names, such as standings. A name without positions needs no entry.
type PositionSets[Name comparable] map[Name]*PositionSet

// Add puts a position into the set of a name.
func (sets PositionSets[Name]) Add(name Name, position int64) {
	if sets[name] == nil {
		sets[name] = new(PositionSet)
	}
	sets[name].Add(position)
}
