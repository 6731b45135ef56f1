// Package theme defines the look of the dashboard: one palette for dark and light backgrounds, one set of symbols, and
// the styles made of them. Colour is never the only sign: every state has a symbol and a name.
package theme

import (
	"io"
	"os"
	"strings"

	"github.com/charmbracelet/lipgloss"
	"github.com/muesli/termenv"
)

// Mode is the kind of background, or a substitute for colour.
type Mode string

// The modes.
const (
	Auto  Mode = "auto"  // query the terminal
	Dark  Mode = "dark"  // for dark backgrounds
	Light Mode = "light" // for light backgrounds
	Mono  Mode = "mono"  // bold and reverse only
	Plain Mode = "plain" // no attributes, and only ASCII characters
)

// Theme is a set of styles and symbols.
type Theme struct {
	Text, Muted, Faint, Bold Style
	Accent, Title            Style // interactive elements, headings
	Good, Warn, Bad, Info    Style
	Key                      Style // of a key in a hint
	Letter, LetterActive     Style // of the letter of a title that is a key, muted or with the accent
	Header, HeaderMuted      Style // the top line
	Tab, TabActive           Style
	Selected                 Style // background of the selected row
	SelectedIdle             Style // the same without the focus
	Marked                   Style
	Banner                   Style // problems
	Input, Caret             Style
	Button, ButtonFocused    Style
	Symbols
}

type palette struct {
	text, muted, faint, accent, title, good, warn, bad, info, bar, barText, barMuted, selected, idle,
	field lipgloss.TerminalColor
}

// pick returns a colour for terminals with true colour and with 256 colours. Automatic conversion would turn greys into
// navy and teal.
func pick(dark, dark256, light, light256 string) lipgloss.TerminalColor {
	return lipgloss.CompleteAdaptiveColor{
		Dark:  lipgloss.CompleteColor{TrueColor: dark, ANSI256: dark256, ANSI: ansi[dark256]},
		Light: lipgloss.CompleteColor{TrueColor: light, ANSI256: light256, ANSI: ansi[light256]},
	}
}

// ansi maps the colours to those of terminals with sixteen.
var ansi = map[string]string{
	"253": "7", "246": "8", "240": "8", "111": "12", "183": "13", "114": "10", "179": "11", "204": "9", "117": "14",
	"236": "0", "255": "15", "248": "7", "24": "4", "238": "8", "235": "0",
	"241": "8", "250": "7", "26": "4", "91": "5", "28": "2", "94": "3", "161": "1", "25": "6",
	"254": "7", "234": "0", "242": "8", "153": "7",
}

var colours = palette{
	text:     pick("#d7dae0", "253", "#24292f", "235"),
	muted:    pick("#8b93a3", "246", "#5d6673", "241"),
	faint:    pick("#474e5d", "240", "#c3c9d2", "250"),
	accent:   pick("#8aa9ff", "111", "#2f5bd0", "26"),
	title:    pick("#c7b6ff", "183", "#6a3fc4", "91"),
	good:     pick("#7fcf8f", "114", "#1c7f37", "28"),
	warn:     pick("#e8bd66", "179", "#8f5f00", "94"),
	bad:      pick("#f0788a", "204", "#c0263d", "161"),
	info:     pick("#6fc7d3", "117", "#0b7285", "25"),
	bar:      pick("#262b3b", "236", "#e3e7f1", "254"),
	barText:  pick("#eef0f6", "255", "#1b2030", "234"),
	barMuted: pick("#9aa3b8", "248", "#56607a", "242"),
	selected: pick("#2f3b61", "24", "#cfdcff", "153"),
	idle:     pick("#262b36", "238", "#e9ecf2", "254"),
	field:    pick("#1f2430", "238", "#eef1f6", "254"),
}

// unknownBackground is the mode of a terminal that has not said what its background is, as in tmux.
const unknownBackground Mode = "unknown"

// anyBackground has the text in the terminal's own colour, and the rest in middle tones that stand out from both black
// and white. What has a background of its own has a text colour of its own too.
var anyBackground = palette{
	text:     lipgloss.NoColor{},
	muted:    middle("#7a8190", "244", ""),
	faint:    middle("#7a8190", "244", ""),
	accent:   middle("#4f7df0", "33", "12"),
	title:    middle("#9468e6", "99", "13"),
	good:     middle("#23913f", "28", "2"),
	warn:     middle("#b06f00", "130", "5"),
	bad:      middle("#e03e52", "161", "9"),
	info:     middle("#16899c", "31", "6"),
	bar:      middle("#262b3b", "236", "0"),
	barText:  middle("#eef0f6", "255", "15"),
	barMuted: middle("#9aa3b8", "248", "7"),
	selected: middle("#16224a", "17", "4"),
	idle:     middle("#23262e", "235", "0"),
	field:    middle("#3a4050", "238", "8"),
}

func middle(trueColour, of256, of16 string) lipgloss.TerminalColor {
	return lipgloss.CompleteColor{TrueColor: trueColour, ANSI256: of256, ANSI: of16}
}

