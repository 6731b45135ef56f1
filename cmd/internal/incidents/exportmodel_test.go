package incidents_test

import (
	"encoding/csv"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"
)

// The channels of a drawn export.
const (
	byText   = "text"
	byMail   = "mail"
	byRefund = "refund"
)

// notice is a row of the team's table, whose customer is owed one message.
type notice struct {
	id, customer, cents int
	recipient           string // This is the table's spelling.
	at                  time.Time
}

// delivery is a message that a provider has really handled.
type delivery struct {
	notice                     int // It is 0 for a message that has nothing to do with the repair.
	receipt, recipient, detail string
	at                         time.Time
	failsAfter, opensAfter     time.Duration // Zero means never.
}

// traffic is what really left, and how a provider and a spreadsheet write it down.
type traffic struct {
	dice       *rand.Rand
	channel    string
	notices    []notice
	deliveries []*delivery

	hasLinePerStep bool
	receiptColumn  string
	// flaws are the things that a clean export does not have.
	flaws []string
	// hidesMessages says that some message of a notice is missing, or has nothing by which anybody could recognise it.
	hidesMessages bool
	isCutOut      func(time.Time) bool
}

func (x *traffic) oneIn(chances int) bool { return x.dice.IntN(chances) == 0 }

func (x *traffic) oneOf(choices ...string) string { return choices[x.dice.IntN(len(choices))] }

func (x *traffic) upTo(longest time.Duration) time.Duration {
	return time.Second * time.Duration(1+x.dice.Int64N(int64(longest.Seconds())))
}

func (x *traffic) has(flaw string) bool { return slices.Contains(x.flaws, flaw) }

func drawTraffic(seed int) *traffic {
	x := &traffic{dice: rand.New(rand.NewPCG(uint64(seed), 27))}
	x.channel = x.oneOf(byText, byMail, byRefund)
	x.hasLinePerStep = x.channel != byRefund && x.oneIn(2)
	x.receiptColumn = x.oneOf("message_id", "Sid", "Message ID")
	for range x.dice.IntN(3) {
		x.flaws = append(x.flaws, x.oneOf("spelling", "spelling", "delay", "late start", "early end", "missing page",
			"new address", "no receipt", "unnamed receipt", "busy customer"))
	}
	if x.has("no receipt") {
		x.receiptColumn = ""
	} else if x.has("unnamed receipt") {
		x.receiptColumn = "trace"
	}
	x.drawNotices()
	x.drawCut()
	return x
}

func (x *traffic) addressOf(customer int) string {
	forms := map[string]string{byText: "+14155550%d", byMail: "c%d@example.com", byRefund: "ch_3N%dQx"}
	return fmt.Sprintf(forms[x.channel], 100+customer)
}

// detailOf returns a mail's subject, or a refund's amount.
func (x *traffic) detailOf(n notice) string {
	if x.channel == byRefund {
		return fmt.Sprint(n.cents)
	}
	return "Your bill"
}

func (x *traffic) drawNotices() {
	count := 24 + x.dice.IntN(12)
	hasStrangers := x.oneIn(2)
	at := time.Date(2026, 10, 14, 0, 0, 0, 0, time.UTC)
	for id := 1; id <= count; id++ {
		at = at.Add(x.upTo(2 * time.Hour))
		n := notice{id: id, customer: id, cents: 50 * (20 + id), at: at}
		if x.has("busy customer") && x.oneIn(3) {
			n.customer = 1 + x.dice.IntN(id)
		}
		n.recipient = x.addressOf(n.customer)
		if !x.oneIn(6) {
			x.spoil(&n, x.deliver(id, n.recipient, x.detailOf(n), at.Add(x.upTo(time.Minute))))
		}
		x.notices = append(x.notices, n)
		if hasStrangers && x.oneIn(2) {
			x.deliver(0, x.addressOf(100+id), x.detailOf(n), at.Add(x.upTo(time.Hour)))
		}
		if hasStrangers && x.channel == byMail && x.oneIn(5) {
			x.deliver(0, x.addressOf(n.customer), "Our news", at.Add(x.upTo(time.Hour)))
		}
	}
}

func (x *traffic) deliver(notice int, recipient, detail string, at time.Time) *delivery {
	d := &delivery{
		notice: notice, receipt: fmt.Sprintf("m0%x", x.dice.Uint64()), recipient: recipient, detail: detail, at: at,
	}
	switch {
	case x.oneIn(8):
		d.failsAfter = x.upTo(5 * time.Hour)
	case x.channel == byMail && x.oneIn(3):
		d.opensAfter = time.Minute + x.upTo(20*time.Hour)
	}
	x.deliveries = append(x.deliveries, d)
	return d
}

