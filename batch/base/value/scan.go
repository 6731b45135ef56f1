package value

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"unicode/utf8"

	"reprise.dev/reprise/schema/bilingual"
)

const (
	maxDepth     = 1000
	pairwiseUpTo = 16 // keys of an object that are compared pairwise
)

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
	b       []byte
	i       int
	Members []Member // of the outermost object
	End     int      // end of the value if something follows it; else 0
	keys    [][]byte // keys of the open objects, as a stack
	fault   *Fault
}

// Scan checks a line with one JSON value. It returns its fault, or nil.
func (s *Scanner) Scan(line []byte) *Fault {
	s.b, s.i, s.fault, s.End = line, 0, nil, 0
	s.Members, s.keys = s.Members[:0], s.keys[:0]
	if !utf8.Valid(line) {
		return InvalidUTF8(line)
	}
	s.space()
	if !s.value(1) {
		return s.fault
	}
	s.space()
	if s.i < len(s.b) {
		s.End = s.i
		s.fail(CodeBadJSON, "%w after the end of the value", "%w depois do fim do valor", s.here())
		return s.fault
	}
	return nil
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
		"byte 0x%02x is not UTF-8; if the file is in a code page, name it (--encoding windows-1252)",
		"o byte 0x%02x não é UTF-8; se o arquivo usa uma página de código, indique-a (--encoding windows-1252)",
		line[i])}
}

func (s *Scanner) fail(code, english, portuguese string, args ...any) bool {
	s.fault = Faultf(code, english, portuguese, args...)
	s.fault.Column = s.i + 1
	return false
}

// unexpected reports a byte that JSON does not allow. At the end of the line it reports truncation; only the reader of
// lines knows whether the file ended there.
func (s *Scanner) unexpected(english, portuguese string) bool {
	return s.fail(CodeBadJSON, "%w where %w belongs", "%w no lugar de %w", s.here(), bilingual.New(english, portuguese))
}

func (s *Scanner) atEnd() bool { return s.i >= len(s.b) }

// here describes the next byte.
func (s *Scanner) here() error {
	if s.atEnd() {
		return bilingual.New("the end of the line", "o fim da linha")
	}
	if c := s.b[s.i]; c < ' ' || c == 0x7f {
		return bilingual.Errorf("control character 0x%02x", "caractere de controle 0x%02x", c)
	}
	r, _ := utf8.DecodeRune(s.b[s.i:])
	return errors.New(strconv.QuoteRune(r))
}

func (s *Scanner) space() {
	for s.i < len(s.b) {
		switch s.b[s.i] {
		case ' ', '\t', '\r', '\n':
			s.i++
		default:
			return
		}
	}
}

func (s *Scanner) value(depth int) bool {
	if s.atEnd() {
		return s.unexpected("a value", "um valor")
	}
	switch c := s.b[s.i]; {
	case c == '"':
		_, _, ok := s.text()
		return ok
	case c == '-' || '0' <= c && c <= '9':
		return s.number()
	case c == '{':
		return s.object(depth)
	case c == '[':
		return s.array(depth)
	case c == 't':
		return s.word("true")
	case c == 'f':
		return s.word("false")
	case c == 'n':
		return s.word("null")
	}
	return s.unexpected("a value", "um valor")
}

func (s *Scanner) word(w string) bool {
	for j := range len(w) {
		if s.atEnd() || s.b[s.i] != w[j] {
			return s.unexpected(w, w)
		}
		s.i++
	}
	return true
}

func (s *Scanner) object(depth int) bool {
	if depth > maxDepth {
		return s.fail(CodeTooDeep, "more than %d levels", "mais de %d níveis", maxDepth)
	}
	s.i++
	base := len(s.keys)
	var seen map[string]struct{}
	s.space()
	if !s.atEnd() && s.b[s.i] == '}' {
		s.i++
		return true
	}
	for {
		s.space()
		if s.atEnd() || s.b[s.i] != '"' {
			return s.unexpected("a key", "uma chave")
		}
		at := s.i
		raw, escaped, ok := s.text()
		if !ok {
			return false
		}
		key := raw[1 : len(raw)-1]
		if escaped {
			key = Unquote(raw)
		}
		if s.repeated(key, base, &seen) {
			s.i = at
			return s.fail(CodeDuplicateKey, "key %s is there twice", "a chave %s aparece duas vezes", Excerpt(raw))
		}
		s.space()
		if s.atEnd() || s.b[s.i] != ':' {
			return s.unexpected("a colon", "dois-pontos")
		}
		s.i++
		s.space()
		from := s.i
		if !s.value(depth + 1) {
			return false
		}
		if depth == 1 {
			s.Members = append(s.Members, Member{Key: key, Value: s.b[from:s.i], At: from})
		}
		s.space()
		if s.atEnd() {
			return s.unexpected("a comma or a brace", "uma vírgula ou chave")
		}
		switch s.b[s.i] {
		case ',':
			s.i++
		case '}':
			s.i++
			s.keys = s.keys[:base]
			return true
		default:
			return s.unexpected("a comma or a brace", "uma vírgula ou chave")
		}
	}
}

