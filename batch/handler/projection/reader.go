package projection

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"
	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler"
	"reprise.dev/reprise/batch/handler/accepted"
	"reprise.dev/reprise/batch/handler/state"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/scopesql"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/ledger/canonical"
)

// A handler receives at most this many events at a time, and fewer if their payloads are large or the handler is slow:
// a slice must be able to stop.
const (
	batchEvents = 256
	batchBytes  = 1 << 20
	batchTime   = 100 * time.Millisecond
)

// Reader reads events, passes them to a handler, and encodes the results for the handler's table.
type Reader struct {
	Handler replay.Handler
	// Table is nil if the handler has only effects.
	Table *state.Table
	Types []string
	kinds []string

	// Accepted selects the accepted changes whose values are expected. By default that is all of them.
	Accepted accepted.Changes
	// LeftOut has the keys whose events are passed over, because an approval has left them out.
	LeftOut map[string]bool

	// columns points to the fields below, into which each row of the archive is scanned.
	columns []any
	event   replay.Event
	payload pgtype.DriverBytes
	at      pgtype.Timestamptz
	history bool

	// byQuery says that the handler reads the archive itself, so it takes many events at once, without their payloads.
	byQuery bool
	// batch is the number of events in the handler's next batch.
	batch int
	// unseen has the events that the handler has yet to get.
	unseen []replay.Event
	// places has the index of each unseen event in its chunk.
	places []int
	// payloads holds the payloads of the unseen events, because the driver reuses its buffer for the next row.
	payloads []byte
}

// NewReader returns a reader for a handler and its table. The table is nil if the handler has only effects.
func NewReader(h replay.Handler, t *state.Table) *Reader {
	reader := &Reader{
		Handler: h, Table: t, Types: h.Types(), kinds: h.Kinds(), batch: 16,
		byQuery: handler.QueryOf(h) != nil,
	}
	e := &reader.event
	reader.columns = []any{
		&e.Position, &e.ID, &e.Type, &e.OrderID, &e.Version, &reader.payload, &reader.at, &reader.history,
		(*[]byte)(&e.Metadata),
	}
	return reader
}

const (
	// ReadSQL reads the first events of a scope.
	ReadSQL = selectEvents + `, event.metadados_origem` + fromScope

	// readForQuerySQL leaves out payload and metadata, unless they tell of a purge.
	readForQuerySQL = `
	select event.posicao, event.id, event.tipo, event.pedido_id, event.versao,
		case when event.payload = expurgo_marca() then event.payload end,
		event.ocorrido_em, event.historico is true,
		case when event.payload = expurgo_marca() then event.metadados_origem end` + fromScope

	selectEvents = `
	select event.posicao, event.id, event.tipo, event.pedido_id, event.versao, event.payload, event.ocorrido_em,
		event.historico is true`
	fromScope = `
	from evento_arquivado event where` + scopesql.HasEvent + `
	order by event.posicao limit @limit`
)

// A chunk ends early after this much payload or time, because the size of events is unknown beforehand.
const (
	ChunkBytes = 16 << 20
	chunkTime  = 2 * time.Second
)

// ReadChunk reads and projects the next events of a partition. bytes is the size of their payloads; more reports that
// further events may follow up to last.
func (r *Reader) ReadChunk(ctx context.Context, q db.Querier, scope record.Scope, after, last int64,
	limit int,
) (chunk []Event, bytes int, more bool, err error) {
	began := time.Now()
	chunk, bytes, early, err := r.Read(ctx, q, scope, after, last, limit, func(bytes int) bool {
		return bytes >= ChunkBytes || time.Since(began) >= chunkTime
	})
	if n := len(chunk); n > 0 {
		more = (early || n == limit) && chunk[n-1].Position < last
	}
	return chunk, bytes, more, err
}