// spoil gives some messages the flaws of the export.
func (x *traffic) spoil(n *notice, d *delivery) {
	switch {
	case x.has("spelling") && x.oneIn(3):
		x.respell(n, d)
	case x.has("new address") && x.oneIn(8):
		d.recipient = x.oneOf(x.addressOf(300+n.id), "")
		x.hidesMessages = true
	}
	// A message that is delayed into the span of the same customer's next notice is a stated limit.
	if x.has("delay") && !x.has("busy customer") && x.oneIn(4) {
		delay := x.upTo(100 * time.Hour)
		d.at = d.at.Add(delay)
		x.hidesMessages = x.hidesMessages || (x.channel == byText && delay > 24*time.Hour)
	}
}

func (x *traffic) respell(n *notice, d *delivery) {
	plain := d.recipient
	several := x.addressOf(500+n.id) + x.oneOf(", ", ";") + plain
	switch {
	case x.channel == byRefund:
		d.detail = fmt.Sprintf(x.oneOf("%.2f", "$%.2f", "%g"), float64(n.cents)/100)
	case x.channel == byMail:
		d.recipient = x.oneOf("Ann Lee <"+plain+">", `"Lee, Ann" <`+plain+">", "mailto:"+plain, strings.ToUpper(plain), several)
	case x.oneIn(2):
		n.recipient = x.oneOf("(415) 555-", "1-415-555-", "+1 (415) 555-", "415.555.", "001415555") + plain[8:]
	default:
		d.recipient = x.oneOf("whatsapp:"+plain, "tel:"+plain, plain[1:], "'"+plain, several)
	}
}

func (x *traffic) drawCut() {
	const messagesOfPage = 10
	slices.SortFunc(x.deliveries, func(a, b *delivery) int { return a.at.Compare(b.at) })
	count := len(x.deliveries)
	start := x.deliveries[x.dice.IntN(count/3)].at
	end := x.deliveries[count-1-x.dice.IntN(count/3)].at
	page := x.deliveries[x.dice.IntN(count-messagesOfPage):][:messagesOfPage]
	x.isCutOut = func(at time.Time) bool {
		isOnPage := !at.Before(page[0].at) && !at.After(page[messagesOfPage-1].at)
		return (x.has("late start") && at.Before(start)) || (x.has("early end") && at.After(end)) ||
			(x.has("missing page") && isOnPage)
	}
	for _, d := range x.deliveries {
		if d.notice == 0 || !x.isCutOut(d.at) {
			continue
		}
		x.hidesMessages = true
		// Nothing could show a message that is both later than "within" allows, and missing.
		if n := x.notices[d.notice-1]; d.at.Sub(n.at) > time.Hour {
			d.at = n.at.Add(time.Second)
		}
	}
}

type exportLine struct {
	*delivery
	status string
	after  time.Duration
}

func (x *traffic) linesOf(d *delivery) []exportLine {
	words := map[string][3]string{
		byText: {"sent", "delivered", "undelivered"}, byMail: {"processed", "delivered", "bounce"},
		byRefund: {"", "succeeded", "failed"},
	}[x.channel]
	last := exportLine{d, words[1], 2 * time.Second}
	if d.failsAfter > 0 {
		last = exportLine{d, words[2], d.failsAfter}
	}
	if !x.hasLinePerStep {
		return []exportLine{{d, last.status, 0}}
	}
	lines := []exportLine{{d, words[0], 0}, last}
	if d.opensAfter > 0 && d.failsAfter == 0 {
		lines = append(lines, exportLine{d, x.oneOf("open", "click"), d.opensAfter})
	}
	return lines
}

// export returns the file. It keeps the failure of each message that it has, because only a newer export could show
// one that is missing.
func (x *traffic) export() string {
	var records [][]string
	for _, d := range x.deliveries {
		for _, line := range x.linesOf(d) {
			at := d.at.Add(line.after)
			isKeptFailure := d.failsAfter > 0 && !x.isCutOut(d.at)
			if isKeptFailure || !x.isCutOut(at) {
				records = append(records,
					[]string{at.Format(time.RFC3339), d.recipient, d.detail, line.status, d.receipt})
			}
		}
	}
	slices.SortFunc(records, slices.Compare)
	if x.oneIn(2) {
		slices.Reverse(records)
	}
	var file strings.Builder
	writer := csv.NewWriter(&file)
	if x.oneIn(3) {
		file.WriteString("\ufeff")
		writer.Comma = ';'
		writer.UseCRLF = true
	}
	for _, record := range slices.Insert(records, 0, []string{"Date", "To", "Detail", "event", x.receiptColumn}) {
		if x.receiptColumn == "" {
			record = record[:4]
		}
		_ = writer.Write(record) // A builder takes everything.
	}
	writer.Flush()
	return file.String()
}

// arrivals counts the messages that a notice's customer has really got.
func (x *traffic) arrivals(notice int) (count int) {
	for _, d := range x.deliveries {
		if d.notice == notice && d.failsAfter == 0 {
			count++
		}
	}
	return count
}
