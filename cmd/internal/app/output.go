package app

import (
	"os"

	"github.com/charmbracelet/x/term"

	"reprise.dev/reprise/batch/schedule"
	"reprise.dev/reprise/cmd/internal/sheet"
)

// Attended reports whether a person at a terminal can answer questions.
func (a *App) Attended() bool {
	return !a.JSON && term.IsTerminal(os.Stdin.Fd()) && term.IsTerminal(os.Stdout.Fd())
}

// Sheet returns the sheet on which a command prints its result.
func (a *App) Sheet() sheet.Sheet {
	return sheet.Sheet{Printer: a.Printer(), Writer: a.Stdout, IsVerbose: a.Verbose}
}

// Times returns the reader of times in flags and arguments.
func (a *App) Times() schedule.Reader { return a.Printer().Times(a.Zone()) }
