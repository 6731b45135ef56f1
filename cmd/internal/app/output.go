package app

import (
	"os"

	"github.com/charmbracelet/x/term"

	"reprise.dev/reprise/batch/facts"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/schedule"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/cmd/internal/repairplan"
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

// SheetOf returns a sheet for a result about one handler, which has that handler's word for a key.
func (a *App) SheetOf(handler string) sheet.Sheet {
	printer := *a.Printer()
	printer.Key = a.keyWord(handler)
	return sheet.Sheet{Printer: &printer, Writer: a.Stdout}
}

func (a *App) keyWord(handler string) message.Words {
	if a.Config == nil {
		return message.Words{}
	}
	for _, h := range a.Config.Handlers() {
		if _, isOfRepairFile := h.(*repairplan.Handler); isOfRepairFile {
			return message.Words{"row", "linha"}
		}
	}
	return facts.KeyWord(a.Config.Handlers(), handler)
}

// StatusLine returns a line for the progress of one step.
func (a *App) StatusLine() *console.StatusLine { return console.NewStatusLine(a.Verbose) }

// Times returns the reader of times in flags and arguments.
func (a *App) Times() schedule.Reader { return a.Printer().Times(a.Zone()) }
