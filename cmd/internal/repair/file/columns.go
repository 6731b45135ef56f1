package file

import (
	"cmp"
	"errors"
	"maps"
	"slices"
	"strings"

	"reprise.dev/reprise/batch/teamcode/jq"
	"reprise.dev/reprise/cmd/internal/repair/rowquery"
	"reprise.dev/reprise/schema/bilingual"
)

// generalParameters are those that any statement may have.
var generalParameters = []string{"event_id", "event_key"}

// CheckColumns refuses columns of the query that cannot name rows, and steps that read what no column or step gives.
// The steps of a file with reads are left to [File.CheckColumnsOfSteps], because only answers show all its columns.
func (f *File) CheckColumns(columns []rowquery.Column) error {
	byName := map[string]rowquery.Column{}
	for _, column := range columns {
		if _, isRepeated := byName[column.Name]; isRepeated || slices.Contains(namesOf(f.Steps), column.Name) {
			return f.ErrorInRows(bilingual.Errorf(
				`another column, or a value of a step, has the name %q too: rename this one with "as"`,
				`outra coluna, ou um valor de um passo, também se chama %q: renomeie esta com "as"`, column.Name))
		}
		byName[column.Name] = column
	}
	if _, hasID := byName["id"]; !hasID {
		return f.ErrorInRows(bilingual.New(
			`there is no column "id"; it names each row for good, so select the table's key as id`,
			`não há coluna "id"; ela identifica cada linha para sempre, então selecione a chave da tabela como id`))
	}
	if byName["id"].HasParts {
		return f.ErrorInRows(bilingual.New(
			"the id must be one value, not a record or an array: join the parts of the key, as in a || '/' || b as id",
			"o id deve ser um só valor, e não um registro ou array: junte as partes da chave, como em a || '/' || b as id"))
	}
	if len(f.Reads) > 0 {
		return f.CheckColumnsOfReads(columns, nil)
	}
	return f.CheckColumnsOfSteps(columns)
}

// CheckColumnsOfSteps refuses steps that read what no column or earlier step gives. It takes the columns of the query,
// and those that reads have given.
func (f *File) CheckColumnsOfSteps(columns []rowquery.Column) error {
	byName := map[string]rowquery.Column{}
	// Any column that a read's program names counts as known, because the read may apply to none of today's rows.
	for _, name := range namesInReads(f.Reads) {
		byName[name] = rowquery.Column{Name: name, IsBoolean: true}
	}
	for _, column := range columns {
		byName[column.Name] = column
	}
	var problems []error
	for _, step := range f.AllSteps() {
		problems = append(problems, f.checkOwnKeys(step, byName), f.checkReadNames(step, byName))
	}
	return errors.Join(problems...)
}

func (f *File) checkOwnKeys(step *Step, columns map[string]rowquery.Column) error {
	names := slices.Sorted(maps.Keys(columns))
	switch {
	case step.When != "" && !slices.Contains(names, step.When):
		return f.errorAt(step.path+".when", unknownName(step.When, names))
	case step.When != "" && !columns[step.When].IsBoolean:
		return f.errorAt(step.path+".when", bilingual.Errorf(
			"column %s is not true or false; select a condition, as in: cents > 0 as is_owed",
			"a coluna %s não é verdadeiro ou falso; selecione uma condição, como em: cents > 0 as is_owed", step.When))
	case step.Per != "" && !slices.Contains(names, step.Per):
		return f.errorAt(step.path+".per", unknownName(step.Per, names))
	case step.Sequence != "" && !slices.Contains(names, step.Sequence):
		return f.errorAt(step.path+".sequence", unknownName(step.Sequence, names))
	case step.NeedsTime() && !columns["time"].IsTime:
		return f.errorAt(step.path+".log", bilingual.New(
			`log and max_age go by the time of each row: select a timestamp as "time"`,
			`log e max_age usam o horário de cada linha: selecione um timestamp como "time"`))
	}
	return nil
}

// NeedsTime reports whether the step goes by the column "time".
func (s *Step) NeedsTime() bool { return s.Effect.Log != nil || s.Effect.MaxAge > 0 }

