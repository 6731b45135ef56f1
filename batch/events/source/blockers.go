package source

import (
	"context"
	"math"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/events/decode"
)

// An event without a version gets the next version of its key when it is archived. It therefore has to wait if an
// earlier message of its key was rejected. Otherwise it would take the rejected event's version, and the effects of the
// two events would be sent in the wrong sequence.

// blockingReject is a reject that later messages of its key have to wait for.
type blockingReject struct {
	offset string
	// rank tells whether the reject comes before a given message. Its unit depends on where the reject comes from. A
	// stored reject of this source uses its place in the source. A faulty message in the current batch uses the index
	// or time from [messageBatch.rankInBatch]. A reject of another source uses the time from
	// [messageBatch.timeAcrossSources].
	rank int64
}

// blockerIndex finds the first reject that blocks a key.
type blockerIndex struct {
	byKey map[string]blockingReject
	// byValue has the rejects whose key could not be read. Any field of such a message might hold the key, so the
	// reject is indexed once for each field, as "path=value".
	byValue map[string]blockingReject
	// ofOtherSources has the rejects from other sources, by key. Such a reject blocks the key's messages that have a
	// later time. Offsets cannot be used here, because the offsets of different sources are unrelated.
	ofOtherSources map[string]blockingReject
}

func newBlockerIndex() blockerIndex {
	return blockerIndex{map[string]blockingReject{}, map[string]blockingReject{}, map[string]blockingReject{}}
}

func (x blockerIndex) isEmpty() bool { return len(x.byKey)+len(x.byValue)+len(x.ofOtherSources) == 0 }

func (x blockerIndex) add(blocker blockingReject, key string, document []byte) {
	keepFirst := func(index map[string]blockingReject, name string) {
		if known, ok := index[name]; !ok || blocker.rank < known.rank {
			index[name] = blocker
		}
	}
	if key != "" {
		keepFirst(x.byKey, key)
		return
	}
	forEachValue(gjson.ParseBytes(document), "", func(path, text string) { keepFirst(x.byValue, path+"="+text) })
}

// firstOfKey returns the earliest reject that has the same key as the given event.
//
// If a reject's key could not be read, the function compares the JSON fields of the two messages instead. For example,
// the event's key is 17, and its message contains "order": 17. The reject matches if its message also contains "order":
// 17.
func (x blockerIndex) firstOfKey(row *decode.Row) (first blockingReject, found bool) {
	first, found = x.byKey[string(row.Order)]
	if len(x.byValue) == 0 {
		return first, found
	}
	for _, name := range valuesLikeKey(row) {
		if other, ok := x.byValue[name]; ok && (!found || other.rank < first.rank) {
			first = other
			found = true
		}
	}
	return first, found
}

// valuesLikeKey guesses which JSON fields of a message the event's key came from. It returns every field whose value
// resembles the key, as "path=value".
func valuesLikeKey(row *decode.Row) []string {
	key := string(row.Order)
	var names []string
	forEachValue(gjson.ParseBytes(row.Line.Text), "", func(path, text string) {
		if endsInID(key, text) || endsInID(text, key) {
			names = append(names, path+"="+text)
		}
	})
	return names
}

// endsInID reports whether name is id, either alone or after a prefix that ends in a separator. For the id "17", the
// names "17" and "order-17" match, but "117" does not.
func endsInID(name, id string) bool {
	category, found := strings.CutSuffix(name, id)
	return found && (category == "" || strings.ContainsAny(category[len(category)-1:], "-_:/$#. "))
}

// forEachValue visits the strings and numbers of a JSON document, including those of a document that is embedded in a
// string.
func forEachValue(node gjson.Result, path string, visit func(path, text string)) {
	const maxDepth = 4
	if strings.HasPrefix(node.Str, "{") {
		node = gjson.Parse(node.Str)
	}
	switch text := decode.Written(node); {
	case node.IsObject() && strings.Count(path, "\x00") < maxDepth:
		node.ForEach(func(name, child gjson.Result) bool {
			forEachValue(child, path+"\x00"+name.Str, visit)
			return true
		})
	case (node.Type == gjson.String || node.Type == gjson.Number) && text != "":
		visit(path, text)
	}
}

const (
	anyBlockerSQL = `select exists (select from fonte_mensagem where documento is not null and retem)`

	ownBlockersSQL = `
		with blocking as not materialized (
			select * from fonte_mensagem
			-- A reject without a document has been dismissed or erased.
			where fonte = @source and documento is not null and retem
				-- In a retry, the batch itself consists of stored rejects. Only rejects that come before its first
				-- message may block the batch.
				and (ordem, numero) < (@before_rank::bigint, @before_number::bigint))
		select reject.* from unnest(@keys::text[]) asked(key) cross join lateral (
			select lugar, ordem, pedido_id, null::bytea from blocking where pedido_id = asked.key
			order by ordem, numero limit 1) reject
		union all
		-- A reject whose key could not be read may concern any of the keys.
		(select lugar, ordem, '', documento from blocking where pedido_id is null order by ordem, numero limit 1000)`

	otherSourcesBlockersSQL = `
		select reject.* from unnest(@keys::text[]) asked(key) cross join lateral (
			select fonte || ' ' || lugar, passado, pedido_id from fonte_mensagem
			where pedido_id = asked.key and fonte <> @source and documento is not null and retem
			order by passado limit 1) reject`
)

