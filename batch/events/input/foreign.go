package input

import (
	"bytes"
	"regexp"
	"strings"

	"reprise.dev/reprise/schema/bilingual"
)

// ForeignError is the error for a file without events. Is describes the file, and Do the remedy, in English and
// Portuguese; FILE is its name.
type ForeignError struct{ Is, Do [2]string }

func (f *ForeignError) Error() string { return f.Of("FILE").Error() }

// Of returns the error for a file name.
func (f *ForeignError) Of(file string) error {
	name := func(s string) string { return strings.ReplaceAll(s, "FILE", file) }
	return bilingual.New("this is "+f.Is[0]+": "+name(f.Do[0]), "isto é "+f.Is[1]+": "+name(f.Do[1]))
}

// Remedies that several types share.
var (
	saveSheet = [2]string{
		"save its sheet as CSV UTF-8, and import that", "salve a planilha como CSV UTF-8, e importe esse arquivo",
	}
	restoreDump = [2]string{
		"restore it, and export the table of events: " + exportTable, "restaure-o, e exporte a tabela de eventos: " + exportTable,
	}
)

// exportTable does not use COPY, whose text format doubles the backslashes in JSON.
const exportTable = `psql -AtX -v FETCH_COUNT=1000 -c "select row_to_json(e) from TABLE e" > events.ndjson`

// run returns a command that creates an importable file.
func run(command string) [2]string { return [2]string{command, command} }

// foreign lists common types of files, by their first bytes.
var foreign = []struct {
	begins string
	what   ForeignError
}{
	{"PAR1", ForeignError{
		[2]string{"a Parquet file", "um arquivo Parquet"}, run(`duckdb -c "copy (from 'FILE') to 'events.ndjson'"`),
	}},
	{"ORC", ForeignError{[2]string{"an ORC file", "um arquivo ORC"}, run("orc-contents FILE > events.ndjson")}},
	{"PGDMP", ForeignError{[2]string{"a dump of pg_dump", "um dump do pg_dump"}, restoreDump}},
	{"SQLite format 3\x00", ForeignError{
		[2]string{"an SQLite database", "um banco SQLite"}, run("sqlite3 -json FILE 'select * from TABLE' > events.json"),
	}},
	{"PK\x03\x04", ForeignError{
		[2]string{"a zip file on standard input", "um arquivo zip na entrada padrão"},
		[2]string{"name the file, or unzip -p FILE | reprise import -", "indique o arquivo, ou unzip -p FILE | reprise import -"},
	}},
	{"PK\x05\x06", ForeignError{
		[2]string{"an empty zip file", "um arquivo zip vazio"}, [2]string{"look for the right one", "procure o certo"},
	}},
	{"\xfd7zXZ\x00", ForeignError{
		[2]string{"compressed by xz", "um arquivo comprimido por xz"}, run("xz -dc FILE | reprise import -"),
	}},
	{"\x04\x22\x4d\x18", ForeignError{
		[2]string{"compressed by lz4", "um arquivo comprimido por lz4"}, run("lz4 -dc FILE | reprise import -"),
	}},
	{"7z\xbc\xaf\x27\x1c", ForeignError{
		[2]string{"a 7z archive", "um arquivo 7z"}, run("7z x -so FILE | reprise import -"),
	}},
	{"\xff\x06\x00\x00sNaPpY", ForeignError{
		[2]string{"compressed by snappy", "um arquivo comprimido por snappy"}, run("snzip -dc FILE | reprise import -"),
	}},
	{"\xd0\xcf\x11\xe0", ForeignError{
		[2]string{"an old Excel or Word file", "um arquivo antigo do Excel ou do Word"}, saveSheet,
	}},
	{"%PDF", ForeignError{[2]string{"a PDF document", "um documento PDF"}, [2]string{
		"look for the export of the events themselves", "procure a exportação dos próprios eventos",
	}}},
	{"<", ForeignError{
		[2]string{
			"an HTML or XML document, perhaps an error page that was saved as the export",
			"um documento HTML ou XML, talvez uma página de erro salva no lugar da exportação",
		},
		[2]string{"look into it, and export again", "abra-o para ver, e exporte de novo"},
	}},
}

// script recognises SQL by its first statement, after comments. A header may begin with one of these words too.
var script = regexp.MustCompile(`(?is)^(\s*(--[^\n]*\n|/\*.*?\*/;?))*\s*` +
	`(insert into|(create|drop|alter) (table|schema|database|type|extension)|set \w+(\.\w+)?( to |\s*=)|begin;|` +
	`start transaction|lock tables|use \S+;|copy [^\n]+ from stdin|select [^\n]+\()`)

// printed recognises a table as clients of databases show it to people.
var printed = regexp.MustCompile(`^([^\n]*\n-[-+]+|\+-[-+]+)\r?\n`)

// tarMagic is inside a tar file's first block.
const tarMagic, tarMagicAt = "ustar", 257

// whatIs returns the error for a binary file or another kind of text; nil if it may hold events.
func whatIs(head []byte) error {
	trimmed := bytes.TrimLeft(head, " \t\r\n")
	for _, f := range foreign {
		if bytes.HasPrefix(head, []byte(f.begins)) || f.begins == "<" && bytes.HasPrefix(trimmed, []byte("<")) {
			return &f.what
		}
	}
	if printed.Match(head) {
		return &ForeignError{
			[2]string{"a table as psql shows it", "uma tabela como o psql a mostra"},
			run(`psql --csv -c "select * from TABLE" > events.csv`),
		}
	}
	if script.Match(head[:min(len(head), 16<<10)]) {
		return &ForeignError{[2]string{"a script in SQL", "um script em SQL"}, restoreDump}
	}
	if len(head) > tarMagicAt && bytes.HasPrefix(head[tarMagicAt:], []byte(tarMagic)) {
		return &ForeignError{[2]string{"a tar archive", "um arquivo tar"}, run("tar -xOf FILE | reprise import -")}
	}
	if i := bytes.IndexByte(head, 0); i >= 0 && i < 16 {
		return &ForeignError{[2]string{"no text", "algo que não é texto"}, [2]string{
			"it is none of the compressed files that are read (gz, zst, bz2, zip), and no UTF-8 or UTF-16 with a byte order mark",
			"não é um dos arquivos comprimidos que são lidos (gz, zst, bz2, zip), nem UTF-8 ou UTF-16 com marca de ordem de bytes",
		}}
	}
	return nil
}
