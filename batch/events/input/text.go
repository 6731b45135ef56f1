package input

import (
	"bufio"
	"bytes"
	"errors"
	"io"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

var (
	byteOrderMark = []byte{0xef, 0xbb, 0xbf}
	utf16Little   = []byte{0xff, 0xfe}
	utf16Big      = []byte{0xfe, 0xff}
)

// asText turns UTF-16 into UTF-8, and the line ends of old Macs into those of everybody else.
func asText(r *bufio.Reader) (*bufio.Reader, error) {
	head, err := r.Peek(4)
	if err != nil && !errors.Is(err, io.EOF) {
		return nil, err
	}
	order, wide := unicode.LittleEndian, bytes.HasPrefix(head, utf16Little) || bytes.HasPrefix(head, utf16Big)
	if !wide && len(head) == 4 { // without a mark, as SQL Server exports it: every other byte of the first letters is 0
		switch [4]bool{head[0] != 0, head[1] != 0, head[2] != 0, head[3] != 0} {
		case [4]bool{true, false, true, false}:
			wide = true
		case [4]bool{false, true, false, true}:
			order, wide = unicode.BigEndian, true
		}
	}
	if wide {
		r = bufio.NewReaderSize(transform.NewReader(r, unicode.UTF16(order, unicode.UseBOM).NewDecoder()), readSize)
	}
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
