package planner

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/provider"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/rowquery"
	"reprise.dev/reprise/batch/slips"
	"reprise.dev/reprise/cmd/internal/repair"
	"reprise.dev/reprise/cmd/internal/repair/file"
	"reprise.dev/reprise/cmd/internal/repair/reads"
	"reprise.dev/reprise/schema/bilingual"
)

// List is one of a repair's lists of events. Its name ends their type.
type List string

// The lists, in the sequence of their positions.
const (
	Rows         List = "rows"
	Groups       List = "groups"
	UndoOfGroups List = "undo-groups"
	UndoOfRows   List = "undo"
)

// Lists has all lists.
var Lists = []List{Rows, Groups, UndoOfGroups, UndoOfRows}

// IsUndo reports whether the list's events take steps back.
func (l List) IsUndo() bool { return l == UndoOfGroups || l == UndoOfRows }

func (l List) isOfGroups() bool { return l == Groups || l == UndoOfGroups }

const (
	// MostRows is the greatest number of events in a list.
	MostRows = 20_000_000
	// positionsOfList leaves room to raise that limit.
	positionsOfList = 100_000_000
)

// record is a repair's row in the table reparo.
type record struct {
	Name      string
	First     int64
	CreatedAt time.Time
	// Steps has every step that a plan has had, by its kind.
	Steps map[string]recordedStep
	Lists map[List]recordedList
}

type recordedStep struct {
	Per                 string `json:",omitempty"`
	IsStatement, IsUndo bool
	// Signatures has one for each form that the step has had.
	Signatures []string
	// Signature and Address are those of the newest form, and Addresses has each URL that the step has had.
	Signature string   `json:",omitempty"`
	Address   string   `json:",omitempty"`
	Addresses []string `json:",omitempty"`
	// Receipt is its place in the answer, so that the export finds it once the file has lost the step.
	Receipt provider.Sign `json:",omitempty"`
	// MatchedAt is nil until somebody gives an export for the step's log. Then it is the GrownAt of the step's list as
	// the export has met it, or zero while it has met none.
	MatchedAt *time.Time `json:",omitempty"`
	// KeyMark and RenewsKeys decide the keys that a step with "like" sends. A mark never changes once it may be in use.
	KeyMark    string `json:",omitempty"`
	RenewsKeys bool   `json:",omitempty"`
	// These are for a reviewer without the file. Unsummed has the columns that are no amounts of the step, and
	// IsReceiptUnused says that no other step reads its receipt or its answer.
	Unsummed        []string `json:",omitempty"`
	IsReceiptUnused bool     `json:",omitempty"`
	// Slips is written by package slips.
	Slips slips.Record `json:",omitzero"`
}

type recordedList struct {
	Events int64
	// GrownAt is like ChangedAt, but for the plans that have only lost events.
	ChangedAt, GrownAt time.Time
	// MendedAt is when a reviewer last gave one of its events new values.
	MendedAt time.Time
	// OrderBy is the clause by which the rows stand in the list. IsOutOfSequence says that the query wants another
	// sequence by now.
	OrderBy         *string
	IsOutOfSequence bool
	// ShownRedo is a digest of the redo that was shown last, until somebody agrees to one.
	ShownRedo string
	// Query is the digest of the query that has given the rows which have not begun their values.
	Query string
	// ColumnTypes has the columns of the newest plan whose types are PostgreSQL's own, for a reviewer without the file.
	ColumnTypes map[string]uint32
	// ReadColumns has every column that a read has given, and UnseenMembers what no answer for the newest plan has had.
	ReadColumns   map[string]columnType
	UnseenMembers []string
}

const recordsSQL = `
	select nome as name, primeira as first, criado_em as created_at, passos as steps, listas as lists from reparo`

// readRecord returns an empty record for a repair that was never planned.
func readRecord(ctx context.Context, q db.Querier, name, lock string) (record, error) {
	found, err := db.One[record](ctx, q, recordsSQL+` where nome = $1 `+lock, name)
	if db.IsNoRows(err) {
		return record{Name: name}, nil
	}
	if err != nil {
		return found, fmt.Errorf("read the record of repair %s: %w", name, err)
	}
	return found, nil
}

func (r record) firstOf(list List) int64 {
	return r.First + int64(slices.Index(Lists, list))*positionsOfList
}