func (f *File) checkReadNames(step *Step, columns map[string]rowquery.Column) error {
	ofRow := slices.Sorted(maps.Keys(columns))
	ofContent := ofRow
	if step.Per != "" {
		ofContent = []string{step.Per, "rows"}
		ofRow = slices.Concat(ofRow, namesOf(slices.DeleteFunc(slices.Clone(f.Steps), isOfGroup)))
	}
	ofParameters := slices.Concat(ofContent, step.Provider.OfEarlierSteps, generalParameters)
	if step.Effect.After != "" {
		ofParameters = append(ofParameters, "after"+Receipt, "after"+Answer, "after"+Key)
	}
	// Inside a loop over the rows of a group, ".content" is a column of the row.
	var misplaced, logged []string
	if step.Per != "" && !slices.Contains(ofRow, "content") {
		misplaced = spelledMembers(step.Provider.Request, ".content.rows[].content")
	}
	if log := step.Effect.Log; log != nil {
		for _, path := range slices.Concat(slices.Sorted(maps.Keys(log.Match)), slices.Sorted(maps.Keys(log.Told))) {
			member, _, _ := strings.Cut(path, ".")
			if mayBeOfRecipient := step.Effect.Recipient != "" && log.Match[path] != ""; !mayBeOfRecipient {
				logged = append(logged, member)
			}
		}
	}
	for _, use := range []struct {
		key         string
		read, known []string
	}{
		{"statement", rowquery.Parameters(step.Provider.Statement), ofParameters},
		{"recipient", rowquery.Parameters(step.Effect.Recipient), slices.Concat(ofContent, generalParameters)},
		{"tenant", slices.DeleteFunc([]string{step.Effect.Tenant}, func(name string) bool { return name == "" }), ofContent},
		{"request", spelledMembers(step.Provider.Request, ".content"), ofContent},
		{"request", spelledMembers(step.Provider.Request, ".content.rows[]"), ofRow},
		{"request", misplaced, ofContent},
		{"log", logged, ofContent},
	} {
		for _, name := range use.read {
			if !slices.Contains(use.known, name) {
				cause := cmp.Or(f.refuseHyphenatedName(step.Provider.Statement), unknownName(name, use.known))
				return f.errorAt(step.path+"."+use.key, withOddSpace(cause, step.Provider.Statement))
			}
		}
	}
	return f.checkReceipts(step)
}

func isOfGroup(step *Step) bool { return step.Per != "" }

// spelledMembers returns the members of the object at a place that a program spells out, as in ".content.cents". A
// member that the object lacks is null in jq, so a misspelt column would be sent as null without a warning. Other
// spellings are left to the examination of the plan, because a file may use them for an optional column.
func spelledMembers(program, holder string) (names []string) {
	outline := jq.OutlineOf(program)
	for _, path := range outline.Paths {
		for i, step := range path.Steps {
			before := jq.Path{Steps: path.Steps[:i]}
			mayBeAssigned := outline.HasComputedKeys && slices.Contains(outline.Keys, step.Name) // as by ".content += {…}"
			isSpelled := step.IsChained && !step.IsAny && !mayBeAssigned
			for back := i - 1; back > 0 && path.Steps[back].Name != "content"; back-- {
				isSpelled = isSpelled && path.Steps[back].IsChained
			}
			if isSpelled && path.IsOfInput("content") && before.String() == holder {
				names = append(names, step.Name)
			}
		}
	}
	return names
}

func returnsRow(statement string) bool {
	return slices.ContainsFunc(rowquery.Tokens(statement), func(token string) bool {
		return strings.EqualFold(token, "returning") || strings.EqualFold(token, "select")
	})
}

// checkReceipts refuses a step that reads a receipt which no answer can give. Otherwise only the canary would show
// that, after its first step has left.
func (f *File) checkReceipts(reader *Step) error {
	for _, step := range f.Steps {
		contract := step.Provider
		isPlainRequest := contract.IsWeb() && !contract.Contract().HasReceipt &&
			contract.Answer == ""
		isPlainStatement := step.IsStatement() && !returnsRow(contract.Statement)
		if (isPlainRequest || isPlainStatement) && reader.Mentions(step.Name+Receipt) {
			return f.errorAt(step.path, bilingual.Errorf(
				`%s is used, but this step has no receipt: name its place in the answer, as in receipt = "id", or end `+
					`a statement with "returning id"`,
				`%s é usado, mas este passo não tem recibo: diga onde ele fica na resposta, como em receipt = "id", ou `+
					`termine um comando com "returning id"`, step.Name+Receipt))
		}
	}
	return nil
}

func unknownName(name string, known []string) error {
	return bilingual.Errorf("there is no %q here, only: %s", "não há %q aqui, só: %s", name, strings.Join(known, ", "))
}
