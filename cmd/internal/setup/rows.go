package setup

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/events/mapping"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/schema/bilingual"
)

// Ordinary describes a table whose rows stand for events.
type Ordinary struct {
	mapping.Rows
	OtherIDs, OtherTimes []string `json:",omitempty"` // columns that fit as well
	Dated                bool     `json:"-"`          // its time is a date
	QuotedID             string   `json:"-"`          // as SQL writes the column

	concerns []Concern
}

// ForRepair describes the table of a repair. One that has events keeps their ids, because the keys of a ledger or a
// provider's log may have those. Of any other the rows stand for events.
func ForRepair(ctx context.Context, pool *pgxpool.Pool, r Relation, c Choice) (Table, error) {
	c.Table = r.Name
	tables, _, err := Survey(ctx, pool, c, func(string) {})
	if err != nil {
		return Table{}, err
	}
	mapped := c.Mapping != ""
	for column := range c.Columns {
		mapped = mapped || column != "id" && column != "ocorrido_em"
	}
	for _, t := range tables {
		if mapped || t.Archive || t.Unfit == nil && (t.Columns == nil || ofEvents().MatchString(t.Bare)) {
			return t, nil
		}
	}
	t := Table{Name: r.Name, Bare: r.Bare, Cursor: c.Cursor}
	t.Unfit = db.Snapshot(ctx, pool, func(tx pgx.Tx) error { return t.inspectRows(ctx, tx, c.Columns) })
	return t, ctx.Err()
}

func (t *Table) inspectRows(ctx context.Context, tx pgx.Tx, chosen map[string]string) (err error) {
	l := look{tx: tx, table: t.Name}
	if l.all, err = db.Collect(ctx, tx, pgx.RowToStructByName[field], fieldsSQL, t.Name); err != nil {
		return err
	}
	serial, err := t.findSerial(ctx, tx, l.all)
	if err != nil {
		return err
	}
	l.serial = serial.Name
	order := ""
	if serial.Indexed {
		order = "order by " + pgx.Identifier{serial.Name}.Sanitize() + " desc"
	}
	l.sample = fmt.Sprintf("select * from %s %s limit %d", t.Name, order, sampleRows)
	times, err := l.times(ctx, chosen["ocorrido_em"])
	if err != nil {
		return err
	}
	ids, enforced, err := l.ids(ctx, chosen["id"])
	if err != nil {
		return err
	}
	id, at := ids[0], times[0]
	t.Rows = &Ordinary{
		Rows:     mapping.Rows{Type: name(t.Bare), ID: id.Name, Time: at.Name},
		OtherIDs: ids[1:].names(), OtherTimes: times[1:].names(), Dated: at.Dated, QuotedID: id.Quoted,
	}
	if t.Rows.concerns, err = l.doubtTime(ctx, times); err != nil {
		return err
	}
	if chosen["ocorrido_em"] == "" && namesAnUpdate().MatchString(at.Name) {
		t.Notes = append(t.Notes, bilingual.Errorf(
			"%s seems to be the time of the last update, so an edited row may lie outside the window of a repair; "+
				"--column time=NAME names another",
			"%s parece ser o horário da última alteração, e uma linha editada pode ficar fora da janela de um reparo; "+
				"--column time=NOME indica outra", at.Name))
	}
	if !enforced {
		t.Notes = append(t.Notes, bilingual.Errorf(
			"no constraint keeps %s unique and filled; a later row with the same value would pass for an update, and be left out",
			"nenhuma restrição mantém %s único e preenchido; uma linha posterior com o mesmo valor passaria por alteração, e ficaria de fora",
			id.Name))
	}
	if err := t.chooseCursor(ctx, tx, serial, at); err != nil {
		return err
	}
	return t.readSample(ctx, l)
}

// findSerial returns the first column with a sequence that a source accepts; the zero value if there is none.
func (t *Table) findSerial(ctx context.Context, tx pgx.Tx, all fields) (cursor, error) {
	for _, f := range all.where(func(f field) bool { return f.Serial }) {
		trial := Table{Name: t.Name, Cursor: f.Name}
		if by, err := trial.findCursor(ctx, tx); !errors.Is(err, record.ErrUsage) {
			return by, err
		}
	}
	return cursor{}, nil
}

// chooseCursor prefers a serial number, which misses no late commit. But a row that gets its time later must be read
// then, and only that time can lead to it.
func (t *Table) chooseCursor(ctx context.Context, tx pgx.Tx, by cursor, at field) (err error) {
	if t.Cursor == "" && (by.Name == "" || at.sometimesMissing) {
		t.Cursor = at.Name
	}
	if t.Cursor != "" {
		if by, err = t.findCursor(ctx, tx); err != nil {
			return err
		}
	}
	t.Cursor, t.Serial = by.Name, !by.Timed
	if by.Timed {
		t.Notes = append(t.Notes, bilingual.Errorf(
			"%s is a time, so after the first pull a row that commits later than the source's overlap is missed; "+
				`"reprise source verify" finds such rows`,
			"%s é um horário, e após a primeira leitura uma linha gravada com atraso maior que o overlap da fonte se perde; "+
				`"reprise source verify" acha essas linhas`, by.Name))
	}
	if at.sometimesMissing && by.Name == at.Name {
		t.Notes = append(t.Notes, bilingual.Errorf("rows without a time in %s become events only when they get one",
			"linhas sem horário em %s só viram eventos quando ganham um", at.Name))
	}
	if at.Dated {
		t.Notes = append(t.Notes, bilingual.Errorf(
			`%s is a date, so its events occur at midnight; a provider's log then needs within = "24h" or more`,
			`%s é uma data, e os eventos ocorrem à meia-noite; o log de um provedor precisa então de within = "24h" ou mais`,
			at.Name))
	}
	t.noteIndex(by)
	return nil
}

// readSample decodes the rows of the sample that the source will read.
func (t *Table) readSample(ctx context.Context, l look) error {
	statement := fmt.Sprintf(`select row_to_json(t.*)::text from (%s) t`, l.sample)
	rows, err := l.tx.Query(ctx, statement)
	if err != nil {
		return err
	}
	defer rows.Close()
	var documents [][]byte
	for size := 0; size < sampleBytes && rows.Next(); {
		var row []byte
		if err := rows.Scan(&row); err != nil {
			return err
		}
		by := gjson.GetBytes(row, gjson.Escape(t.Cursor))
		if by.Type != gjson.Null && !slices.Contains([]string{"infinity", "-infinity"}, by.Str) {
			documents, size = append(documents, row), size+len(row)
		}
	}
	if rows.Close(); rows.Err() != nil {
		return rows.Err()
	}
	return t.read(ctx, documents, "")
}
