package input

import (
	"bufio"
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"hash"
	"io"
	"os"
	"sync/atomic"

	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/schema/bilingual"
)

const (
	maxLine   = 32 << 20
	blockSize = 4 << 20 // memory block for lines until they are loaded
	readSize  = 256 << 10
)

// MaxRaw is how many bytes of a line a reject keeps.
const MaxRaw = 64 << 10

// Line is one line of a file, without its line end.
type Line struct {
	Text       []byte // valid until the batch is loaded; cut to [MaxRaw] if the line is too long
	Number     int64  // from 1
	Offset     int64  // of the first byte, in the expanded file
	end        string // the line end: LF, CR LF, or nothing at the end of the file
	TooLong    bool
	Unfinished bool // the file ends without a line end
}

// Source reads the lines of one file.
type Source struct {
	Name    string
	Peeked  []Line  // read in advance to recognise the format
	Values  *Values // reads the events, if they are not one a line
	Table   *Table  // reads the events, if they are records
	closers []func() error
	Stored  *counter // the stored file
	lines   *bufio.Reader
	next    Line // number and offset of the next line
	block   []byte
	spool   *spool // of inputs that can be read only once: standard input, pipes
	pipe    *pipe
	plain   bool // The stored bytes are not compressed.

	// IsProviderList says that the file lists what a provider has done, and has no events. Its table may then end with
	// a row of totals, and have ids such as ="007" or '007. Its dates with dots begin with the day.
	IsProviderList bool

	encoding textEncoding
	// isChecked says that [Source.CheckEncoding] has read the whole file.
	isChecked bool

	regular  bool // a file that can be opened once more
	unhashed bool
}

// Open opens a file, "-" being stdin, and detects its compression. Reading ends with ctx.
//
// A byte order mark decides the encoding, else encodingName, else the file is UTF-8. A line in another encoding is an
// [ErrEncoding], unless encodingName is "utf-8": then the line is returned as it is.
func Open(ctx context.Context, name string, stdin io.Reader, encodingName string) (*Source, error) {
	named, err := encodingNamed(encodingName)
	if err != nil {
		return nil, err
	}
	s := &Source{Name: name, encoding: named}
	if name == "-" {
		s.spool = &spool{r: s.newPipe(ctx, stdin)}
		return s, s.begin(ctx, s.spool, nil)
	}
	file, err := open(ctx, name)
	if err != nil {
		return nil, err
	}
	s.closers = append(s.closers, file.Close)
	info, err := file.Stat()
	if err == nil && info.IsDir() {
		err = bilingual.Errorf("%s is a directory", "%s é um diretório", name)
	}
	if err != nil {
		_ = s.Close()
		return nil, err
	}
	if !info.Mode().IsRegular() {
		s.spool = &spool{r: s.newPipe(ctx, file)}
		return s, s.begin(ctx, s.spool, nil)
	}
	s.regular = true
	return s, s.begin(ctx, file, file)
}

