package tui

import (
	"slices"
	"strings"
	"time"

	tea "charm.land/bubbletea/v2"

	"charm.land/bubbles/v2/key"
	"github.com/charmbracelet/x/ansi"

	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/tui/internal/layout"
	"reprise.dev/reprise/tui/internal/screen"
	"reprise.dev/reprise/tui/internal/screen/overview"
	"reprise.dev/reprise/tui/internal/theme"
)

// The smallest usable window.
const (
	minWidth  = 60
	minHeight = 12
)

// ascii replaces drawing characters, keeping their width.
var ascii = strings.NewReplacer(
	"…", "~", "←", "<", "→", ">", "↑", "^", "↓", "v", "—", "-", "–", "-", "·", "-", "×", "x", "“", `"`, "”", `"`,
)

func (a *app) tooSmall() bool { return a.w < minWidth || a.h < minHeight }

// View returns the frame and the modes of the terminal.
func (a *app) View() tea.View {
	view := tea.NewView(a.render())
	view.AltScreen = true
	if a.opts.Mouse && !a.env.Theme.ASCII {
		view.MouseMode = tea.MouseModeCellMotion
	}
	return view
}

// render returns the frame. It is drawn again only after a change.
func (a *app) render() (frame string) {
	defer func() {
		if r := recover(); r != nil {
			a.crash = crashed(a.opts.CrashDir, a.opts.Version, r)
			frame = ""
			go a.quit() // the event loop itself is drawing, and could not take the message
		}
	}()
	if !a.dirty || a.crash != nil {
		return a.frame
	}
	a.dirty = false
	a.drawn++
	a.frame = layout.Join(a.draw())
	if a.env.Theme.ASCII {
		a.frame = ascii.Replace(a.frame)
	}
	return a.frame
}

func (a *app) draw() layout.Block {
	w, h := a.w, a.h
	switch {
	case w <= 0 || h <= 0:
		return nil
	case a.tooSmall():
		return a.small(w, h)
	}
	out := layout.Block{a.header(w), a.tabs(w)}
	if h := a.trouble(); h.Err != nil {
		out = append(out, a.banner(w))
	} else if a.who.Value.Interrupted {
		out = append(out, a.env.Theme.Banner.Render(text.Pad(" "+a.env.Theme.Warning+" "+a.env.S(text.BannerRestored), w)))
	} else {
		out = append(out, a.stopBanner(w)...)
	}
	said := a.toasts.Lines(a.env.Theme, w, max(h/4, 1))
	room := h - len(out) - len(said) - 1
	body := layout.Fit(a.screen().View(w, room), w, room)
	for i, m := range a.modals {
		if i == len(a.modals)-1 {
			body = layout.Center(a.dimmed(body), m.View(w-2, room))
		}
	}
	out = append(append(out, body...), said...)
	return layout.Fit(append(out, a.footer(w)), w, h)
}

// dimmed returns the background of a dialog.
func (a *app) dimmed(b layout.Block) layout.Block {
	out := make(layout.Block, len(b))
	for i, line := range b {
		out[i] = a.env.Theme.Faint.Render(ansi.Strip(line))
	}
	return out
}

// small shows that the window is too small.
func (a *app) small(w, h int) layout.Block {
	e := a.env
	var lines layout.Block
	for _, s := range []string{
		e.S(text.TooSmall, w, h), e.S(text.TooSmallNeeds, minWidth, minHeight),
		e.S(text.TooSmallQuit),
	} {
		lines = append(lines, text.WrapWords(s, w)...)
	}
	return layout.Fit(lines, w, h)
}

// header shows the database, the role and the time there.
func (a *app) header(w int) string {
	e, o := a.env, a.opts
	t := e.Theme
	right := " " + e.ShortClock(e.Now()) + " "
	if every := a.interval(); every > 0 {
		right = " " + e.S(text.HeadEvery, every) + " " + t.Dot + right
	}
	name := " Reprise "
	room := w - text.Width(name) - text.Width(right)
	facts := ""
	const gap = 5
	add := func(fact string) { // most important facts first
		if more := facts + "  " + t.Dot + "  " + fact; facts == "" && fact != "" {
			facts = text.Truncate(fact, room)
		} else if fact != "" && text.Width(more) <= room {
			facts = more
		}
	}
	who := a.who.Value
	if who.Database != "" {
		add(text.Clean(who.Database) + "@" + text.Clean(who.Server))
	}
	add(text.Clean(who.Environment))
	if o.ReadOnly {
		add(e.S(text.HeadReadOnly))
	}
	role := ""
	if who.Role != "" {
		role = e.S(text.HeadRole, text.Clean(who.Role))
	}
	left := room - text.Width(facts) - gap
	urgent := a.urgent(left - gap - text.Width(role))
	if urgent == "" { // more important than the role
		urgent = a.urgent(left)
	}
	for _, fact := range []string{urgent, role, text.Clean(o.Host), text.Clean(o.Version)} {
		before := facts
		if add(fact); fact != "" && facts == before { // the rest matters less
			break
		}
	}
	return t.Header.Render(name) + t.HeaderMuted.Render(text.Pad(facts, room)) + t.Header.Render(right)
}

// urgent names what needs a person, most urgent first, in w columns; "" on the screen that lists it.
func (a *app) urgent(w int) string {
	e := a.env
	words := overview.Words(e.Printer, a.night.Value)
	for n := len(words); n > 0 && a.current != screen.Overview; n-- {
		said := e.Theme.Warning + " " + strings.Join(words[:n], ", ")
		if left := len(words) - n; left > 0 {
			said += " +" + e.Int(int64(left))
		}
		if text.Width(said) <= w {
			return said
		}
	}
	return ""
}

