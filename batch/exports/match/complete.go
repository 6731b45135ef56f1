package match

import (
	"os"
	"time"
)

// After an outage nothing more may be sent for hours, so a whole list can end before the calls that are in doubt. Only
// a person knows that it is whole. This file checks such a word against what can be known.

// checkCompleteUntil refuses a time at which the list did not exist yet. Among several files, the one with the newest
// line has to reach that time.
func (j *judge) checkCompleteUntil() error {
	var newest string
	var savedAt time.Time
	for _, one := range j.list.files {
		if saved := one.savedAt(); j.timing.spanOf(one).last.Equal(j.timing.last) && saved.After(savedAt) {
			newest = one.path
			savedAt = saved
		}
	}
	if !j.options.CompleteUntil.After(savedAt) {
		return nil
	}
	return refuse("%s was saved at %s, so it cannot be complete until %s; export it again",
		"%s foi salvo em %s, por isso não pode estar completo até %s; exporte de novo",
		newest, inUTC(savedAt), inUTC(j.options.CompleteUntil))
}

func (f *file) savedAt() time.Time {
	now := time.Now()
	if info, err := os.Stat(f.path); err == nil && f.path != "-" && info.Mode().IsRegular() && info.ModTime().Before(now) {
		return info.ModTime()
	}
	return now
}

// lastsUntil reports whether a line, or a person's word, shows that the list reaches a time.
func (j *judge) lastsUntil(at time.Time) bool {
	return j.coverage.LastsUntil(at.UnixMicro()) || !j.options.CompleteUntil.Before(at)
}

// neededUntil returns the time after which no call for an effect can make a line.
func (j *judge) neededUntil(e *effect) time.Time { return e.until.Add(j.lateness) }

// end returns the time until which each done effect must have its line.
func (j *judge) end() time.Time {
	if j.options.CompleteUntil.After(j.timing.last) {
		return j.options.CompleteUntil
	}
	return j.timing.last
}
