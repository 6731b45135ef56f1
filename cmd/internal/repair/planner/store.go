package planner

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"

	"github.com/jackc/pgerrcode"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/cmd/internal/repair/edits"
	"reprise.dev/reprise/cmd/internal/repair/file"
	"reprise.dev/reprise/cmd/internal/repair/rowquery"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
	"reprise.dev/reprise/schema/bilingual"
)

const (
	createRecordSQL = `insert into reparo (nome) select $1 where not exists (select from reparo where nome = $1) on conflict do nothing`
	// storeFileSQL stores the file as the repair's newest. From then on, no step may leave under another version of it.
	storeFileSQL = `update reparo set passos = @steps::jsonb, significado = @meaning::jsonb where nome = @name`
)

// Store makes the file the repair's newest, and lets a plan put its events into a list. The lock on the record makes
// other runs of the repair wait.
func (r *Repair) Store(ctx context.Context, list rowstore.List, plan func(*rowstore.Writer) error,
) (changes rowstore.Changes, err error) {
	name := r.File.Name
	err = rowstore.WithReader(ctx, r.Pool, rowstore.Record{}, func(base rowstore.Reader) (err error) {
		tx := base.Tx
		if _, err := tx.Exec(ctx, createRecordSQL, name); err != nil {
			return err
		}
		r.Record, err = rowstore.ReadRecord(ctx, tx, name, "for update")
		if err != nil {
			return err
		}
		steps := r.recordedSteps()
		if err := r.markKeys(ctx, tx, steps); err != nil {
			return err
		}
		r.Record.Steps = steps
		_, err = tx.Exec(ctx, storeFileSQL, pgx.StrictNamedArgs{
			"name": name, "steps": db.JSON(r.Record.Steps), "meaning": db.JSON(r.Meaning),
		})
		if err == nil {
			err = edits.StoreTexts(ctx, tx, r.File)
		}
		if err != nil {
			return err
		}
		changes, err = rowstore.Write(ctx, rowstore.Reader{Tx: tx, Record: r.Record}, list, plan)
		if err == nil {
			r.Record, err = rowstore.ReadRecord(ctx, tx, name, "")
		}
		return err
	})
	if refusal, isRefused := errors.AsType[*pgconn.PgError](err); isRefused && refusal.Code == pgerrcode.ObjectInUse {
		return changes, bilingual.Errorf("another process works on repair %s; run this command again once it has ended",
			"outro processo trabalha no reparo %s; repita este comando quando ele terminar", name).Because(record.ErrHeld)
	}
	return changes, err
}

// NoteNewestFile stores the file as the repair's newest, and changes no row. It is for a run that sends stored rows
// without reading the query anew.
func (r *Repair) NoteNewestFile(ctx context.Context) error {
	_, err := r.Store(ctx, rowstore.Rows, func(w *rowstore.Writer) error {
		w.KeepsOthers = true
		return nil
	})
	return err
}

// recordedSteps returns the steps of the record, together with those that the file has now.
func (r *Repair) recordedSteps() map[string]rowstore.RecordedStep {
	all := map[string]rowstore.RecordedStep{}
	maps.Copy(all, r.Record.Steps)
	for _, step := range r.File.AllSteps() {
		earlier := all[step.Kind]
		all[step.Kind] = rowstore.RecordedStep{
			Per: step.Per, IsStatement: step.IsStatement(), IsUndo: step.IsUndo(), MatchedAt: earlier.MatchedAt,
			Signature: step.Signature(), Signatures: rowstore.WithText(earlier.Signatures, step.Signature()),
			Address: step.Address(), Addresses: rowstore.WithText(earlier.Addresses, step.Address()),
			Receipt: cmp.Or(step.Provider.Receipt, earlier.Receipt), Slips: earlier.Slips,
			RequestsToDo: earlier.RequestsToDo, RequestsDone: earlier.RequestsDone, Tables: r.tablesOf[step.Kind],
			KeyMark: earlier.KeyMark, RenewsKeys: step.Provider.Contract().StoresRefusals,
			KeyWindow: step.Provider.DedupWindow, UnreadUntil: earlier.UnreadUntil,
			Unsummed: r.unsummedColumns(step), IsReceiptUnused: r.NeedsReceipt != nil && !r.NeedsReceipt(step.Kind),
		}
	}
	return all
}

func (r *Repair) unsummedColumns(step *file.Step) (names []string) {
	for _, column := range r.Columns {
		if column.IsNumber && !IsSummed(column, step) {
			names = append(names, column.Name)
		}
	}
	return names
}

// IsSummed reports whether a column is an amount that a step uses.
func IsSummed(column rowquery.Column, step *file.Step) bool {
	isName := column.Name == step.Per || column.Name == step.Sequence || step.Effect.GoesBy(column.Name)
	return IsAmount(column) && !isName && step.Uses(column.Name)
}

// IsAmount reports whether a column is a number that is worth summing. Keys are numbers too, but their sums say
// nothing.
func IsAmount(column rowquery.Column) bool {
	return column.IsNumber && !column.IsKey && column.Name != "id"
}

// NoteFile adds the file to the record of a plan.
func (r *Repair) NoteFile(ctx context.Context, tx pgx.Tx, plan string) error {
	_, err := tx.Exec(ctx, `update reparo_plano set arquivo = $2::jsonb where simulacao_id = $1`, plan, db.JSON(r.File.Stored()))
	return err
}

// KeyMark returns the installation's mark for idempotency keys.
func (r *Repair) KeyMark(ctx context.Context) (string, error) { return readKeyMark(ctx, r.Pool) }

func readKeyMark(ctx context.Context, q db.Querier) (mark string, err error) {
	if err := q.QueryRow(ctx, keyMarkSQL).Scan(&mark); err != nil {
		return "", fmt.Errorf("read the mark of this installation: %w", err)
	}
	return mark, nil
}

// keyMarkSQL depends on the database's name too, because tenants are often copies of one template. A restore under the
// same name gives the same mark, even if it has lost the whole repair.
const keyMarkSQL = `
	select left(encode(sha256(convert_to(marca || ' ' || current_database(), 'UTF8')), 'hex'), 32) from efeito_continuidade`

// markKeys gives the installation's mark to each step that is planned as a request for the first time. A request that
// an earlier release has left without a mark may have sent something, so its idempotency keys must not change.
func (r *Repair) markKeys(ctx context.Context, tx pgx.Tx, steps map[string]rowstore.RecordedStep) (err error) {
	for _, step := range r.File.AllSteps() {
		recorded := steps[step.Kind]
		earlier, wasPlanned := r.Record.Steps[step.Kind]
		if !step.Provider.StoresKeys() || recorded.KeyMark != "" || (wasPlanned && !earlier.IsStatement) {
			continue
		}
		recorded.KeyMark, err = readKeyMark(ctx, tx)
		if err != nil {
			return err
		}
		steps[step.Kind] = recorded
	}
	return nil
}
