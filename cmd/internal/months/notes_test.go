package months_test

import (
	"slices"
	"time"
)

// note is an event that gives neither a state nor a message. The handler skips it, or ignores its type.
type note struct {
	key     string
	version int
	daysAgo int
}

// writeNote archives a note, and has the consumer pass it. The consumer may raise the row's version.
func (m *month) writeNote(key string, daysAgo int, raisesVersion bool) {
	m.catchUp()
	m.eventCount++
	written := note{key: key, daysAgo: daysAgo}
	occurredAt := m.today.AddDate(0, 0, -daysAgo).Add(time.Duration(m.eventCount) * time.Minute)
	eventType := drawFrom(m, []string{"note", "shipment"})
	var position int64
	must(m.t, m.database.QueryRow(m.t.Context(),
		`select posicao, versao from evento_arquivado_acrescenta('e' || $1::int, $4, $2, '{}', $3)`,
		m.eventCount, key, occurredAt, eventType).Scan(&position, &written.version))
	m.notes = append(m.notes, written)
	m.moveCheckpoint(position)
	m.say("  a %s for %s, version %d, on %s; the row gets that version: %t",
		eventType, key, written.version, m.date(daysAgo), raisesVersion)
	if stored, hasRow := m.rows[key]; hasRow && raisesVersion {
		m.store(key, row{written.version, stored.columns})
	}
}

// stateEventAt returns the event whose values a key's row has at a version, or nil if the key has no such version.
func (m *model) stateEventAt(key string, version int) *event {
	isNote := slices.ContainsFunc(m.notes, func(n note) bool { return n.key == key && n.version == version })
	for _, e := range slices.Backward(m.events) {
		if e.key == key && (e.version == version || (isNote && e.version < version)) {
			return e
		}
	}
	return nil
}

func (m *month) isFold() bool { return m.intended.fold }

// noteOnFold ends a day with a note. A fold's row is compared whatever version the consumer then gives it.
func (m *month) noteOnFold() {
	key := drawFrom(m, m.events).key
	day := m.archiveDay()
	m.writeNote(key, day, m.oneIn(2))
	m.night(day)
}

func (m *month) canRaiseWrongRow() bool {
	return !m.isFold() && m.codeIsRight() && !m.hasFinding() && !m.lagging() && len(m.flawlessKeys()) > 0
}

// noteOnWrongRow raises the version of a wrong row. That must neither close its finding, nor keep a check from finding
// it.
func (m *month) noteOnWrongRow() {
	key := drawFrom(m, m.flawlessKeys())
	m.addByHand(key, drawFrom(m, columns), 1_000_000)
	isRaisedFirst := m.oneIn(2)
	if isRaisedFirst {
		m.writeNote(key, m.daysAgo, true)
	}
	m.queueCheck(m.newestReached(key).daysAgo)
	m.pass()

	day := m.archiveDayWithout(key)
	if !isRaisedFirst {
		m.writeNote(key, day, true)
	}
	m.night(day)
	drawFrom(m, []func(){m.requireVerifyAgrees, m.deployHarmless, m.checkAgain})()
	m.followRemedies()
}

func (m *month) archiveDayWithout(key string) (daysAgo int) {
	allKeys := m.keys
	m.keys = slices.DeleteFunc(slices.Clone(allKeys), func(other string) bool { return other == key })
	defer func() { m.keys = allKeys }()
	return m.archiveDay()
}
