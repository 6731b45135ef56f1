package cmd

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// TestGenerated_Tables: the page has the columns of current.sql, and says what each row and each column means.
func TestGenerated_Tables(t *testing.T) {
	t.Parallel()
	const name = "manual/tables.md"
	sections, missing := tableSections(textOfFile(t, "../schema/current.sql"), textOfFile(t, name))
	for _, what := range missing {
		t.Errorf("%s does not say what %s means", name, what)
	}
	checkGenerated(t, name, sections)
}

// tableSections describes the tables of a dump with the meanings that the page has, and lists those that it lacks.
func tableSections(dump, page string) (text string, missing []string) {
	short := strings.NewReplacer("timestamp with time zone", "timestamptz", "timestamp without time zone", "timestamp",
		"public.", "", "pg_catalog.", "", "::text[]", "", "::text", "", "::jsonb", "")
	dump = short.Replace(dump)
	meanings, sections := columnMeanings(page), map[string]string{}
	for _, m := range regexp.MustCompile(`(?s)\nCREATE TABLE (\w+) \((.*?)\n\)`).FindAllStringSubmatch(dump, -1) {
		table := m[1]
		if !strings.Contains(page, "| [`"+table+"`](#"+table+") |") {
			missing = append(missing, "a row of "+table)
		}
		section := "\n### " + table + "\n\n| column | type | meaning |\n|---|---|---|\n"
		for definition := range strings.SplitSeq(m[2], ",\n    ") { // an expression may span lines
			column, kind, _ := strings.Cut(strings.Join(strings.Fields(definition), " "), " ")
			if column == "CONSTRAINT" {
				continue
			}
			meaning := meanings[table+"."+column]
			if meaning == "" {
				missing = append(missing, table+"."+column)
			}
			kind = strings.NewReplacer("( ", "(", "|", `\|`).Replace(kind) + columnIdentity(dump, table, column)
			section += fmt.Sprintf("| `%s` | `%s` | %s |\n", column, kind, meaning)
		}
		sections[table] = section + tableKeys(dump, table)
	}
	for _, table := range slices.Sorted(maps.Keys(sections)) {
		text += sections[table]
	}
	return text, missing
}

// columnMeanings returns the meanings in a page, by "table.column".
func columnMeanings(page string) map[string]string {
	row := regexp.MustCompile("(?m)^\\| *`([^`]+)` *\\|(?:\\\\.|[^|\n])*\\|(.*?)\\|? *$")
	meanings := map[string]string{}
	for _, section := range strings.Split(page, "\n### ")[1:] {
		table, rows, _ := strings.Cut(section, "\n")
		for _, m := range row.FindAllStringSubmatch(rows, -1) {
			meanings[table+"."+m[1]] = strings.TrimSpace(m[2])
		}
	}
	return meanings
}

// columnIdentity returns the clause of an identity column, which a dump has in a statement of its own.
func columnIdentity(dump, table, column string) string {
	_, rest, _ := strings.Cut(dump, "\nALTER TABLE "+table+" ALTER COLUMN "+column+" ADD")
	clause, _, _ := strings.Cut(rest, " (")
	return clause
}

// tableKeys lists the key constraints and unique indexes of a table.
func tableKeys(dump, table string) string {
	constraint := regexp.MustCompile(`ONLY ` + table + `\n +ADD CONSTRAINT \w+ (.*);`)
	index := regexp.MustCompile(`CREATE UNIQUE INDEX \w+ ON ` + table + ` USING btree (.*);`)
	var list string
	for _, m := range constraint.FindAllStringSubmatch(dump, -1) {
		list += "- `" + m[1] + "`\n"
	}
	for _, m := range index.FindAllStringSubmatch(dump, -1) {
		list += "- `UNIQUE " + m[1] + "`\n"
	}
	if list == "" {
		return ""
	}
	return "\n" + list
}

// TestTableSections: names and types follow the dump, meanings stay with their columns, and missing ones are named.
func TestTableSections(t *testing.T) {
	t.Parallel()
	const dump = `
CREATE TABLE public.a (
    id bigint NOT NULL,
    fila text GENERATED ALWAYS AS (
CASE id
    WHEN 1 THEN (':'::text || id)
    ELSE NULL
END) STORED,
    tipos text[] DEFAULT '{}'::text[],
    CONSTRAINT a_check CHECK ((id > 0))
);
ALTER TABLE public.a ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (
);
ALTER TABLE ONLY public.a
    ADD CONSTRAINT a_pkey PRIMARY KEY (id);
CREATE UNIQUE INDEX a_idx ON public.a USING btree (fila);
`
	const stale = "\n### a\n| `fila` | `x \\|\\| y` | One \\| two. |\n| `id` | | Number.\n| `x` | `text` | Old. |\n" +
		"\n### b\n| `tipos` | `text` | Of another table. |\n"
	const want = "\n### a\n\n| column | type | meaning |\n|---|---|---|\n" +
		"| `id` | `bigint NOT NULL GENERATED ALWAYS AS IDENTITY` | Number. |\n" +
		"| `fila` | `text GENERATED ALWAYS AS (CASE id WHEN 1 THEN (':' \\|\\| id) ELSE NULL END) STORED` " +
		"| One \\| two. |\n" +
		"| `tipos` | `text[] DEFAULT '{}'` |  |\n" +
		"\n- `PRIMARY KEY (id)`\n- `UNIQUE (fila)`\n"
	for _, page := range []string{stale, want} {
		got, missing := tableSections(dump, page)
		if got != want || !slices.Equal(missing, []string{"a row of a", "a.tipos"}) {
			t.Errorf("from%s\ngot%s\nmissing %q", page, got, missing)
		}
	}
}
