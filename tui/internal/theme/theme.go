// Package theme defines the look of the dashboard: one palette for dark and light backgrounds, one set of symbols, and
// the styles made of them. Colour is never the only sign: every state has a symbol and a name.
package theme

import (
	"image/color"
	"io"
	"os"
	"strings"

	"charm.land/lipgloss/v2"
	"github.com/charmbracelet/colorprofile"
)

// Mode is the kind of background, or a substitute for colour.
type Mode string

// The modes.
const (
	Auto  Mode = "auto"  // follow the terminal's background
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
	// Profile is what the terminal can show of colours and attributes.
	Profile colorprofile.Profile
	// AwaitsBackground is set until [Theme.SetBackground] has chosen the palette of the mode Auto.
	AwaitsBackground bool
}

type palette struct {
	text, muted, faint, accent, title, good, warn, bad, info, bar, barText, barMuted, selected, idle, field colour
}

// colour has a tone for each background. Its zero value is the terminal's own colour.
type colour struct{ onDark, onLight tone }

// tone is given for each kind of terminal, because automatic conversion would turn greys into navy and teal.
type tone struct{ trueColour, of256, of16 string }

func (c colour) resolve(profile colorprofile.Profile, mode Mode) color.Color {
	t := c.onDark
	if mode == Light {
		t = c.onLight
	}
	return lipgloss.Complete(profile)(lipgloss.Color(t.of16), lipgloss.Color(t.of256), lipgloss.Color(t.trueColour))
}

func pick(dark, dark256, light, light256 string) colour {
	return colour{onDark: tone{dark, dark256, ansi[dark256]}, onLight: tone{light, light256, ansi[light256]}}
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

// unknownBackground is the mode of a terminal that has not said what its background is, or not yet.
const unknownBackground Mode = "unknown"

// anyBackground has the text in the terminal's own colour, and the rest in middle tones that stand out from both black
// and white. What has a background of its own has a text colour of its own too.
var anyBackground = palette{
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

func middle(trueColour, of256, of16 string) colour {
	both := tone{trueColour, of256, of16}
	return colour{onDark: both, onLight: both}
}

// New returns a theme for a terminal, and sends no query to it. Auto suits any background until [Theme.SetBackground]
// is called.
func New(out io.Writer, mode Mode) *Theme {
	term := os.Getenv("TERM")
	// NO_COLOR is kept from the detection, because a theme that the configuration names wins over it.
	profile := colorprofile.Detect(out, append(os.Environ(), "NO_COLOR="))
	hasColours := profile >= colorprofile.ANSI && !strings.HasPrefix(term, "vt")
	isAuto := mode == "" || mode == Auto
	switch {
	case mode == Plain || term == "dumb" || term == "":
		mode = Plain
	case !hasColours || (isAuto && os.Getenv("NO_COLOR") != ""): // Bold and reverse remain.
		mode = Mono
	case isAuto:
		mode = unknownBackground
	}
	t := build(profile, mode)
	if !utf8Locale() {
		t.Symbols = asciiSymbols
	}
	return t
}

// SetBackground takes the terminal's answer. It changes the theme in place, because all screens share it.
func (t *Theme) SetBackground(isDark bool) {
	if !t.AwaitsBackground {
		return
	}
	mode := Light
	if isDark {
		mode = Dark
	}
	symbols := t.Symbols
	*t = *build(t.Profile, mode)
	t.Symbols = symbols
}

// Fixed returns a theme independent of the environment, for tests and pictures.
func Fixed(mode Mode) *Theme { return build(colorprofile.TrueColor, mode) }

func build(profile colorprofile.Profile, mode Mode) *Theme {
	c := colours
	switch mode {
	case Plain:
		return &Theme{Symbols: asciiSymbols, Profile: colorprofile.NoTTY}
	case Mono:
		c = palette{}
		profile = colorprofile.ANSI
	case unknownBackground:
		c = anyBackground
	}
	bare := lipgloss.NewStyle()
	s := func(text colour) lipgloss.Style { return bare.Foreground(text.resolve(profile, mode)) }
	on := func(text, back colour) lipgloss.Style { return s(text).Background(back.resolve(profile, mode)) }
	t := &Theme{
		Profile: profile, AwaitsBackground: mode == unknownBackground,
		Text: newStyle(s(c.text)), Muted: newStyle(s(c.muted)), Faint: newStyle(s(c.faint)),
		Bold:   newStyle(s(c.text).Bold(true)),
		Accent: newStyle(s(c.accent)), Title: newStyle(s(c.title).Bold(true)),
		Good: newStyle(s(c.good)), Warn: newStyle(s(c.warn)), Bad: newStyle(s(c.bad).Bold(true)),
		Info:   newStyle(s(c.info)),
		Key:    newStyle(s(c.accent).Bold(true)),
		Letter: newStyle(s(c.muted).Underline(true)), LetterActive: newStyle(s(c.accent).Underline(true)),
		Header: newStyle(on(c.barText, c.bar)), HeaderMuted: newStyle(on(c.barMuted, c.bar)),
		Tab: newStyle(s(c.muted)), TabActive: newStyle(on(c.barText, c.selected).Bold(true)),
		Selected:     newStyle(on(colour{}, c.selected)),
		SelectedIdle: newStyle(on(colour{}, c.idle)),
		Marked:       newStyle(s(c.warn).Bold(true)), Banner: newStyle(s(c.bad).Bold(true)),
		Input: newStyle(on(c.text, c.field)), Caret: newStyle(bare.Reverse(true)),
		Button:        newStyle(on(c.text, c.field)),
		ButtonFocused: newStyle(on(c.barText, c.selected).Bold(true)),
		Symbols:       unicodeSymbols,
	}
	if mode == unknownBackground {
		t.Selected = newStyle(on(c.barText, c.selected))
		t.SelectedIdle = newStyle(on(c.barText, c.idle))
		t.Input = newStyle(on(c.barText, c.field))
		t.Button = t.Input
		// Reversing would take the terminal's own colours, and black does not stand out from a dark field.
		t.Caret = newStyle(on(c.barText, c.accent))
	}
	if mode == Mono {
		reverse := newStyle(bare.Reverse(true))
		t.Header, t.HeaderMuted, t.Selected, t.ButtonFocused, t.Banner = reverse, reverse, reverse, reverse, reverse
		t.SelectedIdle = newStyle(bare.Underline(true))
		t.Faint = newStyle(bare.Faint(true))
		t.TabActive = newStyle(bare.Bold(true).Underline(true))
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
