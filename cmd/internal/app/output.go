package app

import (
	"os"

	"github.com/charmbracelet/x/term"

	"reprise.dev/reprise/batch/base/schedule"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/cmd/internal/sheet"
)

// Attended reports whether a person at a terminal can answer questions.
func (a *App) Attended() bool {
	return !a.JSON && term.IsTerminal(os.Stdin.Fd()) && term.IsTerminal(os.Stdout.Fd())
}

// Sheet returns the sheet on which a command prints its result.
func (a *App) Sheet() sheet.Sheet {
	return sheet.Sheet{Printer: a.Printer(), Writer: a.Stdout}
}

// FittedSheet returns a sheet that breaks its lines at the width of a terminal.
func (a *App) FittedSheet() sheet.Sheet {
	fitted := a.Sheet()
	fitted.Width = console.WidthOf(os.Stdout)
	return fitted
}

// SheetOf returns a sheet for a result about one handler, which has that handler's word for a key.
func (a *App) SheetOf(handler string) sheet.Sheet {
	return sheet.Sheet{Printer: a.Printer().For(handler), Writer: a.Stdout}
}

// OwnHandlers returns the handlers whose words the output uses. A configuration that says nothing of events, as
// beside a repair file, has the built-in handler by default, but its reader has no orders.
func (a *App) OwnHandlers() record.Handlers {
	if a.Config == nil {
		return record.Handlers{}
	}
	handlers := a.Config.Handlers()
	if hasOnlyDefault := len(handlers) == 1 && handlers["comissao"] != nil; hasOnlyDefault && len(a.Config.Effects) == 0 {
		return record.Handlers{}
	}
	return handlers
}

// StatusLine returns a line for the progress of one step.
func (a *App) StatusLine() *console.StatusLine { return console.NewStatusLine(a.Verbose) }

// Times returns the reader of times in flags and arguments.
func (a *App) Times() schedule.Reader { return a.Printer().Times(a.Zone()) }
