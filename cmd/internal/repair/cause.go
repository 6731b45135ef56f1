package repair

import (
	"regexp"
	"strings"

	"reprise.dev/reprise/schema/lazy"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/text"
)

// Providers put the code of an error, and its words, in these places.
var (
	placesOfCode = []string{
		"error.code", "code", "ErrorCode", "errorCode", "details.0.issue", "errors.0.code", "0.errorCode", "category",
	}
	placesOfWords = []string{
		"error.message", "message", "Message", "errors.0.message", "error", "errors.0", "detail", "title", "mensagem", "@this",
	}
	// particularWord is a number, an id or an address, by which the answers to two rows differ.
	particularWord = lazy.Regexp(`[^\s"]*[\d@][^\s"]*`)
	mailAddress    = lazy.Regexp(`[^\s"]*@[^\s"]*`)
	dialled        = lazy.Regexp(`^dial tcp( \S+)?: (connect: |lookup [^ ]+( on \S+)?: )?`)
	statusEnd      = lazy.Regexp(`^[^:]* [1-5]\d\d(: |$)`)
	// markup is a tag of a gateway's error page, or the status with which such a page begins.
	markup = lazy.Regexp(`(?:</?[a-zA-Z!][^<>@]*>)+\s*(?:[45]\d\d\b)?`)
)

const widestCause = 60

// Cause has the few words of a provider's answer by which the rows that have failed alike are grouped, such as
// charge_disputed. Both forms are empty if the answer says nothing.
type Cause struct {
	// Exact lacks only mail addresses. Blanked also lacks the numbers and ids by which two rows' answers differ.
	Exact, Blanked string
}

// Matches reports whether a person has named the cause in either form.
func (c Cause) Matches(words string) bool { return words == c.Exact || words == c.Blanked }

// CauseOfRefusal takes the result of a refused effect, as the ledger stores it.
func CauseOfRefusal(result []byte) Cause {
	return CauseOf([]byte(gjson.GetBytes(result, "resposta").Raw))
}

// CauseOf takes an answer as it is stored.
func CauseOf(stored []byte) Cause {
	answer := gjson.ParseBytes(stored)
	code := firstText(answer, placesOfCode)
	words := markup().ReplaceAllString(firstText(answer, placesOfWords), " ")
	switch ofProgram := answer.Get("motivo"); {
	case ofProgram.Type == gjson.String:
		return causeOfWords("", ofProgram.Str)
	case strings.Trim(code, "0123456789") != "":
		return causeOfWords(code, "")
	case words+code == "" && len(answer.Map()) > 0:
		words = answer.Get("@ugly").Raw
	}
	return causeOfWords(code, words)
}

// CauseOfError takes the stored error of a request that did not leave. Its address would part tenants that fail alike.
func CauseOfError(stored string) Cause {
	words := dialled().ReplaceAllString(strings.TrimPrefix(stored, "not sent: "), "")
	// An error says "answered 401" before it quotes the answer.
	end := statusEnd().FindStringIndex(words)
	if end == nil {
		return causeOfWords("", words)
	}
	said := words[end[1]:]
	if !gjson.Valid(said) {
		return causeOfWords(words[:end[1]], said)
	}
	ofAnswer := CauseOf([]byte(said))
	return Cause{Exact: words[:end[1]] + ofAnswer.Exact, Blanked: words[:end[1]] + ofAnswer.Blanked}
}

func causeOfWords(code, words string) Cause {
	without := func(hidden *regexp.Regexp) string {
		said := strings.Fields(code + " " + hidden.ReplaceAllString(words, "…"))
		return text.Truncate(text.CleanLine(strings.Join(said, " ")), widestCause)
	}
	return Cause{Exact: without(mailAddress()), Blanked: without(particularWord())}
}

func firstText(answer gjson.Result, places []string) string {
	for _, place := range places {
		if found := answer.Get(place); found.Type == gjson.String || found.Type == gjson.Number {
			return found.String()
		}
	}
	return ""
}
