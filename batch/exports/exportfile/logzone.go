package exportfile

import (
	"slices"
	"strings"
	"sync"
	"time"

	"reprise.dev/reprise/schema/lazy"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/heading"
	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/events/decode"
)

// Some exports have the zone of their times in a column of its own.

// zoneName may begin with the name of the column whose zone it has, as "Booking Date TimeZone" does.
var zoneName = lazy.Regexp(`^(.*?)(timezone|tz|fuso|fusohorario|zeitzone)$`)

// zoneCellOf returns the zone that a line states for the times of a column, or "".
func (x *export) zoneCellOf(line gjson.Result, column string) string {
	var general, own []string
	line.ForEach(func(name, _ gjson.Result) bool {
		// Every line comes here, and folding a name is slow.
		if !strings.ContainsAny(name.Str, "zZfF") {
			return true
		}
		switch found := zoneName().FindStringSubmatch(heading.Stem(name.Str)); {
		case found == nil:
		case found[1] == "":
			general = append(general, name.Str)
		case found[1] == heading.Stem(column):
			own = append(own, name.Str)
		}
		return true
	})
	if own == nil {
		own = general
	}
	if len(own) != 1 {
		return ""
	}
	x.useAsTimePart(own[0])
	return filledText(decode.Written(line.Get(gjson.Escape(own[0]))))
}

// zoneOffsets has common abbreviations, as PostgreSQL reads them by default.
var zoneOffsets = map[string]string{
	"PST": "-08:00", "PDT": "-07:00", "EST": "-05:00", "EDT": "-04:00", "BRT": "-03:00", "CET": "+01:00", "CEST": "+02:00",
}

// withZone appends a cell's zone to a local time, if that can be read. The zone that a person has stated, which may be
// nil, says what its own abbreviation means: PST is also the time of Manila.
func withZone(local, cell string, stated *time.Location) (zoned string, isKnown bool) {
	abbreviation := strings.ToUpper(cell)
	for _, zone := range []string{abbreviation, zoneOffsets[abbreviation]} {
		zoned = local + " " + zone
		canRead := func(order value.Dates) bool {
			_, fault := order.Instant([]byte(zoned), stated)
			return fault == nil
		}
		if zone != "" && slices.ContainsFunc([]value.Dates{value.MonthFirst, value.DayFirst}, canRead) {
			return zoned, true
		}
	}
	return local, false
}

// loadedZones spares each line the reading of its zone's rules.
var loadedZones sync.Map

// zoneNamed returns a zone such as Europe/Amsterdam, or nil.
func zoneNamed(name string) *time.Location {
	if known, isKnown := loadedZones.Load(name); isKnown {
		return known.(*time.Location)
	}
	if !strings.Contains(name, "/") {
		return nil
	}
	zone, err := time.LoadLocation(name)
	if err != nil {
		return nil
	}
	loadedZones.Store(strings.Clone(name), zone)
	return zone
}

// timeInZone reads a local time by the zone in another cell of its line.
func (x *export) timeInZone(c *decode.Document, local, cell string) value.Instant {
	ofFile := c.D.Zone
	defer func() { c.D.Zone = ofFile }()
	if x.hasAssumedZone {
		c.D.Zone = nil
	}
	text, isKnown := withZone(local, cell, c.D.Zone)
	// A zone by its name may be that of the recipient, so a person's word goes before it.
	if !isKnown && c.D.Zone == nil {
		c.D.Zone = zoneNamed(cell)
	}
	if !isKnown && c.D.Zone == nil {
		c.Fail(value.CodeNoZone, "the time zone %q is not known", "o fuso %q não é conhecido", value.Excerpt(cell))
		return value.Instant{}
	}
	return c.Moment(gjson.Result{Type: gjson.String, Str: text})
}
