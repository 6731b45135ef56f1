package breaks

import (
	"encoding/csv"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
)

// results is what a team sees of a play, by subjects such as "requests after run".
type results map[string][]string

// began fixes the date of all plays.
var began = time.Now().UTC()

// withoutAccidents replaces what differs between two plays by the same program.
func withoutAccidents(text string) string {
	return strings.ReplaceAll(digestKey.ReplaceAllString(text, "DIGEST"), began.Format(time.DateOnly), "TODAY")
}

// observe looks at tables and books after each command, because a later one may make up for a difference.
func (s *site) observe(done act, code int, stdout string) {
	s.t.Helper()
	s.results["exit code of "+done.name] = []string{strconv.Itoa(code)}
	switch done {
	case listAct:
		s.observeList(stdout)
	case exportAct:
		s.observeExport(stdout)
	case statusAct:
	default:
		requests, keys := s.provider.sortedBooks()
		s.results["requests after "+done.name] = requests
		s.results["keys after "+done.name] = keys
		s.results["tables after "+done.name] = s.changedRows()
	}
}

func (s *site) observeList(text string) {
	s.t.Helper()
	var repairs []struct{ State string }
	if err := json.Unmarshal([]byte(text), &repairs); err != nil || len(repairs) != 1 {
		s.t.Fatalf("the list has not one repair (%v):\n%s", err, s.transcript)
	}
	s.results["state in the list"] = []string{repairs[0].State}
}

// readTables returns the size and the rows of each of the team's tables.
func (s *site) readTables() (lines []string) {
	for _, table := range s.column(`select tablename::text from pg_tables where schemaname = 'public' order by 1`) {
		rows := s.column(`select to_jsonb(stored)::text from ` + pgx.Identifier{table}.Sanitize() + ` stored`)
		slices.Sort(rows)
		lines = append(lines, fmt.Sprintf("%s has %d rows", table, len(rows)))
		for _, row := range rows {
			lines = append(lines, table+" "+row)
		}
	}
	return lines
}

// changedRows leaves out what is as it was before the play, which keeps the records small.
func (s *site) changedRows() (changed []string) {
	for _, line := range s.readTables() {
		if !slices.Contains(s.tablesBefore, line) {
			changed = append(changed, line)
		}
	}
	return changed
}

func (s *site) column(sql string) []string {
	s.t.Helper()
	rows, err := s.database.Query(s.t.Context(), sql)
	must(s.t, err)
	texts, err := pgx.CollectRows(rows, pgx.RowTo[string])
	must(s.t, err)
	return texts
}

var exportedTime = regexp.MustCompile(`^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ$`)

// observeExport reads the export as Python's csv.DictReader does: the last column of a name wins. Of the time of a step
// it keeps only the form.
func (s *site) observeExport(text string) {
	s.t.Helper()
	lines, err := csv.NewReader(strings.NewReader(text)).ReadAll()
	if err != nil || len(lines) == 0 {
		s.t.Fatalf("the export is no CSV (%v):\n%s", err, s.transcript)
	}
	for at, name := range lines[0] {
		var cells []string
		for _, line := range lines[1:] {
			cell := line[at]
			if strings.HasSuffix(name, " time") {
				cell = exportedTime.ReplaceAllString(cell, "TIME")
			}
			cells = append(cells, withoutAccidents(line[0])+": "+withoutAccidents(cell))
		}
		// A query without "order by" gives its rows in any sequence.
		slices.Sort(cells)
		s.results["export's column "+strconv.Quote(name)] = cells
	}
}
