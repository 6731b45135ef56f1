package config

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"reprise.dev/reprise/batch/base/secret"
	"reprise.dev/reprise/batch/handler"
	"reprise.dev/reprise/batch/handler/commission"
	"reprise.dev/reprise/batch/provider"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/store"
	"reprise.dev/reprise/schema/pgtest"
)

// whole is a configuration with an entry in each table.
func whole() Config {
	c := Default()
	e, p := defaultEffect, provider.Default()
	e.Mode, e.Provider = "aplicar", "p"
	p.URL = "https://notificacoes.example.com/t0ken/notify"
	c.Effects = map[string]Effect{commission.NotifySeller: e}
	c.Providers = map[string]provider.Config{"p": p}
	return c
}

// others are values of keys that take few.
var others = map[string]any{"commission.arithmetic": "exact", "commission.divisor": int64(1000)}

// everyKey calls f for each key of the configuration, with the configuration in which that key alone has another value,
// and with whether the key is marked as each host's own.
func everyKey(t *testing.T, f func(t *testing.T, key string, own bool, other Config)) {
	var walk func(v reflect.Value, path string, own bool, with func(reflect.Value) Config)
	walk = func(v reflect.Value, path string, own bool, with func(reflect.Value) Config) {
		switch {
		case v.Kind() == reflect.Struct:
			for _, field := range reflect.VisibleFields(v.Type()) {
				key := field.Tag.Get("toml")
				if key == "" || key == ignored {
					continue
				}
				walk(v.FieldByIndex(field.Index), path+"."+key, own || field.Tag.Get(local) != "",
					func(value reflect.Value) Config {
						changed := reflect.New(v.Type()).Elem()
						changed.Set(v)
						changed.FieldByIndex(field.Index).Set(value)
						return with(changed)
					})
			}
		case v.Kind() == reflect.Map && v.Type().Elem().Kind() == reflect.Struct:
			for _, name := range v.MapKeys() {
				walk(v.MapIndex(name), path+"."+name.String(), own, func(value reflect.Value) Config {
					changed := reflect.MakeMap(v.Type())
					changed.SetMapIndex(name, value)
					return with(changed)
				})
			}
		default:
			key := path[1:]
			t.Run(key, func(t *testing.T) {
				if _, hidden := v.Interface().(secret.Ref); hidden && !own {
					t.Error("a secret must be marked as each host's own")
				}
				f(t, key, own, with(another(t, key, v)))
			})
		}
	}
	walk(reflect.ValueOf(whole()), "", false, func(v reflect.Value) Config { return v.Interface().(Config) })
}

// another is a value that is not v.
func another(t *testing.T, key string, v reflect.Value) reflect.Value {
	other := reflect.New(v.Type()).Elem()
	if o, ok := others[key]; ok {
		other.Set(reflect.ValueOf(o))
		return other
	}
	switch v.Kind() {
	case reflect.String:
		other.SetString(v.String() + "x")
	case reflect.Bool:
		other.SetBool(!v.Bool())
	case reflect.Int, reflect.Int64:
		other.SetInt(v.Int() + int64(time.Second))
	case reflect.Float64:
		other.SetFloat(v.Float() + 1)
	case reflect.Slice:
		other.Set(reflect.Append(v, reflect.Zero(v.Type().Elem())))
	case reflect.Pointer:
		other.Set(reflect.New(v.Type().Elem()))
	case reflect.Map:
		other.Set(reflect.MakeMap(v.Type()))
		other.SetMapIndex(reflect.Zero(v.Type().Key()), reflect.Zero(v.Type().Elem()))
	default:
		t.Fatalf("%s: no other value for a %s", key, v.Kind())
	}
	return other
}

