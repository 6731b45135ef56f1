package theme

import (
	"io"
	"reflect"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/charmbracelet/colorprofile"
)

// TestTheme_256Colours: a terminal with 256 colours gets the colours that are named for it, greys as greys; a
// background is never one of the cube's dark blues and greens, but for the blue of the selected row.
func TestTheme_256Colours(t *testing.T) {
	background := regexp.MustCompile(`48;5;([0-9]+)`)
	for _, mode := range []Mode{Dark, Light} {
		v := reflect.ValueOf(*build(colorprofile.ANSI256, mode))
		for i := range v.NumField() {
			style, ok := v.Field(i).Interface().(Style)
			if !ok {
				continue
			}
			name := v.Type().Field(i).Name
			if strings.Contains(style.on, "8;2;") {
				t.Errorf("%s %s is a true colour: %q", mode, name, style.on)
			}
			for _, m := range background.FindAllStringSubmatch(style.on, -1) {
				n, err := strconv.Atoi(m[1])
				if err != nil {
					t.Fatal(err)
				}
				if n < 232 && n != 24 && n != 153 {
					t.Errorf("%s %s has background %d", mode, name, n)
				}
			}
		}
	}
}

// TestTheme_ASCII: a terminal that may not draw more than ASCII gets nothing else.
func TestTheme_ASCII(t *testing.T) {
	for _, c := range []struct {
		term, lang string
		ascii      bool
	}{
		{"xterm-256color", "pt_BR.UTF-8", false},
		{"xterm-256color", "", false},
		{"xterm-256color", "C", true},
		{"xterm-256color", "pt_BR.ISO-8859-1", true},
		{"dumb", "pt_BR.UTF-8", true},
	} {
		t.Setenv("TERM", c.term)
		t.Setenv("LC_ALL", "")
		t.Setenv("LC_CTYPE", "")
		t.Setenv("LANG", c.lang)
		if got := New(io.Discard, Dark).ASCII; got != c.ascii {
			t.Errorf("TERM=%s LANG=%s: ASCII %v", c.term, c.lang, got)
		}
	}
}

func TestUnknownBackground_TextHasTheTerminalsColourAndBarsTheirOwn(t *testing.T) {
	theme := Fixed(unknownBackground)
	if drawn := theme.Text.Render("x"); drawn != "x" {
		t.Errorf("text is drawn as %q", drawn)
	}
	for _, back := range []Style{theme.Selected, theme.SelectedIdle, theme.Input, theme.Button, theme.Header} {
		if drawn := theme.Text.On(back).Render("x"); !strings.Contains(drawn, "38;2;") || !strings.Contains(drawn, "48;2;") {
			t.Errorf("%q lacks the colour of its text or of its background", drawn)
		}
	}
}

func TestUnknownBackground_CaretHasColoursOfItsOwn(t *testing.T) {
	theme := Fixed(unknownBackground)
	background := regexp.MustCompile(`48;2;[0-9]+;[0-9]+;[0-9]+`)
	ofCaret := background.FindString(theme.Caret.on)
	if ofCaret == "" || ofCaret == background.FindString(theme.Input.on) || !strings.Contains(theme.Caret.on, "38;2;") {
		t.Errorf("the caret %q does not stand out from its field %q", theme.Caret.on, theme.Input.on)
	}
}

func TestNew_FollowsEnvironmentAndBackground(t *testing.T) {
	for name, c := range map[string]struct {
		term, noColour string
		mode           Mode
		before, after  Mode // The terminal says that it is light in between.
	}{
		"auto":                   {"xterm-256color", "", Auto, unknownBackground, Light},
		"a named theme stays":    {"xterm-256color", "", Dark, Dark, Dark},
		"NO_COLOR":               {"xterm-256color", "yes", Auto, Mono, Mono},
		"a name beats NO_COLOR":  {"xterm-256color", "1", Dark, Dark, Dark},
		"a terminal of one tone": {"vt100", "", Dark, Mono, Mono},
		"a dumb terminal":        {"dumb", "", Auto, Plain, Plain},
	} {
		t.Run(name, func(t *testing.T) {
			t.Setenv("TTY_FORCE", "1")
			t.Setenv("COLORTERM", "truecolor")
			t.Setenv("LC_ALL", "C.UTF-8")
			t.Setenv("TERM", c.term)
			t.Setenv("NO_COLOR", c.noColour)
			got := New(io.Discard, c.mode)
			if !reflect.DeepEqual(got, Fixed(c.before)) {
				t.Errorf("at the start the theme is not %s: %#v", c.before, got)
			}
			got.SetBackground(false)
			if !reflect.DeepEqual(got, Fixed(c.after)) {
				t.Errorf("after the answer the theme is not %s: %#v", c.after, got)
			}
		})
	}
}
