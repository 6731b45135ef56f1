// Package tui is the dashboard. It shows replays and lets people settle what only a person can decide. Closing it never
// stops work. It reads and commands only through [Data], its own interface, and contains no SQL.
//
// Each screen is a package below internal/screen, and each component one below internal/component. Styles are in
// internal/theme, keys in internal/keys, and texts in batch/text. The root model here routes messages, draws the frame
// around the screens, and polls for data: see poll.go.
package tui

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"syscall"
	"time"

	tea "charm.land/bubbletea/v2"
	"github.com/charmbracelet/x/term"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/tui/internal/screen"
	"reprise.dev/reprise/tui/internal/theme"
)

var (
	// ErrNoTerminal: there is no terminal; use the other commands, which print.
	ErrNoTerminal = errors.New("the dashboard needs a terminal; reprise replay list, show and review list print the same")
	// ErrInterrupted: a signal or a closed terminal ended the dashboard. The terminal is restored; work continues.
	ErrInterrupted = errors.New("interrupted")
)

// Options configure the dashboard.
type Options struct {
	Data     Data
	Language string // "en", "pt", or "": from LC_ALL, LC_MESSAGES or LANG
	Theme    string // auto, dark, light, mono, plain; "": auto
	Mouse    bool   // use the mouse; the terminal then selects text with shift
	ReadOnly bool   // refuse every command
	// Keys are the keys of actions, Commands the programs to run about the selected row: see [Check].
	Keys, Commands map[string][]string
	Zone           *time.Location // for times on the screen and for windows; nil: the machine's

	// Handlers have the team's words for a key; without them the screens say "order".
	Handlers record.Handlers
	// Statements names the providers that are statements in the database.
	Statements []string

	// Shown in the first line.
	Version, Host string
	Identity      record.Identity // as known at the start
	// Origin is recorded with every decision: host, operating-system user and program version.
	Origin string

	Replay   string // selected at the start
	CrashDir string // for the details of a panic; "": the user's cache directory
	StateDir string // for saved filters; "": the user's state directory

	In  io.Reader // nil: standard input
	Out io.Writer // nil: standard output
	// Local returns this machine's time; nil: time.Now.
	Local func() time.Time

	start screen.ID // 0: the overview
}

// Run shows the dashboard until the user leaves it. It returns nil then, [ErrInterrupted] after SIGINT, SIGTERM,
// SIGHUP, a closed terminal or the end of ctx, and a [CrashError] after a panic. It always restores the terminal.
func Run(ctx context.Context, o Options) (err error) {
	defer func() {
		if r := recover(); r != nil {
			err = crashed(o.CrashDir, o.Version, r)
		}
	}()
	if o.In == nil {
		o.In = os.Stdin
	}
	if o.Out == nil {
		o.Out = os.Stdout
	}
	if !isTerminal(o.In) || !isTerminal(o.Out) {
		return ErrNoTerminal
	}
	ctx, stop := signal.NotifyContext(ctx, syscall.SIGINT, syscall.SIGTERM, syscall.SIGHUP)
	defer stop()
	ctx, hangUp := context.WithCancel(ctx)
	defer hangUp()

	a := newApp(ctx, o, theme.New(o.Out, theme.Mode(o.Theme)))
	var p *tea.Program
	in := o.In
	if f, ok := in.(*os.File); ok {
		in = &watched{File: f, gone: hangUp, send: func(msg tea.Msg) { p.Send(msg) }}
	}
	p = tea.NewProgram(a,
		tea.WithContext(ctx),
		tea.WithInput(in),
		tea.WithOutput(o.Out),
		tea.WithColorProfile(a.env.Theme.Profile),
		tea.WithFPS(framesPerSecond),
		tea.WithoutSignalHandler(), // SIGHUP has to restore the terminal too
		tea.WithoutCatchPanics(),   // ours writes the stack to a file
	)
	a.quit = p.Quit
	_, err = p.Run()
	switch {
	case a.crash != nil:
		return a.crash
	case err != nil && ctx.Err() != nil:
		return ErrInterrupted
	case err != nil && errors.Is(err, syscall.EIO): // the terminal was closed
		return ErrInterrupted
	case err != nil:
		return fmt.Errorf("dashboard: %w", err)
	}
	return nil
}

// framesPerSecond limits how often bubbletea draws. A key press waits at most a thirtieth of a second for its frame.
const framesPerSecond = 30

func isTerminal(v any) bool {
	f, ok := v.(term.File)
	return ok && term.IsTerminal(f.Fd())
}

// language returns the configured language, or that of the environment.
func language(s string) message.Language {
	if s == "" || s == "auto" {
		return text.FromEnvironment()
	}
	return text.ParseLanguage(s)
}
