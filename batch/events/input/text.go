package input

import (
	"bufio"
	"bytes"
	"cmp"
	"errors"
	"io"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

var byteOrderMark = []byte{0xef, 0xbb, 0xbf}

// asText turns the file's encoding into UTF-8, and the line ends of old Macs into those of everybody else. A byte order
// mark overrides the encoding that a person has named.
func (s *Source) asText(r *bufio.Reader) (*bufio.Reader, error) {
	head, err := r.Peek(len(byteOrderMark))
	if err != nil && !errors.Is(err, io.EOF) {
		return nil, err
	}
	if bytes.Equal(head, byteOrderMark) {
		s.next.Offset = int64(len(byteOrderMark))
	}
	s.encoding.isOverridden = s.next.Offset > 0 || bytes.HasPrefix(head, []byte("\xff\xfe")) ||
		bytes.HasPrefix(head, []byte("\xfe\xff"))
	decoder := cmp.Or(s.encoding.named, encoding.Nop).NewDecoder()
	r = bufio.NewReaderSize(transform.NewReader(r, unicode.BOMOverride(decoder)), readSize)
	head, err = peek(r, func(head []byte) bool { return bytes.IndexByte(head, '\n') >= 0 })
	if err != nil && !errors.Is(err, io.EOF) {
		return nil, err
	}
	if bytes.IndexByte(head, '\r') >= 0 && bytes.IndexByte(head, '\n') < 0 {
		r = bufio.NewReaderSize(&oldLines{r}, readSize)
	}
	return r, nil
}

// oldLines reads lines that end in CR alone, as Excel saves "CSV (Macintosh)".
type oldLines struct{ r io.Reader }

func (o *oldLines) Read(p []byte) (int, error) {
	n, err := o.r.Read(p)
	for i, c := range p[:n] {
		if c == '\r' {
			p[i] = '\n'
		}
	}
	return n, err
}
