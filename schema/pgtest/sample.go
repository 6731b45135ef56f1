package pgtest

import (
	"os"
	"testing"
)

// sampleVariable is set by "scripts/test --full", and by the runs of the mutants, which must all die under that tier.
const sampleVariable = "REPRISE_TEST_SAMPLE"

// IsSampled reports whether a test should play only a part of its volume, its seeds or its matrix of faults. A plain
// "go test" and "scripts/test --long" play all of it.
func IsSampled() bool { return testing.Short() || os.Getenv(sampleVariable) != "" }

// SkipIfSampled leaves a test or a case to the runs that play everything. It names the test that covers the same rule
// in a sampled run.
func SkipIfSampled(t testing.TB, coveringTest string) {
	t.Helper()
	if IsSampled() {
		t.Skipf("left to scripts/test --long --everything; %s covers its rule meanwhile", coveringTest)
	}
}
