package tui

import (
	"maps"
	"slices"
	"strings"

	"charm.land/bubbles/v2/key"
	tea "charm.land/bubbletea/v2"

	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/internal/component/input"
	"reprise.dev/reprise/tui/internal/component/modal"
	"reprise.dev/reprise/tui/internal/component/pager"
	"reprise.dev/reprise/tui/internal/layout"
	"reprise.dev/reprise/tui/internal/screen"
)

// help lists all keys and commands with what they do. A search leaves only those that have its words.
type help struct {
	env      *screen.Env
	groups   []helpGroup
	text     pager.Pager
	search   input.Line
	isTyping bool
}

type helpGroup struct {
	title bilingual.Text
	// nameWidth is the width of the column that has the keys or commands.
	nameWidth int
	entries   []helpEntry
}

type helpEntry struct {
	name, does string
	// hint is the key's word in the last line of the screen. A search finds it too.
	hint string
	// isUnable says that the key does nothing now.
	isUnable bool
}

const (
	helpKeyWidth     = 7
	helpCommandWidth = 28
)

func (a *app) newHelp() *help {
	e := a.env
	everywhere := e.Keys.Everywhere()
	if a.canStop() {
		everywhere = slices.Insert(everywhere, 0, e.Keys.Stop)
	}
	return &help{env: e, search: input.New(""), groups: []helpGroup{
		{text.HelpHere, helpKeyWidth, a.entriesOfScreen()},
		{text.HelpEverywhere, helpKeyWidth, a.entriesOfKeys(everywhere)},
		{text.HelpMoving, helpKeyWidth, a.entriesOfKeys(e.Keys.Moving())},
		{text.HelpCommands, helpCommandWidth, a.entriesOfCommands()},
	}}
}

func (a *app) entriesOfKeys(bindings []key.Binding) (entries []helpEntry) {
	for _, binding := range bindings {
		if shown := binding.Help(); binding.Enabled() {
			does := describeKey(a.env, a.screen().ID(), shown.Desc)
			entries = append(entries, helpEntry{name: shown.Key, does: does, hint: shown.Desc})
		}
	}
	return entries
}

func (a *app) entriesOfScreen() []helpEntry {
	e := a.env
	current := a.screen()
	entries := a.entriesOfKeys(current.Keys())
	if columns := tableOf(current); columns != nil && sortable(columns) != "" {
		at := slices.IndexFunc(entries, func(entry helpEntry) bool { return entry.name == e.Keys.Sort.Help().Key })
		if at < 0 {
			at = len(entries) - 1
		}
		entries = slices.Insert(entries, at+1, helpEntry{name: "A-Z", does: e.S(text.KeySortBy, sortable(columns))})
	}
	if explainer, ok := current.(screen.Explainer); ok {
		for _, unable := range explainer.Unable() {
			shown := unable.Key.Help()
			entries = append(entries,
				helpEntry{name: shown.Key, does: e.S(text.OnlyWhen, shown.Desc, e.S(unable.Why)), isUnable: true})
		}
	}
	return entries
}

func (a *app) entriesOfCommands() (entries []helpEntry) {
	for _, known := range a.commands() {
		entries = append(entries, helpEntry{name: known.usage, does: a.env.S(known.help)})
	}
	for _, name := range slices.Sorted(maps.Keys(a.opts.Commands)) {
		line := text.CleanLine("$ " + strings.Join(a.opts.Commands[name], " "))
		entries = append(entries, helpEntry{name: text.CleanLine(name), does: line})
	}
	return entries
}

// Update searches, scrolls or closes. Leaving ends a search first.
func (h *help) Update(msg tea.Msg) (done bool, cmd tea.Cmd) {
	if _, isPaste := msg.(tea.PasteMsg); isPaste && h.isTyping {
		h.search.Update(msg)
	}
	pressed, ok := msg.(tea.KeyPressMsg)
	if !ok {
		return false, nil
	}
	k := h.env.Keys
	scrolls := []string{"up", "down", "pgup", "pgdown"}
	switch {
	case key.Matches(pressed, k.Dismiss) && h.isSearching():
		h.isTyping = false
		h.search.Set("")
	case h.isTyping && key.Matches(pressed, k.Submit):
		h.isTyping = false
	case h.isTyping && !slices.Contains(scrolls, pressed.String()):
		h.search.Update(pressed)
	case key.Matches(pressed, k.Filter):
		h.isTyping = true
	case !screen.ScrollText(k, pressed, &h.text):
		return key.Matches(pressed, k.Dismiss, k.Help, k.Quit, k.Open), nil
	}
	return false, nil
}

