package tui

import (
	"context"
	"time"

	"charm.land/bubbles/v2/key"
	tea "charm.land/bubbletea/v2"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/tui/internal/component/form"
	"reprise.dev/reprise/tui/internal/component/modal"
	"reprise.dev/reprise/tui/internal/component/toast"
	"reprise.dev/reprise/tui/internal/feed"
	"reprise.dev/reprise/tui/internal/keys"
	"reprise.dev/reprise/tui/internal/screen"
	"reprise.dev/reprise/tui/internal/screen/diff"
	"reprise.dev/reprise/tui/internal/screen/effects"
	"reprise.dev/reprise/tui/internal/screen/failures"
	"reprise.dev/reprise/tui/internal/screen/overview"
	"reprise.dev/reprise/tui/internal/screen/progress"
	"reprise.dev/reprise/tui/internal/screen/replays"
	"reprise.dev/reprise/tui/internal/screen/review"
	"reprise.dev/reprise/tui/internal/screen/schedule"
	"reprise.dev/reprise/tui/internal/theme"
)

// app is the root model. Only the program's event loop uses it.
type app struct {
	opts Options
	env  *screen.Env
	w, h int
	// after sends a message after a delay; tests replace it.
	after func(d time.Duration, msg tea.Msg) tea.Cmd

	screens map[screen.ID]screen.Screen
	current screen.ID
	history []visit // previous screens, unchanged
	replay  string  // the selected replay

	modals []modal.Modal
	dialog dialogKeys
	prompt *prompt
	toasts toast.Stack
	typed  []string // previous commands, newest last

	night  *feed.Feed[status.Status] // the status, of which every screen shows the urgent items
	atWork map[string]bool           // replays that were running at the last read
	clock  *feed.Feed[time.Duration] // difference between the database's clock and this one
	who    *feed.Feed[record.Identity]

	frame   string // as last drawn
	dirty   bool   // the frame must be drawn again
	drawn   int    // number of frames so far
	minute  int64  // minute that the frame shows
	away    bool   // the banner is visible
	crash   *CrashError
	quit    func() // ends the program from outside of Update
	quitted bool
	every   int    // interval between two reads of the current screen, in seconds
	titled  string // the terminal's current title
}

func newApp(ctx context.Context, o Options, th *theme.Theme) *app {
	if o.Local == nil {
		o.Local = time.Now
	}
	if o.ReadOnly {
		o.Data = watching{o.Data}
	}
	a := &app{
		opts: o, current: o.start, replay: o.Replay, dirty: true, quit: func() {}, dialog: dialogKeys{seen: seen},
		atWork: map[string]bool{},
	}
	a.after = func(d time.Duration, msg tea.Msg) tea.Cmd { return tea.Tick(d, func(time.Time) tea.Msg { return msg }) }
	a.night = feed.New(ctx, func(ctx context.Context) (status.Status, error) {
		s, err := o.Data.Status(ctx)
		return overview.Still(s), err
	}).Every(10 * time.Second)
	a.clock = feed.New(ctx, func(ctx context.Context) (time.Duration, error) {
		now, err := o.Data.Now(ctx)
		if err != nil {
			return 0, err
		}
		// Rounding hides the network's jitter.
		return now.Sub(o.Local()).Round(time.Second), nil
	}).Every(30 * time.Second)
	a.who = feed.New(ctx, o.Data.Identity).Every(time.Minute)
	a.who.Value = o.Identity
	a.setLanguage(ctx, language(o.Language), th)
	return a
}

// setLanguage restarts the screens in another language.
func (a *app) setLanguage(ctx context.Context, l message.Language, th *theme.Theme) {
	p := text.NewPrinter(l, a.opts.Zone)
	if a.opts.Handlers != nil {
		p.Handlers = &a.opts.Handlers
		p = p.For("")
	}
	bound := keys.New(p)
	_ = bound.Rebind(a.opts.Keys) // checked at the start
	a.env = &screen.Env{
		Printer: p, Theme: th, Keys: bound, Ctx: ctx,
		Local: a.opts.Local, Now: func() time.Time { return a.opts.Local().Add(a.clock.Value) },
		After: func(d time.Duration, msg tea.Msg) tea.Cmd { return a.after(d, msg) },
		Open:  a.openDialog, Await: a.await, Statements: a.opts.Statements,
		IsServedByPasses: func() bool { return a.night.Value.Passes != nil && !a.night.Value.Still() },
		WaitingResends:   a.waitingResends,
		IsReadOnly:       a.opts.ReadOnly,
	}
	a.screens, a.history = map[screen.ID]screen.Screen{}, nil
	if a.current == screen.Order { // an order must be chosen first
		a.current = screen.Overview
	}
}

