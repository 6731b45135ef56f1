package incidents_test

import (
	"fmt"
	"strings"
)

// createPurchasesSQL has orders that may come in pairs. The column undos counts how often a note was taken back.
const createPurchasesSQL = `
	create table orders (id int primary key, email text, cents int, by_card boolean, twin int,
		is_flagged boolean not null default false, repaid text, undos int not null default 0)`

// These say which orders a query finds.
const (
	findsUnrepaid = "unrepaid"
	findsTwins    = "twins" // These are the unrepaid orders whose twin is unrepaid too.
	findsAll      = "all"
)

// These say which orders a mistake in arithmetic hits.
const (
	hitsNone = ""
	hitsAll  = "all"
	hitsEven = "even"
)

// These are the values of the refund's "when". The first is the right one.
const (
	whenByCard = "by_card"
	whenLarge  = "is_large"
	whenAlways = ""
)

const (
	requestFactor = 10
	columnFactor  = 2
	largeCents    = 500
)

// layout is what no edit of a file changes.
type layout struct {
	finds string
	// flagsFirst puts a statement before the refund, so that a row has begun when its refund is refused.
	flagsFirst      bool
	hasSubquery     bool
	reversesRefunds bool
	// keepsSequence asks for one refund at a time, the newest order first.
	keepsSequence bool
}

// meaning is the part of a file that decides who gets what.
type meaning struct {
	wrongRequest, wrongColumn, when string
	leftOutEmail                    string
}

// edition is one text of the file. Its fields beside the meaning change only the spelling.
type edition struct {
	meaning
	comments, requestSpelling, noteSpelling int
}

func factorFor(id int, hits string, factor int) int {
	if hits == hitsAll || (hits == hitsEven && id%2 == 0) {
		return factor
	}
	return 1
}

// columnOf returns the query's column "cents" for an order with that amount in the table.
func (m meaning) columnOf(p *purchase, cents int) int {
	return cents * factorFor(p.id, m.wrongColumn, columnFactor)
}

// refundOf returns what the file pays for a value of the column, which is 0 if the order skips the refund.
func (m meaning) refundOf(p *purchase, column int) int {
	isSkipped := (m.when == whenByCard && !p.byCard) || (m.when == whenLarge && p.cents < largeCents)
	if isSkipped {
		return 0
	}
	return column * factorFor(p.id, m.wrongRequest, requestFactor)
}

// differsFor reports whether two files give a reason to doubt what one of them has done for an order.
func (m meaning) differsFor(p *purchase, other meaning) bool {
	return m.wrongColumn != other.wrongColumn || m.refundOf(p, 1) != other.refundOf(p, 1)
}

func (e edition) query(l layout) string {
	cents := map[string]string{
		hitsNone: "cents",
		hitsAll:  fmt.Sprint("cents * ", columnFactor),
		hitsEven: fmt.Sprintf("case when id %% 2 = 0 then cents * %d else cents end", columnFactor),
	}[e.wrongColumn]
	columns := fmt.Sprintf("id, email, %s as cents, by_card, cents >= %d as is_large", cents, largeCents)
	query := "select " + columns + " from orders as own"
	if l.hasSubquery {
		query = "select id, email, cents, by_card, is_large " +
			"from (select " + columns + ", twin, repaid from orders) as own"
	}
	query += " where " + map[string]string{
		findsAll:      "id > 0",
		findsUnrepaid: "repaid is null",
		findsTwins: "repaid is null and exists " +
			"(select from orders as other where other.id = own.twin and other.repaid is null)",
	}[l.finds]
	if e.leftOutEmail != "" {
		query += " and email <> '" + e.leftOutEmail + "'"
	}
	if l.keepsSequence {
		query += " order by id desc"
	}
	return fmt.Sprintf("/* edition %d */ %s", e.comments, query)
}

func (e edition) request() string {
	cents := map[string]string{
		hitsNone: ".content.cents",
		hitsAll:  fmt.Sprintf("(.content.cents * %d)", requestFactor),
		hitsEven: fmt.Sprintf("(.content.cents * (if .content.id %% 2 == 0 then %d else 1 end))", requestFactor),
	}[e.wrongRequest]
	spellings := []string{
		`{body: {id: .content.id, cents: %s}}`,
		`%s as $amount | {body: {id: .content.id, cents: $amount}}`,
		`{"body": {"id": (.content.id), "cents": (%s + 0)}}`,
	}
	return fmt.Sprintf(spellings[e.requestSpelling%len(spellings)], cents)
}

func (e edition) text(l layout, bankURL string) string {
	lines := []string{fmt.Sprint("# edition ", e.comments), fmt.Sprintf("rows = %q", e.query(l))}
	if l.flagsFirst {
		lines = append(lines, `[[step]]
			name = "flag"
			statement = "update orders set is_flagged = true where id = @id"
			undo = "update orders set is_flagged = false where id = @id"`)
	}
	lines = append(lines, `[[step]]
		name = "refund"
		url = "BANK/refund"
		receipt = "id"
		refused_statuses = [422]
		timeout = "2s"
		request = '`+e.request()+`'`)
	if l.keepsSequence {
		lines = append(lines, "concurrency = 1")
	}
	if e.when != whenAlways {
		lines = append(lines, fmt.Sprintf("when = %q", e.when))
	}
	if l.reversesRefunds {
		lines = append(lines, `[step.undo]
			url = "BANK/reverse"
			timeout = "2s"
			request = '{body: {id: .content.id, receipt: refund_receipt}}'`)
	}
	lines = append(lines, fmt.Sprintf(`[[step]]
		name = "note"
		statement = "update orders set repaid = coalesce(@refund_receipt, 'skipped %d') where id = @id"
		undo = "update orders set repaid = null, undos = undos + 1 where id = @id"
		[[step]]
		name = "mail"
		per = "email"
		when = "by_card"
		url = "BANK/mail"
		timeout = "2s"`, e.noteSpelling))
	return strings.ReplaceAll(strings.Join(lines, "\n"), "BANK", bankURL)
}