func (h *help) isSearching() bool { return h.isTyping || h.search.Value() != "" }

// Keys are those that search, scroll and close.
func (h *help) Keys() []key.Binding {
	k := h.env.Keys
	if h.isTyping {
		return []key.Binding{k.Dismiss, k.Submit, k.PageDown}
	}
	search := k.Filter
	search.SetHelp(search.Help().Key, h.env.S(bilingual.Text{"search", "buscar"}))
	return []key.Binding{k.Dismiss, search, k.Up, k.Down, k.PageDown}
}

// View lists the groups, side by side if there is room. While a person searches, the box keeps its size.
func (h *help) View(w, height int) layout.Block {
	const (
		widestColumn    = 84
		narrowestColumn = 64
		gap             = "   "
		frame           = 5 // The box has two sides with their margins, and the text a scroll bar.
	)
	e := h.env
	columnWidth := min((w-frame-len(gap))/2, widestColumn)
	hasTwoColumns := columnWidth >= narrowestColumn
	if hasTwoColumns {
		w = 2*columnWidth + len(gap) + frame
	} else {
		columnWidth = min(w-frame, widestColumn)
		w = columnWidth + frame
	}
	arrange := func(search string) layout.Block {
		if !hasTwoColumns {
			return h.column(h.groups, search, columnWidth)
		}
		left := h.column(h.groups[:2], search, columnWidth)
		right := h.column(h.groups[2:], search, columnWidth)
		rows := max(len(left), len(right))
		return layout.Beside(gap, layout.Fit(left, columnWidth, rows), layout.Fit(right, columnWidth, rows))
	}
	inner := w - frame + 1
	lines := append(arrange(""), "", e.Theme.Muted.Render(text.Truncate(e.S(text.HelpQuit), inner)))
	room := max(min(len(lines), height-2), 1)
	var body layout.Block
	if h.isSearching() {
		body = layout.Block{e.Theme.Key.Render("/ ") + h.search.View(e.Theme, inner-2, h.isTyping, "")}
		lines = arrange(h.search.Value())
	}
	if len(lines) == 0 {
		lines = layout.Block{e.Theme.Muted.Render(e.S(bilingual.Text{"Nothing here has these words.", "Nada aqui tem essas palavras."}))}
	}
	body = append(body, h.text.View(e.Theme, "help "+h.search.Value(), lines, inner, room-len(body))...)
	return modal.Box(e.Theme, e.S(text.HelpTitle), body, w)
}

// column draws the entries of some groups that a search finds, and the titles of their groups.
func (h *help) column(groups []helpGroup, search string, w int) (out layout.Block) {
	for _, group := range groups {
		var lines layout.Block
		for _, entry := range group.entries {
			if entry.isFoundBy(search) {
				lines = append(lines, h.entryLines(entry, group.nameWidth, w)...)
			}
		}
		if len(lines) == 0 {
			continue
		}
		if len(out) > 0 {
			out = append(out, "")
		}
		out = append(out, h.env.Theme.Title.Render(text.Truncate(h.env.S(group.title), w)))
		out = append(out, lines...)
	}
	return out
}

func (h *help) entryLines(entry helpEntry, nameWidth, w int) (out layout.Block) {
	t := h.env.Theme
	nameStyle := t.Key
	style := t.Text
	if entry.isUnable {
		nameStyle = t.Muted
		style = t.Muted
	}
	name := entry.name
	if text.Width(name) > nameWidth {
		out = append(out, nameStyle.Render(text.Truncate(name, w)))
		name = ""
	}
	for _, part := range text.WrapWords(entry.does, max(w-nameWidth-1, 8)) {
		out = append(out, nameStyle.Render(text.Pad(name, nameWidth))+" "+style.Render(part))
		name = ""
	}
	return out
}

// isFoundBy reports whether an entry has all words of a search. A single character asks for that key, because nearly
// every sentence has it.
func (entry helpEntry) isFoundBy(search string) bool {
	searched := strings.ToLower(entry.name + "\n" + entry.hint + "\n" + entry.does)
	words := strings.Fields(search)
	if len(words) == 1 && len([]rune(words[0])) == 1 {
		return slices.Contains(strings.Fields(strings.ToLower(entry.name)), strings.ToLower(words[0]))
	}
	isLacking := func(word string) bool { return !strings.Contains(searched, strings.ToLower(word)) }
	return !slices.ContainsFunc(words, isLacking)
}
