package state_test

import (
	"strings"
	"testing"

	"reprise.dev/reprise/batch/handler/state"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/schema/pgtest"
)

// TestP7_KeyOfSeveralColumns_HasOneSpelling: no two keys lead to one row, and no state names another tenant's.
func TestP7_KeyOfSeveralColumns_HasOneSpelling(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	exec(t, pool, `create table bill (tenant int, id varchar(3), v bigint not null, n int, primary key (tenant, id))`)
	table, err := state.Read(t.Context(), pool, "h", replay.Table{
		Name: "bill", KeyColumns: []string{"tenant", "id"}, KeyPrefix: "b:", Version: "v", Columns: named("n"),
	})
	if err != nil {
		t.Fatal(err)
	}
	for key, refusal := range map[string]string{
		"b:7/a": "", "b:7/a/b": "", "7/a": "key_prefix", "b:7": "values of tenant, id", "b:7/": "values of tenant, id",
		"b:/a": "values of tenant, id", "b:07/a": "column tenant", "b:x/a": "column tenant", "b:7/long": "column id",
	} {
		err := table.CheckKey(key)
		if (err == nil) != (refusal == "") || (err != nil && !strings.Contains(err.Error(), refusal)) {
			t.Errorf("%s: got %v, want %q", key, err, refusal)
		}
	}
	for tenant, isOwn := range map[int]bool{7: true, 8: false} {
		if _, _, err := table.EncodeFor("b:7/a", map[string]any{"tenant": tenant, "id": "a", "n": 1}); (err == nil) != isOwn {
			t.Errorf("a state of tenant %d: %v", tenant, err)
		}
	}
}
