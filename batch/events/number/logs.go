package number

import "reprise.dev/reprise/batch/events/decode"

// maxLogs bounds what [logs] remembers: some sources have a log for each aggregate.
const maxLogs = 10_000

// logs knows the latest time in each log so far, as long as the events of each come in its order. Then the database
// need not find it out.
type logs struct {
	ends map[string]decode.Place // the last event of each log, with the latest time
	lost bool                    // they came in another order
}

// latest is the latest time in the log of an event, which is the next one.
func (l *logs) latest(p *decode.Place) int64 {
	if l.lost || p.Log == "" {
		return p.Instant
	}
	end, known := l.ends[p.Log]
	switch {
	case !known && len(l.ends) == maxLogs,
		known && (p.Number < end.Number || p.Number == end.Number && p.Minor < end.Minor):
		l.lost, l.ends = true, nil
		return p.Instant
	case !known:
		end.Instant = p.Instant
	}
	end.Number, end.Minor, end.Instant = p.Number, p.Minor, max(end.Instant, p.Instant)
	l.ends[p.Log] = end
	return end.Instant
}
