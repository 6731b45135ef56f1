package breaks

import (
	"fmt"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// manualTablesSQL has the tables and columns that the manual's examples read. Order 7 has another coupon and no
// address, so that the queries leave something out. The recorded results depend on these rows.
const manualTablesSQL = `
	create table customers as
	select id, 'customer' || id || '@example.com' as email, 1000 as balance from generate_series(1, 4) id;
	create table sites as select id, 'token_' || id as token from generate_series(0, 1) id;
	create table listed as select ' ch_' || id as charge from generate_series(1, 5) id;
	create table orders (id int primary key, customer int, site int, charge text, discount int, email text, name text,
		coupon text, placed_at timestamptz, is_synced boolean, refund_id text);
	insert into orders
	select id, (id + 1) / 2, id % 2, 'ch_' || id, 100 + id, 'buyer' || id || '@example.com', 'A & ' || id,
		'WINTER', '2026-10-14T12:00Z', false
	from generate_series(1, 8) id;
	update orders set coupon = 'SUMMER', email = null, is_synced = true where id = 7`

// The manual shows an undo and a read without their file, so they get this one.
const (
	fragmentRows   = `rows = "select id, charge, discount as cents from orders where coupon = 'WINTER'"` + "\n"
	fragmentRefund = `
[[step]]
name = "refund"
url = "PROVIDER/v1/refunds"
request = '{form: {charge: .content.charge, amount: .content.cents}}'
receipt = "id"
`
)

var (
	codeBlock   = regexp.MustCompile("(?s)```(\\w*)\n(.*?)```")
	repairTable = regexp.MustCompile(`(?m)^\[(\[step\]|\[read\]|step\.\w+)\]`)
	repairQuery = regexp.MustCompile(`(?m)^rows = ["']`)
	requestFile = regexp.MustCompile(`(?m)^request_file = "(.+)"`)
	webHost     = regexp.MustCompile(`https?://[^/"'\s]+`)
	// otherTarget matches what could still lead away from the mock provider.
	otherTarget = regexp.MustCompile(`(?m)://|^(smtp|command|proxy)\b`)
)

// examplesOfDocs returns each repair file in the README and the manual of a release, by page and number.
func examplesOfDocs(t *testing.T, folder string) map[string]example {
	t.Helper()
	pages, err := filepath.Glob(filepath.Join(folder, "cmd", "manual", "*.md"))
	must(t, err)
	examples := map[string]example{}
	for _, page := range append(pages, filepath.Join(folder, "README.md")) {
		var lastProgram string
		number := 0
		for _, block := range codeBlock.FindAllStringSubmatch(readFile(t, page), -1) {
			language := block[1]
			code := block[2]
			switch {
			case language == "jq":
				lastProgram = code
			case language == "toml" && repairTable.MatchString(code):
				number++
				name := fmt.Sprintf("%s-%d", strings.ToLower(strings.TrimSuffix(filepath.Base(page), ".md")), number)
				examples[name] = completeExample(t, code, lastProgram)
			}
		}
	}
	if len(examples) == 0 {
		t.Fatalf("the docs in %s have no repair file", folder)
	}
	return examples
}

// completeExample takes the program in jq that precedes the example, for its request_file.
func completeExample(t *testing.T, code, lastProgram string) example {
	t.Helper()
	file := webHost.ReplaceAllString(code, "PROVIDER")
	switch {
	case otherTarget.MatchString(file):
		t.Fatalf("an example has a target that the test cannot turn to its own provider:\n%s", code)
	case repairQuery.MatchString(file):
	case strings.HasPrefix(file, "[[read]]"):
		file = fragmentRows + file + fragmentRefund
	default:
		file = fragmentRows + fragmentRefund + file
	}
	files := map[string][]string{repairFileName: strings.Split(file, "\n")}
	if named := requestFile.FindStringSubmatch(file); named != nil {
		files[named[1]] = strings.Split(lastProgram, "\n")
	}
	return example{Files: files}
}
