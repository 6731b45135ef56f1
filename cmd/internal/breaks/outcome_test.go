package breaks

import (
	"encoding/csv"
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/google/go-cmp/cmp"
	"github.com/jackc/pgx/v5"
)

// aspect is a kind of thing that a team relies on.
type aspect string

const (
	ofTables aspect = "table"
	ofBooks  aspect = "books"
	ofExits  aspect = "exit code"
	ofExport aspect = "export's column"
	ofList   aspect = "completeness"
)

var everyAspect = []aspect{ofTables, ofBooks, ofExits, ofExport, ofList}

// subject is one thing to compare, such as a table after some act.
type subject struct {
	aspect aspect
	name   string
}

func (s subject) String() string { return string(s.aspect) + " " + s.name }

// outcome is what a team sees of a play.
type outcome struct {
	seen map[subject][]string
	// plan and transcript are texts for people, which may change from release to release.
	plan, transcript string
}

func newOutcome() outcome { return outcome{seen: map[subject][]string{}} }

func (o outcome) noteCompleteness(isComplete bool) {
	o.seen[subject{ofList, "of the repair"}] = []string{strconv.FormatBool(isComplete)}
}

func (o outcome) exitOf(a act) string {
	return strings.Join(o.seen[subject{ofExits, "of " + a.name}], "")
}

// difference is a subject for which two plays have other values.
type difference struct {
	subject
	diff string
}

// differencesFrom goes by the release's subjects, because a later program may add columns to the export.
func (o outcome) differencesFrom(released outcome) (found []difference) {
	byName := func(a, b subject) int { return strings.Compare(a.String(), b.String()) }
	for _, one := range slices.SortedFunc(maps.Keys(released.seen), byName) {
		if diff := cmp.Diff(released.seen[one], o.seen[one]); diff != "" {
			found = append(found, difference{one, diff})
		}
	}
	return found
}

// observe looks at tables and books after each command, because a later one may make up for a difference.
func (s *site) observe(a act, code int, stdout string) {
	s.t.Helper()
	if a == listAct {
		var repairs []struct{ State string }
		if err := json.Unmarshal([]byte(stdout), &repairs); err != nil || len(repairs) != 1 {
			s.t.Fatalf("the list has not one repair (%v):\n%s", err, s.outcome.transcript)
		}
		// An undo has ended as partly-undone if some step cannot be undone.
		s.outcome.noteCompleteness(slices.Contains([]string{"complete", "undone", "partly-undone"}, repairs[0].State))
		return
	}
	s.outcome.seen[subject{ofExits, "of " + a.name}] = []string{strconv.Itoa(code)}
	switch a {
	case exportAct:
		s.observeExport(stdout)
		return
	case statusAct:
		return
	case planAct:
		s.outcome.plan = s.outcome.transcript
	}
	s.outcome.seen[subject{ofBooks, "after " + a.name}] = s.provider.sortedBooks()
	for _, table := range s.column(`select tablename::text from pg_tables where schemaname = 'public'`) {
		rowsSQL := fmt.Sprintf(`select to_jsonb(stored)::text from %s stored order by 1`, pgx.Identifier{table}.Sanitize())
		s.outcome.seen[subject{ofTables, table + " after " + a.name}] = s.column(rowsSQL)
	}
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
		s.t.Fatalf("the export is no CSV (%v):\n%s", err, s.outcome.transcript)
	}
	for at, name := range lines[0] {
		var cells []string
		for _, line := range lines[1:] {
			cell := digestKey.ReplaceAllString(line[at], "DIGEST")
			if strings.HasSuffix(name, " time") {
				cell = exportedTime.ReplaceAllString(cell, "TIME")
			}
			cells = append(cells, line[0]+": "+cell)
		}
		s.outcome.seen[subject{ofExport, strconv.Quote(name)}] = cells
	}
}
