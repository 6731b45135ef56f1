package formats

import (
	"cmp"
	"encoding/binary"
	"strconv"
	"time"

	"reprise.dev/reprise/schema/lazy"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/base/when"
	"reprise.dev/reprise/batch/events/decode"
)

// Values of source.connector in changes that were converted to Debezium's form.
const (
	byWal2json = "wal2json"
	byMaxwell  = "Maxwell"
	byCanal    = "Canal"
	byExport   = "export" // a plain row of an outbox table
)

// converted returns who wrote a change; "" for Debezium.
func converted(source gjson.Result) string {
	switch by := source.Get("connector").Str; by {
	case byWal2json, byMaxwell, byCanal, byExport:
		return by
	}
	return ""
}

// changeTime returns the time of a change's commit, else that of its capture, in milliseconds. Old versions of
// Debezium write 0 for the first in snapshots.
func changeTime(c *decode.Document) gjson.Result {
	if t := c.First("source.ts_ms"); t.Exists() && t.Raw != "0" {
		return t
	}
	return c.First("ts_ms")
}

// outboxPlace puts a change in the order of commits, from the log of its database, its message, or the file.
func outboxPlace(c *decode.Document, r *decode.Row, source gjson.Result) {
	committed := changeTime(c).Int() * value.UnitMillis
	switch connector := source.Get("connector").Str; {
	case connector == byWal2json:
		commitPlace(c, r, source.Get("ts_us").Int(), source.Get("lsn").Int())
	case connector == "postgresql", source.Get("lsn").Type != gjson.Null:
		commitPlace(c, r, cmp.Or(source.Get("ts_us").Int(), committed), c.Count(value.CodePosition, 0, "source.lsn"))
	case connector == "mysql", source.Get("file").Type != gjson.Null:
		binlogPlace(c, r, source)
	case c.Message != nil:
		place(c, r)
		r.Own = false
	default:
		r.Listed, r.OpenTies = true, connector == byExport
	}
	r.Instant = cmp.Or(committed, r.Instant)
}

const changesLog = "changes"

// commitPlace places a change of PostgreSQL. Its lsn says when the row was written, and a transaction that wrote first
// may commit last. So the time of the commit decides, also between partitions and files. Where that time ties or goes
// back, the order of delivery does: the offset in a partition, the line in a file.
func commitPlace(c *decode.Document, r *decode.Row, committed, lsn int64) {
	r.Log, r.Number = changesLog, committed
	stream, reached := "last change in "+c.D.File, lsn // where lsn and time both go back, the file does
	if c.Message != nil {
		stream, reached, r.Minor = "last change of "+c.Log, c.Number.Int(), lsn
	}
	last := make([]int64, 3) // reached, Number and Minor
	_, err := binary.Decode([]byte(c.D.Memory[stream]), binary.BigEndian, last)
	if err == nil && reached >= last[0] && (r.Number < last[1] || r.Number == last[1] && r.Minor < last[2]) {
		r.Number, r.Minor = last[1], last[2] // the line breaks this tie
	}
	kept, _ := binary.Append(nil, binary.BigEndian, []int64{reached, r.Number, r.Minor}) // numbers always encode
	c.D.Memory[stream] = string(kept)
}

var binaryLog = lazy.Regexp(`\.([0-9]{1,7})$`)

const (
	maxLogFile = 1 << 38 // exceeds the size of a MySQL log file
	lastRow    = 1 << 22 // exceeds the rows at one position
	maxOffset  = 1 << 40
)

// binlogPlace places a change of MySQL, whose log is in the order of commits.
func binlogPlace(c *decode.Document, r *decode.Row, source gjson.Result) {
	file := binaryLog().FindStringSubmatch(source.Get("file").Str)
	at := c.Count(value.CodePosition, 0, "source.pos")
	if file == nil || at >= maxLogFile {
		c.Fail(value.CodeMissing, "source.file and source.pos name no place in a binary log",
			"source.file e source.pos não indicam um lugar em um log binário")
		return
	}
	n, _ := strconv.ParseInt(file[1], 10, 64)
	r.Log, r.Number, r.Minor = changesLog, n*maxLogFile+at, min(source.Get("row").Int(), lastRow)*maxOffset
	if c.Message != nil { // all rows of a snapshot are row 0
		r.Minor += c.Number.Int() % maxOffset
	}
}

// nearCommit is longer than a usual transaction, and shorter than any offset of a zone.
const nearCommit = 30 * time.Minute

// wallTime applies the zone to a time that Debezium wrote as a number: it writes a column without a zone as if that
// were UTC. A number that agrees with the commit is an instant already.
func wallTime(c *decode.Document, r *decode.Row, snapshot bool) {
	reading, commit := time.UnixMicro(r.At.Micros).UTC(), time.UnixMicro(r.Instant)
	known := !snapshot && r.Instant != 0
	near := func(t time.Time) bool { return known && t.Sub(commit).Abs() < nearCommit }
	if zone := c.D.Zone; zone != nil && !near(reading) {
		if at := reading.Add(-when.Offset(commit, zone)); near(at) { // also in the hour that a clock change repeats
			r.At.Micros = at.UnixMicro()
		} else {
			r.At = c.Moment(gjson.Result{Type: gjson.String, Str: reading.Format("2006-01-02 15:04:05.999999")})
		}
		r.Names.Resendable = r.At.Micros != reading.UnixMicro() // it may be archived with the reading
	}
	switch {
	case known && !near(time.UnixMicro(r.At.Micros)):
		c.D.Remark("its time is 30 minutes or more from its commit: a column of local times needs its zone (--zone); "+
			"archived events keep their time",
			"seu horário está a 30 minutos ou mais do commit: uma coluna de horários locais precisa do fuso (--zone); "+
				"eventos arquivados mantêm o horário")
	case snapshot && c.D.Zone == nil:
		c.D.Remark("its time has no zone, and is read as UTC (--zone)", "seu horário não tem fuso, e vale como UTC (--zone)")
	}
}
