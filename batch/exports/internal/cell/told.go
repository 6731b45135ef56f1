package cell

import (
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/ledger/canonical"
	"reprise.dev/reprise/schema/bilingual"
)

// Tell returns a content in which the member at a path has the value of a cell, in the member's type. whole says that
// the member is a whole number in every content, as cents are.
func Tell(content []byte, path string, c gjson.Result, whole bool) ([]byte, error) {
	member := Member(content, path)
	if !member.Exists() {
		return nil, bilingual.Errorf("the handler's content has no member %s",
			"o conteúdo do manipulador não tem o membro %s", path)
	}
	// The member keeps its own spelling, or a replay would correct a message that was right.
	bothEmpty := Text(member) == "" && Text(c) == ""
	isSameText := member.Type == gjson.String && withoutSpaces(Text(member)) == withoutSpaces(Text(c))
	if bothEmpty || isSameText || Equal(member, c) {
		return content, nil
	}
	told, err := typed(member, c, whole)
	if err != nil {
		return nil, bilingual.Errorf("%q cannot be the member %s: %w", "%q não pode ser o membro %s: %w",
			value.Excerpt(Text(c)), path, err)
	}
	return canonical.JSON(slices.Concat(content[:member.Index], []byte(told), content[member.Index+len(member.Raw):]))
}

// typed returns a cell as JSON of a member's type.
func typed(member, c gjson.Result, whole bool) (string, error) {
	text := Text(c)
	switch {
	case text == "":
		return "", bilingual.New("an empty value does not show what was sent",
			"um valor vazio não mostra o que foi enviado")
	case member.Type == gjson.Null, member.Type == gjson.String && c.Type == gjson.String:
		return c.Raw, nil
	case member.Type == gjson.String && c.Type != gjson.JSON:
		return string(gjson.AppendJSONString(nil, text)), nil
	case member.Type == gjson.String:
		return "", bilingual.New("that is a text", "ele é um texto")
	case member.Type == gjson.Number:
		return numeric(c, whole)
	case member.IsBool():
		if truth := strings.ToLower(text); truth == "true" || truth == "false" {
			return truth, nil
		}
		return "", bilingual.New("that is true or false", "ele é true ou false")
	case gjson.Valid(text) && text[0] == member.Raw[0]:
		return text, nil
	}
	return "", bilingual.New("that is an object or a list, in JSON", "ele é um objeto ou uma lista, em JSON")
}

// numeric reads a number. A point among whole numbers means another unit or thousands, and a correction that was
// computed from it would move the wrong amount.
func numeric(c gjson.Result, whole bool) (string, error) {
	text := Text(c)
	switch {
	case c.Type == gjson.Number:
		return text, nil
	case !decimal().MatchString(text):
		return "", bilingual.New("that is a number, written like 1234.5", "ele é um número, escrito como 1234.5")
	case whole && strings.Contains(text, "."):
		return "", bilingual.New(
			"that is a whole number in every effect, so the unit may differ; a mapping's program can convert it",
			"ele é inteiro em todos os efeitos, e a unidade pode ser outra; o programa de um mapeamento pode convertê-lo")
	}
	return text, nil
}
