package keys

import (
	"errors"
	"maps"
	"reflect"
	"slices"
	"strings"

	"reprise.dev/reprise/schema/lazy"

	"charm.land/bubbles/v2/key"

	"reprise.dev/reprise/schema/bilingual"
)

// together are the actions that can be asked for at the same time: no key does two of them. Those of forms and the keys
// that belong together as they are, such as the digits of the screens, stay what they are.
func (m *Map) together() map[string][]*key.Binding {
	everywhere := []*key.Binding{
		&m.Screen, &m.Help, &m.Filter, &m.Command, &m.Copy, &m.Explain, &m.Refresh, &m.Back, &m.Quit, &m.Suspend,
		&m.Up, &m.Down, &m.PageUp, &m.PageDown, &m.Top, &m.Bottom, &m.Sort, &m.Stop,
	}
	screens := map[string][]*key.Binding{
		"replays": {
			&m.Open, &m.Focus, &m.New, &m.Pause, &m.Resume, &m.Cancel, &m.Approve, &m.Revert, &m.ToProgress, &m.ToDiff,
			&m.ToFailures, &m.ToEffects, &m.Throttle,
		},
		"progress": {
			&m.Counts, &m.View, &m.Left, &m.Right, &m.New, &m.Pause, &m.Resume, &m.Cancel, &m.Approve, &m.Revert,
			&m.ToDiff, &m.ToFailures, &m.ToEffects, &m.Throttle,
		},
		"diff": {&m.History, &m.Show, &m.Differs, &m.Export, &m.Approve, &m.Pager, &m.Override},
		"review": {
			&m.Open, &m.Focus, &m.Confirm, &m.Resend, &m.Discard, &m.Undo, &m.Ask, &m.Mark, &m.MarkAll, &m.Unmark,
			&m.Kind, &m.Reason, &m.OnlyRun, &m.Log, &m.Item, &m.Pager, &m.View, &m.MarkRange,
		},
		"overview": {&m.Open, &m.Focus, &m.New, &m.Approve, &m.Cancel, &m.Override, &m.Trust, &m.Accept},
		"explain":  {&m.ToPayload, &m.ToRun},
		"schedule": {&m.RunNow},
		"effects":  {&m.Outcome, &m.Open, &m.Focus, &m.ToRun, &m.Kind, &m.Reason, &m.OnlyRun, &m.Pager, &m.Resend},
		"failures": {&m.Outcome, &m.Open, &m.Focus, &m.Pager},
	}
	for name, own := range screens {
		screens[name] = append(own, everywhere...)
	}
	return screens
}

// Capitals returns the capital letters that do something on a screen, so that no column has them. N searches in texts.
func (m *Map) Capitals(screen string) string {
	taken := "N"
	for _, b := range m.together()[screen] {
		for _, k := range b.Keys() {
			if len(k) == 1 && k >= "A" && k <= "Z" {
				taken += k
			}
		}
	}
	return taken
}

// fixed are the actions whose keys stay.
var fixed = []string{
	"screen", "match", "outcome", "item", "next", "previous", "submit", "finish", "choose", "dismiss", "yes",
	"no",
}

// pressed is how the terminal's keys are called.
var pressed = lazy.Regexp(`^(.|(ctrl|alt)\+[a-z]|f([1-9]|1[0-2])|shift\+tab|tab|enter|esc|space|backspace|delete|` +
	`insert|up|down|left|right|home|end|pgup|pgdown)$`)

// Rebind gives actions other keys, by the names of the map's fields, such as page_down. It refuses a key that does
// something else at the same time.
func (m *Map) Rebind(by map[string][]string) error {
	var problems []error
	say := func(english, portuguese string, args ...any) {
		problems = append(problems, bilingual.Errorf(english, portuguese, args...))
	}
	actions := m.actions()
	for _, name := range slices.Sorted(maps.Keys(by)) {
		b, known := actions[name]
		if !known {
			say("keys.%s: no such action; there are %s", "keys.%s: não há essa ação; há %s", name,
				strings.Join(slices.Sorted(maps.Keys(actions)), ", "))
			continue
		}
		bound := slices.Clone(by[name])
		for i, k := range bound {
			if !pressed().MatchString(k) || k == "ctrl+c" {
				say("keys.%s: %q is not a key; write it like P, ctrl+p, f5 or pgdown",
					"keys.%s: %q não é uma tecla; escreva como P, ctrl+p, f5 ou pgdown", name, k)
			}
			if k == " " {
				bound[i] = "space"
			}
		}
		if len(bound) == 0 {
			say("keys.%s: name a key", "keys.%s: diga uma tecla", name)
			continue
		}
		// The stop got its key after configurations could have taken it; its command remains.
		if by["stop"] == nil && slices.Contains(bound, "!") {
			m.Stop.Unbind()
		}
		b.SetKeys(bound...)
		b.SetHelp(strings.Join(by[name], " "), b.Help().Desc)
	}
	for _, name := range []string{"override", "throttle", "mark_range", "trust", "accept"} {
		if by[name] == nil {
			m.yield(actions[name])
		}
	}
	if len(problems) == 0 {
		for _, clash := range m.clashes() {
			say("keys: %q does two things: %s", "keys: %q faz duas coisas: %s", clash[0], clash[1])
		}
	}
	return errors.Join(problems...)
}

// yield leaves the default key of an action to another one of the same screen. The action got its key after
// configurations could have taken it, and those must stay valid.
func (m *Map) yield(later *key.Binding) {
	hasSameKey := func(other *key.Binding) bool {
		return other != later && slices.ContainsFunc(other.Keys(), func(k string) bool {
			return slices.Contains(later.Keys(), k)
		})
	}
	for _, screen := range m.together() {
		if slices.Contains(screen, later) && slices.ContainsFunc(screen, hasSameKey) {
			later.Unbind()
		}
	}
}

// clashes are the keys that do two things at the same time, and what.
func (m *Map) clashes() [][2]string {
	var all [][2]string
	for _, screen := range m.together() {
		does := map[string]string{}
		for _, b := range screen {
			for _, k := range b.Keys() {
				if other := does[k]; other != "" {
					all = append(all, [2]string{k, other + ", " + b.Help().Desc})
				}
				does[k] = b.Help().Desc
			}
		}
	}
	slices.SortFunc(all, func(a, b [2]string) int { return strings.Compare(a[0]+a[1], b[0]+b[1]) })
	return slices.Compact(all)
}

var words = lazy.Regexp(`[A-Z]`)

// actions are the bindings that can have other keys, by name.
func (m *Map) actions() map[string]*key.Binding {
	all, v := map[string]*key.Binding{}, reflect.ValueOf(m).Elem()
	for i := range v.NumField() {
		name := words().ReplaceAllStringFunc(v.Type().Field(i).Name, func(s string) string { return "_" + strings.ToLower(s) })
		if name = strings.TrimPrefix(name, "_"); !slices.Contains(fixed, name) {
			all[name] = v.Field(i).Addr().Interface().(*key.Binding)
		}
	}
	return all
}
