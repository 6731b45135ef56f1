package config

import (
	"strings"
	"testing"
)

func TestSources_RowsOfOneType(t *testing.T) {
	t.Parallel()
	const rows = `cursor = "id", rows = { type = "bills", id = "id", time = "at" } }` + "\n"
	c, err := Parse(`sources.a = { table = "a.bills", ` + rows + `sources.b = { table = "b.bills", ` + rows)
	if err == nil {
		err = c.Validate()
	}
	if err == nil || !strings.Contains(err.Error(), `sources.b: rows.type "bills" is also that of sources.a`) {
		t.Error(err)
	}
}
