package source

import (
	"cmp"
	"context"
	"crypto/sha256"
	"maps"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/events/archive"
	"reprise.dev/reprise/batch/events/decode"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/bilingual"
)

// messageFault says why a message cannot be archived. It also holds the readable parts of the message's event.
type messageFault struct {
	*value.Fault
	row decode.Row
	// The key and the id are empty if they could not be read. The key is also empty if the message has events of
	// several keys.
	key, id string
	// wasEdited says that the archive already has this message's event, and that only the payloads of the two differ.
	wasEdited bool
}

// batchFaults has the faults of a batch by the indexes of their messages.
type batchFaults map[int64]messageFault

// collectFaults returns the faults that were found while decoding the batch and while appending it to the archive. The
// argument outcomes is the result of the append, or nil if the batch has not been appended yet.
func (b *messageBatch) collectFaults(outcomes []archive.Outcome) batchFaults {
	faults := batchFaults{}
	addEvent := func(row *decode.Row, reason *value.Fault, wasEdited bool) {
		fault := messageFault{reason, *row, storableName(row.Order), storableName(row.ID), wasEdited}
		if other, ok := faults[row.Line.Number]; ok && other.key != fault.key {
			fault.key = ""
		}
		faults[row.Line.Number] = fault
	}
	for i, outcome := range outcomes {
		if outcome.Fault != nil {
			addEvent(&b.Rows[i], outcome.Fault, outcome.Edited)
		}
	}
	for i := range b.Faulty {
		addEvent(&b.Faulty[i], nil, false)
	}
	for _, reject := range b.Rejects {
		fault := faults[reject.Line]
		fault.Fault = &value.Fault{Code: reject.Code, Reason: reject.Why}
		faults[reject.Line] = fault
	}
	// When sources are pulled together, a batch is archived in several pieces. The events of one faulty message may be
	// spread over these pieces. Only the first such piece has the message in b.Rejects, and stores the reject. In later
	// pieces the message's Fault is nil, so the message is dropped here.
	maps.DeleteFunc(faults, func(_ int64, fault messageFault) bool { return fault.Fault == nil })
	return faults
}

// storableName returns an empty string for a key or an id that the database cannot store.
func storableName(name []byte) string {
	if len(name) > ledger.MaxName || !utf8.Valid(name) || strings.ContainsRune(string(name), 0) {
		return ""
	}
	return string(name)
}

// messageDigest identifies a message among the rejects.
func (b *messageBatch) messageDigest(index int64) []byte {
	sum := sha256.Sum256(append([]byte(b.Messages[index].Offset+"\x00"), b.Messages[index].Document...))
	return sum[:]
}

// findErased returns the indexes of the faulty messages whose events a purge has erased. Their contents must not be
// stored again.
func findErased(ctx context.Context, tx pgx.Tx, faults batchFaults) (map[int64]bool, error) {
	indexes := slices.Sorted(maps.Keys(faults))
	rows := make([]decode.Row, len(indexes))
	for i, index := range indexes {
		rows[i] = faults[index].row
	}
	found, err := archive.Erased(ctx, tx, rows)
	isErased := map[int64]bool{}
	for i := range found {
		isErased[indexes[i]] = true
	}
	return isErased, err
}

const insertRejectsSQL = `
	insert into fonte_mensagem
		(fonte, geracao, resumo, lugar, codigo, motivo, documento, pedido_id, evento_id, retem, ordem, passado)
	select @source, @generation, resumo, lugar, codigo,
		-- The document is null if a purge has erased the event. The reason is then left out too, because it may quote
		-- the message.
		case when documento is not null then array[english, portuguese] end, documento,
		nullif(pedido, ''), nullif(evento, ''), retem, ordem, passado
	from unnest(@digests::bytea[], @offsets::text[], @codes::text[], @english::text[], @portuguese::text[],
		@documents::bytea[], @keys::text[], @ids::text[], @blocks::bool[], @ranks::bigint[], @times::bigint[])
		fresh(resumo, lugar, codigo, english, portuguese, documento, pedido, evento, retem, ordem, passado)
	-- This condition avoids duplicate rejects when a table is read again. Normally "on conflict" recognizes a duplicate
	-- by its hash. But an update of the row changes the hash. So the condition finds the earlier reject by its place in
	-- the table, its error code and its event id.
	where not (@rereads and exists (
		select from fonte_mensagem stored
		where stored.fonte = @source and stored.ordem = fresh.ordem and fresh.ordem <> 0 and stored.lugar = fresh.lugar
			and stored.codigo = fresh.codigo and stored.evento_id is not distinct from nullif(fresh.evento, '')
			-- The updated row is skipped in two cases: its earlier reject was dismissed or erased, or that reject only
			-- waits behind another one.
			and (stored.documento is null or stored.codigo = 'held')))
	on conflict do nothing
	returning codigo, documento is not null`

