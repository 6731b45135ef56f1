package source

import (
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/schema/bilingual"
)

// ties counts the new events of a table that have no version, and the same cursor as an earlier one of their key.
func (b batch) ties() (count int) {
	if b.Unordered {
		return 0
	}
	keys, rank := map[string]bool{}, int64(0)
	for _, r := range b.Rows {
		m := &b.Messages[r.Line.Number]
		mayTie := r.Version == 0 && m.Rank != 0 && !m.Sole
		if !mayTie || m.Again {
			continue
		}
		if m.Rank != rank {
			rank = m.Rank
			clear(keys)
		}
		if keys[string(r.Order)] {
			count++
		}
		keys[string(r.Order)] = true
	}
	return count
}

// warnOfTies keeps their count in the report. It logs only the first, since a table with ties keeps having them.
func (n *session) warnOfTies(count int) {
	if count == 0 {
		return
	}
	first := n.ties == 0
	n.ties += count
	n.report.Warning = message.Of(bilingual.Errorf(
		"events with the same %s as an earlier one of their key, so far: %d. Only their place on disk sorts them, which "+
			"an update changes; give the events versions, or take a bigserial column as the cursor",
		"eventos com o mesmo %s que um anterior da sua chave, até agora: %d. Só o lugar deles no disco os ordena, e uma "+
			"alteração o muda; dê versões aos eventos, ou use uma coluna bigserial como cursor", n.config.Cursor, n.ties))
	if first {
		n.log.Warn("pull", "warning", n.report.Warning)
	}
}
