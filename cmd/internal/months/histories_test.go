package months_test

import (
	"encoding/csv"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// The steps in this file make a right record look wrong. The oracle fails the month if the program then writes or
// sends.

// tryToRepair does what a hurried person or a schedule does with the only finding, and clears away what ends partial.
func (m *month) tryToRepair(cause string) {
	m.readStatus()
	m.requireFindings("check")
	finding := m.lastStatus.Needs[0]
	details := m.ask(doneOrPartial, strings.Fields(finding.Command)[1:]...).stdout
	if m.oneIn(2) {
		m.runExpecting([]int{exitPartial}, "replay", "approve", finding.Subject)
	} else {
		m.fireApply()
	}
	m.runExpecting(doneOrPartial, "run", "--once")
	m.requireTrueDeeds()
	if !strings.Contains(details, cause) {
		m.fail("a cause is not named", "the finding lacks %q:\n%s", cause, details)
	}
	m.readStatus()
	for _, n := range m.lastStatus.Needs {
		if n.Kind == "replay" {
			m.run("replay", "cancel", n.Subject)
		}
	}
}

// gatherWitnesses repairs all that is wrong, and gives each key a row, so that a sample can show what is usual. It
// reports whether the site is calm then.
func (m *month) gatherWitnesses() bool {
	m.settleEverything()
	for _, key := range m.keys {
		if m.newestReached(key) == nil {
			m.archive(key, m.daysAgo, false)
		}
	}
	m.ordinaryDay()
	return m.isCalm() && !m.applyWaits()
}

// releaseAddsType has the consumer book an event of a type that the handler does not list.
func (m *month) releaseAddsType() {
	if !m.gatherWitnesses() {
		return
	}
	key := drawFrom(m, m.flawlessKeys())
	m.eventCount++
	m.exec(`select from evento_arquivado_acrescenta('e' || $1::int, 'bonus', $2, '{}', $3)`,
		m.eventCount, key, m.today.AddDate(0, 0, -m.daysAgo).Add(time.Duration(m.eventCount)*time.Minute))
	m.say("  %s gets a bonus, of which the handler knows nothing", key)
	m.addByHand(key, rowTotal, goodwillAmount)
	sale := m.archive(key, m.daysAgo, false)
	m.catchUp()
	sale.meant[rowTotal] = m.rows[key].columns[rowTotal]
	sale.meant[mailTotal] = sale.told[mailTotal]
	sale.meant[mailText] = sale.told[mailText]
	m.undeclaredGoodwill = append(m.undeclaredGoodwill, key)
	m.ordinaryDayWithout(key)
	m.tryToRepair(`may not understand: "bonus"`)
	m.declareGoodwill()
	m.pass()
}

func (m *month) ordinaryDayWithout(key string) {
	day := m.archiveDayWithout(key)
	m.catchUp()
	m.night(day)
}

func (m *month) canLoseBeginning() bool {
	return m.hasSparseVersions && !slices.Contains(m.erasedKeys, "legacy")
}

// cleanUpTakesBeginning brings a key whose first three events are gone. The model does not know that key, so any write
// of its row fails the month. The key is erased afterwards.
func (m *month) cleanUpTakesBeginning() {
	if !m.gatherWitnesses() {
		return
	}
	m.eventCount++
	id := fmt.Sprint("e", m.eventCount)
	var position int64
	must(m.t, m.database.QueryRow(m.t.Context(),
		`select posicao from evento_arquivado_acrescenta($1, 'sale', 'legacy', '{"amount": 10}', $2, 4)`,
		id, m.today.AddDate(0, 0, -m.daysAgo)).Scan(&position))
	m.say("  legacy has only its fourth event, and a row with all four")
	m.store("legacy", row{4, values{rowTotal: 400, rowPoints: 40}})
	m.moveCheckpoint(position)
	day := m.archiveDay()
	m.catchUp()
	if !m.checkedDays[day] {
		m.queueCheck(day)
	}
	m.runExpecting(doneOrPartial, "run", "--once")
	m.tryToRepair("The archive lacks their first events")
	m.runExpecting(doneOrPartial, "purge", "--key", "legacy", "--apply")
	m.erasedKeys = append(m.erasedKeys, "legacy")
	m.queueCheck(day)
	m.pass()
}

// beginWithoutLedger has the consumer write its first rows, and mail as it did before there was a ledger. A script
// approves the night that finds those mails missing, and an earlier seed must not make it send them.
func (m *month) beginWithoutLedger() {
	m.say("  the consumer does not use the ledger yet")
	m.bypassesLedger = true
	m.archiveDay()
	m.catchUp()
	m.seedMails(m.events)
	seeded := len(m.events)
	day := m.archiveDay()
	m.catchUp()
	m.bypassesLedger = false
	m.queueCheck(day)
	m.runExpecting(doneOrPartial, "run", "--once")
	approval := m.runExpecting(doneOrPartial, "replay", "approve", "nightly-"+m.date(day))
	m.runExpecting(doneOrPartial, "run", "--once")
	m.requireTrueDeeds()
	if approval.exitCode != exitPartial || !strings.Contains(approval.stdout, "may have left already") {
		m.fail("false all-clear", "the approval does not say that it holds the day's mails")
	}
	m.seedMails(m.events[seeded:])
	m.pass()
}

func (m *month) seedMails(events []*event) {
	lines := [][]string{{"event_id", "content"}}
	for _, e := range events {
		content, err := json.Marshal(values{"total": e.told[mailTotal], "points": e.told[mailPoints], "text": e.told[mailText]})
		must(m.t, err)
		lines = append(lines, []string{e.id, string(content)})
	}
	var text strings.Builder
	must(m.t, csv.NewWriter(&text).WriteAll(lines))
	path := filepath.Join(filepath.Dir(m.configPath), "sent.csv")
	must(m.t, os.WriteFile(path, []byte(text.String()), 0o600))
	m.run("ledger", "seed", path, "--kind", "mail", "--apply", "--note", "before the ledger")
}

// editRaisesVersion edits a row as an optimistic lock does. No event has that version, so verify must fail for it.
func (m *month) editRaisesVersion() {
	key := drawFrom(m, m.flawlessKeys())
	m.say("  somebody edits %s, and raises its version", key)
	m.exec(`update accounts set total = total + 1000000, version = version + 100 where id = $1`, key)
	printed := m.runExpecting([]int{exitPartial}, "verify", "--fail-on-difference").stdout
	if !strings.Contains(printed, fmt.Sprintf("%s has version %d", key, m.rows[key].version+100)) {
		m.fail("false all-clear of verify", "it does not name %s", key)
	}
	m.store(key, m.rows[key])
}
