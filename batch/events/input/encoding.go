package input

import (
	"bytes"
	"encoding/binary"
	"errors"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/htmlindex"
	"golang.org/x/text/encoding/ianaindex"
	"golang.org/x/text/encoding/unicode"

	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/schema/bilingual"
)

// encoding is what is known of a file's encoding.
type encoding struct {
	page    *charmap.Charmap // nil: UTF-8
	settled bool             // by a person, or by all lines
	open    bool             // each line is evidence
	insist  bool             // a line in a code page is an error
	// The first lines that are not ASCII.
	inUTF8, inPage int64
	sample         string
}

var errEncoding = bilingual.Errorf("%w: encoding", "%w: codificação", record.ErrUsage)

// SetEncoding names the code page of the lines that are not UTF-8; with "utf-8" they stay invalid. Without a name a
// table may be in Windows-1252. Call it before the first read.
func (s *Source) SetEncoding(name string) error {
	if name == "" {
		return nil
	}
	e, err := htmlindex.Get(name)
	if err != nil {
		e, _ = ianaindex.IANA.Encoding(name) // has those of DOS
	}
	page, single := e.(*charmap.Charmap)
	if !single && e != unicode.UTF8 {
		return bilingual.Errorf(
			"%w %q: name utf-8, or a code page such as windows-1252, macintosh or cp850; UTF-16 needs no option",
			"%w %q: indique utf-8, ou uma página de código como windows-1252, macintosh ou cp850; UTF-16 dispensa a opção",
			errEncoding, name)
	}
	s.encoding = encoding{page: page, settled: true}
	return nil
}

// RefuseCodePage makes JSON in a code page that nobody named an error of the file, not of its lines.
func (s *Source) RefuseCodePage() (err error) {
	s.encoding.insist = !s.encoding.settled && s.Table == nil
	for i := 0; i < len(s.Peeked) && s.encoding.insist && err == nil; i++ {
		_, err = s.recode(s.Peeked[i])
	}
	return err
}

// settleEncoding reads all lines of a table in advance. Those of a pipe are judged as they come.
func (s *Source) settleEncoding() error {
	if s.encoding.settled {
		return nil
	}
	s.encoding.open = true
	ahead, err := s.reopen()
	if ahead == nil {
		return err
	}
	defer ahead.Close()
	for err == nil {
		ahead.block = ahead.block[:0]
		_, err = ahead.ReadFresh()
	}
	if errors.Is(err, errEncoding) { // the read that counts meets any other error at its line
		return err
	}
	s.encoding = ahead.encoding
	s.encoding.settled, s.encoding.open = true, false
	return nil
}

// recode converts a line to UTF-8.
func (s *Source) recode(l Line) (Line, error) {
	e := &s.encoding
	if e.page == nil && !e.open && !e.insist || l.TooLong {
		return l, nil
	}
	valid := utf8.Valid(l.Text)
	switch {
	case valid && e.open:
		if e.inUTF8 == 0 && !ascii(l.Text) {
			e.inUTF8 = l.Number
		}
	case valid:
	case e.insist && western(l.Text) && !l.Unfinished && !ofKcat(l.Text), e.open && !western(l.Text):
		return l, bilingual.Errorf(
			"%w of %s: line %d is not UTF-8. Name its code page (--encoding windows-1252, macintosh, cp850, …), "+
				"or have such lines rejected (--encoding utf-8)",
			"%w de %s: a linha %d não é UTF-8. Indique a página de código (--encoding windows-1252, macintosh, cp850, …), "+
				"ou deixe rejeitar essas linhas (--encoding utf-8)",
			errEncoding, s.Name, l.Number)
	case e.open && e.inPage == 0:
		e.page, e.inPage = charmap.Windows1252, l.Number
		from := max(0, bytes.IndexRune(l.Text, utf8.RuneError)-20)
		e.sample = value.Excerpt(decoded(e.page, l.Text[from:]))
	}
	if e.inUTF8 > 0 && e.inPage > 0 {
		return l, bilingual.Errorf(
			"%w of %s: line %d is UTF-8, and line %d is not. Name the code page of such lines (--encoding windows-1252), "+
				"or have them rejected (--encoding utf-8)",
			"%w de %s: a linha %d é UTF-8, e a linha %d não. Indique a página de código dessas linhas "+
				"(--encoding windows-1252), ou deixe rejeitá-las (--encoding utf-8)",
			errEncoding, s.Name, e.inUTF8, e.inPage)
	}
	raw := !valid && e.page != nil && ofKcat(l.Text) && (!western(l.Text) || bytes.Contains(l.Text, []byte(`\u000`)))
	if e.page != nil && !raw && (!valid || byChance(e.page, l.Text)) {
		l.Text = decoded(e.page, l.Text)
	}
	return l, nil
}

// ofKcat recognises a line of kcat whose value is text: its other bytes are those of keys and headers, in no code page.
func ofKcat(line []byte) bool {
	before, payload, found := bytes.Cut(line, []byte(`,"payload":"`))
	return found && bytes.Contains(before, []byte(`"tstype":`)) &&
		(utf8.Valid(payload) || bytes.HasPrefix(payload, []byte(`\u0000`)))
}

func ascii(text []byte) bool {
	var all uint64
	for ; len(text) >= 8; text = text[8:] {
		all |= binary.LittleEndian.Uint64(text)
	}
	for _, c := range text {
		all |= uint64(c)
	}
	return all&0x8080808080808080 == 0
}

// decoded keeps a byte that the code page lacks, so that its line is rejected.
func decoded(page *charmap.Charmap, text []byte) []byte {
	out := make([]byte, 0, len(text)+len(text)/8)
	for _, c := range text {
		if r := page.DecodeByte(c); r != utf8.RuneError {
			out = utf8.AppendRune(out, r)
		} else {
			out = append(out, c)
		}
	}
	return out
}

// byChance recognises text in a code page that is valid UTF-8 too: É before a closing quote would be a phonetic sign.
func byChance(page *charmap.Charmap, text []byte) bool {
	return page == charmap.Windows1252 && bytes.ContainsFunc(text, func(r rune) bool { return 0x240 <= r && r < 0x2b0 })
}

// western reports whether a text is plausible in Windows-1252. The letters of other code pages turn into rare signs,
// capitals inside of words, or whole words of accents.
func western(text []byte) bool {
	const rare = "\x81\x82\x83\x86\x87\x88\x89\x8b\x8d\x8e\x8f\x90\x98\x9b\x9d\x9f\xff"
	accents := 0
	for i, c := range text {
		if accents++; c < 0xc0 {
			accents = 0
		}
		if c < utf8.RuneSelf {
			continue
		}
		capital := 0xc0 <= c && c <= 0xde && c != 0xd7
		if accents > 3 || strings.IndexByte(rare, c) >= 0 || capital && i > 0 && 'a' <= text[i-1] && text[i-1] <= 'z' {
			return false
		}
	}
	return true
}
