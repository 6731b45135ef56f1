package months_test

// In these steps the ledger lacks a mail, and yet that mail must not simply leave.

// loseMail archives an event of a key on the present day, of which the consumer sends no mail.
func (m *month) loseMail(key string) *event {
	unlucky := m.archive(key, m.daysAgo, false)
	m.consume(unlucky, skipsMail)
	return unlucky
}

// eventAfterApproval has the consumer lose a further mail between an approval and its apply.
func (m *month) eventAfterApproval() {
	m.loseMail(drawFrom(m, m.keys))
	day := m.archiveDay()
	m.catchUp()
	m.night(day)
	m.requireFindings("check")
	m.approveRepair(m.lastStatus.Needs[0])
	unshown := m.archive(drawFrom(m, m.keys), day, false)
	m.consume(unshown, skipsMail)
	m.night(day)
	if unshown.told[mailText] != nil {
		m.fail("message without approval", "no simulation has shown the mail of %s", unshown.id)
	}
	m.followRemedies()
}

// lostMailIsOvertaken has a script approve a mail after which its key has had another.
func (m *month) lostMailIsOvertaken() {
	key := drawFrom(m, m.keys)
	m.loseMail(key)
	m.archive(key, m.daysAgo, false)
	day := m.archiveDay()
	m.catchUp()
	m.night(day)
	m.requireFindings("check")
	m.runExpecting(doneOrPartial, "replay", "approve", m.lastStatus.Needs[0].Subject)
	m.runExpecting(doneOrPartial, "run", "--once")
	m.requireTrueDeeds()
	m.followRemedies()
}

// wrongMailDoesNotArrive has the consumer try a mail with a wrong text, and get no answer. A reviewer finds that it did
// not arrive, before or after the night. The customer must get the right mail, and no correction.
func (m *month) wrongMailDoesNotArrive() {
	unlucky := m.loseMail(drawFrom(m, m.keys))
	m.say("  the consumer tries a wrong mail for %s, which does not arrive", unlucky.id)
	m.exec(`select efeito_falha(chave, dono, 'falha-ambigua')
		from efeito_reserva($1, 'mail', '{"total": 1, "points": 1, "text": "Dear null"}') where situacao = 'minha'`, unlucky.id)
	m.exec(`update efeito_aplicado set quarentena_ate = now() where estado = 'incerto'`)
	day := m.archiveDay()
	m.catchUp()
	if m.oneIn(2) {
		m.queueCheck(day)
		m.runExpecting(doneOrPartial, "run", "--once")
	}
	m.run("review", "decide", unlucky.id+":mail", "resend", "--note", "it did not arrive")
	m.night(day)
	m.followRemedies()
}
