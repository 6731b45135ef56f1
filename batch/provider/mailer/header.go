package mailer

import (
	"encoding/base64"
	"strings"
	"unicode"
	"unicode/utf8"

	"reprise.dev/reprise/schema/lazy"
)

// oneLine also joins runs of blanks, which would be folded into a blank line.
func oneLine(text string) string {
	return strings.Join(strings.FieldsFunc(text, func(r rune) bool { return r == ' ' || unicode.IsControl(r) }), " ")
}

// staysText reports whether a reader shows a header's text as it is written. Readers are lenient about encoded words,
// and also decode them inside quotes.
func staysText(text string) bool { return isASCII(text) && !strings.Contains(text, "=?") }

// encodedWords returns text in the form of RFC 2047. Package mime would leave ASCII alone.
func encodedWords(text string) string {
	const most = 36 // bytes: such a word fits into the first line of a subject
	var words []string
	for text != "" {
		n := min(len(text), most)
		for n < len(text) && n > most-utf8.UTFMax && !utf8.RuneStart(text[n]) {
			n--
		}
		words, text = append(words, "=?UTF-8?b?"+base64.StdEncoding.EncodeToString([]byte(text[:n]))+"?="), text[n:]
	}
	return strings.Join(words, " ")
}

// unstructured returns the value of a header such as the subject.
func unstructured(text string) string {
	if staysText(text) {
		return text
	}
	return encodedWords(text)
}

// phrase returns the name before an address.
func phrase(name string) string {
	if staysText(name) {
		return `"` + strings.NewReplacer(`\`, `\\`, `"`, `\"`).Replace(name) + `"`
	}
	return encodedWords(name)
}

// bracketed matches what stands outside angle brackets, and then a pair of them.
var bracketed = lazy.Regexp(`([^<]*)(<[!-;=?-~]*>|<|$)`)

// headerValue returns the value of a further header. In those with a syntax of their own, such as List-Id, programs
// read what stands in angle brackets, so that is never encoded.
func headerValue(name, text string) string {
	text = oneLine(text)
	if strings.HasPrefix(strings.ToUpper(name), "X-") || staysText(text) {
		return unstructured(text)
	}
	var parts []string
	for _, match := range bracketed().FindAllStringSubmatch(text, -1) {
		parts = append(parts, unstructured(strings.TrimSpace(match[1])), match[2])
	}
	return oneLine(strings.Join(parts, " "))
}

// folded breaks a header's value at blanks, but not before its first word: that form has broken DKIM signatures.
func folded(name, value string) string {
	const width = 76
	var b strings.Builder
	column := len(name) + len(": ")
	for i, word := range strings.Split(value, " ") {
		if i > 0 {
			if column+1+len(word) > width {
				b.WriteString("\r\n")
				column = 0
			}
			word = " " + word
		}
		b.WriteString(word)
		column += len(word)
	}
	return b.String()
}
