// Package planner finds the rows of a repair file, takes them through its reads, and stores them as a plan. It also
// plans undos, and notes the rows that have vanished. It sends nothing: ordinary replays over the stored rows do.
//
// Start reading at [Repair.PlanRows].
package planner

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/provider"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/cmd/internal/repair"
	"reprise.dev/reprise/cmd/internal/repair/edits"
	"reprise.dev/reprise/cmd/internal/repair/file"
	"reprise.dev/reprise/cmd/internal/repair/reads"
	"reprise.dev/reprise/cmd/internal/repair/rowquery"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
	"reprise.dev/reprise/schema/bilingual"
)

// Repair is a repair file together with its database.
type Repair struct {
	File *file.File
	// Pool is Reprise's own. Tables has the connections for the file's query, which runs while that pool is at work.
	Pool, Tables *pgxpool.Pool
	// Progress gets the number of rows that a long reading has passed.
	Progress func(rows int64)
	// Asker makes the file's reads, and AskingProgress, which may be nil, is told of each row.
	Asker          *reads.Asker
	AskingProgress func(AskingProgress)
	// NeedsReceipt reports whether a later step reads the receipt of a kind. If it is nil, every receipt counts as
	// needed.
	NeedsReceipt func(kind string) bool
	// Meaning is the file as a replay stores it, and Functions has what its statements call now.
	Meaning   record.Meaning
	Functions repair.Functions

	// Columns has the queryColumns, and then the readColumns. [Repair.CheckQuery] sets it.
	Columns      []rowquery.Column
	queryColumns []rowquery.Column
	readColumns  map[string]columnType
	// askedRows has the query's rows with today's readings, while a plan or a survey uses those. Otherwise it is nil.
	askedRows *rowSpool
	// MayHideRows says that a statement for one row may take another row out of the query.
	MayHideRows bool
	// tablesOf has the tables that each statement writes, by its kind.
	tablesOf map[string][]string
	// TakesTodaysValues says that a person lets the next plan take the rows that were named for the repair's own writes.
	// AcceptsStillFound says that they call the repaired rows right that have not left the query.
	TakesTodaysValues, AcceptsStillFound bool
	// MayWithdraw is false for a run that only looks, and for a role that may not send.
	MayWithdraw bool
	// UnstableID is what the id is made of, if that may change.
	UnstableID string
	// GroupSpellings has, by column and by the JSON of a value, the spelling of its group where that is another.
	GroupSpellings map[string]rowstore.Answers
	Record         rowstore.Record
	// BegunKinds has the kinds of which the ledger has any effect.
	BegunKinds []string

	tenantFinders map[string]*provider.TenantFinder
}

// TenantFinder returns nil for a step without tenants.
func (r *Repair) TenantFinder(step *file.Step) *provider.TenantFinder {
	if r.tenantFinders == nil {
		r.tenantFinders = map[string]*provider.TenantFinder{}
	}
	if _, isKnown := r.tenantFinders[step.Kind]; !isKnown {
		rule := record.Rule{Recipient: step.Effect.Recipient, Tenant: step.Effect.Tenant, IsStep: true}
		r.tenantFinders[step.Kind] = step.Provider.NewTenantFinder(r.Pool, rule)
	}
	return r.tenantFinders[step.Kind]
}

const begunKindsSQL = `
	select tipo_efeito from (
		select tipo_efeito from efeito_grupos()
		union select tipo_efeito from efeito_aplicado where estado = 'incerto'
		union select tipo_efeito from efeito_aplicado where estado = 'reservado') kinds
	where starts_with(tipo_efeito, @name || '.')`

// Read reads what earlier runs have left.
func (r *Repair) Read(ctx context.Context) (err error) {
	r.Record, err = rowstore.ReadRecord(ctx, r.Pool, r.File.Name, "")
	if err != nil {
		return err
	}
	r.setReadColumns(r.Record.Lists[rowstore.Rows].ReadColumns)
	r.BegunKinds, err = db.Collect(ctx, r.Pool, pgx.RowTo[string], begunKindsSQL, pgx.StrictNamedArgs{"name": r.File.Name})
	return err
}

func (r *Repair) WithReader(ctx context.Context, read func(rowstore.Reader) error) error {
	return rowstore.WithReader(ctx, r.Pool, r.Record, read)
}

// ReadHistory returns the versions of the file under which anything may have happened.
func (r *Repair) ReadHistory(ctx context.Context) (*edits.History, error) {
	return edits.ReadHistory(ctx, edits.Today{
		File: r.File, Pool: r.Pool, Tables: r.Tables, Meaning: r.Meaning, Functions: r.Functions, Columns: r.Columns,
	})
}

// Released says whether the ledger has effects of the repair that a reviewer has released, or a sender has given back.
type Released struct{ HasStep, HasUndo bool }

const releasedSQL = `
	select count(*) filter (where not is_undo) > 0 as has_step, count(*) filter (where is_undo) > 0 as has_undo
	from efeito_aplicado, lateral (select split_part(tipo_efeito, '.', 3) = 'undo' as is_undo) kind
	where estado = 'reservado' and livre and starts_with(tipo_efeito, $1 || '.')`

// Released reports whether the ledger has a released effect of one of the repair's steps, or of an undo.
func (r *Repair) Released(ctx context.Context) (Released, error) {
	return db.One[Released](ctx, r.Pool, releasedSQL, r.File.Name)
}

// WasPlanned reports whether the database knows the repair.
func (r *Repair) WasPlanned() bool { return r.Record.First != 0 }

// HasRun reports whether the ledger has any effect of a step.
func (r *Repair) HasRun(step *file.Step) bool { return slices.Contains(r.BegunKinds, step.Kind) }

