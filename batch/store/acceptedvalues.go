package store

import (
	"context"
	"errors"

	"reprise.dev/reprise/batch/internal/accepted"
)

// StoreAcceptedValues stores the values of the acceptances that release 0.4.0 has recorded without them. Call it after
// the migration, before anything changes the rows from which they are taken.
func (s *Store) StoreAcceptedValues(ctx context.Context) error {
	var failures []error
	for _, handler := range s.handlers {
		lacksValues, err := accepted.LacksValues(ctx, s.pool, handler.Name())
		if err == nil && lacksValues {
			table, tableErr := s.Table(ctx, handler)
			if tableErr != nil {
				failures = append(failures, tableErr)
				continue
			}
			err = accepted.StoreBeforeWriting(ctx, s.pool, handler, table)
		}
		failures = append(failures, err)
	}
	return errors.Join(failures...)
}
