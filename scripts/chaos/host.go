package main

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"time"
)

// host is a configuration: the settings that may differ between hosts of one database, and the divisor, which may not.
type host struct {
	divisor     int
	workers     int
	slice       time.Duration
	chunk       int
	rowRate     int
	gapWait     time.Duration
	concurrency int
	rate, burst int
	breaker     int
	breakerWait time.Duration
	zone        string
	sweepPeriod time.Duration
}

// The divisors of the live consumer's bug, and of the fixed program.
const (
	wrongDivisor = 1000
	rightDivisor = 100
)

// usual is the default configuration of a host.
func usual(divisor int) host {
	return host{
		divisor: divisor, workers: 2, slice: 2 * time.Second, chunk: 20_000, gapWait: 30 * time.Second,
		concurrency: 8, breaker: 20, breakerWait: 2 * time.Second, zone: "UTC", sweepPeriod: sweepPeriod,
	}
}

// drawn returns a random configuration that a host may have.
func drawn(divisor int, random *rand.Rand) host {
	seconds := func(most int) time.Duration { return time.Duration(1+random.IntN(most)) * time.Second }
	return host{
		divisor: divisor, workers: 1 + random.IntN(4), slice: seconds(4), chunk: 100 << random.IntN(8),
		gapWait: seconds(30), concurrency: 1 + random.IntN(24), rate: random.IntN(3) * 200, burst: random.IntN(20),
		breaker: 5 + random.IntN(40), breakerWait: seconds(3),
		zone:        []string{"UTC", "America/Sao_Paulo", "Pacific/Apia", "Australia/Lord_Howe"}[random.IntN(4)],
		sweepPeriod: seconds(int(sweepPeriod / time.Second)), rowRate: random.IntN(3) * 1000,
	}
}

// config returns the file that a process starts with. The live consumer has the bug until it is fixed. Where hosts
// differ, each start has another configuration. The second runner sometimes has the bug too: it must leave replays that
// were queued without the bug to the first.
func (s *site) config(name string, random *rand.Rand) (string, error) {
	divisor := rightDivisor
	if name == "live" && !s.fixed.Load() {
		divisor = wrongDivisor
	}
	h := usual(divisor)
	if s.Hosts && !s.calmed.Load() {
		if name == "run-2" && random.IntN(4) == 0 {
			divisor = wrongDivisor
			s.tally.add(strays, 1)
		}
		h = drawn(divisor, random)
	}
	path := filepath.Join(s.dir, name+".toml")
	return path, s.writeConfig(path, h)
}

func (s *site) writeConfig(path string, h host) error {
	text := fmt.Sprintf(`
zone = %q
[run]
rows_per_second = %d
workers = %d
slice = %q
chunk = %d
gap_wait = %q
give_up_after = "1h"
[ledger]
sweep_age = %q
margin = "500ms"
[commission]
divisor = %d
ordered = %v
[effects.%s]
mode = "aplicar"
on_failure = %q
provider = "p"
[providers.p]
%s
timeout = %q
%s
rate = %d.0
burst = %d
breaker_after = %d
breaker_wait = %q
[[schedule]]
name = "sweep"
spec = "@every %s"
task = "sweep"
`, h.zone, h.rowRate, h.workers, h.slice, h.chunk, h.gapWait, sweepAge, h.divisor, s.Ordered, notify, s.Policy,
		s.transport(), callTimeout, s.concurrencyLine(h), h.rate, h.burst, h.breaker, h.breakerWait, h.sweepPeriod)
	return os.WriteFile(path, []byte(text), 0o600)
}
