package send

import (
	"context"
	"fmt"
)

const (
	takePermitSQL = `
		update reprocessamento set efeitos_tomados = efeitos_tomados + 1 where id = $1 and efeitos_tomados < $2`
	returnPermitSQL = `
		update reprocessamento set efeitos_tomados = efeitos_tomados - 1 where id = $1 and efeitos_tomados > 0`
)

// takePermit counts a call towards the replay's limit of effects, and reports whether the limit allows it. The count is
// in the database, so that several hosts together stop exactly at the limit.
//
// An effect that this replay has reserved before is already in the count, and is not added again. Giving a reservation
// back does not lower the count, because a sweep may still send the effect, and sweeps do not check the limit.
func (s *Sender) takePermit(ctx context.Context, run *Run, call *effectCall) (bool, error) {
	call.usesPermit = run.Limits.Effects > 0 && call.task.status.Execution != run.Execution
	if !call.usesPermit {
		return true, nil
	}
	tag, err := s.Pool.Exec(ctx, takePermitSQL, run.Execution, run.Limits.Effects)
	if err != nil {
		return false, fmt.Errorf("limit of effects of %s: %w", run.Execution, err)
	}
	return tag.RowsAffected() == 1, nil
}

// returnPermit undoes [Sender.takePermit] for a call that ended without reserving its effect, so that the call does not
// count towards the replay's limit.
func (s *Sender) returnPermit(ctx context.Context, run *Run, call *effectCall) error {
	if !call.usesPermit {
		return nil
	}
	if _, err := s.Pool.Exec(ctx, returnPermitSQL, run.Execution); err != nil {
		return fmt.Errorf("limit of effects of %s: %w", run.Execution, err)
	}
	return nil
}
