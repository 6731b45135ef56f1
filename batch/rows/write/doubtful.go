package write

import (
	"context"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/record"
)

// leaveDoubtful fails the keys of a batch whose rows or effects would come from a history that is in doubt.
func (t *writerTurn) leaveDoubtful(ctx context.Context, tx pgx.Tx, batch *keyBatch) error {
	if t.histories == nil {
		return nil
	}
	finals := map[string]*projection.Event{}
	for _, final := range batch.states {
		if final != nil && final.Fate != projection.Poison {
			finals[final.Order] = final
		}
	}
	doubts, err := t.histories.Examine(ctx, tx, slices.Collect(maps.Keys(finals)))
	if err != nil {
		return err
	}
	maps.DeleteFunc(finals, func(key string, _ *projection.Event) bool {
		_, isDoubted := doubts[key]
		return !isDoubted
	})
	left, err := t.keysToLeave(ctx, tx, finals)
	for _, key := range left {
		finals[key].Fate = projection.Poison
		finals[key].Reason = doubts[key].Reason()
	}
	return err
}

// keysToLeave returns the doubted keys that the apply must not touch. An approval has left out those whose effects it
// has shown, so after one only a row that would change is news.
func (t *writerTurn) keysToLeave(ctx context.Context, tx pgx.Tx, doubted map[string]*projection.Event) (
	left []string, err error,
) {
	keys, given := projection.GivenBy(t.target.Table, doubted)
	if isApproved := t.simulation != ""; !isApproved || len(keys) == 0 {
		return keys, nil
	}
	differing, err := db.Collect(ctx, tx, pgx.RowToStructByName[record.DiffRow], t.target.Table.Wrong, given...)
	var acceptedVersions map[string]int64
	if err == nil {
		acceptedVersions, err = db.Pairs[string, int64](ctx, tx, shownVersionsSQL, pgx.StrictNamedArgs{
			"simulation": t.simulation, "keys": keys, "apply": t.target.Execution, "name": record.AcceptHistory,
		})
	}
	for _, row := range differing {
		version, wasShown := acceptedVersions[row.OrderID]
		if isAccepted := wasShown && row.BeforeVersion != nil && *row.BeforeVersion == version; !isAccepted {
			left = append(left, row.OrderID)
		}
	}
	return left, err
}

// shownVersionsSQL reads the versions at which a simulation has found some rows wrong, if the approver has accepted
// their histories. That person knows nothing of later events.
const shownVersionsSQL = `
	select pedido_id, antes_versao from reprocessamento_diff diff
	where execucao_id = @simulation and pedido_id = any(@keys::text[]) and antes_versao is not null and exists (
		select from reprocessamento_aceite accepted
		where accepted.execucao_id = @apply and nome = @name and accepted.pedido_id = diff.pedido_id and aceito)`
