package tui

import (
	"context"
	"os/exec"

	"reprise.dev/reprise/batch/exports/match"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/bilingual"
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

func (watching) MatchList(context.Context, string) (match.Preview, error) {
	return match.Preview{}, errWatching
}

func (watching) ApproveAs(context.Context, record.Approval) (record.Replay, error) {
	return record.Replay{}, errWatching
}

func (watching) ApproveForPresentCode(context.Context, record.Approval) (record.Replay, error) {
	return record.Replay{}, errWatching
}

func (watching) SetRates(context.Context, string, int64, int64) error { return errWatching }

func (watching) Command([]string) (*exec.Cmd, error) { return nil, errWatching }

func (watching) StopSending(context.Context, string, string) (bool, error) {
	return false, errWatching
}

func (watching) LiftStop(context.Context, string, string) (bool, error) {
	return false, errWatching
}

func (watching) Override(context.Context, change.OverrideRequest) (change.Override, error) {
	return change.Override{}, errWatching
}

func (watching) OverrideRepairedRows(context.Context, string, string) (change.Override, error) {
	return change.Override{}, errWatching
}

func (watching) Acknowledge(context.Context, string, string, *record.Findings) error {
	return errWatching
}

func (watching) AcknowledgeKeeping(context.Context, string, string, *record.Findings, bool, bool) (
	change.Override, error,
) {
	return change.Override{}, errWatching
}

func (watching) AcceptChange(context.Context, change.Change, string) error { return errWatching }

func (watching) AcknowledgeChange(context.Context, change.Change, string) error {
	return errWatching
}

func (watching) AcceptMembers(context.Context, change.Change, []string, string) error {
	return errWatching
}

func (watching) TrustChange(context.Context, change.Change, string) error { return errWatching }
