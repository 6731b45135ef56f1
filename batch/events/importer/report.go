package importer

import (
	"time"

	"reprise.dev/reprise/batch/events/decode"
	"reprise.dev/reprise/batch/events/number"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/replay"
)

// Report is the result of an import. All counts are of events.
type Report struct {
	Files    []FileReport
	DryRun   bool
	Read     int64            // Imported + Repeated + rejected events
	Imported int64            // in a dry run: would be
	Repeated int64            // already archived with the same content
	Rejected map[string]int64 // by code; see the constants Code…
	Rejects  []Reject         // the first ones
	Ignored  map[string]int64 // entries that are not events, by type: tombstones, links
	Notes    map[string]int64 // events worth a check, by reason

	// Said are the texts of Ignored, Notes and Derived.Rule in both languages, by the English one.
	Said map[string]error `json:"-"`

	// Of the archived events, imported or repeated.
	First, Last  int64 // positions
	From, To     time.Time
	Types        map[string]int64
	Samples      []replay.Event // the first three
	CutTimes     int64          // times with digits below the microsecond, which were cut
	Derived      Derived
	Live         Live
	SameVersions []SameVersion // the first ones; all were rejected with CodeSameVersion

	// Of the archive between First and Last; in a dry run, of the imported events only.
	Orders      int64
	Gaps        int64        // missing positions
	FirstGaps   []record.Gap // at most 100
	VersionGaps int64        // versions missing between an order's first and last
	Headless    int64        // orders without a first version in the archive
	// Unexamined is the reason why gaps and orders were not counted, if so.
	Unexamined string
}

// FileReport is the result for one file.
type FileReport struct {
	Name     string // - is standard input
	SHA256   string // of the stored file, in hexadecimal
	Format   string
	Read     int64
	Imported int64
	Repeated int64
	Rejected int64
	Rejects  string // file of its rejects; "" if there is none
	// Resumed is the first line with new events, if an earlier import had loaded those before it.
	Resumed int64
}

// Derived describes how missing numbers were derived.
type Derived struct {
	number.Account
	Rule string // "" if none were
}

// SameVersion is a pair of events with the same version of an order.
type SameVersion struct {
	OrderID           string
	Version           int64
	Archived, Refused string // ids of events
}

// accept counts an event that is in the archive now.
func (r *Report) accept(row *decode.Row) {
	at := time.UnixMicro(row.At.Micros).UTC()
	if len(r.Types) == 0 {
		r.First, r.Last, r.From, r.To = row.Position, row.Position, at, at
	}
	r.First, r.Last = min(r.First, row.Position), max(r.Last, row.Position)
	if at.Before(r.From) {
		r.From = at
	}
	if at.After(r.To) {
		r.To = at
	}
	if n, known := r.Types[string(row.Kind)]; known || len(r.Types) < maxTypes {
		r.Types[string(row.Kind)] = n + 1
	} else {
		r.Types[OtherTypes]++
	}
	r.Live.accept(row.Position)
	if row.At.Cut {
		r.CutTimes++
	}
	if len(r.Samples) < maxSamples {
		r.Samples = append(r.Samples, row.Event())
	}
}

// RejectedTotal returns the number of rejects.
func (r Report) RejectedTotal() int64 {
	var n int64
	for _, count := range r.Rejected {
		n += count
	}
	return n
}

// Partial reports whether events were rejected, which needs a person.
func (r Report) Partial() bool { return r.RejectedTotal() > 0 }

// OtherTypes is the entry in [Report].Types for all types beyond the first thousand.
const OtherTypes = "…"

const (
	maxTypes        = 1000
	maxRejects      = 20 // in a report
	maxGaps         = 100
	maxSamples      = 3
	maxSameVersions = 100
)
