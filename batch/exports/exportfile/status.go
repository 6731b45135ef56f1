package exportfile

import (
	"slices"
	"strings"
	"time"

	"reprise.dev/reprise/schema/lazy"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/heading"
	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/events/decode"
	"reprise.dev/reprise/batch/events/mapping"
	"reprise.dev/reprise/batch/exports/internal/outcome"
	"reprise.dev/reprise/schema/bilingual"
)

// An effect that is recorded as sent is never sent, and one that is left out is sent again. So neither is guessed.

// Patterns of names, in lower case and without signs. A name only makes a column stricter: [Outcomes] judges
// all others by their values.
var (
	statusName = lazy.Regexp(`status|^(delivery)?(state|result|outcome)$|^(event|estado|situacao|evento|resultado)$`)
	sentFlag   = lazy.Regexp(`^(is|was|foi)?(\w*mail|sms|message)?` +
		`(success(ful)?|succeeded|ok|delivered|sent|notified|published|processed|sucesso|entregue|enviad[oa])$`)
	failedFlag = lazy.Regexp(`^(is|was|has|last)?(failed|failure|bounced|error|falhou|falha|erro)(at|em|code|message)?$`)
	sentTime   = lazy.Regexp(`^((sent|delivered|published|processed|dispatched|notified)(at|on)|` +
		`datesent|sentdate|(enviad[oa]|entregue)em|dataenvio)$`)

	report = lazy.Regexp(`^(delivery|result|response|status|entrega|resultado|resposta)$`) // may hold a status
)

// recordType is the column in which Adyen's reports have what has happened to a payment.
const recordType = "recordtype"

// ownStatusName is that of the line's own status, unlike "Order Status".
var ownStatusName = lazy.Regexp(
	`^((delivery|refund|payout|transfer|transaction)?(status|state|result|outcome)|estado|situacao|resultado)$`)

func isStatus(stem string) bool {
	return statusName().MatchString(stem) || sentFlag().MatchString(stem) || failedFlag().MatchString(stem)
}

// mostStatuses limits the values of a column whose judgements are remembered, and named.
const mostStatuses = 20

type meaning int

const (
	unknown meaning = iota
	silent          // it says nothing of the delivery
	sent
	failed
	notSent    // as a person says
	unfinished // the provider has the message, and does not say yet how it ended
)

// judgement is what one value of a column means.
type judgement struct {
	meaning
	isVouched   bool // a person has named this very value as sent
	isAmbiguous bool // it counts as sent, but may mean the opposite
	note        error
	step        outcome.Step // what the word means at a provider
}

// usualMeaning returns what a value means everywhere in a status of this name.
func usualMeaning(stem, text string) meaning {
	word, flag := heading.Fold(text), sentFlag().MatchString(stem)
	_, untimely := value.ParseInstant([]byte(text), time.UTC)
	switch {
	case failedFlag().MatchString(stem) && (text == "" || outcome.No().MatchString(word)):
		return silent
	case failedFlag().MatchString(stem) && outcome.Yes().MatchString(word):
		return failed
	case failedFlag().MatchString(stem), strings.HasPrefix(text, "-"):
		return unknown
	case text == outcome.Others: // an object, whose members are judged
		return silent
	case outcome.Failure().MatchString(word), flag && outcome.No().MatchString(word):
		return failed
	case outcome.Success().MatchString(word), flag && (outcome.Yes().MatchString(word) || untimely == nil):
		return sent
	}
	return unknown
}

// meaningAtProvider holds only in a provider's log. In a team's outbox, "processed" may as well mean "given up".
var meaningAtProvider = map[outcome.Step]meaning{outcome.Accepted: sent, outcome.Reaction: sent, outcome.Failed: failed}

// judge returns what a value means. A value that a person names goes before the usual meanings, and * after them.
func (m *member) judge(text string) judgement {
	j, known := m.judged[text]
	if known {
		return j
	}
	j.meaning = m.sayings.of(text)
	j.step = outcome.StepOf(text)
	j.isVouched = j.meaning == sent && text != ""
	if j.meaning == unknown && m.role == statusRole {
		j.meaning = usualMeaning(m.stem, text)
		// As an event, "open" says that a mail was read. As a status it may be a task that is not done.
		j.isAmbiguous = j.meaning == sent && strings.EqualFold(text, "open") && m.stem != "event" &&
			m.sayings.ofOthers() != sent
	}
	if j.meaning == unknown && m.tellsOfProvider() && outcome.IsCompoundFailure(text) {
		j.meaning = failed
		j.step = outcome.Failed
	}
	// "Not sent if it has any error" must leave the lines without one.
	staysOpen := text == "" && m.role != statusRole && m.sayings.allAre(notSent)
	if j.meaning == unknown && !staysOpen {
		j.meaning = m.sayings.ofOthers()
	}
	if j.meaning == unknown && m.role == statusRole && m.isOfLog && !failedFlag().MatchString(m.stem) {
		j.meaning = meaningAtProvider[j.step]
	}
	if j.meaning == unknown && m.role == timeRole && text != "" {
		j.meaning = silent
	}
	if len(m.judged) < mostStatuses {
		if j.meaning == sent && m.role == statusRole {
			j.note = bilingual.Errorf("%s is %q, which counts as sent", "%s é %q, o que conta como enviado",
				m.path, value.Excerpt(text))
		}
		m.judged[strings.Clone(text)] = j
	}
	return j
}

