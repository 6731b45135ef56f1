package accepted

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"unicode"

	"reprise.dev/reprise/schema/lazy"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/ledger/canonical"
)

// Content is the expected content of a sent effect after a person has accepted some of the sent values.
type Content struct {
	JSON json.RawMessage
	// Stays says that the effect is right as it was sent. The sent content differs from the handler's result only in
	// accepted members.
	Stays bool
	// Reworded names the accepted members that a correction must take from the current code. Accepted members normally
	// keep their sent values, but texts and newly added members cannot. For example, a correction of the amount from 10
	// to 12 cannot repeat the old text "You earned 10".
	Reworded []string
	// Held says that the effect needs a correction, but the correction's text would contradict accepted numbers. Such a
	// correction must not be sent.
	//
	// For example, a mail was sent with the amount 10, and a person has accepted that amount. The current code computes
	// 20. Now another member needs a correction. That correction would combine the accepted amount 10 with the new text
	// "You earned 20".
	Held bool
}

// ExpectContent returns the content that an effect should have. Accepted members keep the values that were sent. All
// other members get the values that the handler computes now.
//
// Texts with more than one word are an exception when the effect needs a correction. The old text may quote the wrong
// amount. So the correction uses the handler's new text, even if the old one was accepted.
func ExpectContent(told, computed json.RawMessage, members []string) Content {
	isAccepted := func(name string) bool {
		return slices.Contains(members, name) || slices.Contains(members, change.Any)
	}
	var c Content
	var kept []string
	var corrects, correctsNumber, keepsNumber, textMoves, acceptedTextMoves bool
	for _, d := range OfContents(told, computed) {
		accepted := isAccepted(d.Member)
		sentence := d.isSentence()
		numbersMove := d.Recorded != "" && !slices.Equal(numerals(d.Recorded), numerals(d.Computed))
		corrects = corrects || !accepted
		switch {
		case sentence && accepted:
			c.Reworded = append(c.Reworded, d.Member)
			acceptedTextMoves = acceptedTextMoves || numbersMove
		case sentence:
			textMoves = textMoves || numbersMove
		case !accepted:
			correctsNumber = correctsNumber || numbersMove
		// The member is new, so there is no sent value to keep.
		case d.Recorded == "":
			c.Reworded = append(c.Reworded, d.Member)
		default:
			kept = append(kept, d.Member)
			keepsNumber = keepsNumber || numbersMove
		}
	}
	if !corrects {
		return Content{JSON: inCanonicalForm(told), Stays: true}
	}
	quotesOtherNumber := keepsNumber && (textMoves || acceptedTextMoves)
	movesUnexplained := acceptedTextMoves && !correctsNumber
	c.Held = quotesOtherNumber || movesUnexplained
	c.JSON = inCanonicalForm([]byte(withSentValues("", gjson.ParseBytes(told), gjson.ParseBytes(computed), kept)))
	return c
}

// HasNumbers reports whether any of the named members of an effect's content contains a number. Digits inside a text
// count too.
func HasNumbers(content json.RawMessage, members []string) bool {
	return slices.ContainsFunc(members, func(name string) bool {
		if name == change.Any {
			return len(numerals(string(content))) > 0
		}
		value := gjson.ParseBytes(content)
		for step := range strings.SplitSeq(name, ".") {
			value = value.Get(gjson.Escape(step))
		}
		return len(numerals(value.Raw)) > 0
	})
}

var numeralPattern = lazy.Regexp(`\\u[0-9a-fA-F]{4}|[0-9]+`)

// numerals returns the sequences of digits in a JSON value. They are sorted, so that a reworded text with the same
// numbers in another order gives the same result.
func numerals(value string) []string {
	found := slices.DeleteFunc(numeralPattern().FindAllString(value, -1), func(run string) bool { return run[0] == '\\' })
	slices.Sort(found)
	return found
}

// isSentence reports whether the member's recorded or computed value is a text of several words. A single word, such as
// a currency code or an email address, is treated as plain data, just as a number is.
func (d Difference) isSentence() bool {
	hasWords := func(value string) bool {
		parsed := gjson.Parse(value)
		return parsed.Type == gjson.String && strings.ContainsFunc(parsed.Str, unicode.IsSpace)
	}
	return hasWords(d.Recorded) || hasWords(d.Computed)
}

// withSentValues returns the computed JSON value, with the listed members reset to the values that were sent. The
// argument told is the sent content.
//
// The function calls itself for nested values, and the argument name is the current value's path. If the sent content
// lacks a listed member, the call for that member returns "", and the member is omitted.
func withSentValues(name string, told, computed gjson.Result, members []string) string {
	if name != "" && slices.Contains(members, name) {
		return told.Raw
	}
	if !told.IsObject() || !computed.IsObject() {
		return computed.Raw
	}
	sentMembers := told.Map()
	computedMembers := computed.Map()
	all := maps.Clone(sentMembers)
	maps.Copy(all, computedMembers)
	var pairs []string
	for _, member := range slices.Sorted(maps.Keys(all)) {
		value := withSentValues(PathOf(name, member), sentMembers[member], computedMembers[member], members)
		if value != "" {
			pairs = append(pairs, string(gjson.AppendJSONString(nil, member))+":"+value)
		}
	}
	return "{" + strings.Join(pairs, ",") + "}"
}

func inCanonicalForm(content json.RawMessage) json.RawMessage {
	text, err := canonical.JSON(content)
	if err != nil {
		return content
	}
	return text
}
