package doctor

import (
	"context"

	"reprise.dev/reprise/batch/judge/past"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/sheet"
)

// deletion names events that have left the archive, and the keys that suffer from it.
func (d *doctor) deletion(ctx context.Context, a *app.App) {
	store, err := a.Store(ctx)
	if err != nil {
		return // [checkState] has said so.
	}
	found, err := past.FindDeletion(ctx, a.Pool, store.Reader)
	warnings, faults := sheet.DescribeDeletion(found)
	if err != nil {
		warnings = append(warnings, err)
	}
	for _, warning := range warnings {
		d.warn(sheet.LabelArchive, warning)
	}
	for _, fault := range faults {
		d.fail(sheet.LabelArchive, fault)
	}
}