// Read reads and projects events up to the limit, or until a chunk's size or time is reached: then early is true, and
// it closes the connection to drop the remaining rows.
func (r *Reader) Read(ctx context.Context, q db.Querier, scope record.Scope, after, last int64, limit int,
	enough func(bytes int) bool,
) (chunk []Event, bytes int, early bool, err error) {
	reading, giveUp := context.WithCancel(ctx)
	defer giveUp()
	// A read that failed may have left events behind.
	r.resetBatch()
	if err := r.readLabels(ctx, q); err != nil {
		return nil, 0, false, err
	}
	sql := ReadSQL
	if r.byQuery {
		sql = readForQuerySQL
	}
	rows, err := q.Query(reading, sql, scopesql.ArgsBetween(scope, after+1, last, pgx.StrictNamedArgs{"limit": limit}))
	if err != nil {
		return nil, 0, false, fmt.Errorf("read archive after %d: %w", after, err)
	}
	defer rows.Close()
	chunk = make([]Event, 0, min(uint64(limit), uint64(last-after)))
	for !early && rows.Next() {
		if err := rows.Scan(r.columns...); err != nil {
			return nil, 0, false, fmt.Errorf("read archive after %d: %w", after, err)
		}
		bytes += len(r.payload) + len(r.event.Metadata)
		chunk, err = r.takeEvent(ctx, chunk)
		if err != nil {
			return nil, 0, false, err
		}
		early = enough(bytes)
	}
	if early {
		giveUp()
	} else if err := rows.Err(); err != nil {
		return nil, 0, false, fmt.Errorf("read archive after %d: %w", after, err)
	}
	rows.Close()
	return chunk, bytes, early, r.finishChunk(ctx, q, chunk)
}

// ReadSome reads and projects the events of a statement whose first column identifies the purpose of each event. The
// columns of [ReadSQL] follow, and then the metadata, which may be left out.
func (r *Reader) ReadSome(ctx context.Context, q db.Querier, sql string, args []any) (chunk []Event,
	whatFor []int, err error,
) {
	if err := r.readLabels(ctx, q); err != nil {
		return nil, nil, err
	}
	rows, err := q.Query(ctx, sql, args...)
	if err != nil {
		return nil, nil, err
	}
	var purpose int
	columns := append([]any{&purpose}, r.columns...)
	if last := len(columns) - 1; len(rows.FieldDescriptions()) == last {
		columns = columns[:last]
		r.event.Metadata = nil
	}
	_, err = pgx.ForEachRow(rows, columns, func() (err error) {
		whatFor = append(whatFor, purpose)
		chunk, err = r.takeEvent(ctx, chunk)
		return err
	})
	if err != nil {
		return nil, nil, err
	}
	return chunk, whatFor, r.finishChunk(ctx, q, chunk)
}

func (r *Reader) readLabels(ctx context.Context, q db.Querier) error {
	if r.Table == nil {
		return nil
	}
	return r.Table.ReadLabels(ctx, q)
}

// finishChunk projects the rest of a chunk, and lays the decided values over its states.
func (r *Reader) finishChunk(ctx context.Context, q db.Querier, chunk []Event) error {
	if err := r.projectBatch(ctx, chunk); err != nil || r.Table == nil {
		return err
	}
	if err := r.failTwins(ctx, q, chunk); err != nil {
		return err
	}
	if !r.Table.Folds() {
		if err := r.expectStates(ctx, q, chunk); err != nil {
			return err
		}
	}
	if slices.ContainsFunc(chunk, mayHaveMisfit) {
		return r.Table.CheckUnaltered(ctx, q)
	}
	return nil
}

// mayHaveMisfit reports whether an event may have failed for the type of a column. It must not if the column has been
// widened since the table was read.
func mayHaveMisfit(e Event) bool { return e.Fate == Poison && !e.Purged() }

// failTwins fails the events of keys that share a row.
func (r *Reader) failTwins(ctx context.Context, q db.Querier, chunk []Event) error {
	if r.Table.Prefix() == "" {
		return nil
	}
	var keys []string
	for i := range chunk {
		if e := &chunk[i]; e.Fate != Passed && e.Fate != Poison {
			keys = append(keys, e.Order)
		}
	}
	twins, err := r.Table.Twins(ctx, q, keys, r.Types)
	for i := range chunk {
		if reason, met := twins[chunk[i].Order]; met && chunk[i].Fate != Passed {
			chunk[i].Fate = Poison
			chunk[i].Reason = reason
			chunk[i].Effects = nil
		}
	}
	return err
}

