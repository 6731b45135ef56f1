package group

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

// waitFor plays a wave of two calls, of which one takes that long, and returns how long the lane has waited.
func waitFor(pacer *Pacer, commitTime, callTime time.Duration) time.Duration {
	began := time.Now()
	wave := pacer.StartWave(2, commitTime)
	wave.EndCall()
	time.AfterFunc(callTime, wave.EndCall)
	pacer.AwaitWave()
	waited := time.Since(began)
	time.Sleep(commitTime)
	synctest.Wait()
	return waited
}

func TestPacer_WaitsOnlyForQuickProviders(t *testing.T) {
	const (
		quick  = time.Millisecond
		commit = 2 * time.Millisecond
		slow   = 50 * time.Millisecond
	)
	often := func(callTimes ...time.Duration) []time.Duration { return slices.Repeat(callTimes, 40) }
	for name, c := range map[string]struct {
		commitTime time.Duration
		callTimes  []time.Duration
		lastWait   time.Duration
	}{
		"the first wave":                     {commit, []time.Duration{quick}, 0},
		"a quick provider":                   {commit, often(quick), quick},
		"a slow provider":                    {commit, often(slow), 0},
		"a slow provider beside a quick one": {commit, often(quick, quick, slow), 0},
		"one call hangs":                     {commit, append(often(quick), time.Hour), 3 * time.Millisecond},
		"it hangs after a long commit":       {time.Second, append(often(quick), time.Hour), 5 * time.Millisecond},
		"slow calls and longer commits":      {time.Second, often(slow), 0},
		"a provider becomes slow":            {commit, append(often(quick), slow, slow, slow), 0},
		"a provider becomes quick":           {commit, append(often(slow), often(quick)...), quick},
	} {
		synctest.Test(t, func(t *testing.T) {
			var pacer Pacer
			var waited time.Duration
			for _, callTime := range c.callTimes {
				waited = waitFor(&pacer, c.commitTime, callTime)
			}
			if waited != c.lastWait {
				t.Errorf("%s: the lane waited %v, want %v", name, waited, c.lastWait)
			}
		})
	}
}
