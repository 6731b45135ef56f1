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
// An effect that this replay has reserved before is not counted again. It stays counted when its reservation is given
// back, because a sweep may send it without asking the limit.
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

// returnPermit takes a call out of the replay's count, because it has ended without reserving its effect.
func (s *Sender) returnPermit(ctx context.Context, run *Run, call *effectCall) error {
	if !call.usesPermit {
		return nil
	}
	if _, err := s.Pool.Exec(ctx, returnPermitSQL, run.Execution); err != nil {
		return fmt.Errorf("limit of effects of %s: %w", run.Execution, err)
	}
	return nil
}