// insertRejects stores the faulty messages of a batch as rejects, and counts those that are new.
func (s *readSession) insertRejects(ctx context.Context, tx pgx.Tx, batch messageBatch, faults batchFaults,
	report *Report,
) error {
	if len(faults) == 0 {
		return nil
	}
	isErased, err := findErased(ctx, tx, faults)
	if err != nil {
		return err
	}
	var digests, documents [][]byte
	var offsets, codes, english, portuguese, keys, ids []string
	var blocks []bool
	var ranks, times []int64
	for _, index := range batch.sortForRetry(faults) {
		fault := faults[index]
		msg := batch.Messages[index]
		if isErased[index] {
			msg.Document = nil
		}
		reason := inBothLanguages(s.reasonWithRemedy(fault))
		digests = append(digests, batch.messageDigest(index))
		documents = append(documents, msg.Document)
		offsets = append(offsets, msg.Offset)
		blocks = append(blocks, s.faultBlocksKey(fault) && (s.mode == modeFollow || fault.Code == value.CodeHeld))
		codes = append(codes, fault.Code)
		english = append(english, reason[0])
		portuguese = append(portuguese, reason[1])
		keys = append(keys, fault.key)
		ids = append(ids, fault.id)
		ranks = append(ranks, msg.Rank)
		times = append(times, batch.timeAcrossSources(index, &fault.row))
	}
	rows, err := tx.Query(ctx, insertRejectsSQL, pgx.StrictNamedArgs{
		"source": s.Name, "generation": batch.Generation, "rereads": s.mode == modeReread,
		"digests": digests, "offsets": offsets, "codes": codes, "english": english, "portuguese": portuguese,
		"documents": documents, "keys": keys, "ids": ids, "blocks": blocks, "ranks": ranks, "times": times,
	})
	if err != nil {
		return err
	}
	var code string
	var hasDocument bool
	inserted, err := pgx.ForEachRow(rows, []any{&code, &hasDocument}, func() error {
		if hasDocument {
			report.countReject(code)
		} else {
			report.Ignored++
		}
		return nil
	})
	if s.mode == modeReread {
		report.RejectedBefore += int64(len(faults)) - inserted.RowsAffected()
	}
	return err
}

// sortForRetry returns the indexes of the faulty messages in the sequence in which a retry has to take them.
func (b *messageBatch) sortForRetry(faults batchFaults) []int64 {
	return slices.SortedFunc(maps.Keys(faults), func(i, j int64) int {
		if b.Unordered {
			return cmp.Or(compareTimes(faults[i].row, faults[j].row), cmp.Compare(i, j))
		}
		return cmp.Compare(i, j)
	})
}

// reasonWithRemedy returns the reason why a message was rejected. If the source is a table, two reasons also get advice
// on which commands to run. The first is that a different archived event already has the event's id. The second is that
// a retry rejects the event as late, and cannot tell where it belongs among the events of its key.
func (s *readSession) reasonWithRemedy(fault messageFault) error {
	switch {
	case s.config.Topic != "":
		return fault.Reason
	case fault.Code == value.CodeOtherContent && !fault.wasEdited:
		return bilingual.Errorf(
			`%w; if the table was restored and gives its ids again, set a new id_prefix for those ids, and run "source accept" and "source retry"`,
			`%w; se a tabela foi restaurada e repete seus ids, defina outro id_prefix para esses ids, e execute "source accept" e "source retry"`,
			fault.Reason)
	case fault.Code == value.CodeLate && s.mode == modeRetry && fault.row.Place != nil && fault.row.Unplaced:
		return bilingual.Errorf(
			`%w; "source retry --as-newest" puts it last, and "source dismiss" gives it up; only if the table has it `+
				`after those events, "source pull --again" archives it`,
			`%w; "source retry --as-newest" o põe por último, e "source dismiss" desiste dele; só se a tabela o tem `+
				`depois desses eventos, "source pull --again" o arquiva`,
			fault.Reason)
	}
	return fault.Reason
}
