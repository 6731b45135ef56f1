package accepted

import (
	"encoding/json"
	"maps"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/change"
	"reprise.dev/reprise/ledger/canonical"
)

// Content is the expected content of an effect of which some members were accepted as they were told.
type Content struct {
	JSON json.RawMessage
	// Stays: the effect differs in accepted members only, so it is right as it was told.
	Stays bool
	// Reworded are the accepted texts that a correction of other members gives in today's wording.
	Reworded []string
	// Held: the effect needs a correction, but today's text would quote other numbers than the accepted ones.
	Held bool
}

// ExpectContent lays the accepted members of a told content over the one that the handler computes now.
//
// A correction keeps each accepted value. Only a sentence takes today's wording, because the told one may quote the
// very amount that is being corrected.
func ExpectContent(told, computed json.RawMessage, members []string) Content {
	isAccepted := func(name string) bool {
		return slices.Contains(members, name) || slices.Contains(members, change.Any)
	}
	var c Content
	var kept []string
	var corrects, correctsNumber, keepsNumber, textMoves, acceptedTextMoves bool
	for _, d := range OfContents(told, computed) {
		accepted, sentence := isAccepted(d.Member), d.isSentence()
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
		case d.Recorded == "": // the member is new, so no told value is changed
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
	c.JSON = inCanonicalForm([]byte(withTold("", gjson.ParseBytes(told), gjson.ParseBytes(computed), kept)))
	return c
}

// HasNumbers reports whether any of some members of a content holds a number, also inside a text.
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

var numeral = regexp.MustCompile(`\\u[0-9a-fA-F]{4}|[0-9]+`)

// numerals returns the runs of digits in a JSON value, sorted, since a new wording may put them in another order.
func numerals(value string) []string {
	found := slices.DeleteFunc(numeral.FindAllString(value, -1), func(run string) bool { return run[0] == '\\' })
	slices.Sort(found)
	return found
}

// isSentence reports whether a member is a text of several words. A single word, such as a currency or an address, is
// a value like a number.
func (d Difference) isSentence() bool {
	hasWords := func(value string) bool {
		parsed := gjson.Parse(value)
		return parsed.Type == gjson.String && strings.ContainsFunc(parsed.Str, unicode.IsSpace)
	}
	return hasWords(d.Recorded) || hasWords(d.Computed)
}

// withTold returns a computed value with the told values of some members; "" if that leaves no value.
func withTold(name string, told, computed gjson.Result, members []string) string {
	if name != "" && slices.Contains(members, name) {
		return told.Raw
	}
	if !told.IsObject() || !computed.IsObject() {
		return computed.Raw
	}
	left, right := told.Map(), computed.Map()
	all := maps.Clone(left)
	maps.Copy(all, right)
	var pairs []string
	for _, member := range slices.Sorted(maps.Keys(all)) {
		value := withTold(PathOf(name, member), left[member], right[member], members)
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
