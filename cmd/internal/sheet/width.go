package sheet

import (
	"fmt"
	"strings"

	"reprise.dev/reprise/schema/lazy"

	"reprise.dev/reprise/batch/text"
)

// This file breaks what is wider than a sheet. It never drops text, because the end of a line may be a sum.

// narrowestText keeps a deep indent from leaving no room at all.
const narrowestText = 20

// hanging returns a text behind a prefix. Its further lines begin below its first letter.
func (s Sheet) hanging(prefix, said string) string {
	if s.Width == 0 {
		return prefix + said
	}
	lines := text.WrapWords(said, max(s.Width-text.Width(prefix), narrowestText))
	return prefix + strings.Join(lines, "\n"+strings.Repeat(" ", text.Width(prefix)))
}

// fitted keeps a line's own indent.
func (s Sheet) fitted(line string) string {
	said := strings.TrimLeft(line, " ")
	return s.hanging(line[:len(line)-len(said)], said)
}

// shellWord matches one word of a command, with the spaces that its quotes have.
var shellWord = lazy.Regexp(`(?:'[^']*'|"[^"]*"|\\.|\S)+`)

// PrintCommand prints a command to copy. It breaks a long one as a shell allows, and so never inside a word.
func (s Sheet) PrintCommand(command string) {
	const continuation = ` \`
	line := "  $"
	words := []string{command}
	if s.Width > 0 {
		words = shellWord().FindAllString(command, -1)
	}
	for i, word := range words {
		if i > 0 && text.Width(line+" "+word+continuation) > s.Width {
			fmt.Fprintln(s.Writer, line+continuation)
			line = "     "
		}
		line += " " + word
	}
	fmt.Fprintln(s.Writer, line)
}

// Hint prints some words and a command, on one line where that has room.
func (s Sheet) Hint(words, command string) {
	if line := words + " " + command; s.Width == 0 || text.Width(line) <= s.Width {
		s.Line(AsIs, line)
		return
	}
	s.Line(AsIs, words)
	s.PrintCommand(text.CleanLine(command))
}

// fits reports whether the aligned columns of a table have room. Its first line has the titles.
func (s Sheet) fits(lines [][]string) bool {
	const gap = 2
	total := -gap
	for column := range lines[0] {
		var widest int
		for _, cells := range lines {
			widest = max(widest, text.Width(cells[column]))
		}
		total += widest + gap
	}
	return s.Width == 0 || total <= s.Width
}

// printAsRecords prints each row of a table behind its first cell, with a title before each value.
func (s Sheet) printAsRecords(lines [][]string) {
	titles := lines[0]
	for _, cells := range lines[1:] {
		var values []string
		for column, cell := range cells {
			if column > 0 && cell != "" {
				values = append(values, titles[column]+": "+cell)
			}
		}
		if len(cells[0]) > narrowestText {
			s.Line(AsIs, cells[0])
			fmt.Fprintln(s.Writer, s.hanging("  ", strings.Join(values, "; ")))
		} else {
			fmt.Fprintln(s.Writer, s.hanging(text.Pad(cells[0], LabelWidth)+" ", strings.Join(values, "; ")))
		}
	}
}
