package send

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/send/binding"
	"reprise.dev/reprise/ledger"
)

// hostPermission says what this host may do with an abandoned reservation. See package binding for the rule.
//
// A retry with the stored content is safe on any host, because the ledger checks that the provider is the same as
// before. The ledger skips that check if the content is computed again, or if a reviewer has released the effect for a
// resend. Only those two cases need maySend.
type hostPermission struct {
	maySend bool
	// mayWithdraw says that this host's handler can tell whether the effect is still wanted.
	mayWithdraw bool
	// differences has the configuration keys in which this host departs from the configuration that binds the effect.
	differences []string
}

// permissionFinder finds the permissions for the reservations of one page, and reads each run only once.
type permissionFinder struct {
	*Sender
	ofRuns map[runPermissionKey]runPermission
}

type runPermissionKey struct {
	execution string
	isResend  bool
}

type runPermission struct {
	apply  *record.Replay // It is nil for a live consumer, and for another program.
	mayAct bool
	err    error
}

func (f *permissionFinder) permissionFor(ctx context.Context, reservation abandonedReservation) (
	hostPermission, error,
) {
	if reservation.Resend && reservation.ResentUnder != nil {
		var differences []string
		sendsAlike := true
		for _, handler := range slices.Sorted(maps.Keys(reservation.ResentUnder)) {
			computing, sending := f.departures(handler, reservation.ResentUnder[handler], reservation.Kind)
			differences = slices.Concat(differences, computing, sending)
			sendsAlike = sendsAlike && len(sending) == 0 && f.hasHandler(handler)
		}
		isSame := len(differences) == 0
		// A content that may have left is repeated as it is, so other code cannot change what the reviewer has decided.
		isRepeatedAlike := sendsAlike && reservation.Content != nil
		return hostPermission{maySend: isSame || isRepeatedAlike, mayWithdraw: isSame, differences: differences}, nil
	}
	run := f.permissionOfRun(ctx, runPermissionKey{reservation.Execution, reservation.Resend})
	permission := hostPermission{maySend: run.mayAct, mayWithdraw: run.mayAct}
	if run.apply == nil || run.apply.Meaning == nil {
		return permission, run.err
	}
	computing, sending := f.departures(run.apply.Handler, run.apply.Meaning, reservation.Kind)
	lacksHandler := !f.hasHandler(run.apply.Handler)
	isBoundByApproval := run.apply.Simulation != "" && !reservation.Resend
	if lacksHandler || isBoundByApproval {
		// Other code may still send an approved effect in the approved way, because the gate compares its content with
		// the simulation. What that code does not return proves nothing.
		permission.differences = slices.Concat(computing, sending)
		permission.maySend = run.mayAct && !lacksHandler && len(sending) == 0
		permission.mayWithdraw = run.mayAct && len(permission.differences) == 0
	}
	return permission, run.err
}

func (f *permissionFinder) permissionOfRun(ctx context.Context, key runPermissionKey) runPermission {
	run, isKnown := f.ofRuns[key]
	if isKnown {
		return run
	}
	run.mayAct, run.err = f.Reader.MayActFor(ctx, key.execution, key.isResend)
	if key.execution != ledger.Live {
		apply, err := f.Reader.Replay(ctx, key.execution)
		if err == nil {
			run.apply = &apply
		} else if !errors.Is(err, record.ErrNotFound) {
			run.err = cmp.Or(run.err, err)
		}
	}
	f.ofRuns[key] = run
	return run
}

func (s *Sender) hasHandler(name string) bool {
	_, err := s.Handlers.Get(name)
	return err == nil
}

// departures compares this host's configuration of a handler with another, as [binding.KeysThatMatter] does.
func (s *Sender) departures(handler string, bound record.Meaning, kind string) (computing, sending []string) {
	if !s.hasHandler(handler) {
		return []string{"handlers." + handler}, nil
	}
	return binding.KeysThatMatter(s.Reader.Differences(record.Replay{Handler: handler, Meaning: bound}), bound, kind)
}

// noteStatements records the statements that a sweep is about to run in the name of an apply.
func (s *Sender) noteStatements(ctx context.Context, group reservationGroup, reservations []abandonedReservation,
) error {
	var keys, kinds []string
	for _, reservation := range reservations {
		provider, mayCommit := s.Providers[s.Rules[reservation.Kind].Provider].(statementProvider)
		// The gate records the whole file for a step, once it knows that the step may leave.
		if mayCommit && provider.Commits() && !s.Rules[reservation.Kind].IsStep {
			keys = append(keys, reservation.Key)
			kinds = append(kinds, reservation.Kind)
		}
	}
	if len(keys) == 0 || group.execution == ledger.Live {
		return nil
	}
	return binding.NoteStatements(ctx, s.Pool, group.execution, group.handler, keys, kinds, s.Reader.StoredMeanings())
}
