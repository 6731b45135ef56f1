// Package form is a dialog that describes an action, asks for its parameters, and acts only when submitted. A
// confirmation is a form without fields; a typed confirmation has a field that must match.
package form

import (
	"strings"
	"sync/atomic"

	"charm.land/bubbles/v2/key"
	tea "charm.land/bubbletea/v2"

	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/tui/internal/component/input"
	"reprise.dev/reprise/tui/internal/keys"
	"reprise.dev/reprise/tui/internal/layout"
	"reprise.dev/reprise/tui/internal/theme"
)

// Field is an input. With Options it is a choice, otherwise a line of text.
type Field struct {
	Name    string // in Values
	Label   string
	Hint    string // shown while it is empty
	Value   string
	Options []Option
	// Check returns the error of a value, or "".
	Check func(string) string
	// Hidden reports whether the other inputs make the field pointless. It is then neither drawn nor checked, but
	// keeps its value. nil: it is always shown.
	Hidden func(Values) bool
	// LabelFor replaces Label for a field whose label depends on the other inputs. It may be nil.
	LabelFor func(Values) string
	// CheckWith is Check for a field whose right value depends on the other inputs. It may be nil.
	CheckWith func(Values) string
}

func (f Field) labelFor(v Values) string {
	if f.LabelFor != nil {
		return f.LabelFor(v)
	}
	return f.Label
}

func (f Field) hiddenBy(v Values) bool { return f.Hidden != nil && f.Hidden(v) }

// Option is one of several values to choose from.
type Option struct{ Value, Label string }

// Values are the inputs, by name of the field.
type Values map[string]string

// Spec describes a form.
type Spec struct {
	Title  string
	Body   func(v Values, w int) layout.Block // drawn above the fields; depends on the current inputs
	Fields []Field
	Focus  int    // the field that has the focus at first
	Submit string // label of the button
	// SubmitFor returns another label of the button for some inputs, or "". It may be nil.
	SubmitFor func(v Values) string
	// Reminder stands beneath a body that does not fit, and says what a reader must not miss in the rest.
	Reminder string
	// Check returns a field and its error, or "": for conditions across fields.
	Check  func(v Values) (field, problem string)
	Stay   bool // stay open afterwards: another dialog follows on top of it
	Danger bool // the cancel button has the focus at first
	// Do executes the action. Its result is a [Done] for this form; an error keeps the form open.
	Do func(v Values) (run func() (then tea.Msg, err error), problem string)
}

// Done is the result of a form's action.
type Done struct {
	form int64
	Err  error
	Then tea.Msg
}

type field struct {
	Field
	line   input.Line
	choice int
}

// Form is the state of the dialog.
type Form struct {
	spec    Spec
	theme   *theme.Theme
	printer *text.Printer
	keys    *keys.Map
	fields  []field
	focus   int // fields, then submit, then cancel
	id      int64
	busy    bool
	problem string
	scroll  int
	// page is how many lines of the body a paging key moves.
	page int
}

var forms atomic.Int64

// New makes a form.
func New(spec Spec, t *theme.Theme, p *text.Printer, k *keys.Map) *Form {
	f := &Form{spec: spec, theme: t, printer: p, keys: k, focus: spec.Focus, id: forms.Add(1), page: 5}
	for _, def := range spec.Fields {
		fl := field{Field: def, line: input.New(def.Value)}
		for i, o := range def.Options {
			if o.Value == def.Value {
				fl.choice = i
			}
		}
		f.fields = append(f.fields, fl)
	}
	if spec.Danger && len(spec.Fields) == 0 {
		f.focus = f.cancel()
	}
	return f
}

func (f *Form) submit() int { return len(f.fields) }
func (f *Form) cancel() int { return len(f.fields) + 1 }

// Values returns the current input.
func (f *Form) Values() Values {
	v := Values{}
	for i := range f.fields {
		fl := &f.fields[i]
		if len(fl.Options) > 0 {
			v[fl.Name] = fl.Options[fl.choice].Value
		} else {
			v[fl.Name] = strings.TrimSpace(fl.line.Value())
		}
	}
	return v
}

// Busy reports whether the action is running.
func (f *Form) Busy() bool { return f.busy }

// Update handles a message; done means that the form can be closed.
func (f *Form) Update(msg tea.Msg) (done bool, cmd tea.Cmd) {
	switch msg := msg.(type) {
	case Done:
		if msg.form != f.id {
			return false, nil
		}
		f.busy = false
		if msg.Err != nil {
			f.problem = f.printer.Error(msg.Err)
			return false, nil
		}
		if msg.Then == nil {
			return !f.spec.Stay, nil
		}
		then := msg.Then
		return !f.spec.Stay, func() tea.Msg { return then }
	case tea.KeyPressMsg:
		return f.key(msg)
	case tea.PasteMsg:
		if !f.busy && f.focus < f.submit() && len(f.fields[f.focus].Options) == 0 {
			f.edit(msg)
		}
	}
	return false, nil
}

