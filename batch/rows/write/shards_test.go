package write

import "testing"

// TestParts_GrowWithReplay: a part of few events is not worth a statement, many parts are not worth a row of each
// chunk.
func TestParts_GrowWithReplay(t *testing.T) {
	t.Parallel()
	for events, want := range map[int64]int{
		0: 1, 1: 1, 16_384: 1, 16_385: 2, 100_000: 8, 1_000_000: 64,
		10_000_000: 256, 100_000_000: 1024, 10_000_000_000: 1024,
	} {
		if got := partsFor(events); got != want {
			t.Errorf("%d events: %d parts, want %d", events, got, want)
		}
	}
}
