package roundtrip

import (
	"cmp"
	"slices"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgtype"
)

// storedRows implements [pgx.Rows] over a result in memory. The zero value has no rows.
type storedRows struct {
	types   *pgtype.Map
	fields  []pgconn.FieldDescription
	tag     pgconn.CommandTag
	current [][]byte
	unread  [][][]byte
	err     error
}

// fill copies a result, because pgx reuses the memory of its fields and values.
func (s *storedRows) fill(rows pgx.Rows) error {
	for rows.Next() {
		if s.fields == nil {
			s.types, s.fields = rows.TypeMap(), slices.Clone(rows.FieldDescriptions())
		}
		var values [][]byte
		for _, value := range rows.RawValues() {
			values = append(values, slices.Clone(value))
		}
		s.unread = append(s.unread, values)
	}
	s.tag = rows.CommandTag()
	return rows.Err()
}

func (s *storedRows) Next() bool {
	if len(s.unread) == 0 || s.err != nil {
		return false
	}
	s.current, s.unread = s.unread[0], s.unread[1:]
	return true
}

func (s *storedRows) Scan(targets ...any) error {
	if len(targets) == 1 {
		if whole, ok := targets[0].(pgx.RowScanner); ok {
			s.err = whole.ScanRow(s)
			return s.err
		}
	}
	s.err = pgx.ScanRow(s.types, s.fields, s.current, targets...)
	return s.err
}

func (s *storedRows) Values() ([]any, error) {
	values, targets := make([]any, len(s.fields)), make([]any, len(s.fields))
	for i := range values {
		targets[i] = &values[i]
	}
	return values, s.Scan(targets...)
}

func (s *storedRows) Close()                                       { s.unread = nil }
func (s *storedRows) Err() error                                   { return s.err }
func (s *storedRows) CommandTag() pgconn.CommandTag                { return s.tag }
func (s *storedRows) FieldDescriptions() []pgconn.FieldDescription { return s.fields }
func (s *storedRows) RawValues() [][]byte                          { return s.current }
func (s *storedRows) TypeMap() *pgtype.Map                         { return s.types }
func (s *storedRows) Conn() *pgx.Conn                              { return nil }

// firstRow implements [pgx.Row].
type firstRow struct{ of *storedRows }

func (f firstRow) Scan(targets ...any) error {
	if !f.of.Next() {
		return cmp.Or(f.of.err, pgx.ErrNoRows)
	}
	return f.of.Scan(targets...)
}
