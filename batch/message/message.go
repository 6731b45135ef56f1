package message

import (
	"time"

	"reprise.dev/reprise/schema/bilingual"
)

// Code identifies a message.
type Code string

// Args are the arguments of a message by their names: a string, an integer, a float64, a [time.Time], a
// [time.Duration], a [Word], a [Message] or a list of messages.
type Args map[string]any

// Word is a stored value with a translation, such as a state or the reason of an uncertain effect.
type Word string

// Message is a sentence: a code with arguments, or a foreign text without a code. The zero value is empty.
type Message struct {
	code Code
	args Args
	text string           // the whole sentence, if the code is empty or unknown to this program
	both *bilingual.Error // for a text without a code: its translations, which are never stored
}

func say(code Code, args Args) Message { return Message{code: code, args: args} }

// Text returns a message with a foreign text, for instance from the database or another version of the program.
func Text(s string) Message { return Message{text: s} }

// Code returns the code; "" for a foreign text.
func (m Message) Code() Code { return m.code }

// IsZero reports whether the message is empty.
func (m Message) IsZero() bool { return m.code == "" && m.text == "" }

// Equal reports whether two messages are the same.
func (m Message) Equal(o Message) bool {
	return m.code == o.code && m.String() == o.String()
}

// String returns the English text as stored beside the code: numbers without separators, times in UTC.
func (m Message) String() string { return m.render(stored) }

// MarshalText writes the English text. [Message.Stored] keeps the code and the arguments.
func (m Message) MarshalText() ([]byte, error) { return []byte(m.String()), nil }

// UnmarshalText reads a text without a code.
func (m *Message) UnmarshalText(text []byte) error {
	*m = Text(string(text))
	return nil
}

// In renders the message for a reader. The result may contain unsafe characters from foreign texts.
func (m Message) In(l Language, zone *time.Location) string {
	return m.render(reader{language: l, zone: zone})
}

// Lines is In for a terminal, with line breaks. clean makes foreign texts safe and fits each into one line.
func (m Message) Lines(l Language, zone *time.Location, clean func(string) string) string {
	return m.render(reader{language: l, zone: zone, clean: clean})
}

// Join combines several messages into a list.
func Join(items []Message) Message {
	if len(items) == 1 {
		return items[0]
	}
	return say(list, Args{"itens": items})
}

// Lines puts each of several messages on a line of its own.
func Lines(items []Message) Message { return say(lines, Args{"itens": items}) }

// About prefixes a message with its subject.
func About(what, m Message) Message { return say(about, Args{"o": what, "que": m}) }

const (
	list   Code = "lista"
	lines  Code = "linhas"
	about  Code = "sobre"
	within Code = "dentro" // a message inside a foreign text
)

var composed = catalogue{
	list:   says("{itens}", "{itens}"),
	lines:  says("{itens|\n}", "{itens|\n}"),
	about:  says("{o}: {que}", "{o}: {que}"),
	within: says("{antes}{que}{depois}", "{antes}{que}{depois}"),
}
