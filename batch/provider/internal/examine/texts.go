package examine

import (
	"context"
	"regexp"
	"slices"
	"strings"

	"reprise.dev/reprise/batch/record/slips"
	"reprise.dev/reprise/batch/teamcode/jq"
)

// placeholdersIn returns what other languages would replace by the value of a column, and a "\(…)" that has lost its
// backslash. An at sign after a letter is that of an address, and a dot after one may be that of a host.
func placeholdersIn(text string, columns []string) (placeholders []string) {
	var quoted []string
	for _, column := range columns {
		quoted = append(quoted, regexp.QuoteMeta(column))
	}
	name := `(?:` + strings.Join(quoted, "|") + `|\w+_receipt)`
	forms := `\B@` + name + `\b|/:` + name + `\b|\$\{` + name + `\}|\B\.content\.\w+|\.content\.` + name + `\b`
	if isGraphQL := strings.Contains(text, "mutation"); !isGraphQL {
		forms += `|\{ ?` + name + ` ?\}|\$` + name + `\b`
	}
	return regexp.MustCompile(forms).FindAllString(text, -1)
}

// placeholdersOf returns those in the constant texts of a step's program.
func placeholdersOf(step Step) []string {
	outline := jq.OutlineOf(step.Program)
	return placeholdersIn(strings.Join(slices.Concat(outline.Texts, outline.Keys), "\n"), step.Columns)
}

// examineFixedTexts looks at the texts that no program computes.
func (x *Examiner) examineFixedTexts() {
	found := placeholdersIn(x.step.URL, x.step.Columns)
	if x.step.Statement != nil {
		for _, literal := range x.step.Statement.Literals() {
			if isArrayOrPath := strings.HasPrefix(literal, "'{"); isArrayOrPath {
				literal = literal[2:]
			}
			found = append(found, placeholdersIn(literal, x.step.Columns)...)
		}
	}
	if len(found) > 0 {
		x.note(slips.Placeholder, "", found[0])
	}
}

func (x *Examiner) examineTexts(ctx context.Context, sent request) {
	leavesAsText := func(placeholder string) bool {
		// A value may have the same letters, as ana@text.example has those of jq's @text.
		return strings.Contains(sent.text, placeholder) &&
			slices.Contains(placeholdersIn(sent.text, x.step.Columns), placeholder)
	}
	if at := slices.IndexFunc(x.placeholders, leavesAsText); at >= 0 {
		x.note(slips.Placeholder, sent.row, x.placeholders[at]+" → "+sent.text)
	}
	if path := pathOf(sent); path != "" && x.requests.program != nil && x.hasOtherRoute(ctx, sent) {
		x.note(slips.PathValue, sent.row, path)
	}
}

func pathOf(sent request) string {
	members, _ := sent.result.(map[string]any)
	path, _ := members["path"].(string)
	return path
}

// hasOtherRoute compares the path with the one that harmless values would give.
func (x *Examiner) hasOtherRoute(ctx context.Context, sent request) bool {
	segmentsOf := func(of request) []string {
		return strings.FieldsFunc(pathOf(of), func(letter rune) bool { return letter == '/' })
	}
	if !x.step.isWeb() {
		return false
	}
	if slices.Contains(segmentsOf(sent), "null") {
		return true
	}
	hasRiskyValue := false
	input := changed(sent.input, func(_ string, object map[string]any) {
		for name, value := range object {
			if text, isText := value.(string); isText && (text == "" || strings.Contains(text, "/")) {
				object[name] = strings.ReplaceAll(text, "/", "_") + "_"
				hasRiskyValue = true
			}
		}
	})
	if !hasRiskyValue {
		return false
	}
	harmless, isKnown := x.requests.compute(ctx, sent.row, input)
	// A column may hold the whole path, which then loses its first slash.
	return isKnown && strings.HasPrefix(pathOf(harmless), "/") && len(segmentsOf(harmless)) != len(segmentsOf(sent))
}