// edit gives a key or a pasted text to the field that has the focus.
func (f *Form) edit(msg tea.Msg) {
	if f.fields[f.focus].line.Update(msg) {
		f.problem = ""
	}
}

func (f *Form) key(msg tea.KeyPressMsg) (done bool, cmd tea.Cmd) {
	k := f.keys
	if key.Matches(msg, k.Dismiss) {
		return true, nil // the action continues; the dashboard reports its result
	}
	if f.busy {
		return false, nil
	}
	onButton := f.focus >= f.submit()
	switch {
	case key.Matches(msg, k.Finish):
		f.focus = f.submit()
		return f.carryOut()
	case key.Matches(msg, k.Next):
		f.move(1)
	case key.Matches(msg, k.Previous):
		f.move(-1)
	case msg.String() == "pgup": // the other paging keys edit the field
		f.scroll = max(0, f.scroll-f.page)
	case msg.String() == "pgdown":
		f.scroll += f.page
	case msg.String() == "enter":
		switch {
		case f.focus == f.cancel():
			return true, nil
		case f.focus == f.submit():
			return f.carryOut()
		case !f.wrong(f.focus, f.Values()): // an error is reported while its field has the focus
			f.move(1)
		}
	case onButton && (msg.String() == "left" || msg.String() == "right"):
		f.focus = f.submit() + f.cancel() - f.focus
	case onButton && len(f.fields) == 0 && key.Matches(msg, k.Yes):
		return f.carryOut()
	case onButton && len(f.fields) == 0 && key.Matches(msg, k.No):
		return true, nil
	case onButton:
	case len(f.fields[f.focus].Options) > 0:
		f.choose(msg)
	default:
		f.edit(msg)
	}
	return false, nil
}

// Decides reports whether a key would submit the form now.
func (f *Form) Decides(msg tea.KeyPressMsg) bool {
	k := f.keys
	switch {
	case f.busy:
		return false
	case key.Matches(msg, k.Finish):
		return true
	case msg.String() == "enter":
		return f.focus == f.submit()
	}
	return len(f.fields) == 0 && f.focus >= f.submit() && key.Matches(msg, k.Yes)
}

func (f *Form) move(by int) {
	n, values := f.cancel()+1, f.Values()
	f.focus = (f.focus + by + n) % n
	for f.focus < f.submit() && f.fields[f.focus].hiddenBy(values) {
		f.focus = (f.focus + by + n) % n
	}
}

func (f *Form) choose(msg tea.KeyPressMsg) {
	fl := &f.fields[f.focus]
	switch {
	case msg.String() == "left":
		fl.choice = (fl.choice + len(fl.Options) - 1) % len(fl.Options)
	case key.Matches(msg, f.keys.Choose):
		fl.choice = (fl.choice + 1) % len(fl.Options)
	}
	f.problem = ""
}

// carryOut validates the form, and starts the action if it is valid.
func (f *Form) carryOut() (done bool, cmd tea.Cmd) {
	v := f.Values()
	for i := range f.fields {
		if f.wrong(i, v) {
			return false, nil
		}
	}
	if field, problem := f.check(v); problem != "" {
		f.focus, f.problem = field, problem
		return false, nil
	}
	run, problem := f.spec.Do(v)
	if problem != "" {
		f.problem = problem
		return false, nil
	}
	f.busy, f.problem = true, ""
	id := f.id
	return false, func() tea.Msg {
		then, err := run()
		return Done{form: id, Err: err, Then: then}
	}
}

// check returns the error of the whole form's check, with its field.
func (f *Form) check(v Values) (field int, problem string) {
	if f.spec.Check == nil {
		return 0, ""
	}
	name, problem := f.spec.Check(v)
	for i := range f.fields {
		if f.fields[i].Name == name {
			field = i
		}
	}
	return field, problem
}

// hint returns the error of the current input, shown while typing.
func (f *Form) hint() string {
	v := f.Values()
	if field, problem := f.check(v); problem != "" && v[f.fields[field].Name] != "" {
		return problem
	}
	return ""
}

// wrong validates a field, and shows its error there.
func (f *Form) wrong(i int, v Values) bool {
	fl := &f.fields[i]
	var problem string
	switch {
	case fl.hiddenBy(v):
	case fl.CheckWith != nil:
		problem = fl.CheckWith(v)
	case fl.Check != nil:
		problem = fl.Check(v[fl.Name])
	}
	if problem != "" {
		f.focus, f.problem = i, problem
	}
	return problem != ""
}

// Keys are the keys that work in the form.
func (f *Form) Keys() []key.Binding {
	k := f.keys
	out := []key.Binding{k.Finish, k.Submit, k.Next, k.Dismiss}
	if f.focus < f.submit() && len(f.fields[f.focus].Options) > 0 {
		out = append([]key.Binding{k.Choose}, out...)
	}
	if len(f.fields) == 0 {
		out = []key.Binding{k.Yes, k.No, k.Dismiss}
	}
	return out
}

// Owns reports whether a result belongs to this form; the dashboard shows the results of closed ones.
func (f *Form) Owns(d Done) bool { return d.form == f.id }
