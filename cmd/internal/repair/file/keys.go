package file

import (
	"errors"
	"maps"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"time"

	"reprise.dev/reprise/schema/lazy"

	"github.com/BurntSushi/toml"

	"reprise.dev/reprise/batch/config"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/provider"
	"reprise.dev/reprise/batch/record/slips"
	"reprise.dev/reprise/schema/bilingual"
)

// This file checks the keys of a step by turning them into a small configuration with one kind and one provider. So
// they have the same types, defaults and checks as in the main configuration.

// placeholder names the one kind and the one provider of that configuration.
const placeholder = "step"

var (
	// effectKeys are those keys of a kind of effect that a step takes. Any other key is its provider's.
	effectKeys    = []string{"on_failure", "max_attempts", "max_age", "recipient", "tenant", "log"}
	transportKeys = []string{"url", "statement", "command", "transport", "provider"}

	configuredKey = lazy.Regexp(`(?:providers|effects)\.` + placeholder + `\.(\w*)`)
	configuredRow = lazy.Regexp(`^(line|linha) \d+: `)
)

// configure gives a step its rule and its provider. quoted are the steps whose values it may read.
func (f *File) configure(step *Step, table map[string]any, quoted []*Step) error {
	hasKey := func(key string) bool { return table[key] != nil }
	hasTransport := slices.ContainsFunc(transportKeys, hasKey)
	named, isNamed := table["provider"]
	delete(table, "provider")
	var problems []error
	for _, key := range slices.Sorted(maps.Keys(table)) {
		_, err := asConfig(map[string]any{key: table[key]})
		// The parser takes a provider's key in capitals too, such as "URL". So a key that is not spelled as usual is
		// refused only if the parser refuses it, or if the step then has no transport.
		if isKnown := slices.Contains(configuredKeys(), key); !isKnown && (err != nil || !hasTransport) {
			problems = append(problems, f.errorAt(step.path+"."+key, explainUnknownKey(key)))
		} else if err != nil {
			problems = append(problems, f.errorAt(step.path+"."+key, inWordsOfStep(err)))
		}
	}
	if len(problems) == 0 && !hasTransport {
		problems = append(problems, f.errorAt(step.path, bilingual.New(
			"say how the step happens, with one of url, statement, command, transport and provider",
			"diga como o passo acontece, com um destes: url, statement, command, transport ou provider")))
	}
	if len(problems) > 0 {
		return errors.Join(problems...)
	}
	c, err := asConfig(table)
	if err != nil {
		return f.errorAt(step.path, inWordsOfStep(err))
	}
	contract := c.Providers[placeholder]
	if isNamed {
		if step.isRead {
			// A read does not inherit the named provider's request, or its statuses that say "done before", because
			// those are meant for the provider's effects.
			table["request"] = contract.Request
			table["done_statuses"] = contract.DoneStatuses
		}
		contract, err = f.namedProvider(named, contract, table)
		if err != nil {
			return f.errorAt(step.path+".provider", err)
		}
	}
	contract.OfEarlierSteps = namesOf(quoted)
	contract.IsRead = step.isRead
	c.Providers[placeholder] = contract
	c.Path = f.Path
	c.Ledger = f.main.Ledger
	c.Review = f.main.Review
	if err := c.Validate(); err != nil {
		if cause := f.refuseHyphenatedName(contract.Request); cause != nil {
			return f.errorAt(step.path+".request", cause)
		}
		return withOddSpace(errors.Join(f.locate(step, leavesOf(err))...), contract.Statement)
	}
	f.Warnings = append(f.Warnings, f.locate(step, c.Doubts())...)
	if doubt := doubtReceipt(contract.Receipt); doubt != nil {
		return f.errorAt(step.path+".receipt", doubt)
	}
	step.Provider = c.Providers[placeholder]
	step.Provider.Step = &slips.Step{
		Repair: f.Name, Rows: string(f.Rows), Per: step.Per,
		HasOnlyGroups: isOfGroup(step) && (len(f.Steps) == 0 || isOfGroup(f.Steps[0])),
	}
	step.Provider.Step.Provider = f.mainProviderOf(named, step.Provider.Statement)
	step.Provider.Kinds = map[string]string{step.Kind: strings.TrimPrefix(step.Kind, f.Name+".")}
	step.Effect = c.Effects[placeholder]
	step.Effect.Provider = step.Kind
	step.Effect.IsStep = true
	return nil
}

