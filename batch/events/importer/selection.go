package importer

import (
	"context"
	"fmt"
	"strings"

	"github.com/jackc/pgerrcode"

	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/schema/bilingual"
)

// selection marks the record of an import that took one category or tenant.
func (o *Options) selection() string {
	if name := o.Category + o.Tenant; name != "" {
		return fmt.Sprintf(" [only %q]", name)
	}
	return ""
}

const selectedBeforeSQL = `
	select exists (select from importacao where strpos(formato, $1) > 0 and importados + repetidos > 0)`

// checkSelection refuses a category or tenant that left out every event, as a misspelt one does. If an earlier import
// found events under that name, this was only a quiet period.
func (r *run) checkSelection(ctx context.Context) error {
	if r.report.Imported+r.report.Repeated+r.report.RejectedTotal() > 0 || len(r.shared.Others) == 0 {
		return nil
	}
	var known bool
	err := r.pool.QueryRow(ctx, selectedBeforeSQL, r.o.selection()).Scan(&known)
	if err != nil && !hasCode(err, pgerrcode.InsufficientPrivilege) { // a role may import without reading the records
		return fmt.Errorf("read the earlier imports: %w", err)
	}
	if known {
		return nil
	}
	return bilingual.Errorf("%w: no event is of %q; there are events of %s", "%w: nenhum evento é de %q; há eventos de %s",
		record.ErrUsage, r.o.Category+r.o.Tenant, value.Excerpt(strings.Join(r.shared.Others, ", ")))
}
