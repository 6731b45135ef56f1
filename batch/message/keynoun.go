package message

import (
	"regexp"
	"slices"
	"strings"
	"sync"
	"unicode"

	"reprise.dev/reprise/schema/bilingual"
)

// The catalogues call the subject of an event an order, and this file puts a team's own word in that place. It works on
// a text before the arguments are filled in, so it never touches data.

// keyNouns finds the noun in each language, together with what would make it part of a flag or a placeholder.
var keyNouns = sync.OnceValue(func() [languages]*regexp.Regexp {
	return [languages]*regexp.Regexp{
		English:    regexp.MustCompile(`(?i)(-|\ban )?\b(order)(s?)\b`),
		Portuguese: regexp.MustCompile(`(?i)\{pedido\}|(-)?\b(pedido)(s?)\b`),
	}
})

// isAboutKeys reports whether "order" means a key in a text. Where it means a sequence, Portuguese has another word.
func isAboutKeys(words bilingual.Text) bool {
	mayHaveNoun := strings.Contains(words[Portuguese], "edido") || strings.Contains(words[Portuguese], "EDIDO")
	// A text that has the English noun on both sides was put together from data.
	return mayHaveNoun && hasEnglishNoun(words[English]) && !hasEnglishNoun(words[Portuguese])
}

func hasEnglishNoun(text string) bool {
	isNoun := func(match []string) bool { return match[1] != "-" }
	return slices.ContainsFunc(keyNouns()[English].FindAllStringSubmatch(text, -1), isNoun)
}

func withKeyNoun(words bilingual.Text, l Language, key bilingual.Text) string {
	text := words[l]
	if key[l] == "" || !isAboutKeys(words) {
		return text
	}
	noun := strings.TrimSpace(strings.Map(keepInNoun, key[l]))
	if noun == "" {
		return text
	}
	if l == Portuguese && isFeminine(noun) {
		text = feminineForms().Replace(text)
	}
	return keyNouns()[l].ReplaceAllStringFunc(text, func(found string) string {
		match := keyNouns()[l].FindStringSubmatch(found)
		article := match[1]
		if article == "-" || match[2] == "" {
			return found
		}
		if article != "" && !beginsWithVowel(noun) {
			article = article[:1] + " "
		}
		if match[3] != "" {
			return inCaseOf(match[2], pluralOf(noun, l))
		}
		return article + inCaseOf(match[2], noun)
	})
}

// keepInNoun drops what a format or a terminal would take for an instruction.
func keepInNoun(r rune) rune {
	if unicode.In(r, unicode.Letter, unicode.Mark, unicode.Digit) || strings.ContainsRune(" -_'./", r) {
		return r
	}
	return -1
}

// beginsWithVowel goes by the sound: it is "an upload", but "a user".
func beginsWithVowel(noun string) bool {
	const vowels = "aeiou"
	letters := strings.ToLower(noun) + "  "
	soundsLikeYou := letters[0] == 'u' && strings.ContainsAny(letters[2:3], vowels)
	return strings.ContainsAny(letters[:1], vowels) && !soundsLikeYou
}

func inCaseOf(model, noun string) string {
	letters := []rune(noun)
	switch {
	case model == strings.ToUpper(model):
		return strings.ToUpper(noun)
	case model != strings.ToLower(model):
		letters[0] = unicode.ToUpper(letters[0])
	}
	return string(letters)
}

// pluralEndings are tried from the first to the last. Any other noun takes an s.
var pluralEndings = [languages][]struct{ one, many string }{
	English: {
		{"ay", "ays"},
		{"ey", "eys"},
		{"oy", "oys"},
		{"uy", "uys"},
		{"y", "ies"},
		{"s", "ses"},
		{"x", "xes"},
		{"ch", "ches"},
		{"sh", "shes"},
		{"ão", "ões"},
	},
	Portuguese: {
		{"ão", "ões"},
		{"ao", "oes"},
		{"em", "ens"},
		{"om", "ons"},
		{"al", "ais"},
		{"el", "eis"},
		{"or", "ores"},
		{"ar", "ares"},
		{"z", "zes"},
		{"s", "s"},
	},
}

func pluralOf(noun string, l Language) string {
	// In "conta de luz" the first word is the one that counts.
	head, rest, isCompound := strings.Cut(noun, bilingual.Text{" of ", " de "}[l])
	if isCompound {
		return pluralOf(head, l) + bilingual.Text{" of ", " de "}[l] + rest
	}
	for _, ending := range pluralEndings[l] {
		if stem, ends := strings.CutSuffix(noun, ending.one); ends {
			return stem + ending.many
		}
	}
	return noun + "s"
}

// isFeminine judges a Portuguese noun by its ending.
func isFeminine(noun string) bool {
	head, _, _ := strings.Cut(noun, " ")
	endsWith := func(ending string) bool { return strings.HasSuffix(head, ending) }
	return slices.ContainsFunc([]string{"a", "ção", "cao", "são", "sao", "gem", "dade", "ave"}, endsWith) &&
		!slices.ContainsFunc([]string{"ista", "ema", "grama"}, endsWith)
}

// feminineForms has the words of the catalogues that agree with the noun.
var feminineForms = sync.OnceValue(func() *strings.Replacer {
	return strings.NewReplacer(
		"do pedido", "da pedido", "um pedido", "uma pedido", "Os pedidos", "As pedidos",
		"Todos os pedidos", "Todas as pedidos", "todos, ou os novos", "todas, ou as novas",
		"pedido errado", "pedido errada", "pedidos errados", "pedidos erradas", "s novos", "s novas",
		"{novo|novos}", "{nova|novas}", "pedido novo", "pedido nova", "alterado", "alterada", "apagado", "apagada",
		"comparado", "comparada", "conferido", "conferida", "fixado", "fixada", "recusado", "recusada",
		"restaurado", "restaurada", "selecionado", "selecionada", " o mantém", " a mantém", " os mantém", " as mantém",
		"isso ele", "isso ela", "se um foi", "se uma foi",
	)
})
