// Package tablesql fills the templates of statements that read a handler's table.
package tablesql

import (
	"strings"
	"sync"
	"text/template"

	"reprise.dev/reprise/batch/handler/state"
)

// Parse returns a function that writes a statement for a table, which is nil if the handler has none. Templates are
// constants of the program, so a faulty one causes a panic.
func Parse(text string, fragments template.FuncMap) func(*state.Table) string {
	parse := sync.OnceValue(func() *template.Template {
		return template.Must(template.New("statement").Funcs(fragments).Parse(text))
	})
	return func(table *state.Table) string {
		var sql strings.Builder
		if err := parse().Execute(&sql, table); err != nil {
			panic(err)
		}
		return sql.String()
	}
}
