package facts

import (
	"slices"
	"strings"
	"unicode"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/schema/bilingual"
)

var anyKey = bilingual.Text{"key", "chave"}

// KeyWord returns what a team calls the keys of a handler: its configured word, or else the name of its table in the
// singular. If no handler of that name has a table, it returns the word that all tables share, or else "key".
func KeyWord(handlers record.Handlers, name string) bilingual.Text {
	if named := handlers[name]; named != nil && named.State() != nil {
		return wordOfTable(named.State())
	}
	var words []bilingual.Text
	for _, other := range handlers {
		if other.State() != nil {
			words = append(words, wordOfTable(other.State()))
		}
	}
	isUnknownHandler := name != "" && handlers[name] == nil
	if len(slices.Compact(words)) != 1 || isUnknownHandler {
		return anyKey
	}
	return words[0]
}

// singularEndings are tried from the first to the last.
var singularEndings = []struct{ many, one string }{
	{"ies", "y"},
	{"sses", "ss"},
	{"tuses", "tus"},
	{"nuses", "nus"},
	{"xes", "x"},
	{"ches", "ch"},
	{"shes", "sh"},
	{"ões", "ão"},
	{"coes", "cao"},
	{"soes", "sao"},
	{"gens", "gem"},
	{"dores", "dor"},
	{"ss", "ss"},
	{"us", "us"},
	{"sis", "sis"},
	{"s", ""},
}

func wordOfTable(table *replay.Table) bilingual.Text {
	word := table.Word
	if word == "" && table.Key == archiveKeyColumn {
		word = "order"
	} else if word == "" {
		word = singularOf(table.Name)
	}
	switch word {
	case "order", "pedido":
		return bilingual.Text{"order", "pedido"}
	case "":
		return anyKey
	}
	return bilingual.Text{word, word}
}

// archiveKeyColumn is the key of the built-in handler's table, which is about orders whatever its name is.
const archiveKeyColumn = "pedido_id"

// singularOf turns billing."CreditNotes" into "credit note". It returns "" for a name that is too short to be a word.
func singularOf(table string) string {
	var name strings.Builder
	var previous rune
	for _, letter := range strings.Trim(table[strings.LastIndexByte(table, '.')+1:], `"_`) {
		if letter == '_' || (unicode.IsUpper(letter) && unicode.IsLower(previous)) {
			name.WriteByte(' ')
		}
		if letter != '_' {
			name.WriteRune(unicode.ToLower(letter))
		}
		previous = letter
	}
	const shortestWord = 3
	if name.Len() < shortestWord || !unicode.IsLetter(previous) {
		return ""
	}
	for _, ending := range singularEndings {
		if stem, ends := strings.CutSuffix(name.String(), ending.many); ends {
			return stem + ending.one
		}
	}
	return name.String()
}
