package write_test

import (
	"testing"

	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/rows/write"
)

func TestP7_Delete(t *testing.T) {
	t.Parallel()
	for _, column := range []string{`n bigint not null`, `n int`} {
		s := newSite(t, column)
		s.eachWay(func(write func(int64) map[string]string) {
			first := s.event("A", 1, add(1))
			s.wantFailed(write(first))
			s.wantFailed(write(s.event("A", 3, remove)))
			s.wantRows("")
			s.wantFailed(write(s.event("A", 2, add(5))))
			s.wantRows("")
			s.wantFailed(write(first))
			s.wantRows("")
			s.wantFailed(write(s.event("A", 5, add(10))))
			s.wantRows("(A,5,10)")
			s.wantFailed(write(s.event("A", 4, remove)))
			s.wantRows("(A,5,10)")
		})
	}
}

// An older event does not slip in while a deletion has yet to commit, nor after the table is renamed.
func TestP7_Delete_BesideOthers(t *testing.T) {
	t.Parallel()
	s := newSite(t, `n int`)
	r, chunk := s.read(s.event("A", 2, remove))
	tx, err := s.pool.Begin(t.Context())
	s.must(err)
	defer tx.Rollback(t.Context())
	s.must(write.Begin(t.Context(), tx, r.Table))
	s.must((&write.StepWriter{Tx: tx, Table: r.Table}).Write(t.Context(), map[string]*projection.Event{"A": &chunk[0]}))
	older := s.event("A", 1, set(1))
	s.during(tx, func() { s.wantFailed(s.live(older)) })
	s.exec(`alter table conta rename to nova`)
	s.table.Name = "nova"
	s.wantFailed(s.apply(older))
	s.exec(`alter table nova rename to conta`)
	s.wantRows("")
}