// backgroundOf asks the terminal. Any answer but a colour in red, green and blue is the library's guess.
func backgroundOf(out io.Writer) Mode {
	colour, hasAnswered := termenv.NewOutput(out).BackgroundColor().(termenv.RGBColor)
	if !hasAnswered {
		return unknownBackground
	}
	if _, _, lightness := termenv.ConvertToRGB(colour).Hsl(); lightness < 0.5 {
		return Dark
	}
	return Light
}

// New returns a theme for a terminal. Auto queries the terminal's background, except for terminals that answer late or
// never.
func New(out io.Writer, mode Mode) *Theme {
	term := os.Getenv("TERM")
	if mode == "" {
		mode = Auto
	}
	if mode == Auto && os.Getenv("NO_COLOR") != "" {
		mode = Mono
	}
	if term == "dumb" || term == "" {
		mode = Plain
	}
	r := lipgloss.NewRenderer(out)
	profile := termenv.NewOutput(out).ColorProfile()
	if mode != Plain && profile == termenv.Ascii { // a terminal without colours still has bold and reverse
		mode = Mono
	}
	if mode == Auto {
		mode = backgroundOf(out)
	}
	switch mode {
	case Plain:
		profile = termenv.Ascii
	case Mono:
		profile = termenv.ANSI
	case Dark, Light:
		r.SetHasDarkBackground(mode == Dark)
	}
	t := build(r, profile, mode)
	if !utf8Locale() {
		t.Symbols = asciiSymbols
	}
	return t
}

// Fixed returns a theme independent of the environment, for tests and pictures.
func Fixed(mode Mode) *Theme { return fixed(mode, termenv.TrueColor) }

func fixed(mode Mode, profile termenv.Profile) *Theme {
	r := lipgloss.NewRenderer(io.Discard)
	r.SetHasDarkBackground(mode != Light)
	switch mode {
	case Plain:
		profile = termenv.Ascii
	case Mono:
		profile = termenv.ANSI
	}
	return build(r, profile, mode)
}

func build(r *lipgloss.Renderer, profile termenv.Profile, mode Mode) *Theme {
	r.SetColorProfile(profile)
	c := colours
	if mode == unknownBackground {
		c = anyBackground
	}
	if mode == Mono || mode == Plain {
		none := lipgloss.NoColor{}
		c = palette{none, none, none, none, none, none, none, none, none, none, none, none, none, none, none}
	}
	s := func(fg lipgloss.TerminalColor) lipgloss.Style { return r.NewStyle().Foreground(fg) }
	t := &Theme{
		Text: newStyle(s(c.text)), Muted: newStyle(s(c.muted)), Faint: newStyle(s(c.faint)),
		Bold:   newStyle(s(c.text).Bold(true)),
		Accent: newStyle(s(c.accent)), Title: newStyle(s(c.title).Bold(true)),
		Good: newStyle(s(c.good)), Warn: newStyle(s(c.warn)), Bad: newStyle(s(c.bad).Bold(true)),
		Info:   newStyle(s(c.info)),
		Key:    newStyle(s(c.accent).Bold(true)),
		Letter: newStyle(s(c.muted).Underline(true)), LetterActive: newStyle(s(c.accent).Underline(true)),
		Header: newStyle(s(c.barText).Background(c.bar)), HeaderMuted: newStyle(s(c.barMuted).Background(c.bar)),
		Tab: newStyle(s(c.muted)), TabActive: newStyle(s(c.barText).Background(c.selected).Bold(true)),
		Selected:     newStyle(r.NewStyle().Background(c.selected)),
		SelectedIdle: newStyle(r.NewStyle().Background(c.idle)),
		Marked:       newStyle(s(c.warn).Bold(true)), Banner: newStyle(s(c.bad).Bold(true)),
		Input: newStyle(s(c.text).Background(c.field)), Caret: newStyle(r.NewStyle().Reverse(true)),
		Button:        newStyle(s(c.text).Background(c.field)),
		ButtonFocused: newStyle(s(c.barText).Background(c.selected).Bold(true)),
		Symbols:       unicodeSymbols,
	}
	if mode == unknownBackground {
		on := func(back lipgloss.TerminalColor) Style { return newStyle(s(c.barText).Background(back)) }
		t.Selected, t.SelectedIdle, t.Input, t.Button = on(c.selected), on(c.idle), on(c.field), on(c.field)
		// Reversing would take the terminal's own colours, and black does not stand out from a dark field.
		t.Caret = on(c.accent)
	}
	if mode == Plain {
		t.Symbols = asciiSymbols
	}
	if mode == Mono {
		reverse := newStyle(r.NewStyle().Reverse(true))
		t.Header, t.HeaderMuted, t.Selected, t.ButtonFocused, t.Banner = reverse, reverse, reverse, reverse, reverse
		t.SelectedIdle = newStyle(r.NewStyle().Underline(true))
		t.Faint = newStyle(r.NewStyle().Faint(true))
		t.TabActive = newStyle(r.NewStyle().Bold(true).Underline(true))
	}
	return t
}

// utf8Locale reports whether the terminal probably supports more than ASCII. Without a locale it is assumed to.
func utf8Locale() bool {
	for _, name := range []string{"LC_ALL", "LC_CTYPE", "LANG"} {
		if v := os.Getenv(name); v != "" {
			v = strings.ToLower(v)
			return strings.Contains(v, "utf-8") || strings.Contains(v, "utf8")
		}
	}
	return true
}
