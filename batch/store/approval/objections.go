package approval

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/judge/objection"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/rows/doubtful"
	"reprise.dev/reprise/schema/bilingual"
)

// sourceLimit is how long an approver waits for the sources to be read again.
const sourceLimit = 10 * time.Second

// askAboutHistories leaves out the rows whose histories are in doubt. One question covers all doubts about folds. The
// others take no answer, because their remedy is in the configuration or at the source.
func (s Approver) askAboutHistories(ctx context.Context, q *questioner) error {
	preview := q.ApprovalPreview
	simulation := preview.Simulation
	handler, err := s.Handlers.Get(simulation.Handler)
	if err != nil || handler.State() == nil {
		return nil //nolint:nilerr // A host without the handler cannot tell. The apply examines each row again.
	}
	table, err := s.Table(ctx, handler)
	if err != nil {
		return err
	}
	var doubts doubtful.Doubts
	err = db.LongTx(ctx, s.Pool, func(tx pgx.Tx) (err error) {
		doubts, err = doubtful.InSimulation(ctx, tx, projection.NewReader(handler, table), simulation.ID,
			preview.LeftOut.Orders)
		return err
	})
	acceptable, firm := doubts.Split()
	if held := firm.SumUp(); held != nil {
		preview.Warnings = append(preview.Warnings, held.AsHeld()...)
		preview.Sheet.Hold(record.HeldBack{Reason: record.HoldDoubtful, Count: held.Count()})
		preview.LeftOut.Orders = slices.Sorted(slices.Values(append(firm.Keys(), preview.LeftOut.Orders...)))
	}
	switch asked := acceptable.SumUp(); {
	case asked == nil:
	case slices.Contains(q.accepted, record.AcceptHistory):
		q.askAboutKeys(record.AcceptHistory, acceptable.Keys(), asked.AsOverwritten()...)
	default:
		q.askAboutKeys(record.AcceptHistory, acceptable.Keys(), asked.AsHeld()...)
	}
	return err
}

// askAboutObjections asks about what the finding of a check says against the apply.
func (s Approver) askAboutObjections(ctx context.Context, q *questioner) error {
	if !q.Simulation.Abilities().MeetsConsumer {
		return nil
	}
	table, err := s.tableOf(ctx, q.Simulation)
	if err != nil {
		return err
	}
	search := objection.Search{
		Simulation: q.Simulation, Table: table, Rules: q.Rules, Without: q.LeftOut.Orders,
		CompareSources: s.SourceComparer(), SourceLimit: sourceLimit,
	}
	var found objection.Result
	err = db.LongTx(ctx, s.Pool, func(tx pgx.Tx) (err error) {
		found, err = search.Find(ctx, tx)
		return err
	})
	ask := func(name string, keys []string, some record.Objections) {
		q.askAboutKeys(name, keys, some.Messages()...)
	}
	ask(record.AcceptRepeat, found.RepeatKeys,
		record.Objections{Twins: found.Twins, SentByOtherPath: found.SentByOtherPath})
	ask(record.AcceptEdit, found.KeptKeys, record.Objections{OfKeptRows: found.OfKeptRows})
	ask(record.AcceptSource, found.SourceKeys,
		record.Objections{Source: found.Source, Placeholders: found.Placeholders})
	ask(record.AcceptRepair, found.RepairKeys, record.Objections{MaybeRepaired: found.MaybeRepaired})
	if len(found.UnfinishedSources) > 0 {
		q.Drift = append(q.Drift, message.Of(bilingual.Errorf(
			`source %s is too large to be searched for changed events now; "reprise source verify" reads all of it`,
			`a fonte %s é grande demais para se procurarem eventos alterados agora; "reprise source verify" a lê inteira`,
			strings.Join(found.UnfinishedSources, ", "))))
	}
	return err
}
