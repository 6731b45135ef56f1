package slips

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
)

// Record is what the newest plan with a step has found, so that approvals and runners meet it too. It has no example,
// because that may quote personal data.
type Record struct {
	Found []Finding `json:",omitempty"`
	// Accepted are the names that the newest approval of that plan has accepted.
	Accepted []string `json:",omitempty"`
}

// Stopping returns the findings that keep the step from being sent.
func (r Record) Stopping() []Finding {
	passes := func(found Finding) bool { return !found.Name.Stops(r.Accepted) }
	return slices.DeleteFunc(slices.Clone(r.Found), passes)
}

const (
	readRecordSQL  = `select coalesce((select passos -> @kind::text -> 'Slips' from reparo where nome = @repair), '{}')`
	storeRecordSQL = `
		update reparo set passos = jsonb_set(passos, array[@kind::text, 'Slips'], @record::jsonb)
		where nome = @repair and coalesce(passos -> @kind::text -> 'Slips', '{}') <> @record::jsonb`
)

// ReadRecord returns the record for a kind, such as "coupon.refund".
func ReadRecord(ctx context.Context, q db.Querier, kind string) (record Record, err error) {
	repair, _, _ := strings.Cut(kind, ".")
	err = q.QueryRow(ctx, readRecordSQL, pgx.StrictNamedArgs{"repair": repair, "kind": kind}).Scan(&record)
	if err != nil {
		return record, fmt.Errorf("read the doubts about %s: %w", kind, err)
	}
	record.Found = slices.DeleteFunc(record.Found, func(found Finding) bool { return found.Name.isRetired() })
	return record, nil
}

// Store replaces the record for a kind.
func (r Record) Store(ctx context.Context, tx pgx.Tx, kind string) error {
	repair, _, _ := strings.Cut(kind, ".")
	_, err := tx.Exec(ctx, storeRecordSQL, pgx.StrictNamedArgs{"repair": repair, "kind": kind, "record": db.JSON(r)})
	if err != nil {
		return fmt.Errorf("record the doubts about %s: %w", kind, err)
	}
	return nil
}
