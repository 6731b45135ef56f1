package approval

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/internal/judge/objection"
	"reprise.dev/reprise/batch/internal/rows/doubtful"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/projection"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/schema/bilingual"
)

// sourceLimit is how long an approver waits for the sources to be read again.
const sourceLimit = 10 * time.Second

// leaveDoubtfulRows adds the rows whose histories are in doubt to what an approval leaves out. The apply would leave
// them anyway, but would then end partial.
func (s Service) leaveDoubtfulRows(ctx context.Context, preview *replay.ApprovalPreview, accepted []string) error {
	simulation := preview.Simulation
	handler, err := s.Handlers.Get(simulation.Handler)
	if err != nil || handler.State() == nil || !handler.State().Fold {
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
	switch held := doubts.Held(); {
	case held == nil:
	case slices.Contains(accepted, replay.AcceptHistory):
		preview.Warnings = append(preview.Warnings, held.AsOverwritten()...)
	default:
		preview.Warnings = append(preview.Warnings, held.AsHeld()...)
		preview.Sheet.Hold(replay.HeldBack{Reason: replay.HoldDoubtful, Count: held.Count()})
		preview.LeftOut.Orders = slices.Sorted(slices.Values(append(doubts.HeldKeys(), preview.LeftOut.Orders...)))
	}
	if weak := doubts.Weak(); weak != nil {
		preview.Warnings = append(preview.Warnings, weak.AsOverwritten()...)
	}
	return err
}

// releaseDoubtfulRows lets a new apply rewrite those rows, if its approver has chosen so.
func releaseDoubtfulRows(ctx context.Context, tx pgx.Tx, apply replay.Replay, accepted []string) error {
	if !slices.Contains(accepted, replay.AcceptHistory) {
		return nil
	}
	_, err := tx.Exec(ctx, `update reprocessamento set historico_aceito = true where id = $1`, apply.ID)
	return err
}

// warnOfObjections adds what speaks against the apply, apart from the keys that it spares.
func (s Service) warnOfObjections(ctx context.Context, preview *replay.ApprovalPreview, spared []string) error {
	if preview.Simulation.Scope.IsOfRepairFile() {
		return nil
	}
	table, err := s.tableOf(ctx, preview.Simulation)
	if err != nil {
		return err
	}
	search := objection.Search{
		Simulation: preview.Simulation, IsOfCheck: preview.Simulation.Verdict != nil, Table: table,
		Rules: preview.Rules, Without: spared, CompareSources: s.SourceComparer(), SourceLimit: sourceLimit,
	}
	var found objection.Result
	err = db.LongTx(ctx, s.Pool, func(tx pgx.Tx) (err error) {
		found, err = search.Find(ctx, tx)
		return err
	})
	// A kind that the ledger lacks altogether has a warning already, which gives the same advice.
	found.Unrecorded = slices.DeleteFunc(found.Unrecorded, func(unrecorded replay.UnrecordedKind) bool {
		unseen := message.KindUnseen(unrecorded.Kind, preview.Effects[unrecorded.Kind].Applied)
		return slices.ContainsFunc(preview.Warnings, unseen.Equal)
	})
	preview.Warnings = append(preview.Warnings, found.Messages()...)
	if len(found.UnfinishedSources) > 0 {
		preview.Drift = append(preview.Drift, message.Of(bilingual.Errorf(
			`source %s is too large to be searched for changed events now; "reprise source verify" reads all of it`,
			`a fonte %s é grande demais para se procurarem eventos alterados agora; "reprise source verify" a lê inteira`,
			strings.Join(found.UnfinishedSources, ", "))))
	}
	return err
}
