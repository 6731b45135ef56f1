package tui

import (
	"context"

	"reprise.dev/reprise/batch/exports/match"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/internal/repair"
	"reprise.dev/reprise/tui/screen/diff"
	"reprise.dev/reprise/tui/screen/schedule"
)

// watching is a data source that refuses all commands. It prevents mistakes; permissions are up to the database role.
type watching struct{ Data }

var errWatching = bilingual.Errorf("this dashboard is read-only (--read-only)", "este painel é somente para leitura (--read-only)")

func (watching) Pause(context.Context, string) error                  { return errWatching }
func (watching) Resume(context.Context, string, *record.Limits) error { return errWatching }
func (watching) Cancel(context.Context, string) error                 { return errWatching }

func (watching) Revert(context.Context, string) (reverted, left int64, err error) {
	return 0, 0, errWatching
}

func (watching) Queue(context.Context, record.Request) (record.Replay, error) {
	return record.Replay{}, errWatching
}

func (watching) Approve(context.Context, string, string, ...string) (record.Replay, error) {
	return record.Replay{}, errWatching
}

func (watching) RunNow(context.Context, string) (record.Firing, error) {
	return record.Firing{}, errWatching
}

func (watching) Decide(context.Context, ledger.Decision) (ledger.DecisionRecord, error) {
	return ledger.DecisionRecord{}, errWatching
}

func (watching) Undo(context.Context, int64, string, string) (ledger.DecisionRecord, error) {
	return ledger.DecisionRecord{}, errWatching
}

func (watching) AskProviders(context.Context, []string) (int64, error) { return 0, errWatching }

// Verdicts implements [schedule.History], which is no part of [Data].
func (w watching) Verdicts(ctx context.Context, newest int) ([]record.Verdict, error) {
	if h, ok := w.Data.(schedule.History); ok {
		return h.Verdicts(ctx, newest)
	}
	return nil, nil
}

// The methods below are no part of [Data] either.

func (w watching) Repairs(ctx context.Context, names ...string) ([]status.Repair, error) {
	if source, ok := w.Data.(repair.Source); ok {
		return source.Repairs(ctx, names...)
	}
	return nil, nil
}

func (w watching) Repair(ctx context.Context, name string) (status.Repair, error) {
	if source, ok := w.Data.(repair.Source); ok {
		return source.Repair(ctx, name)
	}
	return status.Repair{}, record.ErrNotFound
}

func (w watching) RepairRows(ctx context.Context, name string, after *status.RepairRow,
	most int,
) ([]status.RepairRow, error) {
	if source, ok := w.Data.(repair.Source); ok {
		return source.RepairRows(ctx, name, after, most)
	}
	return nil, nil
}

func (w watching) RowHolders(ctx context.Context, id string, keys []string) (map[string]record.RowHolder, error) {
	if source, ok := w.Data.(diff.HolderSource); ok {
		return source.RowHolders(ctx, id, keys)
	}
	return nil, nil
}

func (watching) MatchList(context.Context, string) (match.Preview, error) {
	return match.Preview{}, errWatching
}
