package table

import (
	"cmp"
	"context"
	"time"

	"reprise.dev/reprise/batch/base/schedule"
	"reprise.dev/reprise/batch/base/when"
)

// $1: the zone in which the column tells the time.
const goalSQL = `
	select (select NUMBER from TABLE where VALID order by COLUMN desc limit 1),
		exists (select from TABLE where VOID),
		(extract(epoch from now() at time zone $1::text) * 1000000)::bigint`

// round reads up to the highest value that was visible at its beginning.
type round struct {
	began    time.Time
	at, goal int64    // all rows up to at are read
	issued   int64    // the sequence's last number, which may lie beyond the rows
	writers  []writer // that may still commit a row below goal
	blocked  bool     // at a gap, by them
	void     bool     // some rows have no value
	read     int64
	deleted  int64 // by the statistics, before goal was read

	// For times.
	now, known int64           // the server's clock, and the cursor, at its beginning
	settled    int64           // rows up to here are behind the overlap of the next round
	recounted  bool            // it has looked for late rows, if that was due
	seen       map[uint64]bool // the rows that the next round reads again
}

func (r *reader) beginRound(ctx context.Context) (err error) {
	o := &round{began: time.Now(), at: r.After, goal: start, issued: start, known: r.After, seen: map[uint64]bool{}}
	o.deleted = r.table.Deleted
	zone := "UTC"
	if r.table.Type == "timestamp without time zone" || r.table.dated() {
		zone = cmp.Or(r.Zone, zone)
	}
	var highest *int64
	if err := r.tx.QueryRow(ctx, r.table.sql(goalSQL), zone).Scan(&highest, &o.void, &o.now); err != nil {
		return err
	}
	if r.round = o; highest != nil {
		o.goal = *highest
	}
	first := r.Identity == ""
	if first {
		r.Identity, r.Backfill = r.table.identity, new(o.goal)
	}
	if r.table.timed() {
		o.settled, err = r.overlapFrom(max(o.at, min(o.goal, o.now)), zone)
		if err != nil {
			return err
		}
		o.at, err = r.overlapFrom(o.at, zone)
		return err
	}
	if r.table.counted() {
		o.issued, err = r.lastIssued(ctx)
		if err != nil {
			return err
		}
	}
	if first {
		r.History = max(o.goal, 0)
	}
	if first && o.goal == start && r.table.counted() { // the numbers so far are from before the source
		r.Cleared = new(max(o.issued, 0))
	}
	if o.goal > o.at || o.issued > o.at && (r.Cleared == nil || o.issued > *r.Cleared) {
		o.writers, err = r.readWriters(ctx)
	}
	return err
}

// overlapFrom returns the time after which a round reads again. Local times repeat an hour when the clocks go back.
func (r *reader) overlapFrom(at int64, zone string) (int64, error) {
	if at == start {
		return at, nil
	}
	place, err := schedule.Zone(zone)
	if err != nil {
		return at, err
	}
	from := at - r.overlap()
	again := max(when.Repetition(time.UnixMicro(from).UTC(), place), when.Repetition(time.UnixMicro(at).UTC(), place))
	return from - again.Microseconds(), nil
}
