package number

import (
	"strings"
	"testing"

	"reprise.dev/reprise/schema/pgtest"
)

func TestBefore_FindsOrdersByIndex(t *testing.T) {
	t.Parallel()
	s, err := NewStage(t.Context(), pgtest.New(t), ByNothing)
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	var plan string
	if err = s.do(t.Context(), "set enable_seqscan = off"); err == nil {
		err = s.conn.QueryRow(t.Context(), "explain (format yaml)"+strings.ReplaceAll(beforeSQL, "$1", "9")).Scan(&plan)
	}
	if err != nil || !strings.Contains(plan, `Index Cond: "(pedido_id =`) {
		t.Errorf("%v\n%s", err, plan)
	}
}
