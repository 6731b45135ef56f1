package table

import (
	"context"
	"crypto/sha256"
	"fmt"

	"github.com/jackc/pgx/v5"
	"github.com/tidwall/gjson"
)

// releasedAnchor returns the one digest that release 0.3.0 kept of a row.
func releasedAnchor(row []byte) string {
	h := sha256.New()
	for _, v := range gjson.GetManyBytes(row, lasting...) {
		h.Write([]byte(v.String() + "\x00"))
	}
	return fmt.Sprintf("%.8x", h.Sum(nil))
}

const lastNumbersSQL = `
	select * from (select NUMBER as n from TABLE where COLUMN <= $1::bigint order by COLUMN desc limit 50000) p order by n`

// recall finds the recent gaps for the cursor of a release that kept none.
func (r *reader) recall(ctx context.Context) error {
	rows, err := r.tx.Query(ctx, r.table.sql(lastNumbersSQL), r.After)
	if err != nil {
		return err
	}
	numbers, err := pgx.CollectRows(rows, pgx.RowTo[int64])
	r.Gaps = nil
	for i, n := range numbers {
		if i > 0 {
			r.Gaps.add(numbers[i-1], n)
		}
		r.witness(n)
	}
	r.witness(r.After)
	r.History = r.After
	return err
}