func (r record) listAt(position int64) List { return Lists[(position-r.First)/positionsOfList] }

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
	// NeedsReceipt reports whether a later step reads the receipt of a kind. Without it, any may.
	NeedsReceipt func(kind string) bool
	// Meaning is the file as a replay stores it, and Functions has what its statements call now.
	Meaning   replay.Meaning
	Functions repair.Functions

	// columns has the queryColumns, and then the readColumns.
	columns, queryColumns []rowquery.Column
	readColumns           map[string]columnType
	// askedRows stands in for the query while a plan or a survey goes by today's readings.
	askedRows *rowSpool
	// mayHideRows says that the file's statements may take a row out of the query which is not their own.
	mayHideRows bool
	// unstableID is what the id is made of, if that may change.
	unstableID string
	// groupSpellings has, by column and by the JSON of a value, the spelling of its group where that is another.
	groupSpellings map[string]answers
	record         record
	// begunKinds has the kinds of which the ledger has any effect.
	begunKinds []string
}

const begunKindsSQL = `
	select tipo_efeito from (
		select tipo_efeito from efeito_grupos()
		union select tipo_efeito from efeito_aplicado where estado = 'incerto'
		union select tipo_efeito from efeito_aplicado where estado = 'reservado') kinds
	where starts_with(tipo_efeito, @name || '.')`

// Read reads what earlier runs have left.
func (r *Repair) Read(ctx context.Context) (err error) {
	r.record, err = readRecord(ctx, r.Pool, r.File.Name, "")
	if err != nil {
		return err
	}
	r.setReadColumns(r.record.Lists[Rows].ReadColumns)
	r.begunKinds, err = db.Collect(ctx, r.Pool, pgx.RowTo[string], begunKindsSQL, pgx.StrictNamedArgs{"name": r.File.Name})
	return err
}

// Released says whether the ledger has effects of the repair that a reviewer has released, or a sender has given back.
type Released struct{ HasStep, HasUndo bool }

const releasedSQL = `
	select count(*) filter (where not is_undo) > 0 as has_step, count(*) filter (where is_undo) > 0 as has_undo
	from efeito_aplicado, lateral (select split_part(tipo_efeito, '.', 3) = 'undo' as is_undo) kind
	where estado = 'reservado' and livre and starts_with(tipo_efeito, $1 || '.')`

// Released reads the ledger.
func (r *Repair) Released(ctx context.Context) (Released, error) {
	return db.One[Released](ctx, r.Pool, releasedSQL, r.File.Name)
}

// WasPlanned reports whether the database knows the repair.
func (r *Repair) WasPlanned() bool { return r.record.First != 0 }

// HasRun reports whether the ledger has any effect of a step.
func (r *Repair) HasRun(step *file.Step) bool { return slices.Contains(r.begunKinds, step.Kind) }

// ChangedAt returns when a plan last changed the events of a list.
func (r *Repair) ChangedAt(list List) time.Time { return r.record.Lists[list].ChangedAt }

// GrownAt returns when a plan last added an event to a list, or gave one other values.
func (r *Repair) GrownAt(list List) time.Time { return r.record.Lists[list].GrownAt }

// MendedAt returns when a reviewer last gave new values to an event of a list.
func (r *Repair) MendedAt(list List) time.Time { return r.record.Lists[list].MendedAt }

// NameOf returns the type of a list's events, after which its replays are named.
func (r *Repair) NameOf(list List) string { return r.File.Name + "." + string(list) }

// ScopeOf returns the scope of a replay over a whole list. isEmpty says that the list has no event.
func (r *Repair) ScopeOf(list List) (scope replay.Scope, isEmpty bool) {
	first := r.record.firstOf(list)
	events := r.record.Lists[list].Events
	last := first + events - 1
	return replay.Scope{FirstPos: &first, LastPos: &last, Types: []string{r.NameOf(list)}}, events == 0
}

// Columns returns those of the query and of its reads, after [Repair.CheckQuery].
func (r *Repair) Columns() []rowquery.Column { return r.columns }

// CheckQuery compares the file with the columns of its query.
func (r *Repair) CheckQuery(ctx context.Context) (err error) {
	r.columns, err = r.File.Rows.Columns(ctx, r.Tables)
	if err != nil {
		return r.blameRows(err)
	}
	r.queryColumns = r.columns
	if err := r.File.CheckColumns(r.columns); err != nil {
		return asUsage(err)
	}
	r.unstableID, err = r.File.Rows.UnstableID(ctx, r.Tables)
	if err != nil {
		return r.blameRows(err)
	}
	statements := slices.Collect(maps.Values(r.File.Statements()))
	var withoutID []string
	for _, step := range r.File.Steps {
		if step.IsStatement() && step.Per == "" && !step.Uses("id") {
			withoutID = append(withoutID, step.Provider.Statement)
		}
	}
	r.mayHideRows, err = r.File.Rows.MayLoseRowsTo(ctx, r.Tables, statements, withoutID)
	return r.blameRows(err)
}

