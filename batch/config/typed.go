package config

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/BurntSushi/toml"

	"reprise.dev/reprise/batch/base/when"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/ledger"
)

// decode is toml.Decode with our reader of durations. The library's knows no days, and takes 3600 for nanoseconds.
func (c *Config) decode(text string) (toml.MetaData, error) {
	var file toml.Primitive
	var tree any // shares its tables with file
	meta, err := toml.Decode(text, &file)
	if err == nil {
		err = meta.PrimitiveDecode(file, &tree)
	}
	if err != nil {
		return meta, err
	}
	var bad problems
	if c.typed(&bad, "", tree, reflect.TypeFor[Config]()); len(bad) > 0 {
		return meta, errors.Join(bad...)
	}
	err = meta.PrimitiveDecode(file, c)
	return meta, err
}

// typed returns a value of the file for a type, with its durations in nanoseconds.
func (c *Config) typed(bad *problems, path string, v any, t reflect.Type) any {
	if t == reflect.TypeFor[time.Duration]() {
		// Less than a second is far more likely to be a forgotten unit.
		if n, whole := v.(int64); whole && time.Duration(n) >= time.Second {
			c.misspelt.say(true, "%s = %d has no unit, and is read as nanoseconds: write %q",
				"%s = %d não tem unidade, e é lido como nanossegundos: escreva %q", path, n, time.Duration(n).String())
			return n
		}
		d, err := when.Duration(fmt.Sprint(v))
		bad.say(err != nil, "%s = %q %w", "%s = %q %w", path, fmt.Sprint(v), err)
		return int64(d)
	}
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	if list := reflect.ValueOf(v); list.Kind() == reflect.Slice && t.Kind() == reflect.Slice {
		for i := range list.Len() {
			c.typed(bad, fmt.Sprintf("%s[%d]", path, i+1), list.Index(i).Interface(), t.Elem())
		}
	}
	table, _ := v.(map[string]any)
	for _, key := range slices.Sorted(maps.Keys(table)) {
		where := strings.TrimPrefix(path+"."+key, ".")
		switch t.Kind() {
		case reflect.Map:
			table[key] = c.typed(bad, where, table[key], t.Elem())
		case reflect.Struct:
			for _, f := range reflect.VisibleFields(t) {
				if name := f.Tag.Get("toml"); name != "" && strings.EqualFold(name, key) { // as the library matches
					table[key] = c.typed(bad, where, table[key], f.Type)
					c.misspelt.say(name != key, "%s: write %s, in lower case; otherwise defaults may apply instead",
						"%s: escreva %s, em minúsculas; senão os padrões podem valer no lugar", where, name)
				}
			}
		}
	}
	return v
}

// english has the stored value for each word that the manual uses for it.
var english = map[string]string{
	"apply": record.ModeApply, "suppress": record.ModeSuppress, "simulate": string(record.Simulate),
	"always": record.WhenAlways, "if-written": record.WhenWritten,
	"retry": string(ledger.Release), "review": string(ledger.Keep), "look-up": string(ledger.LookUp),
}

// inEnglish returns the words that the manual uses for stored values.
func inEnglish(values []string) []string {
	words := slices.Clone(values)
	for word, value := range english {
		if i := slices.Index(values, value); i >= 0 {
			words[i] = word
		}
	}
	return words
}

// stored translates a value that stands for one of a key's choices. An error quotes any other as written.
func stored(value string, choices ...string) string {
	word := strings.NewReplacer(" ", "-", "_", "-").Replace(value)
	if word = cmp.Or(english[word], word); slices.Contains(choices, word) {
		return word
	}
	return value
}

func (e *Effect) translate() {
	e.Mode = stored(e.Mode, record.ModeApply, record.ModeSuppress)
	e.When = stored(e.When, record.WhenAlways, record.WhenWritten)
	e.OnFailure = stored(e.OnFailure, string(ledger.Release), string(ledger.Keep), string(ledger.LookUp))
}