func asConfig(table map[string]any) (config.Config, error) {
	effect := map[string]any{"mode": "apply", "provider": placeholder}
	contract := map[string]any{}
	for key, value := range table {
		if slices.Contains(effectKeys, key) {
			effect[key] = value
		} else {
			contract[key] = value
		}
	}
	text, err := toml.Marshal(map[string]any{
		"effects": map[string]any{placeholder: effect}, "providers": map[string]any{placeholder: contract},
	})
	if err != nil {
		return config.Config{}, err
	}
	return config.Parse(string(text))
}

// namedProvider returns a provider of the main configuration, with the keys that the step has in place of its own.
func (f *File) namedProvider(named any, own provider.Config, table map[string]any) (provider.Config, error) {
	name, _ := named.(string)
	contract, isKnown := f.main.Providers[f.main.StoredName("providers", name)]
	if !isKnown {
		return contract, bilingual.Errorf("the main configuration has no [providers.%v]",
			"a configuração principal não tem [providers.%v]", named)
	}
	// The provider's program files have been read already. Its folder is relative to the main configuration, and not to
	// the repair file.
	contract.RequestFile = ""
	contract.AnswerFile = ""
	contract.Formerly = nil
	if len(contract.Command) > 0 && !filepath.IsAbs(contract.Folder) {
		folder, err := filepath.Abs(filepath.Join(filepath.Dir(f.main.Path), contract.Folder))
		if err != nil {
			return contract, err
		}
		contract.Folder = folder
	}
	if contract.Like != "" {
		contract.OwnKeys = slices.AppendSeq(slices.Clone(contract.OwnKeys), maps.Keys(table))
	}
	merged := reflect.ValueOf(&contract).Elem()
	for field, value := range reflect.ValueOf(own).Fields() {
		key := field.Tag.Get("toml")
		if table[key] != nil || table[key+"_file"] != nil {
			merged.FieldByIndex(field.Index).Set(value)
		}
	}
	return contract, nil
}

// leavesOf takes apart the errors that stand on lines of their own.
func leavesOf(err error) (leaves []error) {
	joined, isJoined := err.(interface{ Unwrap() []error })
	if !isJoined {
		return []error{err}
	}
	for _, part := range joined.Unwrap() {
		leaves = append(leaves, leavesOf(part)...)
	}
	return leaves
}

// locate gives each problem of a step's configuration the line of the first key that it names.
func (f *File) locate(step *Step, problems []error) (located []error) {
	for _, problem := range problems {
		path := step.path
		if named := configuredKey().FindStringSubmatch(problem.Error()); named != nil {
			path += "." + named[1]
		}
		located = append(located, f.errorAt(path, inWordsOfStep(problem)))
	}
	return located
}

// inWordsOfStep removes from an error the table names and line numbers of the small configuration, because the user has
// never seen that text.
func inWordsOfStep(err error) error {
	return reworded(err, func(text string) string {
		return configuredKey().ReplaceAllString(configuredRow().ReplaceAllString(text, ""), "$1")
	})
}

func reworded(err error, reword func(string) string) error {
	said := func(language message.Language) string {
		return reword(message.Of(err).Lines(language, time.UTC, func(text string) string { return text }))
	}
	return bilingual.New(said(message.English), said(message.Portuguese))
}

// Locate gives the lines of the file to the errors about its steps, such as a secret that is not set or a statement
// that the database refuses. Other errors stay as they are.
func (f *File) Locate(err error) error {
	var located []error
	ofStep := regexp.MustCompile(`(providers|effects)\.(` + f.Name + `\.[\w-]+(?:\.undo)?)\.`)
	for _, problem := range leavesOf(err) {
		named := ofStep.FindStringSubmatch(problem.Error())
		at := slices.IndexFunc(f.AllSteps(), func(step *Step) bool { return named != nil && step.Kind == named[2] })
		if at < 0 {
			return err
		}
		asInStep := reworded(problem, func(text string) string { return ofStep.ReplaceAllString(text, "$1."+placeholder+".") })
		asInStep = withOddSpace(asInStep, f.AllSteps()[at].Provider.Statement)
		located = append(located, f.locate(f.AllSteps()[at], []error{asInStep})...)
	}
	return errors.Join(located...)
}