// takeEvent adds the current event to a chunk. The handler receives events in batches; the last batch waits for
// [Reader.projectBatch].
func (r *Reader) takeEvent(ctx context.Context, chunk []Event) ([]Event, error) {
	event := r.event
	result := Event{
		Position: event.Position, ID: event.ID, Order: event.OrderID, Version: event.Version, At: r.at.Time,
		Type: event.Type, History: r.history,
	}
	if !slices.Contains(r.Types, event.Type) || r.LeftOut[event.OrderID] {
		result.Fate = Passed
		return append(chunk, result), nil
	}
	if reason := r.reasonToRefuse(event); !reason.IsZero() {
		result.Fate = Poison
		result.Reason = reason
		result.Unasked = result.Purged() || r.Table == nil || !r.Table.ParsesKeys() ||
			r.Table.CheckKey(event.OrderID) == nil
		isFold := r.Table != nil && r.Table.Folds()
		if result.Purged() && isErased(event.Metadata) && !isFold {
			// The event is no failure, because nobody can or should repair an erased key.
			result.Fate = Passed
		}
		return append(chunk, result), nil
	}
	if r.Table != nil && r.Table.Folds() {
		// The handler gets the event later, with the other events of its key.
		return append(chunk, result), nil
	}
	event.OccurredAt = r.at.Time
	if r.byQuery {
		r.unseen = append(r.unseen, event)
		r.places = append(r.places, len(chunk))
		chunk = append(chunk, result)
		if len(r.unseen) < handler.LargestQueryBatch {
			return chunk, nil
		}
		return chunk, r.projectBatch(ctx, chunk)
	}
	payload := jsonOf(r.payload)
	begin := len(r.payloads)
	// A large payload is processed alone, so that it need not be copied.
	if len(payload) >= batchBytes {
		if err := r.projectBatch(ctx, chunk); err != nil {
			return nil, err
		}
		event.Payload = payload
		r.unseen = append(r.unseen, event)
		r.places = append(r.places, len(chunk))
		chunk = append(chunk, result)
		return chunk, r.projectBatch(ctx, chunk)
	}
	r.payloads = append(r.payloads, payload...)
	event.Payload = r.payloads[begin:len(r.payloads):len(r.payloads)]
	r.unseen = append(r.unseen, event)
	r.places = append(r.places, len(chunk))
	chunk = append(chunk, result)
	if len(r.unseen) < r.batch && len(r.payloads) < batchBytes {
		return chunk, nil
	}
	return chunk, r.projectBatch(ctx, chunk)
}

// isErased reports whether the metadata of a purged event has the mark of an erasure: see expurgo_metadados.
func isErased(metadata []byte) bool { return gjson.GetBytes(metadata, "apagado").Bool() }

// reasonToRefuse returns the reason why no handler can process the current event, or an empty message.
func (r *Reader) reasonToRefuse(event replay.Event) message.Message {
	if r.at.InfinityModifier != pgtype.Finite {
		return message.InfiniteTime()
	}
	for _, name := range [...]struct{ what, text string }{
		{"id", event.ID},
		{"tipo", event.Type},
		{"pedido_id", event.OrderID},
	} {
		if len(name.text) > ledger.MaxName {
			return message.LongName(name.what, len(name.text), ledger.MaxName)
		}
	}
	if event.ID == "" {
		return message.NoName("id")
	}
	if canonical.IsPurged(jsonOf(r.payload)) {
		return message.PurgedEvent()
	}
	if r.Table != nil {
		if err := r.Table.CheckKey(event.OrderID); err != nil {
			return message.Of(err)
		}
	}
	return message.Message{}
}

// projectBatch passes the remaining events of a chunk to the handler.
func (r *Reader) projectBatch(ctx context.Context, chunk []Event) error {
	if len(r.unseen) == 0 {
		return nil
	}
	began := time.Now()
	results, err := Ask(handler.FromArchive(ctx), r.Handler, r.unseen)
	if took := time.Since(began); took < batchTime/2 {
		r.batch = min(2*r.batch, batchEvents)
	} else if took > batchTime {
		r.batch = max(r.batch/2, 1)
	}
	if err == nil {
		for i, place := range r.places {
			chunk[place].setResult(results[i], r.Table, r.kinds)
		}
	}
	r.resetBatch()
	return err
}

// resetBatch empties the handler's batch, and keeps its memory for the next one.
func (r *Reader) resetBatch() {
	// Otherwise the array would keep a large payload alive.
	clear(r.unseen)
	r.unseen = r.unseen[:0]
	r.places = r.places[:0]
	r.payloads = r.payloads[:0]
}

// jsonOf strips the version byte of the binary form of jsonb, when the connection uses it.
func jsonOf(raw []byte) []byte {
	if len(raw) > 0 && raw[0] == 1 {
		return raw[1:]
	}
	return raw
}