// filled returns a value without its spaces; "" for the ways in which exports write null.
func filled(v gjson.Result) string { return filledText(v.String()) }

func filledText(text string) string {
	if text = strings.TrimSpace(text); text == `\N` || strings.EqualFold(text, "null") {
		return ""
	}
	return text
}

// survey looks at the members of a line as the file has it, and reports whether it may be that of a delivery.
func (x *export) survey(c *decode.Document, r *decode.Row) bool {
	delivery := new(outcome.Line)
	r.Delivery = delivery
	if c.D.IsLookingAhead() { // The line will be read again, and must count once.
		return true
	}
	cells := x.cellsOf(c, original(c, r))
	if x.log != nil {
		delivery.Cells = x.freeCellsOf(cells)
		isToken := func(found outcome.Token) bool {
			return outcome.IsToken(found.Value) && !outcome.IsTime(found.Value)
		}
		readTogether(cells, x.log.Receipt != "" || slices.ContainsFunc(delivery.Cells, isToken))
	}
	isSent := x.judgeLine(c, cells)
	describe(delivery, cells, isSent)
	return isSent
}

func (x *export) judgeLine(c *decode.Document, cells []cell) bool {
	first := func(is func(cell) bool) *cell {
		if i := slices.IndexFunc(cells, is); i >= 0 {
			return &cells[i]
		}
		return nil
	}
	var (
		withheld = first(func(c cell) bool { return c.meaning == notSent })
		failure  = first(func(c cell) bool { return c.meaning == failed })
		voucher  = first(func(c cell) bool { return c.isVouched })
		proof    = first(func(c cell) bool {
			return c.meaning == unfinished || (c.meaning == sent && c.role == statusRole)
		})
	)
	switch {
	case withheld != nil:
		leaveOut(c, withheld.path)
	case x.leftOutByAbsence(c):
	case failure != nil && voucher != nil:
		c.Fail(value.CodeUndelivered,
			"%s is %q, which you call sent, but %s is %q: a failed delivery. Say also what that value means",
			"%s é %q, o que você chama de enviado, mas %s é %q: uma entrega que falhou. Diga também o que esse valor significa",
			voucher.path, value.Excerpt(voucher.text), failure.path, value.Excerpt(failure.text))
	case failure != nil && x.log != nil: // a provider's log has every attempt
		leaveOut(c, failure.path)
	case failure != nil:
		c.Fail(value.CodeUndelivered,
			"%s is %q: a failed delivery, which no replay would send once it is recorded. Name it with --not-sent",
			"%s é %q: uma entrega que falhou, e que nenhum replay enviaria depois de registrada. Indique-a com --not-sent",
			failure.path, value.Excerpt(failure.text))
	default:
		isProven := proof != nil || voucher != nil
		x.countLine(c, cells, isProven, voucher != nil)
		x.noteTime(c, cells, isProven)
		return true
	}
	return false
}

// leaveOut leaves a line to a replay.
func leaveOut(c *decode.Document, column string) {
	c.Ignore(bilingual.Errorf("not sent, by its %s", "não enviado, pelo seu %s", column))
}

// countLine counts the values of a line that counts as sent.
func (x *export) countLine(c *decode.Document, cells []cell, isProven, isVouched bool) {
	x.root.objects++
	if !isProven {
		x.unproven++
	}
	for _, cell := range cells {
		cell.count(cell.text, cell.judgement, 1)
		if cell.isObject {
			cell.objects++
		}
		if cell.role != statusRole {
			continue
		}
		if !isProven {
			cell.unproven++
		}
		isExcused := isVouched || (isProven && cell.text == "") // an empty status contradicts nothing
		if cell.meaning == unknown && !isExcused {
			cell.blocking.Add(cell.text, 1)
		}
		if cell.note != nil && cell.text != "" {
			c.D.Count(cell.note)
		}
	}
}

// noteTime looks at the time of sending, which an outbox leaves empty until it has sent.
func (x *export) noteTime(c *decode.Document, cells []cell, isProven bool) {
	column, hasTime := x.find(c, mapping.EffectSentAt)
	if hasTime = hasTime && filled(c.Get(column.From)) != ""; hasTime {
		x.timeColumn = column.From
	}
	empty := ""
	for _, cell := range cells {
		switch {
		case cell.role != timeRole:
		case cell.text == "" && empty == "":
			empty = cell.path
		case cell.text != "" && column.From == "":
			x.timeColumn, hasTime = cell.path, true
		}
	}
	isExplained := func(path string) bool {
		said := x.sayings.about(path, "")
		return said.of("") == sent || said.ofOthers() == sent
	}
	if hasTime || isProven || slices.ContainsFunc([]string{column.From, empty, x.timeColumn}, isExplained) {
		return
	}
	x.untimed++
	if empty != "" {
		c.D.Count(bilingual.Errorf("%s is empty, which counts as sent while no line has a time",
			"%s está vazio, o que conta como enviado enquanto nenhuma linha tem horário", empty))
	}
}

// DeliveryOf returns how the line of a row has ended, or nil if the line could not be read so far.
func DeliveryOf(r *decode.Row) *outcome.Line {
	delivery, _ := r.Delivery.(*outcome.Line)
	return delivery
}
