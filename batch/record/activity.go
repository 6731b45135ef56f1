package record

import "time"

// Activity is what a replay does: its state, and for an unfinished one whether it makes progress. Every screen and
// command takes it from [ActivityOf].
type Activity string

// The activities that are not states.
const (
	Stalled Activity = "stalled" // no process can work it
	Waiting Activity = "waiting" // for what [Replay.Waiting] says
	Pausing Activity = "pausing" // paused, but a process still works on a partition
)

// Signs are the facts that tell whether a replay makes progress.
type Signs struct {
	Now   time.Time
	Hosts []Host
	Read  bool // Hosts were read
	Owned bool // a process works on a partition
	Moves bool // see [Speed.Moves]
}

// hostGone is the age of the last heartbeat from which a process counts as lost; heartbeats come every five seconds.
const hostGone = 30 * time.Second

// RoleLive is the role of a live consumer, which works no replays.
const RoleLive = "live"

// ActivityOf returns what a replay does.
func ActivityOf(r Replay, s Signs) Activity {
	switch r.State {
	case Running, Queued:
		if s.Read && r.Holder == "" && !s.hasRunnerFor(r) {
			return Stalled
		}
		if r.State == Running && !r.Waiting.IsZero() && !s.Moves {
			return Waiting
		}
	case Paused:
		if s.Owned {
			return Pausing
		}
	case Done, Partial, Failed, Cancelled:
	}
	return Activity(r.State)
}

func (s Signs) hasRunnerFor(r Replay) bool {
	for _, h := range s.Hosts {
		lacksRepairFile := !r.Abilities().RunsAnywhere && h.Meanings[r.Handler] == nil
		if h.Role != RoleLive && !h.Outdated && !lacksRepairFile && s.Now.Sub(h.SeenAt) <= hostGone {
			return true
		}
	}
	return false
}

// Signs returns the signs in a snapshot.
func (p Progress) Signs() Signs {
	s := Signs{Now: p.At, Hosts: p.Hosts, Read: true, Moves: p.Speed.Moves()}
	for _, part := range p.Partitions {
		s.Owned = s.Owned || part.Owner != "" && !part.Done
	}
	return s
}
