package table

import (
	"context"
	"maps"
	"slices"
	"time"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/schema/bilingual"
)

// A time cursor never reads a row that appears behind its overlap. So the reader counts the rows that leave the
// overlap, by the hour of their time, and compares those counts with the table now and then.
const (
	hourMicros   = int64(time.Hour / time.Microsecond)
	recountEvery = 10 * time.Minute
	// These limit the size of the cursor, and the cost of a comparison.
	mostHours       = 7 * 24
	mostCountedRows = 2_000_000
)

// hourCounts is stored in the cursor of a table with times. It counts the rows after From and up to To.
type hourCounts struct {
	From int64           `json:"from"`
	To   int64           `json:"to"`
	Rows map[int64]int64 `json:"rows"` // by hours since 1970
}

func hourOf(micros int64) int64 {
	if micros < 0 {
		return (micros+1)/hourMicros - 1
	}
	return micros / hourMicros
}

// add counts the rows of one time, which is later than all before it.
func (c *hourCounts) add(micros, rows int64) {
	if micros <= c.To || rows == 0 {
		return
	}
	c.To = micros
	hour := hourOf(micros)
	isNewHour := c.Rows[hour] == 0
	c.Rows[hour] += rows
	if isNewHour {
		c.dropOldest()
	}
}

// dropOldest keeps the counts within their limits. The last two hours always stay.
func (c *hourCounts) dropOldest() {
	var sum int64
	for _, rows := range c.Rows {
		sum += rows
	}
	for len(c.Rows) > mostHours || (len(c.Rows) > 2 && sum > mostCountedRows) {
		oldest := slices.Min(slices.Collect(maps.Keys(c.Rows)))
		sum -= c.Rows[oldest]
		delete(c.Rows, oldest)
		c.From = (oldest+1)*hourMicros - 1
	}
}

const countHoursSQL = `
	select floor(NUMBER / 3600e6::float8)::bigint, count(*) from TABLE
	where COLUMN > $1::text::TYPE and COLUMN <= $2::text::TYPE group by 1`

// findLateRows begins a round of a time cursor. It sets r.missed if an hour has more rows than were read.
func (r *reader) findLateRows(ctx context.Context) error {
	t := r.table
	from := r.round.at
	if r.Hours == nil {
		r.Hours = &hourCounts{From: from, To: from, Rows: map[int64]int64{}}
	}
	c := r.Hours
	// The round reads counted rows again if the last one was interrupted, or if the overlap has been raised.
	readsCounted := from < c.To
	if !readsCounted && time.Since(r.recountedAt) < recountEvery {
		return nil
	}
	r.recountedAt = time.Now()
	c.To = min(c.To, from)
	c.From = min(c.From, c.To)
	found, err := db.Pairs[int64, int64](ctx, r.tx, t.sql(countHoursSQL), t.text(c.From), t.text(c.To))
	if err != nil {
		return err
	}
	var late int64
	var hours []int64
	for hour, rows := range found {
		if rows > c.Rows[hour] {
			late += rows - c.Rows[hour]
			hours = append(hours, hour)
		}
	}
	clear(c.Rows)
	maps.Copy(c.Rows, found)
	c.dropOldest()
	if late > 0 {
		r.missed = bilingual.Errorf(
			"rows of %s that came too late for the cursor, and were not read: %d, with %s between %s and %s. "+
				`Archive them with "reprise source pull --again", replay their days, and raise overlap`,
			"linhas de %s que chegaram tarde demais para o cursor, e não foram lidas: %d, com %s entre %s e %s. "+
				`Arquive-as com "reprise source pull --again", reprocesse os dias delas, e aumente overlap`,
			t.Name, late, r.Column, hourText(slices.Min(hours)), hourText(slices.Max(hours)+1))
	}
	return nil
}

func hourText(hour int64) string {
	return time.UnixMicro(hour * hourMicros).UTC().Format("2006-01-02T15:04")
}