// tabs shows the names of the screens, and at the right the subject of the current one. For a screen without a key it
// shows the path to it.
func (a *app) tabs(w int) string {
	if !a.current.HasKey() {
		return a.trail(w)
	}
	e := a.env
	t := e.Theme
	var tabs []screen.ID
	for _, id := range screen.All {
		if id.HasKey() {
			tabs = append(tabs, id)
		}
	}
	names, room := make([]string, len(tabs)), w
	for i, id := range tabs {
		names[i] = string(rune('0'+int(id))) + " " + e.S(id.Name())
	}
	counts := map[screen.ID]string{}
	if n := a.night.Value.Causes(); n > 0 {
		counts[screen.Overview] = t.Warning + e.Int(n)
	}
	if n := a.toReview(); n > 0 {
		counts[screen.Review] = " " + e.Compact(n)
	}
	for _, n := range counts {
		room -= text.Width(n)
	}
	gap, after := " ", "" // after separates a count from the next tab's number
	if text.Width(strings.Join(names, ""))+2*len(names) >= room {
		gap, after = "", " "
		shorten(names, room-len(names)-len(counts)-1)
	}
	var b strings.Builder
	for i, id := range tabs {
		name := names[i] + counts[id]
		switch {
		case id != a.current:
			b.WriteString(t.Tab.Render(gap + name + " "))
		case t.TabActive == (theme.Style{}):
			b.WriteString("[" + name + "]")
		default:
			b.WriteString(t.TabActive.Render(" " + name + " "))
		}
		if counts[id] != "" {
			b.WriteString(t.Tab.Render(after))
		}
	}
	subject := text.Clean(a.screen().Subject())
	if text.Width(subject) > w-text.Width(b.String())-2 { // the screen's own title has it too
		subject = ""
	}
	if subject == "" {
		return text.Pad(b.String(), w)
	}
	return text.Spread(b.String(), t.Accent.Render(subject)+" ", w)
}

// trail shows the path to the current screen, as far as it fits.
func (a *app) trail(w int) string {
	e := a.env
	t := e.Theme
	crumb := func(s screen.Screen) string {
		return strings.TrimSpace(e.S(s.ID().Name()) + " " + text.Clean(s.Subject()))
	}
	here := text.Truncate(" "+crumb(a.screen())+" ", w)
	before := ""
	for i := len(a.history) - 1; i >= 0; i-- {
		more := " " + crumb(a.history[i].screen) + " " + t.Right + before
		if text.Width(more)+text.Width(here) > w {
			break
		}
		before = more
		if a.history[i].screen.ID().HasKey() && i < len(a.history)-1 {
			break
		}
	}
	return text.Pad(t.Tab.Render(before)+t.TabActive.Render(here), w)
}

// shorten cuts the longest names, a letter at a time, until all fit in w columns.
func shorten(names []string, w int) {
	for text.Width(strings.Join(names, "")) > w {
		longest := 0
		for i, name := range names {
			if text.Width(name) > text.Width(names[longest]) {
				longest = i
			}
		}
		letters := []rune(names[longest])
		if len(letters) <= 3 {
			return
		}
		names[longest] = string(letters[:len(letters)-1])
	}
}

// toReview counts the effects that the screen Review has.
func (a *app) toReview() int64 {
	var n int64
	for _, f := range slices.Concat(a.night.Value.Needs, a.night.Value.Notes) {
		if f.Kind == status.Uncertain || f.Kind == status.Refused {
			n += f.Count
		}
	}
	return n
}

// banner reports a lost database, the age of the data, and the time of the next attempt.
func (a *app) banner(w int) string {
	e, h := a.env, a.trouble()
	t := e.Theme
	now := e.Local()
	stale := e.S(text.BannerNothing)
	if !h.Good.IsZero() {
		stale = e.S(text.BannerStale, e.Elapsed(now.Sub(h.Good)))
	}
	retry := e.S(text.BannerTrying)
	if left := h.Retry.Sub(now); left >= time.Second {
		retry = e.S(text.BannerRetry, e.Elapsed(left))
	}
	what := text.BannerFailed
	if a.clock.Health().Err != nil {
		what = text.BannerAway
	}
	tail := "  " + stale + " " + t.Dot + " " + retry + " "
	line := " " + t.Warning + " " + e.S(what) + ": "
	line += a.reason(h.Err, w-text.Width(line)-text.Width(tail))
	return t.Banner.Render(text.Spread(text.Truncate(line, max(w-text.Width(tail), w/3)), tail, w))
}

// footer shows the prompt, or the keys that work now.
func (a *app) footer(w int) string {
	e := a.env
	if a.prompt != nil {
		return a.prompt.view(e, w, a.candidates())
	}
	k := e.Keys
	hints := a.screen().Keys()
	if len(a.modals) > 0 {
		hints = a.modals[len(a.modals)-1].Keys()
		return text.Pad(hintLine(e, hints, w), w)
	}
	everywhere := []key.Binding{k.Help, k.Command, k.Quit}
	if w < 110 {
		everywhere = everywhere[:1]
	}
	tail := hintLine(e, everywhere, w)
	head := hintLine(e, hints, max(w-text.Width(tail)-2, 0))
	return text.Spread(head, tail, w)
}
