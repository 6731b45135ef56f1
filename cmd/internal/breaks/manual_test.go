package breaks

import (
	"fmt"
	"path"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"
)

// manualTablesSQL has the tables and columns that the manuals' examples read. Order 7 has another coupon and no
// address, so that the queries leave something out.
const manualTablesSQL = `
	create table customers as select id, 'customer' || id || '@example.com' as email from generate_series(1, 4) id;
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

// manualJobs returns a job for each repair file in the README and the manual of a release.
func manualJobs(t *testing.T, release program) (jobs []job) {
	t.Helper()
	pages := runTool(t, repositoryRoot, "git", "ls-tree", "-r", "--name-only", release.revision, "README.md", "cmd/manual")
	for page := range strings.FieldsSeq(pages) {
		if path.Ext(page) != ".md" {
			continue
		}
		var lastProgram string
		examples := 0
		text := runTool(t, repositoryRoot, "git", "show", release.revision+":"+page)
		for _, block := range codeBlock.FindAllStringSubmatch(text, -1) {
			language := block[1]
			code := block[2]
			switch {
			case language == "jq":
				lastProgram = code
			case language == "toml" && repairTable.MatchString(code):
				examples++
				jobs = append(jobs, exampleJob(t, fmt.Sprintf("%s example %d", path.Base(page), examples), code, lastProgram))
			}
		}
	}
	if len(jobs) == 0 {
		t.Fatalf("the manual of %s has no repair file", release)
	}
	return jobs
}

// exampleJob takes the program in jq that precedes the example, for its request_file.
func exampleJob(t *testing.T, name, example, lastProgram string) job {
	t.Helper()
	j := job{shape: name, tablesSQL: manualTablesSQL, file: webHost.ReplaceAllString(example, "PROVIDER")}
	switch {
	case otherTarget.MatchString(j.file):
		t.Fatalf("%s has a target that the test cannot turn to its own provider:\n%s", name, example)
	case repairQuery.MatchString(j.file):
	case strings.HasPrefix(j.file, "[[read]]"):
		j.file = fragmentRows + j.file + fragmentRefund
	default:
		j.file = fragmentRows + fragmentRefund + j.file
	}
	if file := requestFile.FindStringSubmatch(j.file); file != nil {
		j.otherFiles = map[string]string{file[1]: lastProgram}
	}
	if strings.Contains(j.file, "current_date") {
		j.tablesSQL += fmt.Sprintf(`;
			do $$ begin execute format('alter database %%I set timezone = %%L', current_database(), '%s'); end $$`,
			zoneOfNoon())
	}
	j.acts = actsAround()
	if strings.Contains(j.file, "undo") {
		j.acts = actsAround(undoActs...)
	}
	return j
}

// zoneOfNoon keeps midnight away from the plays, so that they all have one date.
var zoneOfNoon = sync.OnceValue(func() string { return fmt.Sprintf("Etc/GMT%+d", time.Now().UTC().Hour()-12) })
