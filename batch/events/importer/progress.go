package importer

import (
	"os"
	"time"

	"reprise.dev/reprise/batch/events/number"
)

// Progress describes a running import. Bytes are counted in the stored files, twice for a file that is read twice; a
// total of 0 is unknown.
type Progress struct {
	File                  string
	Sorting               bool  // nothing is imported yet: events are being ordered
	BytesRead, BytesTotal int64 // of all files
	Rows, Rejected        int64

	// The database's current work while no file is read; else 0.
	Phase  number.Phase
	Events int64         // number of events in this phase
	For    time.Duration // duration so far
}

// Account is the last phase: the database counts orders and gaps.
const Account = number.Numbers + 1

// Turn is the phase in which an import waits for the lock of the archive.
const Turn = Account + 1

func (r *run) progress(f *fileRun) {
	if r.o.Progress == nil {
		return
	}
	p := r.soFar()
	p.File = f.Name
	if f.SHA256 == "" { // still being read
		p.BytesRead += f.source.Stored.N.Load()
	}
	r.o.Progress(p)
}

func (r *run) soFar() Progress {
	return Progress{
		Sorting: r.sorting, BytesRead: r.read, BytesTotal: r.total, Rows: r.report.Read,
		Rejected: r.report.RejectedTotal(),
	}
}

// waiting reports every second while f waits for the database to process events. f reports its phases.
func (r *run) waiting(events int64, f func(begin func(number.Phase)) error) error {
	if r.o.Progress == nil || events == 0 {
		return f(func(number.Phase) {})
	}
	phases, told := make(chan number.Phase), make(chan struct{})
	go func() {
		defer close(told)
		p, began, tick := r.soFar(), time.Now(), time.NewTicker(time.Second)
		defer tick.Stop()
		p.Events, p.Phase = events, Turn
		for {
			select {
			case phase, more := <-phases:
				if !more {
					return
				}
				p.Phase = phase
			case <-tick.C:
			}
			p.For = time.Since(began)
			r.o.Progress(p)
		}
	}()
	defer func() {
		close(phases)
		<-told
	}()
	return f(func(phase number.Phase) { phases <- phase })
}

// totalSize returns 0 if any size is unknown.
func totalSize(names []string) (total int64) {
	for _, name := range names {
		info, err := os.Stat(name)
		if err != nil || !info.Mode().IsRegular() {
			return 0
		}
		total += info.Size()
	}
	return total
}
