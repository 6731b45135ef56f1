package source

import (
	"cmp"
	"slices"
	"time"

	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/schema/bilingual"
)

// warnOfBatch reports and logs the first warning about a batch. It skips that warning if the report already shows the
// same one.
func (s *readSession) warnOfBatch(batch messageBatch) {
	warning := message.Of(cmp.Or(batch.Batch.Warning, batch.findBackwardTime(), batch.Decoded.Warning))
	if !warning.IsZero() && !warning.Equal(s.report.Warning) {
		s.report.Warning = warning
		s.log.Warn("pull", "warning", warning)
	}
	s.warnOfTies(batch.countTies())
}

// findBackwardTime returns a warning if a row has a higher serial number than the previous row of its key, but an
// earlier time. It tolerates a step back in time that is within the usual duration of a transaction.
func (b *messageBatch) findBackwardTime() error {
	const usualTransaction = int64(10 * time.Second / time.Microsecond)
	if b.Unordered || slices.IsSortedFunc(b.Rows, compareTimes) {
		return nil
	}
	previousTime := map[string]int64{}
	for _, row := range b.Rows {
		msg := b.messageOf(&row)
		if row.Version == 0 && msg.Number != 0 && row.At.Micros+usualTransaction < previousTime[string(row.Order)] {
			return bilingual.Errorf(
				"the row at %s is older than an earlier row of order %s, and follows it all the same. If writers take "+
					"their numbers in blocks, give the events versions, or take a time as the cursor",
				"a linha em %s é mais antiga que uma linha anterior do pedido %s, e mesmo assim vem depois dela. Se os "+
					"números são tomados em blocos, dê versões aos eventos, ou use um horário como cursor",
				msg.Offset, value.Excerpt(row.Order))
		}
		previousTime[string(row.Order)] = row.At.Micros
	}
	return nil
}

// countTies counts the newly read events whose sequence within their key is uncertain. Such an event has no version,
// and shares both its key and its value in the cursor column with an earlier event of the batch.
func (b *messageBatch) countTies() int {
	if b.Unordered {
		return 0
	}
	ties := 0
	var rank int64
	keysAtRank := map[string]bool{}
	for _, row := range b.Rows {
		msg := b.messageOf(&row)
		mayTie := row.Version == 0 && msg.Rank != 0 && !msg.Sole
		if !mayTie || msg.Again {
			continue
		}
		if msg.Rank != rank {
			rank = msg.Rank
			clear(keysAtRank)
		}
		if keysAtRank[string(row.Order)] {
			ties++
		}
		keysAtRank[string(row.Order)] = true
	}
	return ties
}

// warnOfTies warns about events that share a key and a cursor value, because their sequence is uncertain. It updates
// the total in the report each time. It logs only the first time, because a table that has such ties keeps producing
// them.
func (s *readSession) warnOfTies(ties int) {
	if ties == 0 {
		return
	}
	isFirst := s.tiedEvents == 0
	s.tiedEvents += ties
	s.report.Warning = message.Of(bilingual.Errorf(
		"events with the same %s as an earlier one of their key, so far: %d. Only their place on disk sorts them, which "+
			"an update changes; give the events versions, or take a bigserial column as the cursor",
		"eventos com o mesmo %s que um anterior da sua chave, até agora: %d. Só o lugar deles no disco os ordena, e uma "+
			"alteração o muda; dê versões aos eventos, ou use uma coluna bigserial como cursor",
		s.config.Cursor, s.tiedEvents))
	if isFirst {
		s.log.Warn("pull", "warning", s.report.Warning)
	}
}
