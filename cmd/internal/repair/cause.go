package repair

import (
	"regexp"
	"strings"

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
	particularWord = regexp.MustCompile(`[^\s"]*[\d@][^\s"]*`)
	// markup is a tag of a gateway's error page, or the status with which such a page begins.
	markup = regexp.MustCompile(`(?:</?[a-zA-Z!][^<>@]*>)+\s*(?:[45]\d\d\b)?`)
)

const widestCause = 60

// CauseOf returns the few words of a provider's answer that are the same for all rows which have failed alike, such
// as charge_disputed. It takes the answer as the ledger stores it, and returns "" if that says nothing.
func CauseOf(stored []byte) string {
	answer := gjson.ParseBytes(stored)
	if answer.Get("motivo").Exists() {
		answer = answer.Get("resposta")
	}
	code := firstText(answer, placesOfCode)
	if strings.Trim(code, "0123456789") != "" {
		return text.Truncate(text.CleanLine(code), widestCause)
	}
	words := particularWord.ReplaceAllString(markup.ReplaceAllString(firstText(answer, placesOfWords), " "), "…")
	if words == "" && answer.IsObject() && len(answer.Map()) > 0 && code == "" {
		words = particularWord.ReplaceAllString(answer.Get("@ugly").Raw, "…")
	}
	return text.Truncate(text.CleanLine(strings.Join(strings.Fields(code+" "+words), " ")), widestCause)
}

func firstText(answer gjson.Result, places []string) string {
	for _, place := range places {
		if found := answer.Get(place); found.Type == gjson.String || found.Type == gjson.Number {
			return found.String()
		}
	}
	return ""
}
