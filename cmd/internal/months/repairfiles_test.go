package months_test

import (
	"context"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"
)

// runRepairFile runs a file with one step for one row, and returns its name and its output.
func (m *month) runRepairFile(row, step string, flags ...string) (name, output string) {
	m.repairCount++
	name = fmt.Sprint("file", m.repairCount)
	path := filepath.Join(filepath.Dir(m.configPath), name+".toml")
	text := fmt.Sprintf("rows = \"%s\"\n[[step]]\nname = 'step'\n%s\n", row, step)
	must(m.t, os.WriteFile(path, []byte(text), 0o600))
	m.say("  the file %s has for %s: %s", name, row, step)
	m.run(append([]string{"repair", path, "--nothing-sent", "--yes"}, flags...)...)
	return name, m.lastOutput
}

// setByRepairFile gives a column a value, by a statement or through a function that writes in a subtransaction.
func (m *month) setByRepairFile(key string, column member, value int) (name string) {
	statement := fmt.Sprintf("update accounts set %s = %d + 0 * %d where id = @id", column, value, m.repairCount)
	if m.oneIn(2) {
		function := fmt.Sprint("set_value_", m.repairCount)
		m.exec(fmt.Sprintf(`create or replace function %s(who text) returns int language plpgsql as $$
			begin update accounts set %s = %d where id = who; return 1; exception when check_violation then return 0; end $$`,
			function, column, value))
		statement = "select " + function + "(@id)"
	}
	stopUpdates := func() {}
	if m.oneIn(2) {
		stopUpdates = m.keepUpdating(key)
	}
	name, output := m.runRepairFile("select '"+key+"'::text as id", fmt.Sprintf("statement = %q", statement),
		"--accept", "doubt:other-repair") // An earlier file may have called a function for the same row.
	stopUpdates()
	if !strings.Contains(output, "checks the table accounts") {
		m.fail("the jobs do not know of each other", "the plan does not say that the table is checked")
	}
	// The month dates its events back, so it has to do the same with the repair.
	m.exec(`update reparo_escrita written set escrita_em = (
		select ocorrido_em from evento_arquivado where (pedido_id, versao) = (written.chave, written.versao))
		where chave = $1 and not $2`, key, m.intended.fold)
	written := row{m.rows[key].version, maps.Clone(m.rows[key].columns)}
	written.columns[column] = value
	m.rows[key] = written
	m.editedKeys = append(m.editedKeys, key)
	return name
}

// keepUpdating plays an application that gives a row a new xmin, and no other value, as soon as somebody else has
// written it.
func (m *month) keepUpdating(key string) (stop func()) {
	m.say("  the application keeps updating %s", key)
	connection, err := pgx.Connect(m.t.Context(), m.databaseURL)
	must(m.t, err)
	ctx, cancel := context.WithCancel(m.t.Context())
	seen := m.rows[key].columns
	var application sync.WaitGroup
	application.Go(func() {
		defer connection.Close(context.Background())
		for hasUpdated := false; !hasUpdated && ctx.Err() == nil; time.Sleep(time.Millisecond) {
			tag, _ := connection.Exec(context.Background(),
				`update accounts set total = total where id = $1 and (total, points) <> ($2, $3)`,
				key, seen[rowTotal], seen[rowPoints])
			hasUpdated = tag.RowsAffected() > 0
		}
	})
	stop = func() {
		cancel()
		application.Wait()
	}
	m.t.Cleanup(stop)
	return stop
}

var printedRight = regexp.MustCompile(`reprise ((?:replay acknowledge \S+ --keep-rows|override add) [^\n]*)`)

// repairFileGivesGoodwill writes a checked row on purpose. No apply may take that back, although nobody has declared
// it.
func (m *month) repairFileGivesGoodwill() {
	key := drawFrom(m, m.flawlessKeys())
	newest := m.newestReached(key)
	name := m.setByRepairFile(key, rowTotal, m.rows[key].columns.number(rowTotal)+goodwillAmount)
	newest.meant[rowTotal] = m.rows[key].columns[rowTotal]
	m.undeclaredGoodwill = append(m.undeclaredGoodwill, key)
	m.queueCheck(newest.daysAgo)
	m.pass()
	m.requireFindings("check")
	finding := m.lastStatus.Needs[0]
	details := m.ask(doneOrPartial, strings.Fields(finding.Command)[1:]...).stdout
	if !strings.Contains(details, name) || !printedRight.MatchString(details) {
		m.fail("the jobs do not know of each other", "the finding does not name %s, or how to keep its row", name)
	}
	if m.oneIn(2) {
		m.approve([]int{exitDone}, "replay", "approve", finding.Subject)
	}
	if m.oneIn(2) {
		m.fireApply()
	}
	m.pass()
	for _, n := range m.lastStatus.Needs {
		if n.Kind == "replay" {
			m.run("replay", "cancel", n.Subject)
		}
	}
	m.readStatus()
	if m.oneIn(3) {
		m.takeRepairFileBack(newest, finding)
	}
}

