package status

import (
	"context"
	"fmt"
	"time"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record/logrange"
)

// An event with a wrong date in the future must not make the archive look current.
const newestEventSQL = `
	select max(ocorrido_em) from` + logrange.View + `
	where ocorrido_em > '-infinity' and ocorrido_em <= $1::timestamptz + interval '1 hour'`

// usualAgeSQL takes the median age of the newest event at this time of the last five weeks, in seconds: a shop may
// close on weekends. An age of a week or more is an outage, and never usual.
const usualAgeSQL = `
	select coalesce(extract(epoch from percentile_disc(0.5) within group (order by age)), 0)::float8
	from generate_series(1, 5) weeks, lateral (select $1::timestamptz - weeks * interval '168 hours' as at) w, lateral (
		select w.at - max(ocorrido_em) as age from` + logrange.View + `
		where ocorrido_em > w.at - interval '168 hours' and ocorrido_em <= w.at) a`

// archive finds an archive that gets no events any more.
func (r *reader) archive(ctx context.Context) error {
	if err := r.from.QueryRow(ctx, newestEventSQL, r.At).Scan(&r.NewestEvent); err != nil {
		return fmt.Errorf("the newest event: %w", err)
	}
	f := Finding{Kind: Archive, What: message.ArchiveEmpty(), Since: r.NewestEvent, Command: "reprise import --help"}
	switch limit := r.limits.ArchiveAge; {
	case limit == 0:
	case r.NewestEvent == nil:
		r.need(f)
	case r.At.Sub(*r.NewestEvent) > limit:
		var quiet float64
		if err := r.from.QueryRow(ctx, usualAgeSQL, r.At).Scan(&quiet); err != nil {
			return fmt.Errorf("the usual age of the newest event: %w", err)
		}
		if r.At.Sub(*r.NewestEvent).Seconds() > quiet+min(limit/2, 12*time.Hour).Seconds() {
			f.What = message.ArchiveStale(*r.NewestEvent, limit)
			r.need(f)
		}
	}
	return nil
}
