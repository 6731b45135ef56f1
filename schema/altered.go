package schema

import (
	"io/fs"
	"slices"

	"reprise.dev/reprise/schema/lazy"
)

var (
	createdTable = lazy.Regexp(`(?m)^create table (?:if not exists )?(?:ESQUEMA\.)?(\w+)`)
	// To replace a function takes no lock on the tables that it uses.
	copiesAndComments = lazy.Regexp(`(?ms)^-- Copies from .*?^-- End of the copies|^ *--[^\n]*`)
	word              = lazy.Regexp(`\w+`)
)

// alteredTables returns the tables that the migrations after a version name, and so may lock. It leaves out two that
// none alters: the state, which the team's programs read, and the environment's name, which each new connection reads.
func alteredTables(from int64) (tables []string) {
	var named []string
	for _, file := range must(fs.Glob(migrationFiles, "*.sql")) {
		text := string(must(fs.ReadFile(migrationFiles, file)))
		for _, match := range createdTable().FindAllStringSubmatch(text, -1) {
			tables = append(tables, match[1])
		}
		if must(migrationVersion(file)) > from {
			named = append(named, word().FindAllString(copiesAndComments().ReplaceAllString(text, ""), -1)...)
		}
	}
	return slices.DeleteFunc(tables, func(name string) bool {
		return name == "comissao" || name == "ambiente" || !slices.Contains(named, name)
	})
}