// Init starts the clock. It does not wait for the terminal's background, because some terminals never answer.
func (a *app) Init() tea.Cmd {
	var askBackground tea.Cmd
	if a.env.Theme.AwaitsBackground {
		askBackground = tea.RequestBackgroundColor
	}
	return a.guard(tea.Batch(askBackground, a.env.After(time.Second, tickMsg{}), a.poll()))
}

// screen returns the current screen. Screens are created on first use.
func (a *app) screen() screen.Screen { return a.open(a.current) }

func (a *app) open(id screen.ID) screen.Screen {
	if s, ok := a.screens[id]; ok {
		return s
	}
	var s screen.Screen
	switch id {
	case screen.Overview:
		s = overview.New(a.env, a.opts.Data, a.night)
	case screen.Replays:
		s = replays.New(a.env, a.opts.Data)
	case screen.Progress:
		s = progress.New(a.env, a.opts.Data, a.replay)
	case screen.Diff:
		s = diff.New(a.env, a.opts.Data, a.replay)
	case screen.Review:
		s = review.New(a.env, a.opts.Data, a.opts.Origin)
	case screen.Schedule:
		s = schedule.New(a.env, a.opts.Data).WithStatus(a.night)
	case screen.Failures:
		s = failures.New(a.env, a.opts.Data, a.replay)
	case screen.Effects:
		s = effects.New(a.env, a.opts.Data, query.Effects{}).WithDecider(a.opts.Data, a.opts.Origin)
	}
	a.screens[id] = s
	return s
}

// Update handles a message. After a panic the dashboard ends and restores the terminal.
func (a *app) Update(msg tea.Msg) (m tea.Model, cmd tea.Cmd) {
	defer func() {
		if r := recover(); r != nil {
			a.crash = crashed(a.opts.CrashDir, a.opts.Version, r)
			m, cmd = a, tea.Quit
		}
	}()
	cmd = a.update(msg)
	if a.quitted || a.crash != nil {
		return a, tea.Quit
	}
	return a, a.guard(tea.Batch(cmd, a.poll()))
}

func (a *app) update(msg tea.Msg) tea.Cmd {
	switch msg := msg.(type) {
	case tickMsg:
		return a.tick()
	case feed.Result:
		return a.read(msg)
	case keysArrived:
		a.dialog.arrived = time.Time(msg)
		return nil
	case crashMsg:
		a.crash = msg.err
		return nil
	}
	a.dirty = true
	switch msg := msg.(type) {
	case tea.WindowSizeMsg:
		a.w, a.h = msg.Width, msg.Height
		return nil
	case tea.KeyPressMsg:
		return a.key(msg)
	case tea.PasteMsg:
		return a.paste(msg)
	case tea.BackgroundColorMsg:
		a.env.Theme.SetBackground(msg.IsDark())
		return nil
	case tea.MouseMsg:
		return a.mouse(msg)
	case tea.ResumeMsg:
		return tea.Batch(tea.ClearScreen, tea.RequestWindowSize)
	case screen.Go:
		return a.follow(msg)
	case screen.Show:
		a.openDialog(msg.Modal)
		return nil
	case awaited:
		return a.awaitedCame(msg)
	case screen.Toast:
		a.toasts.Add(toast.Message(msg), a.env.Local())
		return nil
	case screen.Changed:
		return a.changed(msg)
	case chosen:
		if a.replay == "" {
			a.about(msg.replay)
		}
		return nil
	case stopped:
		return a.ring(msg.replay)
	case screen.Exec:
		return a.execute(msg)
	case redraw:
		return tea.ClearScreen
	case form.Done:
		return a.done(msg)
	case filterDue:
		return a.filter(msg)
	}
	return a.broadcast(msg)
}

// redraw repaints the screen after another program has used it.
type redraw struct{}

