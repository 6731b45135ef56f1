package state

import (
	"strings"
	"sync"
	"text/template"
)

// ParseSQL returns a function that writes a statement for a table, which is nil if the handler has none. Templates are
// constants of the program, so a faulty one causes a panic.
func ParseSQL(text string, fragments template.FuncMap) func(*Table) string {
	parse := sync.OnceValue(func() *template.Template {
		return template.Must(template.New("statement").Funcs(fragments).Parse(text))
	})
	return func(table *Table) string {
		var sql strings.Builder
		if err := parse().Execute(&sql, table); err != nil {
			panic(err)
		}
		return sql.String()
	}
}
