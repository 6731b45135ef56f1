package file

import (
	"reflect"
	"slices"
	"strings"

	"reprise.dev/reprise/schema/lazy"

	"github.com/agnivade/levenshtein"

	"reprise.dev/reprise/batch/provider"
	"reprise.dev/reprise/schema/bilingual"
)

// This file names the cause and the cure of the mistakes that the parser or the database would only call invalid.

var singleStepHeader = lazy.Regexp(`^\[\s*step\s*\]`)

func refuseSingleBrackets(entries []entry) error {
	for _, one := range entries {
		if singleStepHeader().MatchString(one.text) {
			return bilingual.Errorf("line %d: each step begins with two pairs of brackets: write [[step]]",
				"linha %d: cada passo começa com dois pares de colchetes: escreva [[step]]", one.line)
		}
	}
	return nil
}

// configuredKeys returns the keys of a step that belong to its kind or its provider.
func configuredKeys() []string {
	keys := slices.Clone(effectKeys)
	for field := range reflect.TypeFor[provider.Config]().Fields() {
		if key := field.Tag.Get("toml"); key != "" && key != "-" {
			keys = append(keys, key)
		}
	}
	return keys
}

var (
	ownStepKeys = []string{"name", "when", "per", "sequence", "undo", "provider"}
	// meantKeys has the key for each word that other programs use in its place.
	meantKeys = map[string]string{
		"sql": "statement", "query": "statement", "body": "request", "form": "request", "method": "request",
		"path": "request", "if": "when", "where": "when", "group": "per", "rollback": "undo",
	}
)

// explainUnknownKey returns the error for a key that no step takes, with advice on what to write in its place.
func explainUnknownKey(key string) error {
	folded := strings.ToLower(key)
	switch {
	case folded == "after":
		return bilingual.New("unknown key after: steps happen in the sequence of the file, so leave it out",
			"chave desconhecida after: os passos acontecem na ordem do arquivo, então omita-a")
	case folded == "columns":
		return bilingual.New("columns belongs to a read: write [[read]] in the place of [[step]]",
			"columns pertence a uma leitura: escreva [[read]] no lugar de [[step]]")
	case folded == "mode":
		return bilingual.New(`unknown key mode: a step is always sent; skip rows with when = "COLUMN"`,
			`chave desconhecida mode: um passo é sempre enviado; pule linhas com when = "COLUNA"`)
	case folded == "correction" || folded == "retraction":
		return bilingual.Errorf("unknown key %s: a step is taken back by its undo",
			"chave desconhecida %s: um passo é desfeito pelo seu undo", key)
	case folded == "rows" || folded == "strict":
		return bilingual.Errorf("%s belongs to the whole file: move it above the first [[step]]",
			"%s pertence ao arquivo inteiro: ponha-a acima do primeiro [[step]]", folded)
	case slices.Contains(ownStepKeys, key):
		return bilingual.Errorf("%s belongs to the step: move it above its undo", "%s pertence ao passo: ponha-a acima do undo", key)
	}
	meant := meantKeys[folded]
	distance := func(known string) int { return levenshtein.ComputeDistance(folded, known) }
	closest := slices.MinFunc(slices.Concat(ownStepKeys, configuredKeys()), func(a, b string) int {
		return distance(a) - distance(b)
	})
	if meant == "" && distance(closest) < 3 {
		meant = closest
	}
	if meant == "" {
		return bilingual.Errorf(`unknown key %s ("reprise repair --new NAME" writes a file with the usual ones)`,
			`chave desconhecida %s ("reprise repair --new NOME" grava um arquivo com as usuais)`, key)
	}
	return bilingual.Errorf("unknown key %s (did you mean %s?)", "chave desconhecida %s (você quis dizer %s?)", key, meant)
}

var foreignPath = lazy.Regexp(`^\$\.|\[\d+\]`)

// doubtReceipt returns an error if the path of a receipt is written like "$.id" or "items[0]".
func doubtReceipt(receipt provider.Sign) error {
	if !foreignPath().MatchString(string(receipt)) {
		return nil
	}
	plain := strings.TrimLeft(strings.NewReplacer("[", ".", "]", "").Replace(string(receipt)), "$.")
	return bilingual.Errorf(
		"receipt = %q is not found in a usual answer, so each request would become uncertain: write receipt = %q",
		"receipt = %q não é encontrado em uma resposta comum, e cada chamada ficaria incerta: escreva receipt = %q",
		receipt, plain)
}

var oddSpace = lazy.Regexp(`[\x{a0}\x{2000}-\x{200b}\x{202f}\x{3000}]`)

// withOddSpace adds to the error of some SQL that it has a space which PostgreSQL reads as a letter.
func withOddSpace(err error, sql string) error {
	at := oddSpace().FindStringIndex(sql)
	if at == nil {
		return err
	}
	return bilingual.Errorf(
		"%w; the SQL has a no-break space or the like (%U) before %.20q, as in text from a chat: type a plain space there",
		"%w; o SQL tem um espaço não separável ou semelhante (%U) antes de %.20q, como em texto de um chat: digite ali um espaço comum",
		err, []rune(sql[at[0]:at[1]])[0], sql[at[1]:])
}

// refuseHyphenatedName returns an error if some code reads a value of a step whose name has a hyphen. SQL and jq take
// "@send-mail_receipt" for a subtraction.
func (f *File) refuseHyphenatedName(code string) error {
	for _, step := range f.Steps {
		isRead := func(suffix string) bool { return strings.Contains(code, step.Name+suffix) }
		if strings.Contains(step.Name, "-") && slices.ContainsFunc([]string{Receipt, Answer, Key}, isRead) {
			return bilingual.Errorf(
				"the values of step %s cannot be read, because its hyphen means minus: if it has not run yet, name it %s",
				"os valores do passo %s não podem ser lidos, pois o hífen significa menos: se ele ainda não rodou, chame-o de %s",
				step.Name, strings.ReplaceAll(step.Name, "-", "_"))
		}
	}
	return nil
}