// TestP13_Meaning_EveryKey: each configuration key is either stored with a replay or marked as local to a host. New
// keys are covered automatically.
func TestP13_Meaning_EveryKey(t *testing.T) {
	c := whole()
	mine := c.Meanings()["comissao"]
	keys := 0
	everyKey(t, func(t *testing.T, key string, own bool, other Config) {
		keys++
		differs := mine.Differences(other.Meanings()["comissao"])
		if own != (len(differs) == 0) {
			t.Errorf("marked as each host's own: %v; a replay means something else by %+v", own, differs)
		}
		if !own && key != "effects."+commission.NotifySeller+".mode" && key != "effects."+commission.NotifySeller+
			".provider" &&
			(len(differs) != 1 || differs[0].Key != key) {
			t.Errorf("named as %+v", differs)
		}
	})
	if keys < 40 {
		t.Errorf("%d keys: some are not reached", keys)
	}
}

// A URL may hold a secret.
func TestMeaning_ShowsNoSecret(t *testing.T) {
	c := whole()
	shown := fmt.Sprint(c.Meanings())
	if want := "https://notificacoes.example.com/…"; !strings.Contains(shown, want) ||
		strings.Contains(shown, "t0ken") {
		t.Errorf("%s", shown)
	}
}

// TestP13_Hosts_EveryPair: two hosts that differ in one key share one database. The second works a replay of the first
// if, and only if, the key is each host's own; and it names the key.
func TestP13_Hosts_EveryPair(t *testing.T) {
	pool := pgtest.New(t)
	host := func(c Config) *store.Store {
		s, err := store.New(pool, store.Options{Handlers: c.Handlers(), Rules: c.Rules(), Meanings: c.Meanings()})
		if err != nil {
			t.Fatal(err)
		}
		return s
	}
	last := int64(1)
	queued, err := host(whole()).Queue(t.Context(),
		record.Request{Scope: record.Scope{FirstPos: &last, LastPos: &last}})
	if err != nil {
		t.Fatal(err)
	}
	everyKey(t, func(t *testing.T, key string, own bool, other Config) {
		second := host(other)
		found, err := second.Replay(t.Context(), queued.ID)
		if err != nil || (len(second.Mismatch(found)) == 0) != own {
			t.Errorf("it takes the replay up: %v, %v", !own, err)
		}
		err = second.CheckMeaning(found)
		if own != (err == nil) || err != nil && !strings.Contains(err.Error(), key) {
			t.Errorf("%v", err)
		}
	})
}

