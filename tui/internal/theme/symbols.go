package theme

import "reprise.dev/reprise/batch/text"

// Symbols are the characters that the dashboard draws with. All are one column wide.
type Symbols struct {
	ASCII bool // only ASCII characters are safe

	Queued, Running, Paused, Done, Partial, Failed, Cancelled string // states
	CellDone, CellActive, CellWaiting, CellError              string // map of partitions
	Cursor, Mark, Bullet, Up, Down, Right, Left, Warning, Dot string
	Rule, VRule                                               string
	TopLeft, TopRight, BottomLeft, BottomRight                string
	Thumb, Track                                              string
	BarFull, BarHalf, BarEmpty                                string
	Column                                                    string   // of a histogram
	Spark                                                     []string // ascending
	SparkZero                                                 string
	Shades                                                    []string // for a share: begun, half, most
}

var unicodeSymbols = Symbols{
	Queued: "○", Running: "▸", Paused: "‖", Done: "✓", Partial: "◐", Failed: "✗", Cancelled: "⊘",
	CellDone: "█", CellActive: "▶", CellWaiting: "·", CellError: "✗",
	Cursor: "▌", Mark: "●", Bullet: "•", Up: "↑", Down: "↓", Right: "→", Left: "←", Warning: "▲", Dot: "·",
	Rule: "─", VRule: "│", TopLeft: "╭", TopRight: "╮", BottomLeft: "╰", BottomRight: "╯",
	Thumb: "┃", Track: "│",
	BarFull: "━", BarHalf: "╸", BarEmpty: "─",
	Column: "▆",
	Spark:  []string{"▁", "▂", "▃", "▄", "▅", "▆", "▇", "█"}, SparkZero: "·",
	Shades: []string{"░", "▒", "▓"},
}

var asciiSymbols = Symbols{
	ASCII:  true,
	Queued: "o", Running: ">", Paused: "=", Done: "+", Partial: "%", Failed: "x", Cancelled: "/",
	CellDone: "#", CellActive: ">", CellWaiting: ".", CellError: "x",
	Cursor: ">", Mark: "*", Bullet: "*", Up: "^", Down: "v", Right: ">", Left: "<", Warning: "!", Dot: "-",
	Rule: "-", VRule: "|", TopLeft: "+", TopRight: "+", BottomLeft: "+", BottomRight: "+",
	Thumb: "#", Track: "|",
	BarFull: "#", BarHalf: "", BarEmpty: ".",
	Column: "#",
	Spark:  text.PlainChart.Levels, SparkZero: text.PlainChart.Zero,
	Shades: []string{"-", "=", "%"},
}