func (m *month) takeRepairFileBack(newest *event, finding need) {
	delete(newest.meant, rowTotal)
	if declared, wasDeclared := newest.declared[rowTotal]; wasDeclared {
		newest.meant[rowTotal] = declared
	}
	m.undeclaredGoodwill = slices.DeleteFunc(m.undeclaredGoodwill, func(key string) bool { return key == newest.key })
	m.approveRepair(finding)
	m.pass()
	m.requireFindings()
}

// repairFileMendsRow sets a spoiled row to its right value. That needs nothing, and protects no later fault.
func (m *month) repairFileMendsRow() {
	key := drawFrom(m, m.flawlessKeys())
	column := drawFrom(m, columns)
	right := m.rows[key].columns.number(column)
	m.addByHand(key, column, 1_000_000)
	m.setByRepairFile(key, column, right)
	if m.oneIn(2) {
		m.queueCheck(m.newestReached(key).daysAgo)
		m.pass()
		m.requireFindings()
	}
	m.addByHand(key, drawFrom(m, columns), 1_000_000)
	m.queueCheck(m.newestReached(key).daysAgo)
	m.pass()
	if m.hasFinding() && strings.Contains(m.lastOutput, "written by repair") {
		m.fail("a repair file is blamed", "it has left the row of %s right", key)
	}
}

// repairFileSendsMail makes up for a mail that the consumer has lost. Nobody may get it again.
func (m *month) repairFileSendsMail() {
	unlucky := m.archive(drawFrom(m, m.keys), m.daysAgo, false)
	m.consume(unlucky, skipsMail)
	day := m.archiveDay()
	m.catchUp()
	// A second file with the same step for the same id would rightly be stopped.
	lostMail := fmt.Sprintf("select 'lost-%s'::text as id, '%s'::text as account", unlucky.id, unlucky.key)
	name, _ := m.runRepairFile(lostMail, "provider = 'post'", "--accept", "doubt:checked-provider")
	if sent := m.provider.takeDeliveries(); len(sent) != 1 {
		m.fail("false message", "%s has sent %d mails", name, len(sent))
	}
	// The month dates its events back, so it has to do the same with the repair.
	m.exec(`update reparo_valor set planejado_em = (select ocorrido_em from evento_arquivado where id = $1)
		where planejado_em > $2`, m.events[len(m.events)-1].id, m.today)
	unlucky.isMailedByRepair = true
	m.night(day)
	if m.oneIn(2) {
		m.followRemedies()
	}
}

// reviewForestalled does what a reviewer who knows the truth does with the effects that a repair file has held back. It
// reports whether there were any.
func (m *month) reviewForestalled() bool {
	if m.repairCount == 0 {
		return false
	}
	rows, err := m.database.Query(m.t.Context(),
		`select chave from efeito_aplicado where estado = 'incerto' and starts_with(motivo, 'reparo/file') order by 1`)
	must(m.t, err)
	keys, err := pgx.CollectRows(rows, pgx.RowTo[string])
	must(m.t, err)
	for _, key := range keys {
		id, kind, _ := strings.Cut(key, ":")
		index := slices.IndexFunc(m.events, func(e *event) bool { return e.id == id })
		if index < 0 || kind != "mail" || !m.events[index].isMailedByRepair {
			m.run("review", "decide", key, "resend", "--note", "another message")
			continue
		}
		var content []byte
		must(m.t, m.database.QueryRow(m.t.Context(), `select conteudo from efeito_aplicado where chave = $1`, key).Scan(&content))
		m.run("review", "decide", key, "confirm", "--note", "the repair has sent it")
		maps.Copy(m.events[index].told, m.parseContent("mail", content))
	}
	return len(keys) > 0
}
