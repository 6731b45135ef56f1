package value

import (
	"bytes"
	"encoding/json"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"io"
	"strconv"
	"unicode/utf8"

	"reprise.dev/reprise/schema/lazy"

	"reprise.dev/reprise/schema/bilingual"
)

const maxDepth = 1000

// Member is a key of the outermost object with its value, as slices of the line.
type Member struct {
	Key   []byte // unescaped
	Value []byte
	At    int // of the value in the line
}

// Scanner checks that a line is JSON which PostgreSQL stores unchanged. jsonb refuses NUL and lone surrogates, keeps
// only the last of equal keys, and rounds long fractions; and consumers would read a number beyond the range of doubles
// as infinity or zero. A Scanner is reused from line to line.
type Scanner struct {
	Members []Member // of the outermost object
	End     int      // end of the value if something follows it; else 0
	line    []byte
	unread  bytes.Buffer // The decoder reads a buffer in place.
	decoder jsontext.Decoder
}

// Scan checks a line with one JSON value. It returns its fault, or nil.
func (s *Scanner) Scan(line []byte) *Fault {
	s.line = line
	s.Members = s.Members[:0]
	s.End = 0
	s.unread = *bytes.NewBuffer(line)
	s.decoder.Reset(&s.unread)
	fault := s.value()
	if fault != nil && !utf8.Valid(line) { // This comes first, because another --encoding may mend the other faults.
		s.End = 0
		return InvalidUTF8(line)
	}
	return fault
}

// value leaves the grammar, repeated keys and lone surrogates to the decoder, and checks the rest token by token.
func (s *Scanner) value() *Fault {
	mayHaveNUL := bytes.Contains(s.line, escapedNUL)
	var member Member
	for end := 0; ; {
		token, err := s.decoder.ReadToken()
		if err != nil {
			return s.syntaxFault(err)
		}
		from := skipSeparators(s.line, end)
		end = int(s.decoder.InputOffset())
		raw, depth := s.line[from:end], s.decoder.StackDepth()
		switch kind := token.Kind(); {
		case depth > maxDepth:
			return faultAt(from, CodeTooDeep, "more than %d levels", "mais de %d níveis", maxDepth)
		case kind == '0':
			if reason := unstorable(raw); reason != nil {
				return faultAt(from, CodeNumber, "%s %w", "%s %w", Excerpt(raw), reason)
			}
		case kind == '"' && mayHaveNUL:
			if at := indexNUL(raw); at >= 0 {
				return faultAt(from+at, CodeNUL,
					"PostgreSQL stores no NUL (\\u0000)", "o PostgreSQL não guarda NUL (\\u0000)")
			}
		}
		if depth == 0 {
			return s.checkRest(end)
		}
		if member.Key != nil && member.At == 0 {
			member.At = from
		}
		if depth > 1 {
			continue
		}
		switch outermost, tokens := s.decoder.StackIndex(1); {
		case outermost != '{' || tokens == 0:
		case tokens%2 == 1:
			member = Member{Key: raw[1 : len(raw)-1]}
			if bytes.IndexByte(raw, '\\') >= 0 {
				member.Key = Unquote(raw)
			}
		default:
			member.Value = s.line[member.At:end]
			s.Members = append(s.Members, member)
		}
	}
}

// skipSeparators returns where the token after an index begins.
func skipSeparators(line []byte, at int) int {
	for line[at] <= ' ' || line[at] == ',' || line[at] == ':' {
		at++
	}
	return at
}

func (s *Scanner) checkRest(end int) *Fault {
	rest := bytes.TrimLeft(s.line[end:], " \t\r\n")
	if len(rest) == 0 {
		return nil
	}
	s.End = len(s.line) - len(rest)
	return faultAt(s.End, CodeBadJSON,
		"%w after the end of the value", "%w depois do fim do valor", describe(rest))
}

var escapedNUL = []byte(`\u0000`)

// indexNUL finds an escaped NUL in a valid string. After an escaped backslash the same letters are only text.
func indexNUL(quoted []byte) int {
	for at := 0; at < len(quoted); at++ {
		if bytes.HasPrefix(quoted[at:], escapedNUL) {
			return at
		}
		if quoted[at] == '\\' {
			at++
		}
	}
	return -1
}

var (
	surrogate    = lazy.Regexp(`^\\u[dD][89a-fA-F][[:xdigit:]]{2}`)
	leadingQuote = lazy.Regexp(`^"(\\.|[^"])*"`)
)

// syntaxFault words an error of the decoder in both languages. A line that ends too early has its fault behind its
// last byte; only the reader of lines knows whether the file ended there.
func (s *Scanner) syntaxFault(err error) *Fault {
	syntax, isSyntax := errors.AsType[*jsontext.SyntacticError](err)
	if !isSyntax || errors.Is(err, io.ErrUnexpectedEOF) {
		return faultAt(len(s.line), CodeBadJSON,
			"the line ends before its JSON value does", "a linha termina antes do fim do valor JSON")
	}
	at := int(syntax.ByteOffset)
	rest := s.line[at:]
	if errors.Is(err, jsontext.ErrDuplicateName) {
		return faultAt(at, CodeDuplicateKey,
			"key %s is there twice", "a chave %s aparece duas vezes", Excerpt(leadingQuote().Find(rest)))
	}
	isInString := bytes.IndexByte(s.line[min(int(s.decoder.InputOffset()), at):at], '"') >= 0
	if half := surrogate().Find(rest); half != nil && isInString {
		return faultAt(at, CodeSurrogate,
			"%s is half of a character without the other half", "%s é metade de um caractere sem a outra metade",
			string(half))
	}
	return faultAt(at, CodeBadJSON, "JSON does not allow %w here: %q", "o JSON não permite %w aqui: %q",
		describe(rest), Excerpt(rest))
}

func faultAt(index int, code, english, portuguese string, args ...any) *Fault {
	fault := Faultf(code, english, portuguese, args...)
	fault.Column = index + 1
	return fault
}

// describe names the first character of a text.
func describe(text []byte) error {
	first, _ := utf8.DecodeRune(text)
	if first < ' ' || first == 0x7f {
		return bilingual.Errorf("control character 0x%02x", "caractere de controle 0x%02x", first)
	}
	return errors.New(strconv.QuoteRune(first))
}

func InvalidUTF8(line []byte) *Fault {
	i := 0
	for i < len(line) {
		r, n := utf8.DecodeRune(line[i:])
		if r == utf8.RuneError && n <= 1 {
			break
		}
		i += n
	}
	return &Fault{Code: CodeUTF8, Column: i + 1, Reason: bilingual.Errorf(
		"byte 0x%02x is not UTF-8: correct the line, and read the file again",
		"o byte 0x%02x não é UTF-8: corrija a linha, e leia o arquivo de novo",
		line[i])}
}

// Unquote decodes a valid JSON string.
func Unquote(raw []byte) []byte {
	var text string
	if err := json.Unmarshal(raw, &text); err != nil {
		panic(fmt.Sprintf("importer: unquote %q: %v", raw, err))
	}
	return []byte(text)
}
