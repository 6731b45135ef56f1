package months_test

import (
	"fmt"
	"maps"
	"slices"
	"syscall"
	"time"
)

// archive appends an event of a key on a day.
func (m *month) archive(key string, daysAgo int, isTip bool) *event {
	m.eventCount++
	e := &event{
		id: fmt.Sprint("e", m.eventCount), key: key, daysAgo: daysAgo, isTip: isTip, amount: 10 * (1 + m.dice.IntN(9)),
		told: values{}, meant: values{}, declared: values{},
	}
	eventType := "sale"
	if isTip {
		eventType = "tip"
	}
	occurredAt := m.today.AddDate(0, 0, -daysAgo).Add(time.Duration(m.eventCount) * time.Minute)
	must(m.t, m.database.QueryRow(m.t.Context(),
		`select posicao, versao from evento_arquivado_acrescenta($1, $2, $3, $4, $5)`,
		e.id, eventType, key, map[string]int{"amount": e.amount}, occurredAt).Scan(&e.position, &e.version))
	m.events = append(m.events, e)
	m.say("  %s: %s of %d for %s, version %d, on %s", e.id, eventType, e.amount, key, e.version, m.date(daysAgo))
	if !m.intended.fold { // The event replaces the row, and the goodwill in it.
		m.undeclaredGoodwill = slices.DeleteFunc(m.undeclaredGoodwill, func(other string) bool { return other == key })
	}
	return e
}

// archiveDay appends events of both types on the present day, and returns that day. The next day begins, unless this
// one is yesterday.
func (m *month) archiveDay() (daysAgo int) {
	daysAgo = m.daysAgo
	for i := range 2 + m.dice.IntN(2) {
		m.archive(drawFrom(m, m.keys), daysAgo, i == 1)
	}
	m.daysAgo = max(1, min(firstDay, daysAgo-1))
	return daysAgo
}

// slip is a mistake of the team's consumer at one event.
type slip string

const (
	noSlip       slip = ""
	skipsEvent   slip = "skips the event"
	skipsMail    slip = "sends no mail"
	wrongTotal   slip = "stores and tells a wrong total"
	wrongPoints  slip = "stores and tells wrong points"
	wrongText    slip = "sends a wrong text"
	generousMail slip = "tells more points than it stores"
)

// catchUp has the team's own consumer process what waits for it.
func (m *month) catchUp() {
	for _, e := range m.events {
		if !e.reached {
			m.consume(e, noSlip)
		}
	}
}

// consume plays the team's own consumer. It runs the deployed code, and goes on from the stored row.
func (m *month) consume(e *event, mistake slip) {
	e.reached = true
	m.moveCheckpoint(e.position)
	if mistake != noSlip {
		m.say("  at %s the consumer %s", e.id, mistake)
	}
	if mistake == skipsEvent || !m.deployed.handles(e) {
		e.wasSkipped = true
		return
	}
	running := m.deployed
	switch mistake {
	case wrongTotal:
		running.bug = bug{column: rowTotal, excess: 100_000 * m.eventCount}
	case wrongPoints:
		running.bug = bug{column: rowPoints, excess: 100_000 * m.eventCount}
	}
	result := running.compute(m.rows[e.key].columns, e)
	if mistake == generousMail {
		result[mailPoints] = result.number(mailPoints) + goodwillAmount
	}
	if mistake == wrongText {
		result[mailText] = "Dear null"
	}
	m.store(e.key, row{e.version, values{rowTotal: result[rowTotal], rowPoints: result[rowPoints]}})
	if mistake != skipsMail {
		m.tell(e, "mail", values{"total": result[mailTotal], "points": result[mailPoints], "text": result[mailText]})
	}
	if running.sendsSMS {
		m.tell(e, "sms", values{"amount": result[smsAmount]})
	}
	m.say("  the consumer has processed %s: %v", e.id, e.told)
}

func (m *month) moveCheckpoint(position int64) {
	m.exec(`update reprocessamento_checkpoint set ultima_posicao = $1, atualizado_em = now()
		where execucao_id = 'ao-vivo/fees'`, position)
}

func (m *month) store(key string, stored row) {
	m.exec(`insert into accounts values ($1, $2, $3, $4) on conflict (id) do update
		set version = excluded.version, total = excluded.total, points = excluded.points`,
		key, stored.version, stored.columns[rowTotal], stored.columns[rowPoints])
	m.rows[key] = stored
}

func (m *month) tell(e *event, kind member, content values) {
	const sendSQL = `select efeito_conclui(chave, dono) from efeito_reserva($1, $2, $3) where situacao = 'minha'`
	if !m.bypassesLedger {
		m.exec(sendSQL, e.id, string(kind), content)
	}
	if m.reviewForestalled() { // A late event may be older than a repair file. Its message is delivered again.
		m.exec(sendSQL, e.id, string(kind), content)
	}
	for name, value := range content {
		e.told[kind+"."+name] = value
	}
}

// addByHand changes a column without a new version, as somebody in support would.
func (m *month) addByHand(key string, column member, amount int) {
	edited := row{m.rows[key].version, maps.Clone(m.rows[key].columns)}
	edited.columns[column] = edited.columns.number(column) + amount
	m.store(key, edited)
	m.editedKeys = append(m.editedKeys, key)
	m.say("  somebody sets %s of %s to %d", column, key, edited.columns[column])
}

// runLive has "reprise live" process what waits. An overloaded provider puts its effects off, so that they leave after
// the consumer has passed their events.
func (m *month) runLive(overloaded bool) {
	m.say("  $ reprise live    # the provider answers 429 at first: %t", overloaded)
	m.provider.setOverloaded(overloaded)
	live := m.command("live")
	must(m.t, live.Start())
	newest := m.events[len(m.events)-1]
	m.await(`select ultima_posicao >= $1 from reprocessamento_checkpoint where execucao_id = 'ao-vivo/fees'`,
		newest.position)
	m.provider.setOverloaded(false)
	for _, e := range m.events {
		if !e.reached {
			m.await(`select count(*) filter (where estado = 'concluido') = $2 from efeito_aplicado where evento_id = $1`,
				e.id, m.intended.messageCount())
			e.reached = true
		}
	}
	must(m.t, live.Process.Signal(syscall.SIGTERM))
	_ = live.Wait() // What it has done is judged, not how it ends.
	m.requireTrueDeeds()
}

func (c code) messageCount() int {
	if c.sendsSMS {
		return 2
	}
	return 1
}

// await polls a condition, because another process gives no signal.
func (m *month) await(query string, args ...any) {
	for deadline := time.Now().Add(time.Minute); time.Now().Before(deadline); time.Sleep(20 * time.Millisecond) {
		var holds bool
		must(m.t, m.database.QueryRow(m.t.Context(), query, args...).Scan(&holds))
		if holds {
			return
		}
	}
	m.fail("a wait does not end", "a minute has passed without: %s %v", query, args)
}
