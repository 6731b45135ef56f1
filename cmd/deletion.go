package cmd

import (
	"context"

	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/verify"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/text"
)

var labelArchive = text.Text{"archive", "arquivo"}

// describeDeletion words what doctor and verify have found. A deletion alone is a warning, because it does no harm
// where events bring their own versions and no handler folds.
func describeDeletion(d verify.Deletion) (warnings, faults []error) {
	remedy := bilingual.New(
		"a key's versions may restart, and its row then stays stale; put the events back with their positions and "+
			"versions (\"Old events must stay\" in cmd/manual/18-database.md)",
		"as versões de uma chave podem recomeçar, e a linha dela fica desatualizada; devolva os eventos com suas "+
			"posições e versões (\"Old events must stay\" em cmd/manual/18-database.md)")
	switch {
	case d.Unchecked:
		warnings = append(warnings, bilingual.New(
			"this role may not read what shows whether events were deleted; an auditor may",
			"este usuário não pode ler o que mostra se eventos foram apagados; um auditor pode"))
	case d.Position != nil:
		warnings = append(warnings, bilingual.Errorf("events were deleted or detached, near position %d: %w",
			"eventos foram apagados ou desanexados, perto da posição %d: %w", *d.Position, remedy))
	case d.AtLeast > 0:
		warnings = append(warnings, bilingual.Errorf("events were deleted or detached, at least %d: %w",
			"eventos foram apagados ou desanexados, pelo menos %d: %w", d.AtLeast, remedy))
	}
	for _, key := range d.Keys {
		versions := bilingual.Errorf("its row has version %d, and its newest event %d",
			"a linha tem a versão %d, e o evento mais novo, %d", key.RowVersion, key.ArchivedVersion)
		if key.Restarted {
			faults = append(faults, bilingual.Errorf("the versions of %q have restarted: %w",
				"as versões de %q recomeçaram: %w", key.OrderID, versions))
		} else {
			warnings = append(warnings, bilingual.Errorf(
				"the versions of %q have restarted, unless its source lags: %w",
				"as versões de %q recomeçaram, a menos que a fonte esteja atrasada: %w", key.OrderID, versions))
		}
	}
	return warnings, faults
}

// warnOfUnreachableEffects warns after an erasure, which finds a key's effects through its archived events.
func (a *app) warnOfUnreachableEffects(ctx context.Context) {
	found, err := verify.FindDeletion(ctx, a.pool, new(query.Reader)) // Without handlers it looks at no state.
	if err != nil {
		a.tell(err)
	} else if found.Position != nil || found.AtLeast > 0 {
		a.tell(bilingual.New(
			"events were deleted or detached, and an erasure does not reach their effects; put them back, and repeat it",
			"eventos foram apagados ou desanexados, e os efeitos deles não são alcançados; devolva-os, e repita o comando"))
	}
}

// deletion names events that have left the archive, and the keys that suffer from it.
func (d *doctor) deletion(ctx context.Context, a *app) {
	store, err := a.store(ctx)
	if err != nil {
		return // [app.checkState] has said so.
	}
	found, err := verify.FindDeletion(ctx, a.pool, store.Reader)
	warnings, faults := describeDeletion(found)
	if err != nil {
		warnings = append(warnings, err)
	}
	for _, warning := range warnings {
		d.warn(labelArchive, warning)
	}
	for _, fault := range faults {
		d.fail(labelArchive, fault)
	}
}