// TestP13_Meaning_EveryHandlerKey: the same for handlers that are described. Some of their keys exclude each other, so
// each has a pair of handlers that differ in it; a key that is added later has none, and fails.
func TestP13_Meaning_EveryHandlerKey(t *testing.T) {
	file := func(text string) string {
		path := filepath.Join(t.TempDir(), "program")
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return path
	}
	t.Setenv("TERM", "a")
	state := func(s State) Handler {
		s.Columns = map[string]string{"a": cmp.Or(s.Columns["a"], "a")}
		return Handler{Events: []string{"E"}, Program: ".", State: &s}
	}
	from := func(s Snapshot) Handler { return state(State{Fold: true, Snapshot: &s}) }
	program := func(text string) Handler { return Handler{Events: []string{"E"}, Program: text} }
	command := func(folder string, env ...string) Handler {
		return Handler{Events: []string{"E"}, Command: []string{"cat"}, Folder: folder, Env: env}
	}
	here, there := filepath.Dir(file("1")), filepath.Dir(file("2"))
	echo := command(here)
	echo.Command = []string{"echo"}
	both, one := command(here), command(here)
	one.Files = []string{"only"}
	if err := os.WriteFile(filepath.Join(here, "only"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	list := func(c Child) Handler { return state(State{Children: map[string]Child{"lines": c}}) }
	columns := map[string]string{"a": ""}
	pairs := map[string][2]Handler{
		"files":  {both, one},
		"events": {program("."), {Events: []string{"F"}, Program: "."}}, "program": {program("."), program("{}")},
		"effects": {program("."), {Events: []string{"E"}, Effects: []string{"mail"}, Program: "."}},
		"ordered": {program("."), {Events: []string{"E"}, Ordered: true, Program: "."}},
		"program_file": {
			{Events: []string{"E"}, ProgramFile: file(".")},
			{Events: []string{"E"}, ProgramFile: file("{}")},
		},
		"query": {{Events: []string{"E"}, Query: "select 1"}, {Events: []string{"E"}, Query: "select 2"}},
		"query_file": {
			{Events: []string{"E"}, QueryFile: file("select 1")},
			{Events: []string{"E"}, QueryFile: file("select 2")},
		},
		"command": {command(here), echo}, "folder": {command(here), command(there)},
		"env":   {command(here), command(here, "TERM")},
		"state": {program("."), state(State{})}, "state.table": {state(State{}), state(State{Table: "t"})},
		"state.key":     {state(State{}), state(State{Key: "k"})},
		"state.version": {state(State{}), state(State{Version: "v"})},
		"state.touched": {state(State{}), state(State{Touched: "t"})},
		"state.fold":    {state(State{}), state(State{Fold: true})},
		"state.columns": {state(State{}), state(State{Columns: map[string]string{"a": "b"}})},
		"state.measure": {state(State{}), state(State{Measure: "a"})},
		"state.unit":    {state(State{}), state(State{Unit: "R$"})},
		"state.places":  {state(State{}), state(State{Places: 2})},
		"state.word":    {state(State{}), state(State{Word: "w"})},

		"state.key_prefix":       {state(State{}), state(State{KeyPrefix: "order-"})},
		"state.children":         {state(State{}), list(Child{})},
		"state.children.table":   {list(Child{}), list(Child{Table: "t"})},
		"state.children.parent":  {list(Child{}), list(Child{Parent: "p"})},
		"state.children.key":     {list(Child{}), list(Child{Key: []string{"k"}})},
		"state.children.columns": {list(Child{}), list(Child{Columns: map[string]string{"a": "b"}})},

		"state.key_columns":    {state(State{}), state(State{KeyColumns: []string{"t", "k"}})},
		"state.key_separator":  {state(State{}), state(State{KeySeparator: ":"})},
		"state.deleted":        {state(State{}), state(State{Deleted: "d"})},
		"state.round":          {state(State{}), state(State{Round: []string{"a"}})},
		"state.children.round": {list(Child{Columns: columns}), list(Child{Columns: columns, Round: []string{"a"}})},

		"state.children.parent_columns": {list(Child{}), list(Child{ParentColumns: []string{"t", "p"}})},

		"state.versions":         {state(State{Fold: true}), state(State{Fold: true, Versions: "sparse"})},
		"state.snapshot":         {state(State{Fold: true}), from(Snapshot{})},
		"state.snapshot.table":   {from(Snapshot{}), from(Snapshot{Table: "t"})},
		"state.snapshot.key":     {from(Snapshot{}), from(Snapshot{Key: "k"})},
		"state.snapshot.version": {from(Snapshot{}), from(Snapshot{Version: "v"})},
		"state.snapshot.columns": {from(Snapshot{}), from(Snapshot{Columns: map[string]string{"a": "b"}})},
	}
	means := func(h Handler) record.Meaning {
		h.Timeout, h.MemoryMB = defaultHandler.Timeout, defaultHandler.MemoryMB
		c := Default()
		c.Described = map[string]Handler{"h": h}
		source, err := c.open("handlers.h", h)
		if err != nil {
			t.Fatal(err)
		}
		c.handlers = record.Handlers{"h": handler.New("h", h.Events, nil, h.State.table(), source).InOrder(h.Ordered)}
		return c.Meanings()["h"]
	}
	for prefix, of := range map[string]reflect.Type{
		"":                reflect.TypeFor[Handler](),
		"state.":          reflect.TypeFor[State](),
		"state.children.": reflect.TypeFor[Child](),
		"state.snapshot.": reflect.TypeFor[Snapshot](),
	} {
		for _, f := range reflect.VisibleFields(of) {
			key := prefix + f.Tag.Get("toml")
			pair, ok := pairs[key]
			if own := f.Tag.Get(local) != ""; own == ok {
				t.Errorf("%s: marked as each host's own: %v; a pair that differs in it: %v", key, own, ok)
			} else if ok && len(means(pair[0]).Differences(means(pair[1]))) == 0 {
				t.Errorf("%s: a replay means the same", key)
			}
		}
	}
}

// TestP13_Schedule_EveryKey: hosts that have a schedule of one name otherwise find out, whichever key it is; a host
// without that schedule differs in nothing.
func TestP13_Schedule_EveryKey(t *testing.T) {
	nightly := Schedule{Name: "nightly", Spec: "30 2 * * *", Task: "queue", Mode: "simular"}
	meanings := func(zone string, all ...Schedule) map[string]record.Meaning {
		c := whole()
		c.Zone, c.Schedules = zone, all
		return c.Meanings()
	}
	mine := meanings("America/Sao_Paulo", nightly)
	of := reflect.ValueOf(nightly)
	for i, field := range reflect.VisibleFields(of.Type()) {
		key := field.Tag.Get("toml")
		if key == "name" || key == "formerly" { // another schedule
			continue
		}
		other := nightly
		value := another(t, key, of.Field(i))
		if key == "zone" {
			value = reflect.ValueOf("America/Santiago")
		}
		reflect.ValueOf(&other).Elem().Field(i).Set(value)
		if moved := record.DifferencesOf(mine, meanings("America/Sao_Paulo", other)); len(moved) != 1 ||
			moved[0].Key != "schedule.nightly."+key {
			t.Errorf("%s: %+v", key, moved)
		}
	}
	if moved := record.DifferencesOf(mine, meanings("UTC", nightly)); len(moved) != 1 {
		t.Errorf("another zone for all: %+v", moved)
	}
	if moved := record.DifferencesOf(mine, meanings("UTC")); len(moved) != 0 {
		t.Errorf("without the schedule: %+v", moved)
	}
}

// TestP13_Headers_PartOfTheMeaning: a header may name whose customers get an effect. Its value may be a secret.
func TestP13_Headers_PartOfTheMeaning(t *testing.T) {
	with := func(value secret.Ref) record.Meaning {
		c, p := whole(), whole().Providers["p"]
		p.Headers = map[string]secret.Ref{"X-Tenant": value}
		c.Providers = map[string]provider.Config{"p": p}
		return c.Meanings()["comissao"]
	}
	if moved := with("t0ken-a").Differences(with("t0ken-b")); len(moved) != 1 || moved[0].Key != "providers.p.headers" ||
		strings.Contains(fmt.Sprint(moved), "t0ken") {
		t.Errorf("%+v", moved)
	}
	if moved := with("env:A").Differences(with("file:/a")); len(moved) != 0 {
		t.Errorf("where a secret is: %+v", moved)
	}
}

// Earlier releases stored the same text for a program whose results have been corrected since.
func TestP13_Meaning_ACorrectedProgramIsADeploy(t *testing.T) {
	for program, want := range map[string]int{".rates[.tier]? // 0": 3, ".rates[.tier] // 0": 0} {
		c := whole()
		fees := defaultHandler
		fees.Events = []string{"E"}
		fees.Program = program
		c.Described = map[string]Handler{"fees": fees}
		sender := c.Providers["p"]
		sender.Request = program
		sender.Answer = program
		c.Providers["p"] = sender
		today := c.Meanings()["fees"]
		stored := maps.Clone(today)
		maps.DeleteFunc(stored, func(key, _ string) bool { return strings.HasSuffix(key, record.CorrectedJQ) })
		if differs := stored.Differences(today); len(differs) != want || len(today.Differences(stored)) != want {
			t.Errorf("%s differs by %+v, want %d keys", program, differs, want)
		}
		if isDeploy := stored.CodeDigest() != today.CodeDigest(); isDeploy != (want > 0) {
			t.Errorf("%s is a deploy: %v", program, isDeploy)
		}
	}
}
