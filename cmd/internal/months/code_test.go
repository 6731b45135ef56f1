package months_test

import (
	"fmt"
	"slices"
	"strings"
)

// member is a column of a row, or a member of a message. It has the name that "change accept --member" takes.
type member string

const (
	rowTotal   member = "total"
	rowPoints  member = "points"
	mailTotal  member = "mail.total"
	mailPoints member = "mail.points"
	mailText   member = "mail.text"
	smsAmount  member = "sms.amount"
)

var (
	columns        = []member{rowTotal, rowPoints}
	mailMembers    = []member{mailTotal, mailPoints, mailText}
	messageMembers = []member{mailTotal, mailPoints, mailText, smsAmount}
)

func (m member) isColumn() bool { return slices.Contains(columns, m) }

// values holds numbers as int, and texts as string. The members of a message that does not exist are nil.
type values map[member]any

func (v values) number(m member) int {
	number, _ := v[m].(int)
	return number
}

var wordings = []string{"Thanks", "Thank you", "Many thanks", "Much obliged", "Cheers", "Obrigado"}

// code is a version of the team's rules. The consumer runs it as [code.compute], and the program as [code.jq].
type code struct {
	fold        bool
	quotesTotal bool // the text of the mail has the total in it
	rate        int
	wording     int
	sendsSMS    bool

	bug       bug
	losesTips bool // the configuration misspells the type "tip"

	comment     int
	mailRenamed bool
}

// bug adds an excess to a column, and so to what the mail says of it. The zero value is no bug.
type bug struct {
	column   member
	excess   int
	onlyTips bool
}

func (c code) String() string {
	text := fmt.Sprintf("rate %d, wording %q", c.rate, wordings[c.wording])
	if c.sendsSMS {
		text += ", with sms"
	}
	if c.bug != (bug{}) {
		text += fmt.Sprintf(", BUG %+v", c.bug)
	}
	if c.losesTips {
		text += ", LOSES tips"
	}
	return text
}

func (c code) mailKind() string {
	if c.mailRenamed {
		return "letter"
	}
	return "mail"
}

func (c code) handles(e *event) bool { return !c.losesTips || !e.isTip }

// compute returns the row and the messages of an event.
func (c code) compute(rowBefore values, e *event) values {
	sums := map[member]int{rowTotal: e.amount * c.rate, rowPoints: e.amount / 10}
	if c.fold {
		sums[rowTotal] += rowBefore.number(rowTotal)
		sums[rowPoints] += rowBefore.number(rowPoints)
	}
	if e.isTip || !c.bug.onlyTips {
		sums[c.bug.column] += c.bug.excess
	}
	result := values{
		rowTotal: sums[rowTotal], rowPoints: sums[rowPoints],
		mailTotal: sums[rowTotal], mailPoints: sums[rowPoints], mailText: wordings[c.wording],
	}
	if c.quotesTotal {
		result[mailText] = fmt.Sprint(wordings[c.wording], ": ", sums[rowTotal])
	}
	if c.sendsSMS {
		result[smsAmount] = e.amount
	}
	return result
}

func (c code) jq() string {
	sum := func(column member, term string) string {
		if c.fold {
			term += fmt.Sprintf(" + ($before.%s // 0)", column)
		}
		if c.bug.column == column {
			term += fmt.Sprintf(` + (if .type == "tip" or %t then %d else 0 end)`, !c.bug.onlyTips, c.bug.excess)
		}
		return fmt.Sprintf("(%s) as $%s", term, column)
	}
	text := wordings[c.wording]
	if c.quotesTotal {
		text += `: \($total)`
	}
	effects := fmt.Sprintf(`{kind: %q, content: {$total, $points, text: "%s"}}`, c.mailKind(), text)
	if c.sendsSMS {
		effects += `, {kind: "sms", content: {amount: .payload.amount}}`
	}
	return `if .type == "note" then {skip: "a note"} else ` + strings.Join([]string{
		sum(rowTotal, fmt.Sprint(".payload.amount * ", c.rate)),
		sum(rowPoints, ".payload.amount / 10"),
		fmt.Sprintf("{state: {$total, $points}, effects: [%s]} end # comment %d", effects, c.comment),
	}, " | ")
}