func asUsage(err error) error { return bilingual.Errorf("%w", "%w", err).Because(replay.ErrUsage) }

const purgedSQL = `
	select exists (select from efeito_revisao where decisao = 'expurgar' and criado_em > @created_at) and exists (
		select from evento_arquivado where posicao between @first and @last
			and payload = expurgo_marca() and (metadados_origem ? 'apagado') is not true)`

// CheckRecord refuses a file that would repeat a step for groups of another kind, and a repair whose rows are purged.
func (r *Repair) CheckRecord(ctx context.Context) error {
	for _, step := range r.File.Steps {
		if recorded, isKnown := r.record.Steps[step.Kind]; isKnown && r.HasRun(step) && recorded.Per != step.Per {
			return bilingual.Errorf(
				"%s: step %s has run with per = %q, so with another one it would happen again for the same rows",
				"%s: o passo %s foi executado com per = %q, e com outro ele aconteceria de novo para as mesmas linhas",
				r.File.Path, step.Name, recorded.Per).Because(replay.ErrUsage)
		}
	}
	if len(r.begunKinds) == 0 {
		return nil
	}
	var isPurged bool
	err := db.LongTx(ctx, r.Pool, func(tx pgx.Tx) error {
		return tx.QueryRow(ctx, purgedSQL, pgx.StrictNamedArgs{
			"created_at": r.record.CreatedAt, "first": r.record.First, "last": r.record.firstOf(UndoOfRows) + MostRows,
		}).Scan(&isPurged)
	})
	if err == nil && isPurged {
		return bilingual.Errorf(
			"a purge has removed the values of repair %s, so it can neither go on nor be undone; give a new repair a new name",
			"um expurgo removeu os valores do reparo %s, por isso ele não continua nem é desfeito; dê outro nome a um reparo novo",
			r.File.Name).Because(replay.ErrState)
	}
	return err
}

// recordedSteps returns the steps of the record, together with those that the file has now.
func (r *Repair) recordedSteps() map[string]recordedStep {
	all := map[string]recordedStep{}
	maps.Copy(all, r.record.Steps)
	for _, step := range r.File.AllSteps() {
		earlier := all[step.Kind]
		all[step.Kind] = recordedStep{
			Per: step.Per, IsStatement: step.IsStatement(), IsUndo: step.IsUndo(), MatchedAt: earlier.MatchedAt,
			Signature: step.Signature(), Signatures: withText(earlier.Signatures, step.Signature()),
			Address: step.Address(), Addresses: withText(earlier.Addresses, step.Address()),
			Receipt: cmp.Or(step.Provider.Receipt, earlier.Receipt), Slips: earlier.Slips,
			KeyMark: earlier.KeyMark, RenewsKeys: step.Provider.Contract().StoresRefusals,
			Unsummed: r.unsummedColumns(step), IsReceiptUnused: r.NeedsReceipt != nil && !r.NeedsReceipt(step.Kind),
		}
	}
	return all
}

func (r *Repair) unsummedColumns(step *file.Step) (names []string) {
	sums := r.sumsOf(step)
	for _, column := range r.columns {
		isSummed := slices.ContainsFunc(sums, func(sum *Sum) bool { return sum.Column == column.Name })
		if column.IsNumber && !isSummed {
			names = append(names, column.Name)
		}
	}
	return names
}

func withText(texts []string, added string) []string {
	if added == "" || slices.Contains(texts, added) {
		return texts
	}
	return append(slices.Clip(texts), added)
}

// NoteFile adds the file to the record of a plan.
func (r *Repair) NoteFile(ctx context.Context, tx pgx.Tx, plan string) error {
	_, err := tx.Exec(ctx, `update reparo_plano set arquivo = $2::jsonb where simulacao_id = $1`, plan, db.JSON(r.File.Stored()))
	return err
}

// CheckUnchanged fails if another run has changed a list since this one read it. A person has then seen other rows than
// an approval would send.
func (r *Repair) CheckUnchanged(ctx context.Context, list List) error {
	now, err := readRecord(ctx, r.Pool, r.File.Name, "for share")
	if err == nil && !now.Lists[list].ChangedAt.Equal(r.ChangedAt(list)) {
		return r.errNewerPlan()
	}
	return err
}

func (r *Repair) errNewerPlan() error {
	return bilingual.Errorf("another run has made a newer plan of repair %s; run this command again",
		"outra execução fez um plano mais novo do reparo %s; repita este comando", r.File.Name).Because(replay.ErrState)
}
