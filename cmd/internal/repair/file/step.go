package file

import (
	"cmp"
	"errors"
	"maps"
	"slices"
	"strings"

	"reprise.dev/reprise/batch/config"
	"reprise.dev/reprise/batch/provider"
	"reprise.dev/reprise/schema/bilingual"
)

// Step is one thing that happens for a row or a group, or the undo of one.
type Step struct {
	// Name is that of the step itself, also in its undo.
	Name string
	// Kind names the step in the ledger, such as "coupon.refund" or "coupon.refund.undo".
	Kind string
	// When, Per and Sequence name columns, or are empty.
	When, Per, Sequence string
	Undo                *Step
	Effect              config.Effect
	Provider            provider.Config

	// path is such as "step 2". The paths of the step's keys in [File.lines] begin with it.
	path string
	// isRead says that this is no real step, but a [Read] whose keys are checked like those of a step.
	isRead bool
}

// IsStatement reports whether the step happens in the database, so that no export could tell of it.
func (s *Step) IsStatement() bool { return s.Provider.Statement != "" }

// IsUndo reports whether the step takes another one back.
func (s *Step) IsUndo() bool { return strings.HasSuffix(s.Kind, "."+s.Name+".undo") }

// The ends of the names under which later steps read what a step has left in the ledger.
const (
	Receipt = "_receipt"
	Answer  = "_answer"
	Key     = "_key"
)

// reservedNames cannot name a step, because requests and statements already have values whose names begin with them,
// such as "event_key".
var reservedNames = []string{"after", "original", "without", "event"}

func (f *File) readSteps() error {
	tables := tablesOf(f.tree["step"])
	if len(tables) == 0 {
		return f.errorAt(pathOfStep(1), bilingual.New("say what happens for each row, in at least one [[step]]",
			"diga o que acontece com cada linha, em ao menos um [[step]]"))
	}
	var problems []error
	for i, table := range tables {
		step, err := f.readStep(pathOfStep(i+1), maps.Clone(table))
		problems = append(problems, err)
		f.Steps = append(f.Steps, step)
	}
	f.linkChains()
	return errors.Join(problems...)
}

// tablesOf returns the tables of a list, whether the TOML has them as [[step]] or inline. It returns nil for any other
// value.
func tablesOf(value any) []map[string]any {
	tables, _ := value.([]map[string]any)
	inline, _ := value.([]any)
	for _, item := range inline {
		table, isTable := item.(map[string]any)
		if !isTable {
			return nil
		}
		tables = append(tables, table)
	}
	return tables
}

func (f *File) readStep(path string, table map[string]any) (*Step, error) {
	step := &Step{path: path}
	var problems []error
	refuse := func(key, english, portuguese string, args ...any) {
		problems = append(problems, f.errorAt(path+"."+key, bilingual.Errorf(english, portuguese, args...)))
	}
	takeText := func(key string) string {
		text, _ := table[key].(string)
		if _, isGiven := table[key]; isGiven && text == "" {
			refuse(key, "%s must be a name, in quotes", "%s deve ser um nome, entre aspas", key)
		}
		delete(table, key)
		return text
	}
	step.Name = takeText("name")
	step.When = takeText("when")
	step.Per = takeText("per")
	step.Sequence = takeText("sequence")
	problems = append(problems, f.checkSequence(step))
	step.Kind = f.Name + "." + step.Name
	switch {
	case slices.Contains(reservedNames, step.Name):
		refuse("name", "the name %q is reserved; give the step another one", "o nome %q é reservado; dê outro ao passo", step.Name)
	case !stepName().MatchString(step.Name):
		refuse("name", `give the step a name of small letters, digits, "_" and "-", such as name = "refund"`,
			`dê ao passo um nome com letras minúsculas, dígitos, "_" e "-", como name = "refund"`)
	case slices.ContainsFunc(f.Steps, func(earlier *Step) bool { return earlier.Name == step.Name }):
		refuse("name", "an earlier step has the name %q too", "um passo anterior também se chama %q", step.Name)
	case step.Per == "" && len(f.GroupColumns()) > 0:
		refuse("name", "step %s comes after a step with per; those wait for whole rows, so they stand last",
			"o passo %s vem depois de um passo com per; esses esperam as linhas inteiras, por isso ficam no fim", step.Name)
	case step.Per == "rows":
		refuse("per", `a group has its rows under "rows": give this column another name`,
			`um grupo tem suas linhas em "rows": dê outro nome a esta coluna`)
	}
	if columns := f.GroupColumns(); slices.Contains(columns, step.Per) && step.Per != columns[len(columns)-1] {
		f.Warnings = append(f.Warnings, f.errorAt(path+".per", bilingual.Errorf(
			"step %s happens together with the other steps per %s, and so before those per %s: put it beside them",
			"o passo %s acontece junto com os outros passos por %s, e portanto antes dos por %s: ponha-o ao lado deles",
			step.Name, step.Per, columns[len(columns)-1])))
	}
	hasOtherLog := func(earlier *Step) bool {
		return earlier.Effect.Log != nil && isOfGroup(earlier) != isOfGroup(step)
	}
	if table["log"] != nil && slices.ContainsFunc(f.Steps, hasOtherLog) {
		refuse("log", "a file has logs for its rows or for its groups, and not for both: make this step a repair of its own",
			"um arquivo tem logs das linhas ou dos grupos, e não de ambos: faça deste passo um reparo próprio")
	}
	undo := table["undo"]
	delete(table, "undo")
	problems = append(problems, f.configure(step, table, f.chainOf(step)))
	if statement, isText := undo.(string); isText {
		undo = map[string]any{"statement": statement, "timeout": cmp.Or(table["timeout"], any(provider.Default().Timeout.String()))}
	}
	if undoTable, isTable := undo.(map[string]any); isTable {
		step.Undo = &Step{Name: step.Name, Kind: step.Kind + ".undo", Per: step.Per, path: path + ".undo"}
		problems = append(problems, f.configure(step.Undo, maps.Clone(undoTable), append(f.chainOf(step), step)))
	} else if undo != nil {
		refuse("undo", "undo must be a statement in quotes, or a table with the keys of a request",
			"undo deve ser um comando entre aspas, ou uma tabela com as chaves de uma chamada")
	}
	return step, errors.Join(problems...)
}

// chainOf returns the steps before a step that happen for the same row, or for the same group.
func (f *File) chainOf(step *Step) (earlier []*Step) {
	for _, other := range f.Steps {
		if other == step {
			break
		}
		if other.Per == step.Per {
			earlier = append(earlier, other)
		}
	}
	return earlier
}

// linkChains makes each step follow the one before it, and each undo follow that of the next step.
func (f *File) linkChains() {
	for _, step := range f.Steps {
		var earlierUndo *Step
		for _, earlier := range f.chainOf(step) {
			step.Effect.After = earlier.Kind
			if earlier.Undo != nil {
				earlierUndo = earlier.Undo
			}
		}
		if earlierUndo != nil && step.Undo != nil {
			earlierUndo.Effect.After = step.Undo.Kind
		}
	}
}

// namesOf returns the names under which the values of some steps can be read. No name in SQL or jq has a hyphen.
func namesOf(steps []*Step) (names []string) {
	for _, step := range steps {
		if stepName().MatchString(step.Name) && !strings.Contains(step.Name, "-") {
			names = append(names, step.Name+Receipt, step.Name+Answer, step.Name+Key)
		}
	}
	return names
}
