package edits

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/record/slips"
)

// A request with a test key pays nobody. The file may be the very same under the live key, so the key counts as a part
// of it.

// testKey is what a [Departure] has changed from if the request was only rehearsed.
const testKey = "test key"

const hasRehearsedStepsSQL = `
	select exists (
		select from efeito_aplicado
		where starts_with(estado, 'concluido') and tipo_efeito = any(@kinds::text[])
			and (contexto ? @member::text or (tipo_efeito = any(@live::text[]) and resultado ->> 'livemode' = 'false')))`

// hasRehearsedSteps reports whether any effect of the file may have left with a test key that its step no longer has.
func hasRehearsedSteps(ctx context.Context, today Today) (has bool, err error) {
	var kinds, live []string
	for _, step := range today.File.Steps {
		if !step.IsStatement() && !step.Provider.IsInTestMode() {
			kinds = append(kinds, step.Kind)
		}
		if step.Provider.HasLiveKey() {
			live = append(live, step.Kind)
		}
	}
	if kinds == nil {
		return false, nil
	}
	err = today.Pool.QueryRow(ctx, hasRehearsedStepsSQL,
		pgx.StrictNamedArgs{"kinds": kinds, "live": live, "member": slips.TestModeMember}).Scan(&has)
	if err != nil {
		return false, fmt.Errorf("look for steps of %s that had a test key: %w", today.File.Name, err)
	}
	return has, nil
}

// IsOfTestKey reports whether the step has happened only in a provider's test mode.
func (d Departure) IsOfTestKey() bool { return d.Column == testKey }
