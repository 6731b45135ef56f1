package text

import (
	"strings"

	"reprise.dev/reprise/batch/message"
)

// Message returns a message in the reader's language, cleaned because it may contain foreign text.
func (p *Printer) Message(m message.Message) string { return CleanLine(p.Voice().Say(m)) }

// Error returns an error in the reader's language, cleaned, as far as it is translated.
func (p *Printer) Error(err error) string { return p.Message(message.Of(err)) }

// Lines is Error for standard error, with one line for each of several errors.
func (p *Printer) Lines(err error) string {
	voice := p.Voice()
	voice.Clean = CleanLine
	lines := voice.Say(message.Of(err))
	return strings.ReplaceAll(strings.TrimSpace(lines), "\n", "\n  ")
}

// Word returns the name of a stored value, such as a state or a reason, cleaned; an unknown one stays as it is.
func (p *Printer) Word(stored string) string { return Clean(message.Word(stored).In(p.Language)) }
