package finding

import (
	"context"
	"errors"

	"reprise.dev/reprise/batch/handler/accepted"
)

// StoreAcceptedValues stores the values of the acceptances that release 0.4.0 has recorded without them. Call it after
// the migration, before anything changes the rows from which they are taken.
func (s Decider) StoreAcceptedValues(ctx context.Context) error {
	var failures []error
	for _, handler := range s.Handlers {
		lacksValues, err := accepted.LacksValues(ctx, s.Pool, handler.Name())
		if err == nil && lacksValues {
			table, tableErr := s.Table(ctx, handler)
			if tableErr != nil {
				failures = append(failures, tableErr)
				continue
			}
			err = accepted.StoreBeforeWriting(ctx, s.Pool, handler, table)
		}
		failures = append(failures, err)
	}
	return errors.Join(failures...)
}
