package input

import (
	"bufio"
	"bytes"
	"context"
	"io"
	"time"

	"github.com/tidwall/gjson"
)

// patience is how long a reader waits for a pipe, in sum, before it makes do with what has come.
const patience = time.Second

// pipe reads standard input or a named pipe, which may be slow and may never end.
type pipe struct {
	ctx    context.Context
	chunks chan []byte
	err    error // valid once chunks is closed
	rest   []byte
	waited time.Duration
	pause  func() error
}

// newPipe lets ctx end a read that waits for a terminal or a pipe. The goroutine stays blocked in that read.
func (s *Source) newPipe(ctx context.Context, r io.Reader) *pipe {
	ctx, cancel := context.WithCancel(ctx)
	s.closers = append(s.closers, func() error { cancel(); return nil })
	p := &pipe{ctx: ctx, chunks: make(chan []byte, 4)}
	go func() {
		defer close(p.chunks)
		for buf := make([]byte, 64<<10); p.err == nil; {
			var n int
			n, p.err = r.Read(buf)
			select {
			case p.chunks <- bytes.Clone(buf[:n]):
			case <-ctx.Done():
				p.err = ctx.Err()
			}
		}
	}()
	s.pipe = p
	return p
}

// ready waits until a read would not block, or patience runs out.
func (p *pipe) ready() bool {
	for open := true; open && len(p.rest) == 0; {
		began := time.Now()
		select {
		case p.rest, open = <-p.chunks:
			p.waited += time.Since(began)
		case <-p.ctx.Done():
			return true
		case <-time.After(max(patience-p.waited, 0)):
			p.waited = 0
			return false
		}
	}
	return true
}

func (p *pipe) Read(to []byte) (int, error) {
	for !p.ready() {
		if p.pause == nil {
			continue
		}
		if err := p.pause(); err != nil {
			return 0, err
		}
	}
	if err := p.ctx.Err(); err != nil {
		return 0, err
	}
	if len(p.rest) == 0 {
		return 0, p.err
	}
	n := copy(to, p.rest)
	p.rest = p.rest[n:]
	return n, nil
}

// Piped reports whether the source is plain text from a pipe. Compressed data and lists are read to their end.
func (s *Source) Piped() bool {
	return s.pipe != nil && s.plain && (s.Values == nil || s.Values.List == "" && !s.Values.inArray)
}

// OnPause has a read call pause whenever a pipe has kept it waiting for another second; nil ends that.
func (s *Source) OnPause(pause func() error) {
	if s.pipe != nil {
		s.pipe.pause = pause
	}
}

// SoFar opens what a pipe has delivered, for a second read while the first goes on. See [Source.Twice].
func (s *Source) SoFar(ctx context.Context) (*Source, error) {
	again := &Source{Name: s.Name, encoding: s.encoding}
	return again, again.begin(ctx, io.NewSectionReader(s.spool.file, 0, s.Stored.N.Load()), nil)
}

// peek fills a buffer until it holds enough, is full, or its input ends.
func peek(r *bufio.Reader, enough func(head []byte) bool) ([]byte, error) {
	for {
		head, _ := r.Peek(r.Buffered())
		if len(head) == readSize || enough(head) {
			return head, nil
		}
		if head, err := r.Peek(len(head) + 1); err != nil {
			return head, err
		}
	}
}

// showsShape reports whether the beginning of a text tells how its events are written.
func showsShape(head []byte) bool {
	line, rest, whole := bytes.Cut(bytes.TrimLeft(head, " \t\r\n"), []byte("\n"))
	switch {
	case !whole:
		return false
	case line[0] == '{' && !gjson.ValidBytes(line): // indented, or damaged
		return bytes.Contains(head, []byte("\n}")) || bytes.Contains(head, []byte("\n{"))
	case bytes.Contains(rest, []byte("\n")):
		return true
	}
	event := line[0] == '{' // one with a list of objects may be a page of events
	gjson.ParseBytes(line).ForEach(func(_, v gjson.Result) bool {
		event = event && (!v.IsArray() || !v.Get("0").IsObject())
		return event
	})
	return event
}
