package matcher

import (
	"slices"
	"strings"
	"unicode"
)

func wordsOf(text string) []string {
	return strings.FieldsFunc(strings.ToLower(text), func(letter rune) bool { return !unicode.IsLetter(letter) })
}

func isSentence(text string) bool { return strings.Count(text, " ") > 1 && len(wordsOf(text)) > 2 }

// otherSubject is for a list in which no line has the effects' text. A bug may have sent each with a wrong figure, and an
// export may have shortened each, but a text that has mostly other words is about something else.
func (j *Judgment) otherSubject(e *Effect, m *Message) (found difference) {
	for column, text := range m.Line().Cells() {
		if !nameOf(j.list.Columns[column]).isText || !j.mayHaveMember(column) || !isSentence(text) {
			continue
		}
		for _, sent := range j.membersOf(e).all {
			if !nameOf(sent.path).isText || !isSentence(sent.text) {
				continue
			}
			own := wordsOf(sent.text)
			listed := wordsOf(text)
			shared := keep(listed, func(word string) bool { return slices.Contains(own, word) })
			if 2*len(shared) >= min(len(own), len(listed)) {
				return difference{}
			}
			found = difference{cause: OtherValue, column: j.list.Columns[column], written: text, sent: sent}
		}
	}
	return found
}
