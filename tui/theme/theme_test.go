package theme

import (
	"io"
	"reflect"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/muesli/termenv"
)

// TestTheme_256Colours: a terminal with 256 colours gets the colours that are named for it, greys as greys; a
// background is never one of the cube's dark blues and greens, but for the blue of the selected row.
func TestTheme_256Colours(t *testing.T) {
	background := regexp.MustCompile(`48;5;([0-9]+)`)
	for _, mode := range []Mode{Dark, Light} {
		v := reflect.ValueOf(*fixed(mode, termenv.ANSI256))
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
	if mode := backgroundOf(io.Discard); mode != unknownBackground {
		t.Errorf("a terminal that does not answer has the background %q", mode)
	}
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
