package tuitest

import (
	"context"
	"errors"
	"os/exec"

	"reprise.dev/reprise/batch/exports/match"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/batch/status"
)

// The store has no repair files, checks, changes of code or stops. A test that needs one embeds the store, and replaces
// these methods.

func (*Store) Kinds() []string          { return nil }
func (*Store) NeedsReceipt(string) bool { return false }

func (*Store) Verdicts(context.Context, int) ([]record.Verdict, error) { return nil, nil }

func (*Store) Repairs(context.Context, ...string) ([]status.Repair, error) { return nil, nil }

func (*Store) Repair(context.Context, string) (status.Repair, error) {
	return status.Repair{}, record.ErrNotFound
}

func (*Store) RepairRows(context.Context, string, *status.RepairRow, int) ([]status.RepairRow, error) {
	return nil, nil
}

func (*Store) RowHolders(context.Context, string, []string) (map[string]record.RowHolder, error) {
	return map[string]record.RowHolder{}, nil
}

func (*Store) Timeline(context.Context, record.Replay) (change.Timeline, error) {
	return change.Timeline{}, nil
}

func (*Store) MatchList(context.Context, string) (match.Preview, error) {
	return match.Preview{}, errors.ErrUnsupported
}

func (*Store) SetRates(context.Context, string, int64, int64) error { return errors.ErrUnsupported }

func (*Store) Command([]string) (*exec.Cmd, error) { return nil, errors.ErrUnsupported }

func (*Store) StopSending(context.Context, string, string) (bool, error) {
	return false, errors.ErrUnsupported
}

func (*Store) LiftStop(context.Context, string, string) (bool, error) {
	return false, errors.ErrUnsupported
}

func (*Store) OverrideRepairedRows(context.Context, string, string) (change.Override, error) {
	return change.Override{}, errors.ErrUnsupported
}

func (*Store) Acknowledge(context.Context, string, string, *record.Findings) error {
	return errors.ErrUnsupported
}

func (*Store) AcknowledgeKeeping(context.Context, string, string, *record.Findings, bool, bool) (
	change.Override, error,
) {
	return change.Override{}, errors.ErrUnsupported
}

func (*Store) AcceptChange(context.Context, change.Change, string) error {
	return errors.ErrUnsupported
}

func (*Store) AcknowledgeChange(context.Context, change.Change, string) error {
	return errors.ErrUnsupported
}

func (*Store) AcceptMembers(context.Context, change.Change, []string, string) error {
	return errors.ErrUnsupported
}

func (*Store) TrustChange(context.Context, change.Change, string) error {
	return errors.ErrUnsupported
}
