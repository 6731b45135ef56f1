package match

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/internal/seeding/outcome"
)

// FailedReceipt is the receipt of a failed line, with the key of an open effect whose request that line may be of.
type FailedReceipt struct{ Key, Receipt string }

func (j *judge) findFailedReceipts() (found []FailedReceipt) {
	if j.receiptColumn < 0 {
		return found
	}
	for _, e := range j.known {
		if e.kind != j.kind || !e.isOpen() || len(j.linesByValue[e.values[j.links[0].member]]) > mostHolders {
			continue
		}
		for _, one := range j.linesOf(e) {
			hasFailed := j.timing.stamps[one.index].delivery.Step == outcome.Failed
			receipt := one.text(j.receiptColumn)
			if hasFailed && receipt != "" && j.list.mayBeSince(one, j.timing, e.firstAttempt.Add(-skew)) {
				found = append(found, FailedReceipt{e.key, receipt})
			}
		}
	}
	return found
}

// NoteFailures tells the ledger under which receipts the list shows a failure for an open effect. It decides nothing.
// If a provider later answers a resend with such a receipt, the effect is not done. It needs a reviewer's rights.
func (p Preview) NoteFailures(ctx context.Context, pool *pgxpool.Pool) error {
	if len(p.FailedReceipts) == 0 {
		return nil
	}
	var keys, receipts []string
	for _, failed := range p.FailedReceipts {
		keys = append(keys, failed.Key)
		receipts = append(receipts, failed.Receipt)
	}
	if _, err := pool.Exec(ctx, `select efeito_falha_listada($1, $2)`, keys, receipts); err != nil {
		return fmt.Errorf("record the receipts of failed lines: %w", err)
	}
	return nil
}
