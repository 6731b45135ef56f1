package ledger

import (
	"regexp"
	"slices"
	"strings"
	"unicode"

	"reprise.dev/reprise/ledger/canonical"
)

// This file reads the cause of a failure for the review queue. A provider's answer says it best. But a team's own
// consumer often stores only the text of an exception, such as "Error: status 502".

// storedErrorSQL returns the error of the newest attempt of the effect e, if its log line is of a kind. It leaves out
// the reason with which that line begins, where the effect has it too or it says nothing.
func storedErrorSQL(kind string) string {
	const withoutOwnReason = `
        case when starts_with(detalhe || ': ', e.motivo || ': ') then substr(detalhe, length(e.motivo) + 3)
            else detalhe end`
	const isOfNewestAttempt = `chave = e.chave and (criado_em < e.tentativa_em) is not true`
	return `(select regexp_replace(` + withoutOwnReason + `, '^` + ReasonUnknown + `(: |$)', '')
    from efeito_ocorrencia where ` + isOfNewestAttempt + ` and tipo = '` + kind + `' order by id desc limit 1)`
}

const (
	// digitlessID matches a URL, and an id such as cus_AbCdEf. Neither needs a digit to differ for each effect.
	digitlessID = `https?://[^\s"'']+|\m[a-z]+_[a-z]*[A-Z]\w*`
	// namedStatus matches the status of an HTTP answer with what says that it is one. Other numbers may be anything.
	namedStatus = `(?:^|status(?:.?code)?|http(?:/[0-9.]+)?|smtp|error?|exception|code|response|resposta|` +
		`answered|returned|received|failed|got|with)[^[:alnum:]]{0,3}` +
		`(?:[23]0|[45][0-5])[0-9](?![[:alnum:]_@]|[.:-][0-9])`
	// idOrTime matches any word with a digit, and a mail address.
	idOrTime = `[[:alnum:]_.@-]*[0-9@][[:alnum:]_.@-]*`
)

// gist returns what the failures with one cause have in common: the reason that the team's program has
// given, the code of the answer, or else its text or the stored
// error without ids and times. The last replacement takes the ellipsis off a status, which alone still has digits.
func (s queueSet) gist() string {
	return `coalesce((
    select left(coalesce(said ->> 'motivo', said #>> '{error,code}', said #>> '{errors,0,code}', said ->> 'code',
        regexp_replace(regexp_replace(regexp_replace(
            left(coalesce(said #>> '{error,message}', said ->> 'error', said ->> 'message', nullif(said #>> '{}', ''),
                ` + s.storedError + `), 400),
            '` + digitlessID + `', '…', 'g'), '(` + namedStatus + `)|` + idOrTime + `', '\1…', 'gi'),
            '([0-9])…', '\1', 'g')),
        -- A chain of exceptions has its cause at the end.
        case when said is null then 200 else 80 end)
    from (select ` + s.answer + ` offset 0) answer(said)), '')`
}

// stateWords select effects by how they stand. A search for the refused ones must not find a "connection refused",
// because a person may go on to send all of them again.
var stateWords = []string{"refused", "recusado", "uncertain", "incerto", "live", "ao-vivo"}

// errorPattern returns the pattern that finds a term in a stored error, or "" if it is not looked for there. Errors are
// full of ports, times and ids, so a number counts only where it is not a part of one.
func (t SearchTerm) errorPattern() string {
	var alternatives []string
	for _, text := range t.Texts {
		if text == "" || slices.Contains(stateWords, strings.ToLower(text)) {
			continue
		}
		pattern := regexp.QuoteMeta(canonical.Text(text))
		if unicode.IsDigit(rune(text[0])) {
			pattern = `(?:^|[^[:alnum:]_.:,/-]|(?:^|[^0-9])[.:,/-])` + pattern
		}
		if unicode.IsDigit(rune(text[len(text)-1])) {
			pattern += `(?![[:alnum:]_]|[.:,/-][0-9])`
		}
		alternatives = append(alternatives, pattern)
	}
	return strings.Join(alternatives, "|")
}
