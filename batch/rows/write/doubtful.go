package write

import (
	"context"
	"maps"
	"reflect"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/rows/doubtful"
)

// leaveDoubtful fails the keys of a batch whose rows or effects would come from a history that is in doubt.
func (t *writerTurn) leaveDoubtful(ctx context.Context, tx pgx.Tx, batch *keyBatch) error {
	finals := map[string]*projection.Event{}
	for _, final := range batch.pendingStates() {
		if t.target.Table.Folds() || final.StateVersion() < final.Version || t.gaps.rejected[final.Order] != "" {
			finals[final.Order] = final
		}
	}
	differing, err := t.rows.Differing(ctx, tx, finals)
	if err != nil {
		return err
	}
	changing := make(map[string]record.DiffRow, len(differing))
	for _, row := range differing {
		changing[row.OrderID] = row
	}
	subjects := make([]doubtful.Subject, 0, len(finals))
	for key, final := range finals {
		_, changes := changing[key]
		subjects = append(subjects,
			doubtful.Subject{Key: key, Changes: changes, StateVersion: final.StateVersion(), IsRaised: true})
	}
	doubts, err := t.histories.Examine(ctx, tx, subjects)
	if err == nil && t.simulation != "" && len(doubts) > 0 {
		err = t.forgetAnswered(ctx, tx, doubts, changing)
	}
	for key, doubt := range doubts {
		finals[key].Fate = projection.Poison
		finals[key].Reason = doubt.Reason()
	}
	return err
}

// acceptedVersionsSQL reads the versions at which a simulation has found the rows that its approver has accepted under
// a name. That person knows nothing of later events.
const acceptedVersionsSQL = `
	select pedido_id, antes_versao from reprocessamento_diff diff
	where execucao_id = @simulation and pedido_id = any(@keys::text[]) and exists (
		select from reprocessamento_aceite accepted
		where accepted.execucao_id = @apply and nome = @name and accepted.pedido_id = diff.pedido_id and aceito)`

func (t *writerTurn) readAccepted(ctx context.Context, tx pgx.Tx, name string, keys []string,
) (map[string]*int64, error) {
	return db.Pairs[string, *int64](ctx, tx, acceptedVersionsSQL,
		pgx.StrictNamedArgs{"simulation": t.simulation, "keys": keys, "apply": t.target.Execution, "name": name})
}

// forgetAnswered removes the doubts that an approval has dealt with. It has left out the keys whose effects it has
// shown, so only a row that would change is news.
func (t *writerTurn) forgetAnswered(ctx context.Context, tx pgx.Tx, doubts doubtful.Doubts,
	changing map[string]record.DiffRow,
) error {
	accepted, err := t.readAccepted(ctx, tx, record.AcceptHistory, doubts.Keys())
	maps.DeleteFunc(doubts, func(key string, doubt doubtful.Doubt) bool {
		row, changes := changing[key]
		version, wasAccepted := accepted[key]
		return doubt.MayBeAccepted() && (!changes || (wasAccepted && reflect.DeepEqual(version, row.BeforeVersion)))
	})
	return err
}
