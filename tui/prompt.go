package tui

import (
	"slices"
	"strings"
	"time"

	tea "charm.land/bubbletea/v2"

	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/internal/component/input"
	"reprise.dev/reprise/tui/internal/component/pager"
	"reprise.dev/reprise/tui/internal/component/toast"
	"reprise.dev/reprise/tui/internal/screen"
)

// prompt is the input line for a filter, which applies while typing, or a command.
type prompt struct {
	command bool
	text    *pager.Pager // the text to search, or nil
	line    input.Line
	before  string         // the filter before
	in      bilingual.Text // the fields that a filter searches
	turn    int            // number of the last key press
	tab     int            // how often completion was requested
	stem    string         // the text before completion
	past    int            // position in the history
}

func newCommandPrompt() *prompt { return &prompt{command: true, line: input.New("")} }

// filterDue applies the filter after a pause in typing.
type filterDue struct {
	prompt *prompt
	turn   int
}

// pause is the delay before a filter applies.
const pause = 200 * time.Millisecond

func (a *app) openFilter() tea.Cmd {
	if p := a.text(); p != nil {
		a.prompt = &prompt{text: p, line: input.New("")}
		return nil
	}
	f, ok := a.screen().(screen.Filterer)
	if !ok {
		return a.env.Tell(toast.Info, text.NothingToFilter)
	}
	a.prompt = &prompt{line: input.New(f.Filter()), before: f.Filter(), in: f.Searched()}
	return nil
}

func (a *app) promptKey(msg tea.KeyPressMsg) tea.Cmd {
	p := a.prompt
	switch msg.String() {
	case "esc":
		a.prompt = nil
		if !p.command && p.text == nil {
			return a.setFilter(p.before)
		}
		return nil
	case "enter":
		a.prompt = nil
		switch {
		case p.command:
			return a.run(p.line.Value())
		case p.text != nil:
			return a.search(p.text, p.line.Value())
		}
		return a.setFilter(p.line.Value())
	case "tab":
		if p.command {
			p.complete(a.completions)
		}
		return nil
	case "up", "down":
		if p.command {
			p.recall(a.typed, msg.String() == "up")
		}
		return nil
	case "backspace":
		if p.line.Value() == "" {
			a.prompt = nil
			return nil
		}
	}
	return a.editPrompt(msg)
}

// editPrompt gives a key or a pasted text to the prompt's line.
func (a *app) editPrompt(msg tea.Msg) tea.Cmd {
	p := a.prompt
	if !p.line.Update(msg) {
		return nil
	}
	p.tab = 0
	if p.command || p.text != nil {
		return nil
	}
	p.turn++
	return a.env.After(pause, filterDue{p, p.turn})
}

// text returns the text that has the focus, or nil.
func (a *app) text() *pager.Pager {
	if r, ok := a.screen().(screen.Reader); ok {
		return r.Text()
	}
	return nil
}

func (a *app) search(p *pager.Pager, s string) tea.Cmd {
	if !p.Find(s) {
		return a.env.Tell(toast.Info, text.NotFound, text.Clean(s))
	}
	return nil
}

func (a *app) filter(msg filterDue) tea.Cmd {
	if a.prompt != msg.prompt || msg.prompt.turn != msg.turn {
		return nil
	}
	return a.setFilter(msg.prompt.line.Value())
}

func (a *app) setFilter(s string) tea.Cmd {
	f, ok := a.screen().(screen.Filterer)
	if !ok || f.Filter() == s {
		return nil
	}
	return f.SetFilter(s)
}

// complete replaces the input by the next completion.
func (p *prompt) complete(options func(line string) []string) {
	if p.tab == 0 {
		p.stem = p.line.Value()
	}
	all := options(p.stem)
	if len(all) == 0 {
		return
	}
	p.line.Set(all[p.tab%len(all)])
	p.tab++
}

// recall moves through the command history.
func (p *prompt) recall(typed []string, older bool) {
	if older {
		p.past = min(p.past+1, len(typed))
	} else {
		p.past = max(p.past-1, 0)
	}
	if p.past == 0 {
		p.line.Set("")
		return
	}
	p.line.Set(typed[len(typed)-p.past])
}

func (p *prompt) view(e *screen.Env, w int, candidates string) string {
	lead, hint := "/", e.S(text.PromptFilter, e.S(p.in))
	switch {
	case p.command:
		lead, hint = ":", e.S(text.PromptCommand)
	case p.text != nil:
		hint = e.S(text.PromptSearch)
	}
	tail := e.Theme.Muted.Render("  " + hint + " ")
	if candidates != "" {
		tail = e.Theme.Muted.Render("  " + text.Truncate(candidates, w/2) + " ")
	}
	room := w - text.Width(lead) - 1 - text.Width(tail)
	if room < 20 {
		tail, room = "", w-text.Width(lead)-1
	}
	return text.Spread(e.Theme.Key.Render(lead)+" "+p.line.View(e.Theme, room, true, ""), tail, w)
}

// candidates lists the completions of a partly typed command.
func (a *app) candidates() string {
	p := a.prompt
	if !p.command || p.line.Value() == "" {
		return ""
	}
	stem := p.stem
	if p.tab == 0 {
		stem = p.line.Value()
	}
	all := a.completions(stem)
	at := strings.LastIndex(stem, " ") + 1
	for i, line := range all {
		all[i] = text.Clean(line[min(at, len(line)):])
	}
	return strings.Join(all, "  ")
}

// completions returns the command lines with a prefix.
func (a *app) completions(line string) []string {
	name, arg, hasArg := strings.Cut(line, " ")
	var out []string
	if !hasArg {
		for own := range a.opts.Commands {
			if strings.HasPrefix(own, name) {
				out = append(out, own)
			}
		}
		for _, c := range a.commands() {
			for _, n := range c.names {
				if strings.HasPrefix(n, name) {
					out = append(out, n)
				}
			}
		}
		slices.Sort(out)
		return slices.Compact(out)
	}
	for _, option := range a.arguments(name) {
		if strings.HasPrefix(option, arg) {
			out = append(out, name+" "+option)
		}
	}
	return out
}
