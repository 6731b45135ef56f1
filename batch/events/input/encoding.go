package input

import (
	"bytes"
	"errors"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/htmlindex"
	"golang.org/x/text/encoding/ianaindex"
	"golang.org/x/text/encoding/unicode"

	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/schema/bilingual"
)

// textEncoding is the encoding that a person has named for a file. Its zero value is UTF-8.
type textEncoding struct {
	name string
	// named is nil for UTF-8, whose decoder would replace bad bytes in silence.
	named encoding.Encoding
	// passesBadBytes leaves a line that is not UTF-8 to its reader, which rejects it or keeps a binary key in hex.
	passesBadBytes bool
	// isOverridden says that the file has a byte order mark.
	isOverridden bool
}

// ErrEncoding is the error for an unknown encoding, and for a file that is not in the encoding in which it is read.
var ErrEncoding = bilingual.Errorf("%w: encoding", "%w: codificação", record.ErrUsage)

func encodingNamed(name string) (textEncoding, error) {
	if name == "" {
		return textEncoding{}, nil
	}
	named, err := htmlindex.Get(name)
	if err != nil {
		named, _ = ianaindex.IANA.Encoding(name) // Only this index has the code pages of DOS.
	}
	switch named {
	case nil:
		return textEncoding{}, bilingual.Errorf(
			"%w %q: name utf-8, or a code page such as windows-1252, macintosh or cp850, or utf-16le",
			"%w %q: indique utf-8, ou uma página de código como windows-1252, macintosh ou cp850, ou utf-16le",
			ErrEncoding, name)
	case unicode.UTF8:
		return textEncoding{passesBadBytes: true}, nil
	}
	return textEncoding{name: name, named: named}, nil
}

func (e textEncoding) isCodePage() bool {
	return e.named != nil && !e.isOverridden && !strings.HasPrefix(strings.ToLower(e.name), "utf")
}

// CheckEncoding reads a regular file in advance, so that a bad byte near its end is found before anything is stored.
// The lines of a pipe are checked as they come. Call it once the shape of the file is known.
func (s *Source) CheckEncoding() error {
	if s.isChecked || s.encoding.passesBadBytes {
		return nil
	}
	ahead, err := s.reopen()
	if ahead == nil {
		return err
	}
	defer ahead.Close()
	if s.Values != nil { // A whole list may be one line, which is too long to be checked as such.
		ahead.Values = &Values{Source: ahead, List: s.Values.List}
	}
	for err == nil {
		ahead.block = ahead.block[:0]
		_, err = ahead.ReadFresh()
	}
	if errors.Is(err, ErrEncoding) { // The read that counts meets any other error at its line.
		return err
	}
	s.isChecked = true
	return nil
}

// checkLine refuses a line with a byte that the file's encoding does not have.
func (s *Source) checkLine(l Line) error {
	if l.TooLong || s.encoding.passesBadBytes {
		return nil
	}
	lineAt := func(index int) int64 { return l.Number + int64(bytes.Count(l.Text[:index], []byte("\n"))) }
	isValid := utf8.Valid(l.Text)
	if !isValid && s.encoding.isOverridden {
		return bilingual.Errorf(
			"%w of %s: line %d is not UTF-8, although the file's byte order mark says so. Correct the line, or give "+
				"--encoding utf-8, which rejects only the damaged lines",
			"%w de %s: a linha %d não é UTF-8, embora a marca de ordem de bytes do arquivo o diga. Corrija a linha, ou use "+
				"--encoding utf-8, que rejeita só as linhas danificadas",
			ErrEncoding, s.Name, lineAt(value.InvalidUTF8(l.Text).Column-1))
	}
	if !isValid {
		return bilingual.Errorf(
			"%w of %s: line %d is not UTF-8. Name the file's encoding: --encoding windows-1252 is what Excel on "+
				"Windows writes in the Americas and Western Europe, windows-1250 in Central Europe, and windows-1251 "+
				"for Cyrillic; others are macintosh, cp850, utf-16le and utf-16be. If the file is UTF-8 with "+
				"damaged lines, correct them. To do without them, or for binary Kafka keys, give --encoding utf-8, "+
				"which rejects only the damaged lines",
			"%w de %s: a linha %d não é UTF-8. Indique a codificação do arquivo: --encoding windows-1252 é o que "+
				"o Excel no Windows grava nas Américas e na Europa Ocidental, windows-1250 na Europa Central, e "+
				"windows-1251 em cirílico; outras são macintosh, cp850, utf-16le e utf-16be. Se o arquivo é UTF-8 "+
				"com linhas danificadas, corrija-as. Para passar sem elas, ou com chaves binárias do Kafka, use "+
				"--encoding utf-8, que rejeita só as linhas danificadas",
			ErrEncoding, s.Name, lineAt(value.InvalidUTF8(l.Text).Column-1))
	}
	if !s.encoding.isCodePage() {
		return nil
	}
	if index := bytes.Index(l.Text, []byte("\uFFFD")); index >= 0 { // The decoder puts it for an unknown byte.
		return bilingual.Errorf(
			"%w of %s: line %d has a byte that %s lacks. Name another --encoding, or correct the line",
			"%w de %s: a linha %d tem um byte que não existe em %s. Indique outro --encoding, ou corrija a linha",
			ErrEncoding, s.Name, lineAt(index), s.encoding.name)
	}
	return s.refuseTwoReadings(l)
}

// refuseTwoReadings refuses a line of a code page that is valid UTF-8 too. Nothing tells which is meant: the file may
// be mixed, but words in a code page, such as SPÓŁKA, can also be UTF-8 by chance.
func (s *Source) refuseTwoReadings(l Line) error {
	if utf8.RuneCount(l.Text) == len(l.Text) {
		return nil
	}
	stored, err := s.encoding.named.NewEncoder().Bytes(l.Text)
	if isUTF8Too := err == nil && utf8.Valid(stored); !isUTF8Too {
		return nil
	}
	from := max(0, bytes.IndexFunc(l.Text, func(r rune) bool { return r >= utf8.RuneSelf })-20)
	return bilingual.Errorf(
		"%w of %s: line %d is valid UTF-8, and %s would make %q of it. If that is garbled, leave out --encoding, and "+
			"correct the lines that are then refused. If it is right, convert the file first: iconv -f %[4]s -t utf-8",
		"%w de %s: a linha %d é UTF-8 válido, e %s faria dela %q. Se isso está estragado, tire --encoding, e corrija "+
			"as linhas que forem recusadas. Se está certo, converta o arquivo antes: iconv -f %[4]s -t utf-8",
		ErrEncoding, s.Name, l.Number, s.encoding.name, value.Excerpt(l.Text[from:]))
}
