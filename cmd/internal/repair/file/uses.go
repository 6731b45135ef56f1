package file

import (
	"cmp"
	"net/http"
	"slices"
	"strings"
	"unicode"

	"reprise.dev/reprise/batch/teamcode/jq"
	"reprise.dev/reprise/cmd/internal/repair/rowquery"
)

// Mentions reports whether the step's SQL or program takes a value by its name.
func (s *Step) Mentions(name string) bool {
	outline := jq.OutlineOf(s.Provider.Request)
	// A string in the program may name the value too, if the program takes members by computed keys.
	isText := slices.Contains(outline.Texts, name) && s.isReadByProgram(name)
	return isText || slices.Contains(outline.Names, name) || len(s.pathsOfSQLInto(name)) > 0
}

// Uses reports whether the value of a column may reach the step's provider.
func (s *Step) Uses(column string) bool {
	switch request := s.Provider.Request; {
	case len(s.pathsOfSQLInto(column)) > 0:
		return true
	case s.IsStatement():
		tokens := rowquery.Tokens(s.Provider.Statement)
		// The row's id may also come under another name, as in "where id = @event_key".
		goesByID := column == "id" && slices.ContainsFunc(tokens, func(token string) bool {
			return strings.Trim(token, `"`) == column
		})
		return goesByID || (s.Per != "" && passesRowsOn(tokens))
	case s.Provider.IsWeb() && sendsContent(request, http.MethodPost):
		return true
	}
	return s.isReadByProgram(column)
}

func (s *Step) isReadByProgram(column string) bool {
	outline := jq.OutlineOf(s.Provider.Request)
	return outline.Reads("content", column) || (s.Per != "" && outline.Reads("content", "rows", "[]", column))
}

// sendsContent reports whether an HTTP request may name no body, and so has the whole content as its body.
func sendsContent(program, usualMethod string) bool {
	outline := jq.OutlineOf(program)
	without := 0
	for _, request := range outline.Results {
		_, hasBody := request["body"]
		_, hasForm := request["form"]
		_, hasText := request["text"]
		method := cmp.Or(request["method"], usualMethod)
		if !hasBody && !hasForm && !hasText && method != http.MethodGet && method != http.MethodDelete {
			without++
		}
	}
	if outline.IsResultOpen {
		// The program changes an object after it has built it, and any of its objects may be the request.
		namesBody := slices.ContainsFunc([]string{"body", "form", "text"}, outline.HasWord)
		return without == len(outline.Results) && !namesBody && usualMethod != http.MethodGet
	}
	return without > 0
}

// passesRowsOn reports whether a statement has the rows of its group anywhere but in a function that takes JSON apart.
func passesRowsOn(tokens []string) bool {
	var functions []string
	takesApart := func(function string) bool {
		// A function such as jsonb_populate_record takes the columns that a type has, and the statement does not spell
		// those. So it counts as passing all of them on.
		takesAll := strings.Contains(function, "build") || strings.Contains(function, "populate")
		return strings.HasPrefix(function, "json") && !takesAll
	}
	for i, token := range tokens {
		switch {
		case token == "(" && i > 0:
			functions = append(functions, strings.ToLower(tokens[i-1]))
		case token == ")" && len(functions) > 0:
			functions = functions[:len(functions)-1]
		case token == "@rows" && len(functions) > 0 && strings.Contains(functions[len(functions)-1], "array_elements"):
			if passesItemsOn(tokens, i) {
				return true
			}
		case token == "@rows" && !slices.ContainsFunc(functions, takesApart):
			// If an arrow or an operator such as "@>" follows the rows, the statement only looks into them.
			if i+1 == len(tokens) || !strings.Contains("-#@", tokens[i+1]) {
				return true
			}
		}
	}
	return false
}

// passesItemsOn looks at a function such as jsonb_array_elements, which gives each row of the group as one item. It
// reports whether the statement uses such an item whole, and not only before an arrow. at is the place of the
// function's argument among the tokens.
func passesItemsOn(tokens []string, at int) bool {
	word := func(at int) string {
		if at < 0 || at >= len(tokens) {
			return ""
		}
		return strings.ToLower(tokens[at])
	}
	aliasAt := at + slices.Index(tokens[at:], ")") + 1
	for slices.Contains([]string{"with", "ordinality", "as"}, word(aliasAt)) {
		aliasAt++
	}
	// The statement may call an item by the function's alias, by the first column name after the alias, or "value".
	definedAt := map[string]int{"value": -1, word(aliasAt): aliasAt}
	if word(aliasAt+1) == "(" {
		definedAt[word(aliasAt+2)] = aliasAt + 2
	}
	for i := range tokens {
		definition, isName := definedAt[word(i)]
		isItem := isName && i != definition && strings.ContainsFunc(word(i), isOfName)
		isEveryColumn := word(i) == "*" && slices.Contains([]string{"select", ",", "."}, word(i-1))
		isOpened := word(i+1) == "." || slices.Contains([]string{"->", "#>"}, word(i+1)+word(i+2))
		if isEveryColumn || (isItem && !isOpened) {
			return true
		}
	}
	return false
}

// pathsInto returns the members of a named value that the step reads, such as "data.id". "" is the whole value.
func (s *Step) pathsInto(name string) []string {
	paths := s.pathsOfSQLInto(name)
	outline := jq.OutlineOf(s.Provider.Request)
	for _, path := range outline.Paths {
		names := []string{path.Root}
		for _, step := range path.Steps {
			names = append(names, step.Name)
		}
		paths = append(paths, pathsBehind(name, names)...)
	}
	if slices.Contains(outline.Texts, name) && len(paths) == 0 && s.isReadByProgram(name) {
		return []string{""}
	}
	return paths
}

// pathsOfSQLInto is [Step.pathsInto] for the step's statement and recipient. It looks only at their parameters, unless
// the SQL takes the rows of a group. Those can be taken apart in many ways, so any word of the SQL then counts.
func (s *Step) pathsOfSQLInto(name string) (paths []string) {
	separatesPaths := func(letter rune) bool { return letter != '.' && !isOfName(letter) }
	for _, sql := range []string{s.Provider.Statement, s.Effect.Recipient} {
		hasRows := s.Per != "" && slices.Contains(rowquery.Parameters(sql), "rows")
		for _, token := range rowquery.Tokens(sql) {
			if !hasRows && !strings.HasPrefix(token, "@") {
				continue
			}
			if strings.Trim(token, `"'`) == name {
				paths = append(paths, "")
			}
			for path := range strings.FieldsFuncSeq(token, separatesPaths) {
				paths = append(paths, pathsBehind(name, strings.Split(path, "."))...)
			}
		}
	}
	return paths
}

func isOfName(letter rune) bool {
	return letter == '_' || unicode.IsLetter(letter) || unicode.IsDigit(letter)
}

// pathsBehind returns what follows a name in a path, up to the first item of a list or name that needs quotes.
func pathsBehind(name string, path []string) []string {
	at := slices.Index(path, name)
	if at < 0 {
		return nil
	}
	rest := append(path[at+1:], "")
	end := slices.IndexFunc(rest, func(member string) bool {
		return member == "" || unicode.IsDigit(rune(member[0])) || strings.TrimFunc(member, isOfName) != ""
	})
	return []string{strings.Join(rest[:end], ".")}
}
