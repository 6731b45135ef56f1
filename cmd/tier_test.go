package cmd

import (
	"hash/crc32"
	"strings"
	"testing"

	"reprise.dev/reprise/schema/pgtest"
)

// fullOnly leaves a test to "scripts/test --full".
func fullOnly(t *testing.T, why string) {
	t.Helper()
	if testing.Short() {
		t.Skip(why)
	}
}

// wholeMatrixCase starts one case of a matrix that "scripts/test --full" plays whole, because no case stands for
// another there. Short runs have only the representative cases.
func wholeMatrixCase(t *testing.T, isRepresentative bool) {
	t.Helper()
	if !isRepresentative {
		fullOnly(t, "the whole matrix")
	}
	t.Parallel()
}

// matrixCase starts one case of a matrix of faults whose cases all test the same rule.
func matrixCase(t *testing.T, isRepresentative bool) {
	t.Helper()
	skipUnlessDrawn(t, isRepresentative)
	t.Parallel()
}

// casesPerDrawnCase says how much of a matrix a sampled run leaves out.
const casesPerDrawnCase = 4

// skipUnlessDrawn keeps the representative cases of a matrix in every run, and some of the others in a sampled one. A
// case is drawn by its name, so that every commit is judged by the same cases.
func skipUnlessDrawn(t *testing.T, isRepresentative bool) {
	t.Helper()
	if isRepresentative {
		return
	}
	fullOnly(t, "the whole matrix")
	if crc32.ChecksumIEEE([]byte(t.Name()))%casesPerDrawnCase != 0 {
		matrix, _, _ := strings.Cut(t.Name(), "/")
		pgtest.SkipIfSampled(t, matrix)
	}
}
