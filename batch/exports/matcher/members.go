package matcher

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"sync"

	"reprise.dev/reprise/schema/lazy"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/heading"
	"reprise.dev/reprise/batch/base/money"
	"reprise.dev/reprise/batch/exports/internal/cell"
	"reprise.dev/reprise/ledger"
)

// member is a plain value of a request. The numbers of a list's items are added up.
type member struct {
	path, text string
	number     float64
	isNumber   bool
	// isMoney is false for a number that may count anything. isInCents says that a name tells its unit.
	isMoney, isInCents bool
}

// members are those of one effect.
type members struct {
	all      []member
	currency string
}

// mostMembers limits what is compared of a request.
const mostMembers = 64

// membersOf takes the request before the content, because a request may compute its amount, and a row may also have the
// total of its payment.
func (j *Judgment) membersOf(e *Effect) *members {
	if e.members != nil {
		return e.members
	}
	var request []byte
	if j.RequestOf != nil {
		request = j.RequestOf(e)
	}
	var ofContent, ofRequest members
	ofContent.add("", "", gjson.ParseBytes(e.Content))
	gjson.ParseBytes(request).ForEach(func(part, value gjson.Result) bool {
		switch part.Str {
		case "headers", "method", "path":
		case "text":
			ofRequest.add("", "", gjson.Parse(value.Str))
		case "body", "form", "query":
			ofRequest.add("", "", value)
		default: // A program or a transport of the team gets the result as it is.
			ofRequest.add(part.Str, part.Str, value)
		}
		return true
	})
	e.members = &ofContent
	if ofRequest.all != nil {
		ofRequest.currency = cmp.Or(ofRequest.currency, ofContent.currency)
		for i, sent := range ofRequest.all {
			hasItsCents := func(own member) bool { return own.isInCents && own.number == sent.number }
			ofRequest.all[i].isInCents = sent.isInCents || slices.ContainsFunc(ofContent.all, hasItsCents)
		}
		e.members = &ofRequest
	}
	for i, alias := range e.Aliases {
		if alias != "" {
			e.members.all = append(e.members.all, member{path: j.AliasNames[i], text: alias})
		}
	}
	return e.members
}

var numberText = lazy.Regexp(`^-?(0|[1-9]\d{0,11})(\.\d+)?$`)

func (m *members) add(path, name string, value gjson.Result) {
	text := cell.Text(value)
	at := slices.IndexFunc(m.all, func(earlier member) bool { return earlier.path == path })
	switch facts := nameOf(name); {
	case value.IsArray():
		value.ForEach(func(_, item gjson.Result) bool { m.add(path, name, item); return true })
	case value.IsObject():
		value.ForEach(func(inner, item gjson.Result) bool {
			m.add(strings.TrimPrefix(path+"."+inner.Str, "."), inner.Str, item)
			return true
		})
	case path == "" || text == "" || value.IsBool() || (at < 0 && len(m.all) == mostMembers):
	case numberText().MatchString(text) && !facts.isIdentifier:
		if at < 0 {
			at = len(m.all)
			m.all = append(m.all, member{
				path: path, isNumber: true, isMoney: facts.isAmount,
				isInCents: facts.isInCents,
			})
		}
		m.all[at].number += value.Float()
		m.all[at].text = strconv.FormatFloat(m.all[at].number, 'f', -1, 64)
	case at < 0:
		m.all = append(m.all, member{path: path, text: text})
		if facts.isCurrency {
			m.currency = cmp.Or(m.currency, strings.ToUpper(text))
		}
	}
}

// nameFacts is what the name of a column, or of a member, says.
type nameFacts struct {
	snake                                         string
	isAmount, isInCents, isCurrency, isIdentifier bool
	// isPrice says that the amount may be what the provider charges for a message.
	isPrice bool
	// isRefunded says that it is what has gone back, and isText that it is the wording of a message.
	isRefunded, isText bool
}

var (
	amountName = lazy.Regexp(ledger.AmountName + `|betrag|(^|_)(gross|net|debit|credit|sum|bruto)$`)
	priceName  = lazy.Regexp(`price|preco|cost|fee|percent|center|recent`)
	centsName  = lazy.Regexp(`(^|_)(cents|centavos|minor)(_|$)|[a-z](cents|centavos)$`)
	refundName = lazy.Regexp(`^(amount_|valor_)?(refunded|refund_amount|refunded_amount|estornado|reembolsado|erstattet)$`)
	textName   = lazy.Regexp(`(^|_)(text|body|message|content|texto|mensagem|corpo)$`)
	// knownNames spares each line the patterns.
	knownNames sync.Map
)

func nameOf(name string) nameFacts {
	if known, isKnown := knownNames.Load(name); isKnown {
		return known.(nameFacts)
	}
	snake := heading.Snake(name)
	facts := nameFacts{
		snake: snake, isCurrency: money.CurrencyOf("", []string{snake}) != "", isPrice: priceName().MatchString(snake),
		isIdentifier: money.NamesIdentifier(snake) || money.NamesIdentifier(name),
		isInCents:    centsName().MatchString(snake), isRefunded: refundName().MatchString(snake),
		isText: textName().MatchString(snake),
	}
	facts.isAmount = (amountName().MatchString(snake) || facts.isRefunded) && !facts.isIdentifier
	knownNames.Store(strings.Clone(name), facts)
	return facts
}

// NamesAmount reports whether a column or a member is named like an amount of money.
func NamesAmount(name string) bool { return nameOf(name).isAmount }
