package app

import (
	"math"
	"runtime/debug"
	"testing"
)

func TestLiftMemoryLimit(t *testing.T) {
	const limit = 1 << 40
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(limit))
	t.Setenv("GOGC", "")
	for ofUser, want := range map[string]int64{"": math.MaxInt64, "1TiB": limit} {
		t.Setenv("GOMEMLIMIT", ofUser)
		restore := LiftMemoryLimit()
		lifted := debug.SetMemoryLimit(-1)
		restore()
		if restored := debug.SetMemoryLimit(-1); lifted != want || restored != limit {
			t.Errorf("with GOMEMLIMIT=%s the limit is %d, and afterwards %d", ofUser, lifted, restored)
		}
	}
}
