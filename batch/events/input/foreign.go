package input

import (
	"bytes"
	"strings"

	"reprise.dev/reprise/schema/lazy"

	"reprise.dev/reprise/schema/bilingual"
)

// ForeignError is the error for a file without events. Is describes the file, and Do the remedy; FILE is its name.
type ForeignError struct{ Is, Do bilingual.Text }

func (f *ForeignError) Error() string { return f.Of("FILE").Error() }

// Of returns the error for a file name.
func (f *ForeignError) Of(file string) error {
	name := func(s string) string { return strings.ReplaceAll(s, "FILE", file) }
	return bilingual.New("this is "+f.Is[0]+": "+name(f.Do[0]), "isto é "+f.Is[1]+": "+name(f.Do[1]))
}

// run returns a command that creates an importable file.
func run(command string) bilingual.Text { return bilingual.Text{command, command} }

// exportTable does not use COPY, whose text format doubles the backslashes in JSON.
const exportTable = `psql -AtX -v FETCH_COUNT=1000 -c "select row_to_json(e) from TABLE e" > events.ndjson`

var saveSheet = bilingual.Text{
	"save its sheet as CSV UTF-8, and import that", "salve a planilha como CSV UTF-8, e importe esse arquivo",
}

var (
	// script recognises SQL by its first statement, after comments. A header may begin with one of these words too.
	script = lazy.Regexp(`(?is)^(\s*(--[^\n]*\n|/\*.*?\*/;?))*\s*` +
		`(insert into|(create|drop|alter) (table|schema|database|type|extension)|set \w+(\.\w+)?( to |\s*=)|begin;|` +
		`start transaction|lock tables|use \S+;|copy [^\n]+ from stdin|select [^\n]+\()`)
	// printed recognises a table as clients of databases show it to people.
	printed = lazy.Regexp(`^([^\n]*\n-[-+]+|\+-[-+]+)\r?\n`)
	// binaryStart recognises a control character among the first bytes. PDF and tar files begin like a text.
	binaryStart = lazy.Regexp(`(?s)^(.{0,15}[\x00-\x08\x0e-\x1f]|%PDF|.{0,257}\x00ustar)`)
)

// whatIs returns the error for a binary file or another kind of text; nil if it may hold events. It names only the
// files that people take for an export, and that would otherwise be misread as a table or as a code page.
func whatIs(head []byte) error {
	switch {
	case bytes.HasPrefix(head, []byte("\xd0\xcf\x11\xe0")):
		return &ForeignError{
			bilingual.Text{"an old Excel or Word file", "um arquivo antigo do Excel ou do Word"}, saveSheet,
		}
	case binaryStart().Match(head):
		return &ForeignError{bilingual.Text{"no text in UTF-8", "algo que não é texto em UTF-8"}, bilingual.Text{
			"Reprise reads JSON, tables such as CSV, and Avro, also in gz, zst, bz2 or (except from a pipe) zip; " +
				"for UTF-16 without a byte order mark, give --encoding utf-16le or --encoding utf-16be",
			"o Reprise lê JSON, tabelas como CSV, e Avro, também em gz, zst, bz2 ou (exceto de um pipe) zip; " +
				"para UTF-16 sem marca de ordem de bytes, use --encoding utf-16le ou --encoding utf-16be",
		}}
	case bytes.HasPrefix(bytes.TrimLeft(head, " \t\r\n"), []byte("<")):
		return &ForeignError{
			bilingual.Text{
				"an HTML or XML document, perhaps an error page that was saved as the export",
				"um documento HTML ou XML, talvez uma página de erro salva no lugar da exportação",
			},
			bilingual.Text{"look into it, and export again", "abra-o para ver, e exporte de novo"},
		}
	case printed().Match(head):
		return &ForeignError{
			bilingual.Text{"a table as psql shows it", "uma tabela como o psql a mostra"},
			run(`psql --csv -c "select * from TABLE" > events.csv`),
		}
	case script().Match(head[:min(len(head), 16<<10)]):
		return &ForeignError{bilingual.Text{"a script in SQL", "um script em SQL"}, bilingual.Text{
			"restore it, and export the table of events: " + exportTable,
			"restaure-o, e exporte a tabela de eventos: " + exportTable,
		}}
	}
	return nil
}