// repeated reports whether the open object, whose keys begin at base, has the key already, and adds it.
func (s *Scanner) repeated(key []byte, base int, seen *map[string]struct{}) bool {
	keys := s.keys[base:]
	s.keys = append(s.keys, key)
	if len(keys) < pairwiseUpTo {
		for _, k := range keys {
			if bytes.Equal(k, key) {
				return true
			}
		}
		return false
	}
	if *seen == nil {
		*seen = make(map[string]struct{}, 2*len(keys))
		for _, k := range keys {
			(*seen)[string(k)] = struct{}{}
		}
	}
	if _, there := (*seen)[string(key)]; there {
		return true
	}
	(*seen)[string(key)] = struct{}{}
	return false
}

func (s *Scanner) array(depth int) bool {
	if depth > maxDepth {
		return s.fail(CodeTooDeep, "more than %d levels", "mais de %d níveis", maxDepth)
	}
	s.i++
	s.space()
	if !s.atEnd() && s.b[s.i] == ']' {
		s.i++
		return true
	}
	for {
		s.space()
		if !s.value(depth + 1) {
			return false
		}
		s.space()
		if s.atEnd() {
			return s.unexpected("a comma or a bracket", "uma vírgula ou colchete")
		}
		switch s.b[s.i] {
		case ',':
			s.i++
		case ']':
			s.i++
			return true
		default:
			return s.unexpected("a comma or a bracket", "uma vírgula ou colchete")
		}
	}
}

// plain marks the bytes that a string may contain unescaped.
var plain = func() (t [256]bool) {
	for c := range t {
		t[c] = c >= ' ' && c != '"' && c != '\\'
	}
	return t
}()

// text reads a string with its quotes, and reports whether it has escapes.
func (s *Scanner) text() (raw []byte, escaped, ok bool) {
	from := s.i
	b, i := s.b, s.i+1
	for {
		for i < len(b) && plain[b[i]] {
			i++
		}
		s.i = i
		if i >= len(b) {
			return nil, false, s.unexpected("a closing quote", "aspas que fecham")
		}
		switch b[i] {
		case '"':
			s.i = i + 1
			return b[from:s.i], escaped, true
		case '\\':
			escaped = true
			if !s.escape() {
				return nil, false, false
			}
			i = s.i
		default:
			return nil, false, s.fail(CodeBadJSON,
				"%w in a string must be escaped",
				"%w em uma string precisa de escape",
				s.here(),
			)
		}
	}
}

// escape reads the rest of an escape after its backslash.
func (s *Scanner) escape() bool {
	if s.i+1 >= len(s.b) {
		s.i++
		return s.unexpected("an escape", "um escape")
	}
	switch s.b[s.i+1] {
	case '"', '\\', '/', 'b', 'f', 'n', 'r', 't':
		s.i += 2
		return true
	case 'u':
	default:
		return s.fail(CodeBadJSON, "JSON has no escape \\%c", "o JSON não tem o escape \\%c", s.b[s.i+1])
	}
	unit, ok := hex4(s.b, s.i)
	switch {
	case !ok:
		return s.fail(CodeBadJSON, "\\u without four hexadecimal digits", "\\u sem quatro dígitos hexadecimais")
	case unit == 0:
		return s.fail(CodeNUL, "PostgreSQL stores no NUL (\\u0000)", "o PostgreSQL não guarda NUL (\\u0000)")
	case unit >= 0xDC00 && unit <= 0xDFFF:
		return s.fail(CodeSurrogate,
			"\\u%04x is the second half of a character without the first",
			"\\u%04x é a segunda metade de um caractere sem a primeira",
			unit,
		)
	case unit >= 0xD800 && unit <= 0xDBFF:
		second, ok := hex4(s.b, s.i+6)
		if !ok || second < 0xDC00 || second > 0xDFFF {
			return s.fail(CodeSurrogate,
				"\\u%04x is the first half of a character without the second",
				"\\u%04x é a primeira metade de um caractere sem a segunda",
				unit,
			)
		}
		s.i += 6
	}
	s.i += 6
	return true
}

// hex4 reads \uXXXX at i.
func hex4(b []byte, i int) (unit uint32, ok bool) {
	if i+6 > len(b) || b[i] != '\\' || b[i+1] != 'u' {
		return 0, false
	}
	for _, c := range b[i+2 : i+6] {
		unit <<= 4
		switch {
		case '0' <= c && c <= '9':
			unit |= uint32(c - '0')
		case 'a' <= c && c <= 'f':
			unit |= uint32(c - 'a' + 10)
		case 'A' <= c && c <= 'F':
			unit |= uint32(c - 'A' + 10)
		default:
			return 0, false
		}
	}
	return unit, true
}

// Unquote decodes a valid JSON string.
func Unquote(raw []byte) []byte {
	var text string
	if err := json.Unmarshal(raw, &text); err != nil {
		panic(fmt.Sprintf("importer: unquote %q: %v", raw, err))
	}
	return []byte(text)
}
