package keys

import (
	"reflect"
	"strings"
	"testing"

	"charm.land/bubbles/v2/key"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/text"
)

func TestKeys_HelpInBothLanguages(t *testing.T) {
	for _, l := range []message.Language{message.English, message.Portuguese} {
		v := reflect.ValueOf(*New(text.NewPrinter(l, nil)))
		for i := range v.NumField() {
			b := v.Field(i).Interface().(key.Binding)
			if len(b.Keys()) == 0 || b.Help().Key == "" || b.Help().Desc == "" {
				t.Errorf("%s: %+v", v.Type().Field(i).Name, b.Help())
			}
		}
	}
}

// TestKeys_NoConflicts: keys that work at the same time do one thing each.
func TestKeys_NoConflicts(t *testing.T) {
	if clashes := New(text.NewPrinter(message.English, nil)).clashes(); len(clashes) > 0 {
		t.Errorf("%q", clashes)
	}
}

func TestRebind(t *testing.T) {
	for name, c := range map[string]struct {
		by   map[string][]string
		says string // "": it is fine
	}{
		"another key":              {map[string][]string{"pause": {"P"}, "page_down": {"pgdown", "ctrl+n"}}, ""},
		"two change places":        {map[string][]string{"pause": {"r"}, "resume": {"p"}}, ""},
		"on another screen":        {map[string][]string{"run_now": {"x"}}, ""},
		"taken":                    {map[string][]string{"pause": {"x"}}, `"x" does two things: pause, cancel`},
		"taken everywhere":         {map[string][]string{"run_now": {"?"}}, `"?" does two things: run now, help`},
		"no such action":           {map[string][]string{"pausa": {"P"}}, "keys.pausa: no such action; there are accept, approve, ask,"},
		"part of a set":            {map[string][]string{"screen": {"P"}}, "keys.screen: no such action"},
		"no such key":              {map[string][]string{"pause": {"crtl+p"}}, `keys.pause: "crtl+p" is not a key`},
		"what always ends it":      {map[string][]string{"pause": {"ctrl+c"}}, `keys.pause: "ctrl+c" is not a key`},
		"none":                     {map[string][]string{"pause": {}}, "keys.pause: name a key"},
		"the space bar has a name": {map[string][]string{"run_now": {"space"}}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			m := New(text.NewPrinter(message.English, nil))
			err := m.Rebind(c.by)
			if c.says == "" && err != nil || c.says != "" && (err == nil || !strings.Contains(err.Error(), c.says)) {
				t.Errorf("said %v, want %q", err, c.says)
			}
			if keys := c.by["pause"]; c.says == "" && keys != nil && m.Pause.Help().Key != keys[0] {
				t.Errorf("help shows %q", m.Pause.Help().Key)
			}
		})
	}
}