// broadcast sends a message to every screen, previous ones included: each recognises its own.
func (a *app) broadcast(msg tea.Msg) tea.Cmd {
	var cmds []tea.Cmd
	told := map[screen.Screen]bool{}
	tell := func(s screen.Screen) {
		if s != nil && !told[s] {
			told[s] = true
			cmds = append(cmds, s.Update(msg))
		}
	}
	for _, id := range screen.All {
		tell(a.screens[id])
	}
	for _, v := range a.history {
		tell(v.screen)
	}
	return tea.Batch(cmds...)
}

// changed closes the dialogs, reports the result, and reads all data again.
func (a *app) changed(msg screen.Changed) tea.Cmd {
	a.modals = nil
	if msg.Toast.Text != "" {
		a.toasts.Add(toast.Message(msg.Toast), a.env.Local())
	}
	a.hurry()
	if msg.Then == nil {
		return nil
	}
	return screen.Send(msg.Then)
}

// done passes a result to its form. If that is closed already, the result is still reported.
func (a *app) done(msg form.Done) tea.Cmd {
	for i, m := range a.modals {
		f, ok := m.(*form.Form)
		if !ok || !f.Owns(msg) {
			continue
		}
		over, cmd := f.Update(msg)
		if over {
			a.modals = append(a.modals[:i:i], a.modals[i+1:]...)
		}
		return cmd
	}
	if msg.Err != nil {
		a.toasts.Add(toast.Message{Kind: toast.Bad, Text: a.env.Error(msg.Err)}, a.env.Local())
		return nil
	}
	if _, dialog := msg.Then.(screen.Show); dialog || msg.Then == nil { // the next dialog is no longer wanted
		return nil
	}
	return screen.Send(msg.Then)
}

func (a *app) key(msg tea.KeyPressMsg) tea.Cmd {
	k := a.env.Keys
	switch {
	case msg.String() == "ctrl+c":
		a.quitted = true
		return nil
	case key.Matches(msg, k.Suspend):
		return a.suspend()
	case a.tooSmall():
		a.quitted = key.Matches(msg, k.Quit)
		return nil
	case a.prompt != nil:
		return a.promptKey(msg)
	case a.dialog.awaiting > 0:
		return a.keyBeforeDialog(msg)
	case len(a.modals) > 0:
		return a.modalKey(msg)
	case key.Matches(msg, k.Quit):
		a.quitted = true
		return nil
	case key.Matches(msg, k.Help):
		a.modals = append(a.modals, a.newHelp())
		return nil
	case key.Matches(msg, k.Command):
		a.prompt = newCommandPrompt()
		return nil
	case key.Matches(msg, k.Stop) && a.canStop():
		return a.switchSending("stop", "")
	case key.Matches(msg, k.Filter):
		return a.openFilter()
	case key.Matches(msg, k.Copy):
		return a.copySelection()
	case key.Matches(msg, k.Explain):
		return a.explain("")
	case key.Matches(msg, k.Match) && a.text() != nil && a.text().Searching():
		by := 1
		if msg.String() == "N" {
			by = -1
		}
		a.text().Next(by)
		return nil
	case key.Matches(msg, k.Refresh):
		a.hurry()
		return tea.ClearScreen
	case key.Matches(msg, k.Screen):
		a.show(screen.ID(msg.String()[0]-'0'), "")
		return a.newest()
	case key.Matches(msg, k.Back):
		a.back()
		return nil
	}
	if cmd, sorted := a.sort(msg); sorted {
		return cmd
	}
	return a.screen().Update(msg)
}

// paste gives text to the input that has the focus. Without one the text is ignored, because it must never act as keys.
func (a *app) paste(msg tea.PasteMsg) tea.Cmd {
	switch {
	case a.tooSmall():
	case a.prompt != nil:
		return a.editPrompt(msg)
	case a.dialog.awaiting > 0:
		a.dropped(1)
	case len(a.modals) > 0:
		_, cmd := a.modals[len(a.modals)-1].Update(msg)
		return cmd
	}
	return nil
}

func (a *app) modalKey(msg tea.KeyPressMsg) tea.Cmd {
	last := len(a.modals) - 1
	if f, ok := a.modals[last].(*form.Form); ok && f.Decides(msg) && a.unseen() {
		a.dropped(1)
		return nil
	}
	over, cmd := a.modals[last].Update(msg)
	if over {
		a.modals = a.modals[:last]
	}
	return cmd
}
