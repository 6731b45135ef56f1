package proof

import (
	"context"

	"reprise.dev/reprise/batch/query/account"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
)

// NamedRows has the ids of all rows that the survey has named for one standing, and of those among them that an undo
// would take back whole, or that a redo would take.
type NamedRows struct{ All, Undoable, Redoable []string }

// NamedAs reads the ids of all rows that are named for a standing, because the survey itself keeps only the first ones.
func (s *Survey) NamedAs(ctx context.Context, standing account.Standing) (named NamedRows, err error) {
	err = s.repair.WithReader(ctx, func(events rowstore.Reader) error {
		return events.Each(ctx, rowstore.Rows, nil, func(rows []*rowstore.Event) error {
			for _, row := range rows {
				if !s.isNamed(row, standing) {
					continue
				}
				named.All = append(named.All, row.Label())
				if s.undoable.Has(row.Position) && CanBeMendedByUndo(standing) {
					named.Undoable = append(named.Undoable, row.Label())
				}
				if s.redoable.Has(row.Position) && standing != account.EarlierFile {
					named.Redoable = append(named.Redoable, row.Label())
				}
			}
			return nil
		})
	})
	return named, err
}

// CanBeMendedByUndo reports whether the rows of a standing have got steps that may have been the wrong ones.
func CanBeMendedByUndo(standing account.Standing) bool {
	return standing == account.EarlierFile || standing == account.OtherValues || standing == account.PartlyUndone
}
