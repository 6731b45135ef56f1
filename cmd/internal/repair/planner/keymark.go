package planner

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"
)

// keyMarkSQL adds the database's name, because tenants are often copies of one template. A restore under the same name
// gives the same mark, even if it has lost the whole repair.
const keyMarkSQL = `
	select left(encode(sha256(convert_to(marca || ' ' || current_database(), 'UTF8')), 'hex'), 32),
		exists (select from reprocessamento where manipulador = $1 and modo = 'aplicar')
	from efeito_continuidade`

// markKeys gives the installation's mark to each step with "like" of which nothing can have left under its bare key.
func (r *Repair) markKeys(ctx context.Context, tx pgx.Tx, steps map[string]recordedStep) error {
	for _, step := range r.File.AllSteps() {
		recorded := steps[step.Kind]
		if !step.Provider.StoresKeys() || recorded.KeyMark != "" {
			continue
		}
		var hasApply bool
		if err := tx.QueryRow(ctx, keyMarkSQL, r.File.Name).Scan(&recorded.KeyMark, &hasApply); err != nil {
			return fmt.Errorf("read the mark of this installation: %w", err)
		}
		if _, wasPlanned := r.record.Steps[step.Kind]; !wasPlanned || (!hasApply && !r.HasRun(step)) {
			steps[step.Kind] = recorded
		}
	}
	return nil
}
