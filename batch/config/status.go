package config

import (
	"maps"
	"slices"
	"time"

	"reprise.dev/reprise/batch/status"
)

// StatusLimits returns the limits of the status. A schedule that replays a day expects events of that day; without one
// the archive may be an old export, which is no problem.
func (c *Config) StatusLimits() status.Limits {
	limits := c.Status
	for _, s := range c.Schedules {
		if s.Task == "queue" && c.Status.ArchiveAge == 0 {
			limits.ArchiveAge = max(limits.ArchiveAge, time.Duration(s.DaysAgo+1)*24*time.Hour)
		}
	}
	return limits
}

// StatusQuery returns the query for the status since an instant.
func (c *Config) StatusQuery(since time.Time) status.Query {
	return status.Query{
		Rules: c.Rules(),
		Since: since, Next: c.NextFirings, Limits: c.StatusLimits(), Sources: slices.Collect(maps.Keys(c.Sources)),
		Unreached: c.Unreached(),
	}
}