// readBlockers reads the stored rejects that may block the events of a batch.
func (s *readSession) readBlockers(ctx context.Context, tx pgx.Tx, batch messageBatch) (blockerIndex, error) {
	index := newBlockerIndex()
	var anyExists bool
	if err := tx.QueryRow(ctx, anyBlockerSQL).Scan(&anyExists); err != nil || !anyExists {
		return index, err
	}
	var keys []string
	for i := range batch.Rows {
		keys = append(keys, string(batch.Rows[i].Order))
	}
	slices.Sort(keys)
	keys = slices.Compact(keys)
	before := Reject{rank: math.MaxInt64, number: math.MaxInt64}
	if batch.isRetry() {
		before = batch.retried[0]
	}
	rows, err := tx.Query(ctx, ownBlockersSQL,
		pgx.StrictNamedArgs{"source": s.Name, "keys": keys, "before_rank": before.rank, "before_number": before.number})
	if err != nil {
		return index, err
	}
	var blocker blockingReject
	var key string
	var document []byte
	_, err = pgx.ForEachRow(rows, []any{&blocker.offset, &blocker.rank, &key, &document}, func() error {
		index.add(blocker, key, document)
		return nil
	})
	if err != nil {
		return index, err
	}
	rows, err = tx.Query(ctx, otherSourcesBlockersSQL, pgx.StrictNamedArgs{"source": s.Name, "keys": keys})
	if err != nil {
		return index, err
	}
	_, err = pgx.ForEachRow(rows, []any{&blocker.offset, &blocker.rank, &key}, func() error {
		index.ofOtherSources[key] = blocker
		return nil
	})
	return index, err
}

// hasBlockedKeyOf reports whether this reject has been blocking the right key. The argument row is the event that a
// retry has now decoded from the reject.
//
// For example, a wrong mapping may have stored the reject under key 5, while the corrected mapping reads key 17. The
// result is then false: later events of key 17 did not wait, and may be archived already.
func (r Reject) hasBlockedKeyOf(row *decode.Row) bool {
	if !r.blocksKey {
		return false
	}
	if r.key != "" {
		return r.key == string(row.Order)
	}
	return len(valuesLikeKey(row)) > 0
}

// faultBlocksKey reports whether a fault makes the later messages of its key wait. Waiting is useful only if the faulty
// message can still be archived in its right place.
func (s *readSession) faultBlocksKey(fault messageFault) bool {
	isTable := s.config.Topic == ""
	switch fault.Code {
	case value.CodeLate, value.CodeSameVersion, value.CodePositionTaken:
		return false
	case value.CodeBadJSON, value.CodeUTF8, value.CodeNUL, value.CodeUnsupported:
		// A table row can be fixed and pulled again. A Kafka record cannot, so it must not block its key.
		return isTable
	case value.CodeOtherContent:
		return isTable && !fault.wasEdited
	}
	return true
}

// rankInBatch returns the value by which a message is sorted within its batch. That is the message's index, or its
// event's time if the batch is unordered.
func (b *messageBatch) rankInBatch(index int64, row *decode.Row) int64 {
	if b.Unordered {
		return row.At.Micros
	}
	return index
}

// markBlocked marks the events that must wait for a stored reject, or for an earlier faulty message of their batch. The
// archive rejects marked events. The result says whether any event was newly marked.
func (s *readSession) markBlocked(batch messageBatch, stored blockerIndex, faults batchFaults) bool {
	if len(faults) == 0 && stored.isEmpty() {
		return false
	}
	inBatch := newBlockerIndex()
	for index, fault := range faults {
		if s.faultBlocksKey(fault) {
			msg := batch.Messages[index]
			inBatch.add(blockingReject{msg.Offset, batch.rankInBatch(index, &fault.row)}, fault.key, msg.Document)
		}
	}
	markedAny := false
	for i := range batch.Rows {
		row := &batch.Rows[i]
		if _, isFaulty := faults[row.Line.Number]; isFaulty || row.Version != 0 || row.Held != nil {
			continue
		}
		if blocker, found := s.findBlocker(&batch, row, inBatch, stored); found {
			markedAny = true
			row.Held = value.Faultf(value.CodeHeld,
				"order %s waits for the rejected message at %s, whose version this event could take: "+
					"retry or dismiss that one",
				"o pedido %s espera pela mensagem rejeitada em %s, cuja versão este evento poderia tomar: "+
					"tente-a de novo ou dispense-a",
				value.Excerpt(row.Order), blocker.offset)
		}
	}
	return markedAny
}

// findBlocker looks for a reject that precedes an event: first in its batch, then in its source, then in other sources.
func (s *readSession) findBlocker(batch *messageBatch, row *decode.Row, inBatch, stored blockerIndex) (
	blockingReject, bool,
) {
	if blocker, found := inBatch.firstOfKey(row); found && blocker.rank <= batch.rankInBatch(row.Line.Number, row) {
		return blocker, true
	}
	if blocker, found := stored.firstOfKey(row); found {
		// A new message comes after every stored reject, so it is blocked. A message that is read again may be the
		// reject itself, or may come before the reject. In that case their places in the source table (their ranks)
		// decide.
		msg := batch.messageOf(row)
		isNew := s.mode != modeReread && !msg.Again
		mayFollowBlocker := blocker.rank < msg.Rank || (blocker.rank == msg.Rank && !msg.Sole)
		if isNew || mayFollowBlocker {
			return blocker, true
		}
	}
	blocker, found := stored.ofOtherSources[string(row.Order)]
	return blocker, found && blocker.rank < batch.timeAcrossSources(row.Line.Number, row)
}
