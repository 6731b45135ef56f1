package input

import (
	"bytes"
	"errors"
	"io"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/schema/bilingual"
)

// Values reads JSON that is not one event a line: the elements of arrays, or objects that span lines. It holds only one
// of them in memory.
type Values struct {
	Source *Source
	List   string // member of the outermost objects that holds the events; "" if these are the events
	More   bool   // the last of these objects says that there are more events (has_more)
	Last   bool   // it says that there are no more
	// Total is the number of all entries, where a list gives that in place of a link.
	Total int64

	envelope map[string]any
	inArray  bool // inside an array of events, at the outermost level or under List
	inList   bool
}

// Read returns the next event as one line, which may contain line ends. It returns invalid JSON unchanged.
func (v *Values) Read() (Line, error) {
	for {
		c, err := v.next()
		if errors.Is(err, io.EOF) && v.inArray {
			return Line{}, bilingual.Errorf(
				"%s ends before its list does: it was cut off, and events are missing: %w",
				"%s termina antes da lista: foi cortado, e faltam eventos: %w",
				v.Source.Name, io.ErrUnexpectedEOF,
			)
		}
		if err != nil {
			return Line{}, err
		}
		switch {
		case c == ',' && !v.inArray: // a list without its brackets
			continue
		case c == ',', c == '[' && !v.inArray:
			v.inArray = true
			continue
		case c == ']' && v.inArray:
			v.inArray = false
			if v.inList {
				v.inList = false
				if _, err := v.enter(""); err != nil { // skip the rest of the object
					return Line{}, err
				}
				v.endPage()
			}
			continue
		case c == '{' && v.List != "" && !v.inArray:
			at := v.Source.next.Number
			if found, err := v.enter(v.List); err != nil {
				return Line{}, err
			} else if !found {
				return Line{}, bilingual.Errorf(
					"%s: the object in line %d has no list %s",
					"%s: o objeto na linha %d não tem a lista %s",
					v.Source.Name, at, v.List,
				)
			}
			continue
		}
		l, err := v.value(c)
		if err != nil {
			return l, err
		}
		return l, v.Source.checkLine(l)
	}
}

// next returns the next byte that is not a space.
func (v *Values) next() (byte, error) {
	for {
		c, err := v.Source.byte()
		if err != nil {
			return 0, err
		}
		if c == byteOrderMark[0] { // of a file that was joined to the one before
			if rest, _ := v.Source.lines.Peek(2); bytes.Equal(rest, byteOrderMark[1:]) {
				_, _ = v.Source.lines.Discard(2)
				v.Source.next.Offset += 2
				continue
			}
		}
		if c != ' ' && c != '\t' && c != '\r' && c != '\n' {
			return c, nil
		}
	}
}

// enter reads an outermost object up to the first event of a list, or to its end.
func (v *Values) enter(list string) (found bool, err error) {
	for {
		c, err := v.next()
		if err != nil || c == '}' {
			return false, v.truncated(err)
		}
		if c == ',' {
			continue
		}
		key, err := v.value(c)
		if err != nil {
			return false, v.truncated(err)
		}
		if c, err = v.next(); err == nil && c == ':' {
			c, err = v.next()
		}
		if err != nil {
			return false, v.truncated(err)
		}
		if c == '[' && string(key.Text) == `"`+list+`"` {
			v.inArray, v.inList = true, true
			return true, nil
		}
		other, err := v.value(c)
		if err != nil {
			return false, v.truncated(err)
		}
		v.noteMember(gjson.ParseBytes(key.Text).Str, other.Text)
	}
}

func (v *Values) truncated(err error) error {
	if errors.Is(err, io.EOF) {
		return bilingual.Errorf(
			"%s ends in the middle of its outermost object: %w",
			"%s termina no meio do objeto mais externo: %w",
			v.Source.Name, io.ErrUnexpectedEOF,
		)
	}
	return err
}

// value reads a value that begins with c. It finds the end by brackets and quotes, and does not validate the JSON.
func (v *Values) value(c byte) (Line, error) {
	s := v.Source
	l := Line{Number: s.next.Number, Offset: s.next.Offset - 1}
	start := len(s.block)
	depth, quoted, escaped, size := 0, false, false, 0
	for {
		if size++; size <= maxLine {
			s.keep(&start, []byte{c})
		}
		switch {
		case escaped:
			escaped = false
		case quoted:
			escaped, quoted = c == '\\', c != '"'
		case c == '"':
			quoted = true
		case c == '{' || c == '[':
			depth++
		case c == '}' || c == ']':
			depth--
		}
		scalar := depth <= 0 && !quoted && c != '"' && c != '}' && c != ']'
		if depth <= 0 && !quoted && !escaped && !scalar {
			break
		}
		if scalar { // a number or a word ends before the next byte
			if ahead, err := s.lines.Peek(1); err != nil || len(ahead) == 0 || ends(ahead[0]) {
				break
			}
		}
		if quoted && !escaped {
			run := s.run()
			if size += len(run); size <= maxLine {
				s.keep(&start, run)
			}
		}
		var err error
		if c, err = s.byte(); errors.Is(err, io.EOF) {
			l.Unfinished, v.inArray = true, false // which is said of this event
			break
		} else if err != nil {
			return l, err
		}
	}
	l.Text = s.block[start:len(s.block):len(s.block)]
	if size > maxLine {
		l.TooLong, l.Text = true, append([]byte(nil), l.Text[:MaxRaw+1]...)
		s.block = nil
	}
	return l, nil
}

func ends(c byte) bool {
	switch c {
	case ',', ']', '}', ':', ' ', '\t', '\r', '\n':
		return true
	}
	return false
}
