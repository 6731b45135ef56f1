package text

import "reprise.dev/reprise/schema/bilingual"

// Line is a line of an explanation that the command line prints and the dashboard shows. Its text is clean.
type Line struct {
	Indent int // columns
	Head   bool
	Text   string
	Replay string // the replay it is about; "": none
	Event  []byte // the payload of the event that it names
}

// lineWriter collects the lines of an explanation.
type lineWriter struct {
	*Printer
	lines []Line
}

func (w *lineWriter) head(s string) { w.lines = append(w.lines, Line{Head: true, Text: s}) }

func (w *lineWriter) say(indent int, m bilingual.Text, args ...any) {
	w.lines = append(w.lines, Line{Indent: indent, Text: w.S(m, args...)})
}
