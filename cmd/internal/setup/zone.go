package setup

import (
	"slices"
	"time"

	"reprise.dev/reprise/batch/base/schedule"
	"reprise.dev/reprise/batch/base/value"
)

// ProvenZone returns the zone in which a table's times without a zone agree with a time of the same rows that has one.
// It returns "" unless that holds for one of the candidates. Several that agree differ outside the sample, as UTC and
// London do in summer, so they prove nothing.
func (t *Table) ProvenZone(candidates ...string) string {
	places := placesOf(t.rows)
	agreeing := slices.DeleteFunc(slices.Compact(slices.Clone(candidates)), func(name string) bool {
		zone, err := schedule.Zone(name)
		return err != nil || !slices.ContainsFunc(places, func(p *place) bool { return t.agreesIn(zone, p) })
	})
	if len(agreeing) != 1 {
		return ""
	}
	return agreeing[0]
}

// agreesIn reports whether a place has times with a zone, and these are the events' times if those are meant in zone.
func (t *Table) agreesIn(zone *time.Location, p *place) bool {
	agreeing := 0
	for i, text := range p.values {
		instant, fault := value.ParseInstant([]byte(text), nil)
		// The sample was decoded in UTC, so an event's time is the reading of the writer's clock.
		reading := time.UnixMicro(t.rows[i].micros)
		zoned := time.UnixMicro(instant.Micros).In(zone)
		_, offset := zoned.Zone()
		if fault == nil && zoned.Add(time.Duration(offset)*time.Second).Sub(reading).Abs() <= sameMoment {
			agreeing++
		}
	}
	return nearlyAll(agreeing, len(t.rows))
}
