package handler

import (
	"context"
	"encoding/json"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/record/slips"
	"reprise.dev/reprise/cmd/internal/repair/file"
	"reprise.dev/reprise/cmd/internal/repair/reads"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
	"reprise.dev/reprise/ledger"
)

// watchedRow is the [slips.WatchedRow] of an event whose first step has not begun, or is to be retried.
type watchedRow struct {
	handler *Handler
	answers *queryAnswers
	record  rowstore.Record
	// place is the index of this row in the rows of answers.
	place    int
	position int64
	// planned has the row itself, or those rows of a group that must still be found.
	planned []plannedRow
	ids     []string
	// retriedKey is the key of a first step that may have happened, or "".
	retriedKey string

	// readAt is when the reads last answered, and changeByReads what they found to be different then.
	readAt        time.Time
	changeByReads *ChangedReading
	// releaseReads is nil unless rows that share a read wait for this one.
	releaseReads func()
}

// plannedRow is a row that the query and the reads must still find.
type plannedRow struct {
	id string
	// values has all columns, and ofQuery lacks those of the reads.
	values, ofQuery json.RawMessage
	reading         *reads.Reading
}

func (w *watchedRow) add(row *rowstore.Event, values json.RawMessage) {
	planned := plannedRow{id: row.Label(), values: values, ofQuery: values, reading: row.Reading}
	if columns := row.ReadColumns(); len(columns) > 0 {
		planned.ofQuery = rowstore.WithoutColumns(values, columns)
	}
	w.planned = append(w.planned, planned)
	w.ids = append(w.ids, planned.id)
}

// ChangedReading is a row as it was planned, and as it is now.
type ChangedReading struct {
	Row     string          `json:"row"`
	Planned json.RawMessage `json:"planned"`
	// Today is a text if the row is not found, is skipped, or could not be read.
	Today json.RawMessage `json:"today"`
}

func (p plannedRow) changedTo(today any) *ChangedReading {
	text, _ := json.Marshal(today) // It is a text, or JSON already.
	return &ChangedReading{Row: p.id, Planned: p.values, Today: text}
}

func (w *watchedRow) mayFollowOwnWrite() bool { return w.handler.File.OwnWrites().NeedsSequence }

func (w *watchedRow) IsReadAlone() bool { return w.handler.File.OwnWrites().ReachesOthers }

// IDs returns the ids that a statement has to ask the query for in its own transaction. It is nil for a slow query,
// because one answer of that has to serve many transactions.
func (w *watchedRow) IDs() []string {
	if w.handler.File.SlowAsking() > 0 && !w.IsReadAlone() {
		return nil
	}
	return w.ids
}

func (w *watchedRow) Judge(found map[string]json.RawMessage) bool {
	isAsPlanned := w.IDs() == nil || w.changeInQuery(found) == nil
	if !isAsPlanned {
		w.handler.hasMetChange.Store(true)
	}
	return isAsPlanned
}

func (w *watchedRow) changeInQuery(found map[string]json.RawMessage) *ChangedReading {
	for _, row := range w.planned {
		switch today := found[row.id]; {
		case today == nil:
			return row.changedTo("the query no longer finds it")
		case !rowstore.IsAsPlanned(w.handler.File, row.ofQuery, today):
			return row.changedTo(today)
		}
	}
	return nil
}

func (w *watchedRow) Confirm(ctx context.Context, asksQuery bool, hasTurn func()) (slips.RowVerdict, error) {
	defer hasTurn()
	if w.retriedKey != "" {
		if isImmediate, err := w.followsLostAnswer(ctx); err != nil || isImmediate {
			return slips.RowVerdict{}, err
		}
		w.handler.retriesReadAt.Store(w.retriedKey, time.Now())
	}
	// Once a statement has found a changed row, more are likely, and each of them rolls a whole transaction back. So
	// the query is then asked beforehand.
	expectsChange := w.handler.hasMetChange.Load() && !w.IsReadAlone()
	change, err := w.findChange(ctx, asksQuery || expectsChange || w.IDs() == nil, hasTurn)
	switch {
	case err != nil || change == nil:
		return slips.RowVerdict{}, err
	case w.retriedKey != "":
		return w.judgeRetry(ctx, change)
	}
	isLeft := map[int64]bool{}
	err = w.handler.leave(ctx, w.record, []int64{w.position}, isLeft)
	return slips.RowVerdict{IsLeft: isLeft[w.position]}, err
}

