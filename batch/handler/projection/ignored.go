package projection

import (
	"context"
	"fmt"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record"
)

// raisedByIgnoredSQL returns those keys whose rows have the version of an ignored event, with only such events since
// the folded version.
const raisedByIgnoredSQL = `
	select key, stored from unnest($1::text[], $2::bigint[], $3::bigint[]) raised(key, folded, stored)
	where (select bool_and(tipo = any($4::text[])) and max(versao) = stored
		from evento_arquivado where pedido_id = key and versao > folded and versao <= stored)`

// followIgnored moves threads on to the versions of their rows, where only events of ignored types lie between. A
// consumer may store the version of any event. Without this, such a row would pass as newer, however wrong it is.
func (f *Folder) followIgnored(ctx context.Context, q db.Querier, group []*Thread) error {
	ignored := record.IgnoredTypes(f.events.Handler)
	if len(ignored) == 0 {
		return nil
	}
	threads := map[string]*Thread{}
	var keys []string
	for _, thread := range group {
		if thread.isKnown() && f.events.Table.CheckKey(thread.Order) == nil {
			threads[thread.Order] = thread
			keys = append(keys, thread.Order)
		}
	}
	versions, err := db.Pairs[string, int64](ctx, q, f.events.Table.Versions, keys)
	if err != nil {
		return fmt.Errorf("versions of rows: %w", err)
	}
	var newer []string
	var folded, stored []int64
	for key, version := range versions {
		if thread := threads[key]; version > thread.version && version <= thread.Until {
			newer = append(newer, key)
			folded = append(folded, thread.version)
			stored = append(stored, version)
		}
	}
	if len(newer) == 0 {
		return nil
	}
	raised, err := db.Pairs[string, int64](ctx, q, raisedByIgnoredSQL, newer, folded, stored, ignored)
	if err != nil {
		return fmt.Errorf("rows with the version of an ignored event: %w", err)
	}
	for key, version := range raised {
		threads[key].applyOverrides(f.events.Table, version)
		threads[key].version = version
	}
	return nil
}
