package config

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"io"
	"maps"
	"os"
	"slices"
	"sync"
	"time"

	"reprise.dev/reprise/batch/base/schedule"
	"reprise.dev/reprise/batch/handler"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/timetable"
)

func (s Schedule) checks() bool { return s.Task == "queue" && s.Mode == string(record.Simulate) }

// checked returns the handlers that a schedule checks: the one that it names, or all that take its types.
func (c *Config) checked(s Schedule) (names []string) {
	if !s.checks() {
		return nil
	}
	if s.Handler != "" {
		if h, err := c.Handlers().Get(s.Handler); err == nil {
			names = append(names, h.Name())
		}
		return names
	}
	for _, name := range slices.Sorted(maps.Keys(c.Handlers())) {
		takes := func(t string) bool { return slices.Contains(c.handlers[name].Types(), t) }
		if len(s.Types) == 0 || slices.ContainsFunc(s.Types, takes) {
			names = append(names, name)
		}
	}
	return names
}

func (c *Config) watches(s Schedule) (list []timetable.Watch) {
	meanings := c.Meanings()
	for _, name := range c.checked(s) {
		list = append(list, timetable.Watch{
			Handler: name, Code: c.code(name, meanings[name]), Days: cmp.Or(s.CompareDays, defaultSchedule.CompareDays),
			Lag: s.TolerateLag, RotateEvents: s.RotateEvents,
		})
	}
	return list
}

// LagOf returns for how long the first schedule that checks a handler takes an unprocessed event for lag; 0 for the
// default.
func (c *Config) LagOf(handler string) time.Duration {
	for _, s := range c.Schedules {
		if slices.Contains(c.checked(s), handler) {
			return s.TolerateLag
		}
	}
	return 0
}

// Codes returns a digest of the code of each handler that a schedule checks.
func (c *Config) Codes() map[string]string {
	codes := map[string]string{}
	for _, s := range c.Schedules {
		for _, w := range c.watches(s) {
			codes[w.Handler] = w.Code
		}
	}
	return codes
}

// code returns a digest of all that determines a handler's results. For a handler in Go that includes the program
// itself: nobody has to remember to raise a version.
func (c *Config) code(name string, m record.Meaning) string {
	if slices.Contains(c.added, name) {
		return m.CodeDigest(program())
	}
	return m.CodeDigest()
}

// program returns a digest of this program's file; "" if that cannot be read.
var program = sync.OnceValue(func() string {
	file, err := os.Open("/proc/self/exe") // where there is one, it stays the running program after a deploy
	if name, unknown := os.Executable(); err != nil && unknown == nil {
		file, err = os.Open(name)
	}
	if err != nil {
		return ""
	}
	defer file.Close()
	sum := sha256.New()
	if _, err := io.Copy(sum, file); err != nil {
		return ""
	}
	return hex.EncodeToString(sum.Sum(nil))
})

// Broken starts the processes of handlers on this host, and returns the handlers that fail, with the reasons.
func (c *Config) Broken(ctx context.Context) map[string]error {
	broken := map[string]error{}
	for name, h := range c.Handlers() {
		if h, ok := h.(*handler.Handler); ok {
			if err := h.Check(ctx); err != nil {
				broken[name] = err
			}
		}
	}
	return broken
}

// Unreached returns the handlers whose code is elsewhere and has not stated its version, with the reasons.
func (c *Config) Unreached() map[string]error {
	unreached := map[string]error{}
	for name, h := range c.Handlers() {
		if h, ok := h.(*handler.Handler); ok && h.CheckIdentity() != nil {
			unreached[name] = h.CheckIdentity()
		}
	}
	return unreached
}

// Close ends the processes of the handlers.
func (c *Config) Close() {
	for _, h := range c.handlers {
		if h, ok := h.(*handler.Handler); ok {
			if source, ok := h.Source.(interface{ Close() }); ok {
				source.Close()
			}
		}
	}
}

// omissions returns what no check compares, as far as it concerns a schedule; nil if there is nothing.
func (c *Config) omissions(of Schedule, now time.Time) *record.Omissions {
	var o record.Omissions
	mine, checked, covered := c.checked(of), map[string]bool{}, map[time.Weekday]bool{}
	for _, s := range c.Schedules {
		theirs := c.checked(s)
		for _, name := range theirs {
			checked[name] = true
		}
		spec, err := schedule.Parse(s.Spec)
		if err != nil || !slices.ContainsFunc(theirs, func(name string) bool { return slices.Contains(mine, name) }) {
			continue
		}
		zone := c.zoneOf(s)
		for i := range 7 {
			day := schedule.DayOf(now, zone).Add(i + 1)
			from, to := day.Window()
			if slot := schedule.Next(spec, zone, from.Add(-1)); !slot.IsZero() && slot.Before(to) {
				covered[day.Add(-s.DaysAgo).Start().In(zone).Weekday()] = true
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(c.Handlers())) {
		if !checked[name] {
			o.Handlers = append(o.Handlers, name)
		}
	}
	for day := time.Sunday; day <= time.Saturday; day++ {
		if !covered[day] {
			o.Days = append(o.Days, day)
		}
	}
	if len(mine) == 0 || len(o.Messages()) == 0 {
		return nil
	}
	return &o
}

// Unchecked says, for each schedule that checks, which handlers and days no check compares.
func (c *Config) Unchecked(now time.Time) (said []message.Message) {
	for _, s := range c.Schedules {
		if o := c.omissions(s, now); o != nil {
			said = append(said, message.About(message.Text(s.Name), message.NotCompared(o.Messages())))
		}
	}
	return said
}