// findChange returns how the row differs from its plan now, or nil. It asks the providers first and the query last,
// because providers are usually slower, and the query's answer would grow old meanwhile.
func (w *watchedRow) findChange(ctx context.Context, asksQuery bool, hasTurn func()) (*ChangedReading, error) {
	if len(w.handler.File.Reads) > 0 && time.Since(w.readAt) > file.FreshReading {
		if err := w.askProviders(ctx, hasTurn); err != nil {
			return nil, err
		}
	}
	hasTurn()
	if w.changeByReads != nil || !asksQuery {
		return w.changeByReads, nil
	}
	found, err := w.answers.freshAnswer(ctx, w)
	if err != nil {
		return nil, err
	}
	return w.changeInQuery(found), nil
}

// askProviders runs the reads for the planned rows, and notes the first change in changeByReads. A row that gets no
// answer counts as changed.
func (w *watchedRow) askProviders(ctx context.Context, hasTurn func()) (err error) {
	h := w.handler
	if w.releaseReads == nil && h.File.ReadsStepsHost() {
		w.releaseReads, err = h.sharedReads.hold(ctx, w.requests())
		if err != nil {
			return err
		}
	}
	var rows []json.RawMessage
	for _, row := range w.planned {
		rows = append(rows, row.ofQuery)
	}
	_, longest := h.RecheckLimits()
	results, err := h.Asker.AskAtOnce(ctx, w.answers.pool, rows, longest, hasTurn)
	if err != nil {
		return err
	}
	w.readAt = time.Now()
	w.changeByReads = nil
	for i, result := range slices.Backward(results) {
		switch row := w.planned[i]; {
		case result.HasFailed():
			w.changeByReads = row.changedTo("no answer: " + result.Failure.English)
		case result.IsSkipped:
			w.changeByReads = row.changedTo("skipped: " + result.Reason)
		case !rowstore.HasSameValues(result.Values, row.values):
			w.changeByReads = row.changedTo(result.Values)
		}
	}
	return nil
}

// requests returns the digests of the reads that the plan has made for its rows.
func (w *watchedRow) requests() (digests []string) {
	for _, row := range w.planned {
		if row.reading != nil {
			digests = append(digests, row.reading.Requests...)
		}
	}
	return digests
}

func (w *watchedRow) Release() {
	if w.releaseReads != nil {
		w.releaseReads()
		w.releaseReads = nil
	}
}

// lostAnswerSQL says whether the last attempt has ended without any answer, and how long ago the first one began.
const lostAnswerSQL = `
	select coalesce((
			select split_part(detalhe, ':', 1) in ('sem-resposta', 'conexao-caiu', 'interrompida')
			from efeito_ocorrencia where chave = @key and tipo = 'falha-ambigua' order by id desc limit 1), false),
		coalesce((select clock_timestamp() - primeira_tentativa_em from efeito_aplicado where chave = @key), '1 day')`

// followsLostAnswer reports whether the last attempt got no answer, and the row was read a moment before. It is then
// not read again for the retry. A reading would most likely show the result of that very attempt, and so every lost
// answer would go to a reviewer.
func (w *watchedRow) followsLostAnswer(ctx context.Context) (bool, error) {
	const oldestReading = 10 * time.Second
	var isLost bool
	var age time.Duration
	err := w.answers.pool.QueryRow(ctx, lostAnswerSQL, pgx.StrictNamedArgs{"key": w.retriedKey}).Scan(&isLost, &age)
	if readAt, wasRead := w.handler.retriesReadAt.Load(w.retriedKey); wasRead {
		age = time.Since(readAt.(time.Time))
	}
	return isLost && age+w.handler.File.FreshFor() < oldestReading, err
}

// judgeRetry reports a row that has changed before the retry of its first step. The earlier attempt may have changed
// it, or somebody else. So a reviewer has to decide, unless that doubt is accepted.
func (w *watchedRow) judgeRetry(ctx context.Context, change *ChangedReading) (slips.RowVerdict, error) {
	h := w.handler
	_, kind, _ := ledger.SplitKey(w.retriedKey)
	record, err := slips.ReadRecord(ctx, w.answers.pool, kind)
	if err != nil {
		return slips.RowVerdict{}, err
	}
	readings, _ := json.Marshal(change) // Its members are valid JSON.
	found := slips.Finding{
		Name: slips.ChangedReading, Kind: kind, Count: 1, Row: change.Row, Example: string(readings),
	}
	if report := h.File.Steps[0].Provider.Step.Report; report != nil {
		report(found)
	}
	isAccepted := slices.Contains(slices.Concat(record.Accepted, h.Accepted()), string(found.Name))
	return slips.RowVerdict{IsLeft: !isAccepted, Readings: readings}, nil
}
