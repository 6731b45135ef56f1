package mapping

import (
	"bytes"
	"slices"
	"strings"

	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/events/decode"
	"reprise.dev/reprise/schema/bilingual"
)

// partSeparator stands between the parts of a key.
const partSeparator = "/"

// checkParts lists the errors of a column that has parts.
func (c Column) checkParts(name string) (problems []error) {
	if c.From+c.CutAfter+c.PrefixFrom != "" {
		problems = append(problems, bilingual.Errorf("columns.%s: parts excludes from, cut_after and prefix_from",
			"columns.%s: parts exclui from, cut_after e prefix_from", name))
	}
	if len(c.Parts) < 2 || slices.Contains(c.Parts, "") || distinct(c.Parts) < len(c.Parts) {
		problems = append(problems, bilingual.Errorf("columns.%s.parts needs two or more different paths",
			"columns.%s.parts precisa de dois ou mais caminhos diferentes", name))
	}
	return problems
}

// joinedKey reads a key of several parts. It returns none for a faulty row, which must not pass for another thing's.
func (m *Mapping) joinedKey(c *decode.Document, paths []string) []byte {
	key := make([]byte, 0, 64)
	for i, path := range paths {
		part := m.Identifier(c, path)
		if len(part) == 0 { // the document has the reason
			return nil
		}
		key = append(key, part...)
		if i == len(paths)-1 {
			break
		}
		if bytes.Contains(part, []byte(partSeparator)) {
			c.Fail(value.CodeType,
				`%s: %q has a "/", which only the last part of a key may have: two things could get one key`,
				`%s: %q tem uma "/", que só a última parte de uma chave pode ter: duas coisas poderiam ter uma só chave`,
				path, value.Excerpt(part))
			return nil
		}
		key = append(key, partSeparator...)
	}
	return key
}

// chosenKey returns the key that a person has named: one path, or several with commas between them.
func (s *survey) chosenKey(typed string) Guess {
	if !strings.Contains(typed, ",") || slices.Contains(s.paths, typed) {
		return Guess{From: typed}
	}
	parts := strings.Split(typed, ",")
	for i, part := range parts {
		if !slices.Contains(s.paths, part) {
			parts[i] = strings.TrimSpace(part)
		}
	}
	return Guess{Parts: parts}
}

// Paths returns the places that a column is read from: one, or the parts of a key.
func (g Guess) Paths() []string { return Column{From: g.From, Parts: g.Parts}.sources() }

// joinKey puts the value of a path before a key. A hyphen could make one key of two, as of (acme, eu-1) and
// (acme-eu, 1). So it joins only kinds, and only if the sample has no such value. No sample shows tomorrow's tenants.
func (s *survey) joinKey(path string, key Guess, isKind bool) {
	firsts := s.allTexts(path)
	words := slices.DeleteFunc(slices.Clone(firsts), func(text string) bool {
		_, isNumber := value.WholeNumber([]byte(text))
		return isNumber || text == "" || uuid().MatchString(text)
	})
	hasHyphens := len(words) > 0 && slices.ContainsFunc(slices.Concat(words, s.allTexts(key.From)), hasOwnHyphen)
	ambiguous := hasHyphens || !isKind
	partsRejectAll := count(firsts, hasSeparator) == len(firsts)
	if ambiguous && !partsRejectAll {
		key.Parts, key.From, s.prefix = []string{path, key.From}, "", ""
	} else {
		key.More = "prefix_from = " + quoted(path)
	}
	if ambiguous && partsRejectAll {
		s.warning = bilingual.Errorf(
			`each %s has a "/", so a hyphen joins it to %s; the values may have hyphens too, and `+
				`two things could get one key. `+
				`A view can replace the "/"`,
			`todo %s tem uma "/", então um hífen o une a %s; os valores também podem ter hífens, e `+
				`duas coisas poderiam ter uma `+
				`só chave. Uma view pode trocar a "/"`, path, key.From)
	}
	s.found["pedido_id"] = key
}

// hasOwnHyphen leaves out a uuid, whose length shows where it ends.
func hasOwnHyphen(text string) bool { return strings.Contains(text, "-") && !uuid().MatchString(text) }

func hasSeparator(text string) bool { return strings.Contains(text, partSeparator) }

// warnOfSeparators looks at the parts before a key's last one, for the values that [Mapping.joinedKey] rejects.
func (s *survey) warnOfSeparators(paths []string) {
	for _, path := range paths {
		if rows := count(s.allTexts(path), hasSeparator); rows > 0 {
			s.warning = bilingual.Errorf(
				`%s has a "/" in %d of the sampled rows, which would be rejected: it parts the `+
					`key. A view can replace it`,
				`%s tem uma "/" em %d das linhas da amostra, que seriam rejeitadas: ela divide a `+
					`chave. Uma view pode trocá-la`,
				path, rows)
		}
	}
}

// allTexts returns the values of a path in the other events too. One rare tenant is enough to make a key ambiguous.
func (s *survey) allTexts(path string) []string {
	texts := s.texts(path)
	for _, event := range s.Others {
		texts = append(texts, decode.Written(at(event, path)))
	}
	return texts
}