// ChangedAt returns when a plan last changed the events of a list.
func (r *Repair) ChangedAt(list rowstore.List) time.Time { return r.Record.Lists[list].ChangedAt }

// GrownAt returns when a plan last added an event to a list, or gave one other values.
func (r *Repair) GrownAt(list rowstore.List) time.Time { return r.Record.Lists[list].GrownAt }

// MendedAt returns when a reviewer last gave new values to an event of a list.
func (r *Repair) MendedAt(list rowstore.List) time.Time { return r.Record.Lists[list].MendedAt }

// NameOf returns the type of a list's events, after which its replays are named.
func (r *Repair) NameOf(list rowstore.List) string { return r.File.Name + "." + string(list) }

// ScopeOf returns the scope of a replay over a whole list. isEmpty says that the list has no event.
func (r *Repair) ScopeOf(list rowstore.List) (scope record.Scope, isEmpty bool) {
	first := r.Record.FirstOf(list)
	events := r.Record.Lists[list].Events
	last := first + events - 1
	return record.Scope{FirstPos: &first, LastPos: &last, Types: []string{r.NameOf(list)}}, events == 0
}

// CheckQuery compares the file with the columns of its query.
func (r *Repair) CheckQuery(ctx context.Context) (err error) {
	r.Columns, err = r.File.Rows.Columns(ctx, r.Tables)
	if err != nil {
		return r.File.BlameRows(err)
	}
	r.queryColumns = r.Columns
	if err := r.File.CheckColumns(r.Columns); err != nil {
		return asUsage(err)
	}
	r.UnstableID, err = r.File.Rows.UnstableID(ctx, r.Tables)
	if err != nil {
		return r.File.BlameRows(err)
	}
	statements := slices.Collect(maps.Values(r.File.Statements()))
	var withoutID []string
	for _, step := range r.File.Steps {
		if step.IsStatement() && step.Per == "" && !step.Uses("id") {
			withoutID = append(withoutID, step.Provider.Statement)
		}
	}
	r.MayHideRows, err = r.File.Rows.MayLoseRowsTo(ctx, r.Tables, statements, withoutID)
	if err == nil {
		_, err = r.File.ReadOwnWrites(ctx, r.Tables)
	}
	r.tablesOf = map[string][]string{}
	for kind, statement := range r.File.Statements() {
		change, failure := rowquery.ChangeOf(ctx, r.Tables, statement)
		r.tablesOf[kind] = change.Tables
		err = cmp.Or(err, failure)
	}
	return r.File.BlameRows(err)
}

func asUsage(err error) error { return bilingual.Errorf("%w", "%w", err).Because(record.ErrUsage) }

const purgedSQL = `
	select exists (select from efeito_revisao where decisao = 'expurgar' and criado_em > @created_at) and exists (
		select from evento_arquivado where posicao between @first and @last
			and payload = expurgo_marca() and (metadados_origem ? 'apagado') is not true)`

// CheckRecord refuses a file that would repeat a step for groups of another kind, and a repair whose rows are purged.
func (r *Repair) CheckRecord(ctx context.Context) error {
	for _, step := range r.File.Steps {
		if recorded, isKnown := r.Record.Steps[step.Kind]; isKnown && r.HasRun(step) && recorded.Per != step.Per {
			return bilingual.Errorf(
				"%s: step %s has run with per = %q, so with another one it would happen again for the same rows",
				"%s: o passo %s foi executado com per = %q, e com outro ele aconteceria de novo para as mesmas linhas",
				r.File.Path, step.Name, recorded.Per).Because(record.ErrUsage)
		}
	}
	if len(r.BegunKinds) == 0 {
		return nil
	}
	var isPurged bool
	err := db.LongTx(ctx, r.Pool, func(tx pgx.Tx) error {
		return tx.QueryRow(ctx, purgedSQL, pgx.StrictNamedArgs{
			"created_at": r.Record.CreatedAt, "first": r.Record.First, "last": r.Record.FirstOf(rowstore.UndoOfRows) + rowstore.MostRows,
		}).Scan(&isPurged)
	})
	if err == nil && isPurged {
		return bilingual.Errorf(
			"a purge has removed the values of repair %s, so it can neither go on nor be undone; give a new repair a new name",
			"um expurgo removeu os valores do reparo %s, por isso ele não continua nem é desfeito; dê outro nome a um reparo novo",
			r.File.Name).Because(record.ErrState)
	}
	return err
}

// CheckUnchanged fails if another run has changed a list since this one read it. A person has then seen other rows than
// an approval would send.
func (r *Repair) CheckUnchanged(ctx context.Context, list rowstore.List) error {
	now, err := rowstore.ReadRecord(ctx, r.Pool, r.File.Name, "for share")
	if err == nil && !now.Lists[list].ChangedAt.Equal(r.ChangedAt(list)) {
		return r.ErrNewerPlan()
	}
	return err
}

func (r *Repair) ErrNewerPlan() error {
	return bilingual.Errorf("another run has made a newer plan of repair %s; run this command again",
		"outra execução fez um plano mais novo do reparo %s; repita este comando", r.File.Name).Because(record.ErrState)
}

// builtInTypes leaves out the types of a team or an extension, whose numbers change when a dump is restored. It also
// leaves out JSON, because a text in such a column is given without its quotes.
func (r *Repair) builtInTypes() map[string]uint32 {
	const firstUnstableOID = 10000
	types := map[string]uint32{}
	for _, column := range r.Columns {
		isJSON := column.TypeOID == pgtype.JSONOID || column.TypeOID == pgtype.JSONBOID
		if column.TypeOID < firstUnstableOID && !isJSON {
			types[column.Name] = column.TypeOID
		}
	}
	return types
}
