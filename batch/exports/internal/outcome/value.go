// Package outcome tells from the values of a column whether it may show how deliveries ended. It knows no names of
// columns, no files and no database.
package outcome

import (
	"strings"
	"time"
	"unicode"

	"reprise.dev/reprise/schema/lazy"

	"reprise.dev/reprise/batch/base/heading"
)

// Patterns of values after [heading.Fold]: in lower case and without signs.
var (
	Success = lazy.Regexp(`^(sent|delivered|delivery|success(ful)?|succeeded|ok|done|completed?|paid|opened|open|` +
		`clicked|click|read|true|yes|2\d\d(\d{3})?(ok.*)?|enviad[oa]|entregue|sucesso|concluid[oa]|pag[oa]|verdadeiro|sim)$`)
	Failure = lazy.Regexp(`^((send|delivery|permanent)?(fail(ed|ure)?|error(ed)?)|dropped|(hard|soft)?bounced?|` +
		`undeliver(ed|able)|reject(ed)?|refused|declined|blocked|suppressed|cancell?ed|not(sent|delivered)|unsent|false|no|` +
		`[45]\d\d(\d{3})?(\D.*)?|falh(a|ou)|erro|(rejeitad|recusad|devolvid|bloquead|cancelad)[oa]|` +
		`nao(enviad[oa]|entregue)?|falso)$`)
	Yes = lazy.Regexp(`^(t|true|1|y|yes|s|sim|verdadeiro)$`)
	No  = lazy.Regexp(`^(f|false|0|n|no|nao|falso)$`)

	// These prove no failure, so they reject no line. They are reason enough to ask.
	unfinished = lazy.Regexp(`^(pending|queued|waiting|scheduled|retry(ing)?|deferred|skipped|expired|timeout|` +
		`timedout|exception|pendente|aguardando|agendad[oa]|expirad[oa])$`)
)

// Patterns of values as they are written.
var (
	placeholderForm = lazy.Regexp(`^(?i:-+|n/?a|#n/a|none|nil|never|(0000-00-00|0001-01-01|1970-01-01).*)$`)
	timeForm        = lazy.Regexp(`^(\d{4}-\d\d-\d\d([T ]\d.*)?|\d\d?[/.]\d\d?[/.]\d{2,4}(,? .*)?|` +
		`1\d{9}(\d{3})?(\.\d+)?|[\pL\d ,.-]{0,24}\d\d?:\d\d(:\d\d)?[\w +.-]{0,10})$`)
	codeForm    = lazy.Regexp(`^[2-5]\d\d([ :].*)?$`)
	numberForm  = lazy.Regexp(`^-?\d+$`)
	neutralForm = lazy.Regexp(`^([^\s@<]+@[^\s@]+|\+[\d ()-]{7,}|https?://\S+|-?[\d.,]*\d[.,]\d\d?)$`)
)

// class is what a value looks like.
type class int

const (
	blank       class = iota
	placeholder       // what some programs write for nothing: a dash, "none", the first day of the calendar
	yes
	no
	one
	zero
	instant
	goodCode // of HTTP or SMTP
	badCode
	goodWord
	badWord
	number
	neutral // an address or an amount, which is no error even if only some lines have it
	other
	classes
)

// longestWord keeps sentences and ids away from the folding of words, which is slow.
const longestWord = 24

// whole returns a whole number without the ".0" that data frames write after it.
func whole(value string) string {
	if digits, hasPoint := strings.CutSuffix(value, ".0"); hasPoint && numberForm().MatchString(digits) {
		return digits
	}
	return value
}

func isCode(value string) bool {
	return len(value) >= 3 && (len(value) == 3 || value[3] == ' ' || value[3] == ':') && codeForm().MatchString(value)
}

// beginsWithDay spares the commonest times their pattern.
func beginsWithDay(value string) bool {
	const layout = "2006-01-02 1"
	if len(value) < len(layout) || value[4] != '-' || (value[10] != 'T' && value[10] != ' ') {
		return false
	}
	_, err := time.Parse(time.DateOnly, value[:len(time.DateOnly)])
	return err == nil && unicode.IsDigit(rune(value[11]))
}

func classOf(value string) class {
	value = whole(value)
	// Most cells are ids and texts, which these two keep away from the slower patterns.
	isNumeric, hasColon := strings.IndexAny(value, "0123456789+-") == 0, strings.Contains(value, ":")
	switch {
	case value == "":
		return blank
	case value == "0":
		return zero
	case value == "1":
		return one
	case IsPlaceholder(value):
		return placeholder
	case isCode(value) && value[0] == '2':
		return goodCode
	case isCode(value):
		return badCode
	case (isNumeric || hasColon) && len(value) >= len("1:00") && (beginsWithDay(value) ||
		timeForm().MatchString(value)):
		return instant
	case isNumeric && numberForm().MatchString(value):
		return number
	case (isNumeric || hasColon || strings.Contains(value, "@")) && neutralForm().MatchString(value):
		return neutral
	}
	phrase, _, _ := strings.Cut(value, ":") // as in "failed: mailbox full"
	if len(phrase) > longestWord || strings.ContainsAny(phrase, "0123456789") {
		return other
	}
	return classOfWords(heading.Snake(phrase))
}

// classOfWords judges a phrase as a whole, and by its last word, as in "email.bounced".
func classOfWords(snake string) class {
	joined, last := strings.ReplaceAll(snake, "_", ""), snake[strings.LastIndexByte(snake, '_')+1:]
	switch {
	case Yes().MatchString(joined):
		return yes
	case No().MatchString(joined):
		return no
	case Failure().MatchString(joined), unfinished().MatchString(joined), Failure().MatchString(last):
		return badWord
	case Success().MatchString(joined):
		return goodWord
	}
	return other
}

// Means reports whether a person's word names a value. True and false stand for each of their spellings.
func Means(word, value string) bool {
	switch word, value = whole(word), whole(value); {
	case strings.EqualFold(word, value):
		return true
	case strings.EqualFold(word, "true"):
		return classOf(value) == yes || value == "1"
	case strings.EqualFold(word, "false"):
		return classOf(value) == no || value == "0"
	}
	return false
}

// compoundFailure matches a phrase that names a thing and its failure, in any of the usual spellings.
var compoundFailure = lazy.Regexp(`^\pL[\pL _.-]*(\p{Ll}(Failed|Failure|Reversed|Rejected|Declined|Refused)|` +
	`[ _.-](?i:failed|failure|reversed|rejected|declined|refused))$`)

// denial matches the words that would turn such a phrase around.
var denial = lazy.Regexp(`^(?i:not?|never)([ _.-]|\p{Lu}\p{Ll})`)

// IsCompoundFailure reports whether a value is a word such as "RefundFailed" or "payout_failure".
func IsCompoundFailure(value string) bool {
	return len(value) <= 2*longestWord && compoundFailure().MatchString(value) && !denial().MatchString(value)
}