// open opens a file. A pipe waits for its writer, but no longer than ctx.
func open(ctx context.Context, name string) (*os.File, error) {
	var file *os.File
	var err error
	done := make(chan struct{})
	go func() {
		defer close(done)
		file, err = os.Open(name)
	}()
	select {
	case <-done:
		return file, err
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// Once declares that the source will not be read again.
func (s *Source) Once() {
	if s.spool != nil {
		s.spool.close()
	}
}

// Twice declares that the source will be read again, by [Source.Again].
func (s *Source) Twice() error {
	if s.spool != nil {
		return s.spool.keep()
	}
	return nil
}

// Again reopens a source that was read to its end, without the data that was appended since.
func (s *Source) Again(ctx context.Context) (*Source, error) {
	again := &Source{Name: s.Name, encoding: s.encoding, regular: s.regular, isChecked: s.isChecked}
	if s.spool != nil {
		if _, err := s.spool.file.Seek(0, io.SeekStart); err != nil {
			return nil, spoolError(err)
		}
		return again, again.begin(ctx, s.spool.file, s.spool.file)
	}
	file, err := os.Open(s.Name)
	if err != nil {
		return nil, err
	}
	again.closers = append(again.closers, file.Close)
	return again, again.begin(ctx, io.LimitReader(file, s.Stored.N.Load()), file)
}

// begin reads the first bytes of the stored data; file, if any, allows random access. After an error the source is
// closed.
func (s *Source) begin(ctx context.Context, stored io.Reader, file *os.File) (err error) {
	s.next = Line{Number: 1}
	s.Stored = &counter{ctx: ctx, r: stored}
	if !s.unhashed {
		s.Stored.hash = sha256.New()
	}
	raw := bufio.NewReaderSize(s.Stored, readSize)
	if s.lines, err = s.expand(raw, file); err != nil {
		_ = s.Close()
		return fmt.Errorf("%s: %w", s.Name, err)
	}
	return nil
}

// Head returns the beginning of the text, up to 256 KiB; of a slow pipe, enough to tell its shape.
func (s *Source) Head() ([]byte, error) {
	head, err := peek(s.lines, func(head []byte) bool { return s.Piped() && showsShape(head) && !s.pipe.ready() })
	if err != nil && !errors.Is(err, io.EOF) {
		return nil, fmt.Errorf("%s: %w", s.Name, err)
	}
	return head, whatIs(head)
}

func (s *Source) Close() error {
	var errs []error
	for _, c := range s.closers {
		errs = append(errs, c())
	}
	return errors.Join(errs...)
}

// Read returns the next line, or io.EOF after the last one.
func (s *Source) Read() (Line, error) {
	if len(s.Peeked) > 0 {
		l := s.Peeked[0]
		s.Peeked = s.Peeked[1:]
		return l, nil
	}
	return s.ReadFresh()
}

// ReadFresh returns the next line that was not read in advance.
func (s *Source) ReadFresh() (Line, error) {
	if s.Values != nil {
		return s.Values.Read()
	}
	l := s.next
	start := len(s.block)
	total := 0
	for {
		part, err := s.lines.ReadSlice('\n')
		total += len(part)
		if total <= maxLine+2 { // CR and LF
			s.keep(&start, part)
		}
		switch {
		case errors.Is(err, bufio.ErrBufferFull):
			continue
		case err != nil && !errors.Is(err, io.EOF):
			return Line{}, bilingual.Errorf("%s, line %d: %w", "%s, linha %d: %w", s.Name, l.Number, err)
		case err != nil && total == 0:
			return Line{}, io.EOF
		}
		l.Text = s.block[start:len(s.block):len(s.block)]
		switch {
		case err != nil:
			l.Unfinished = true
		case bytes.HasSuffix(l.Text, []byte("\r\n")):
			l.end = "\r\n"
		default:
			l.end = "\n"
		}
		l.Text = l.Text[:len(l.Text)-len(l.end)]
		if s.Table == nil {
			l.Text = bytes.TrimPrefix(l.Text, byteOrderMark) // of a file that was joined to the one before
		}
		if len(l.Text) > maxLine || total > maxLine+2 {
			l.TooLong = true
			l.Text = bytes.Clone(l.Text[:MaxRaw+1]) // one more than is shown, to mark it as cut
			s.block = nil
		}
		s.next.Number++
		s.next.Offset += int64(total)
		return l, s.checkLine(l)
	}
}

// byte returns the next byte, for input that is not read by lines.
func (s *Source) byte() (byte, error) {
	c, err := s.lines.ReadByte()
	if err != nil {
		if !errors.Is(err, io.EOF) {
			err = bilingual.Errorf("%s, line %d: %w", "%s, linha %d: %w", s.Name, s.next.Number, err)
		}
		return 0, err
	}
	s.next.Offset++
	if c == '\n' {
		s.next.Number++
	}
	return c, nil
}

// run returns the buffered bytes before a quote, an escape or a line end. They are valid until the next read.
func (s *Source) run() []byte {
	run, _ := s.lines.Peek(s.lines.Buffered())
	if end := bytes.IndexAny(run, "\"\\\n"); end >= 0 {
		run = run[:end]
	}
	_, _ = s.lines.Discard(len(run))
	s.next.Offset += int64(len(run))
	return run
}

// keep appends to the block. A line that does not fit moves to a new block; earlier lines stay in place.
func (s *Source) keep(start *int, part []byte) {
	if len(s.block)+len(part) > cap(s.block) {
		begun := s.block[*start:]
		block := make([]byte, 0, max(blockSize, 2*(len(begun)+len(part))))
		s.block, *start = append(block, begun...), 0
	}
	s.block = append(s.block, part...)
}

// Sum returns the SHA-256 of the stored file, including any data after the compressed part.
func (s *Source) Sum() (string, error) {
	if _, err := io.Copy(io.Discard, s.Stored); err != nil {
		return "", fmt.Errorf("%s: %w", s.Name, err)
	}
	return hex.EncodeToString(s.Stored.hash.Sum(nil)), nil
}

// counter counts and hashes the bytes read.
type counter struct {
	ctx  context.Context
	r    io.Reader
	N    atomic.Int64
	hash hash.Hash
}

func (c *counter) Read(p []byte) (int, error) {
	if err := c.ctx.Err(); err != nil {
		return 0, err
	}
	n, err := c.r.Read(p)
	c.N.Add(int64(n))
	if c.hash != nil {
		c.hash.Write(p[:n])
	}
	if interrupted := c.ctx.Err(); interrupted != nil {
		return n, interrupted
	}
	return n, err
}

func TooLong() *value.Fault {
	return value.Faultf(value.CodeTooLong,
		"the line is longer than %d MiB",
		"a linha tem mais de %d MiB",
		maxLine>>20,
	)
}
