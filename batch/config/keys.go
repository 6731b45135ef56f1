package config

import (
	"iter"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"reprise.dev/reprise/batch/base/secret"
	"reprise.dev/reprise/batch/base/when"
	"reprise.dev/reprise/schema/bilingual"
)

// ignored is the tag of a field that is no key.
const ignored = "-"

// fill sets each field that the file does not define to its default.
func fill[T any](v *T, def T, defined func(key string) bool) {
	to, from := reflect.ValueOf(v).Elem(), reflect.ValueOf(def)
	for _, f := range reflect.VisibleFields(to.Type()) {
		if key := f.Tag.Get("toml"); key != "" && key != ignored && !defined(key) {
			to.FieldByIndex(f.Index).Set(from.FieldByIndex(f.Index))
		}
	}
}

// fillZero sets each zero field to its default, for tables of an unnamed list.
func fillZero[T any](v *T, def T) {
	to, from := reflect.ValueOf(v).Elem(), reflect.ValueOf(def)
	for i := range to.NumField() {
		if to.Field(i).IsZero() {
			to.Field(i).Set(from.Field(i))
		}
	}
}

// knownKeys returns the last parts of all keys.
func knownKeys() []string {
	var keys []string
	var walk func(t reflect.Type)
	walk = func(t reflect.Type) {
		for _, f := range reflect.VisibleFields(t) {
			key := f.Tag.Get("toml")
			if key == "" || key == ignored {
				continue
			}
			keys = append(keys, key)
			inner := f.Type
			for inner.Kind() == reflect.Map || inner.Kind() == reflect.Slice || inner.Kind() == reflect.Pointer {
				inner = inner.Elem()
			}
			if inner.Kind() == reflect.Struct {
				walk(inner)
			}
		}
	}
	walk(reflect.TypeOf(Config{}))
	return keys
}

// references returns the configured keys that can hold a secret or a reference, each with its path in the file.
func (c *Config) references() iter.Seq2[string, secret.Ref] {
	return func(yield func(string, secret.Ref) bool) { eachReference(reflect.ValueOf(*c), "", yield) }
}

func eachReference(v reflect.Value, path string, yield func(string, secret.Ref) bool) bool {
	if ref, ok := v.Interface().(secret.Ref); ok {
		return ref == "" || yield(strings.TrimPrefix(path, "."), ref)
	}
	switch v.Kind() {
	case reflect.Struct:
		for _, f := range reflect.VisibleFields(v.Type()) {
			if key := f.Tag.Get("toml"); key != "" && key != ignored &&
				!eachReference(v.FieldByIndex(f.Index), path+"."+key, yield) {
				return false
			}
		}
	case reflect.Slice:
		for i := range v.Len() {
			if !eachReference(v.Index(i), path, yield) {
				return false
			}
		}
	case reflect.Map:
		keys := v.MapKeys()
		slices.SortFunc(keys, func(a, b reflect.Value) int { return strings.Compare(a.String(), b.String()) })
		for _, key := range keys {
			if !eachReference(v.MapIndex(key), path+"."+key.String(), yield) {
				return false
			}
		}
	}
	return true
}

// Libraries for this (caarlos0/env, koanf) need a second tag on each key, report Go types instead of valid values, and
// ignore misspelt variables.

// overrideFromEnvironment applies variables such as REPRISE_ZONE and REPRISE_RUN_WORKERS. It refuses a variable that
// begins with REPRISE_ and the name of a table but matches no key.
func overrideFromEnvironment(c *Config, environ []string) error {
	fields := map[string]reflect.Value{}
	tables := map[string]bool{}
	root := reflect.ValueOf(c).Elem()
	for i := range root.NumField() {
		key := root.Type().Field(i).Tag.Get("toml")
		f := root.Field(i)
		switch {
		case key == ignored || key == "database" || key == "schema" || f.Kind() == reflect.Map || f.Kind() == reflect.Slice:
		case f.Kind() == reflect.Struct:
			tables["REPRISE_"+strings.ToUpper(key)+"_"] = true
			for j := range f.NumField() {
				fields["REPRISE_"+strings.ToUpper(key+"_"+f.Type().Field(j).Tag.Get("toml"))] = f.Field(j)
			}
		default:
			fields["REPRISE_"+strings.ToUpper(key)] = f
		}
	}
	for _, entry := range environ {
		name, value, _ := strings.Cut(entry, "=")
		f, ok := fields[name]
		if !ok {
			for prefix := range tables {
				if strings.HasPrefix(name, prefix) {
					return bilingual.Errorf(
						"environment: %s names no key of the configuration",
						"ambiente: %s não corresponde a nenhuma chave da configuração",
						name,
					)
				}
			}
			continue
		}
		if err := set(f, value); err != nil {
			return bilingual.Errorf("environment: %s=%q: %w", "ambiente: %s=%q: %w", name, value, err)
		}
	}
	return nil
}

func set(f reflect.Value, text string) error {
	if f.Kind() == reflect.String {
		f.SetString(text)
		return nil
	}
	switch f.Interface().(type) {
	case time.Duration:
		d, err := when.Duration(text)
		if err != nil {
			return bilingual.Errorf("write a duration such as 30s, 5m or 7d", "escreva uma duração como 30s, 5m ou 7d")
		}
		f.SetInt(int64(d))
	case bool:
		b, err := strconv.ParseBool(text)
		if err != nil {
			return bilingual.Errorf("write true or false", "escreva true ou false")
		}
		f.SetBool(b)
	default:
		n, err := strconv.ParseInt(text, 10, 64)
		if err != nil {
			return bilingual.Errorf("write a whole number", "escreva um número inteiro")
		}
		f.SetInt(n)
	}
	return nil
}
