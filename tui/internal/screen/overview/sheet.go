package overview

import (
	"strings"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/internal/layout"
	"reprise.dev/reprise/tui/internal/screen"
	"reprise.dev/reprise/tui/internal/theme"
)

// labelWidth is the room for the labels of a sheet, with a space on either side.
const labelWidth = 11

// sheet collects parts of the evidence, each beside its label. A part without content is left out.
type sheet struct {
	env   *screen.Env
	width int // of the content, without the labels
	airy  bool
	lines layout.Block
}

// add appends lines that are clean and styled. An airy sheet leaves an empty line between its parts.
func (s *sheet) add(label bilingual.Text, content layout.Block) {
	if s.airy && len(s.lines) > 0 && len(content) > 0 {
		s.lines = append(s.lines, "")
	}
	lead := s.env.Theme.Accent.Render(text.Pad(" "+s.env.S(label), labelWidth))
	for _, line := range content {
		s.lines = append(s.lines, lead+line)
		lead = strings.Repeat(" ", labelWidth)
	}
}

// listed lays out messages, each beginning in a line of its own.
func (s *sheet) listed(messages []message.Message, style theme.Style) layout.Block {
	var lines layout.Block
	for _, m := range messages {
		lines = append(lines, s.env.Paragraph(s.env.Message(m), style, s.width)...)
	}
	return lines
}

// packed lays out short messages side by side, and breaks lines between them rather than inside one.
func (s *sheet) packed(messages []message.Message, style theme.Style) layout.Block {
	separator := " " + s.env.Theme.Dot + " "
	var joined []string
	for _, m := range messages {
		said, last := s.env.Message(m), len(joined)-1
		fitsBeside := last >= 0 && text.Width(joined[last]+separator+said) <= s.width
		if fitsBeside {
			joined[last] += separator + said
		} else {
			joined = append(joined, said)
		}
	}
	var lines layout.Block
	for _, line := range joined {
		lines = append(lines, s.env.Paragraph(line, style, s.width)...)
	}
	return lines
}
