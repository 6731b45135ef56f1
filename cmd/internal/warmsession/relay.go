package warmsession

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"fmt"
	"io"
	"net"
	"slices"
	"sync"

	"github.com/jackc/pgx/v5/pgconn"
)

const bufferSize = 32 << 10

// The types of the messages of PostgreSQL's protocol that the relay looks at.
const (
	parseMessage     = 'P'
	bindMessage      = 'B'
	describeMessage  = 'D'
	closeMessage     = 'C'
	syncMessage      = 'S'
	queryMessage     = 'Q'
	terminateMessage = 'X'
	errorMessage     = 'E'
	readyMessage     = 'Z'
)

// keptSession is a session of the server that outlives its clients.
type keptSession struct {
	*pgconn.HijackedConn
	settings string
	defaults string
	answers  *bufio.Reader

	lock sync.Mutex
	// prepared has the server's name of each statement, by its text and the types of its parameters.
	prepared       map[string]string
	statementCount int
	// unconfirmed has the statements that the server may still refuse to prepare.
	unconfirmed   []string
	openRequests  int
	inTransaction bool
	clientHasLeft bool
}

// relay passes messages on until the client leaves. It reports whether the session can serve another client.
func (s *keptSession) relay(client net.Conn) (isReusable bool) {
	s.clientHasLeft = false
	wasReset := make(chan bool)
	go func() {
		isReset := s.relayAnswers(client)
		_ = client.Close()
		wasReset <- isReset
	}()
	endedInRequest := s.relayRequests(client)

	s.lock.Lock()
	isIdle := !endedInRequest && s.openRequests == 0 && !s.inTransaction
	s.clientHasLeft = isIdle
	s.openRequests++
	s.lock.Unlock()
	if !isIdle || writeMessage(s.Conn, queryMessage, []byte(resetSessionSQL+"\x00")) != nil {
		_ = s.Conn.Close()
	}
	return <-wasReset
}

func (s *keptSession) relayRequests(client net.Conn) (endedInRequest bool) {
	requests := bufio.NewReaderSize(client, bufferSize)
	server := bufio.NewWriterSize(s.Conn, bufferSize)
	serverNames := map[string]string{}
	for {
		kind, body, err := readMessage(requests)
		if err != nil || kind == terminateMessage {
			return endedInRequest || server.Buffered() > 0
		}
		endedInRequest = kind != syncMessage && kind != queryMessage
		_ = writeMessage(server, kind, s.translate(kind, body, serverNames)) // Flush returns the error.
		if requests.Buffered() == 0 && server.Flush() != nil {
			return true
		}
	}
}

// translate gives a request the server's names of its statements. The server still answers each request itself, so
// the answers need no translation: a statement that it has already is replaced by an empty one.
func (s *keptSession) translate(kind byte, body []byte, serverNames map[string]string) []byte {
	s.lock.Lock()
	defer s.lock.Unlock()
	first, rest, _ := bytes.Cut(body, []byte{0})
	namesStatement := bytes.HasPrefix(first, []byte("S"))
	switch {
	case kind == syncMessage, kind == queryMessage:
		s.openRequests++
	case kind == parseMessage && s.prepared[string(rest)] != "":
		serverNames[string(first)] = s.prepared[string(rest)]
		return []byte("\x00\x00\x00\x00")
	case kind == parseMessage:
		s.statementCount++
		name := fmt.Sprint("kept", s.statementCount, "\x00")
		s.prepared[string(rest)] = name
		s.unconfirmed = append(s.unconfirmed, string(rest))
		serverNames[string(first)] = name
		return slices.Concat([]byte(name), rest)
	case kind == bindMessage:
		statement, arguments, _ := bytes.Cut(rest, []byte{0})
		return slices.Concat(first, []byte("\x00"+serverNames[string(statement)]), arguments)
	case kind == describeMessage && namesStatement:
		return []byte("S" + serverNames[string(first[1:])])
	case kind == closeMessage && namesStatement:
		return []byte("S\x00")
	}
	return body
}

// relayAnswers ends when the server has reset the session for the next client, or when the session is lost.
func (s *keptSession) relayAnswers(client net.Conn) (isReset bool) {
	receiver := bufio.NewWriterSize(client, bufferSize)
	for {
		kind, body, err := readMessage(s.answers)
		if err != nil {
			return false
		}
		if s.noteAnswer(kind, body) {
			if kind == readyMessage {
				return true
			}
			continue
		}
		_ = writeMessage(receiver, kind, body) // relayRequests notices a client that has gone.
		if s.answers.Buffered() == 0 {
			_ = receiver.Flush()
		}
	}
}

func (s *keptSession) noteAnswer(kind byte, body []byte) (clientHasLeft bool) {
	s.lock.Lock()
	defer s.lock.Unlock()
	if kind == errorMessage {
		for _, statement := range s.unconfirmed {
			delete(s.prepared, statement)
		}
	}
	if kind == readyMessage {
		s.openRequests--
		s.inTransaction = body[0] != 'I'
		if s.openRequests == 0 {
			s.unconfirmed = nil
		}
	}
	return s.clientHasLeft
}

// A message is its type, its length in four bytes, and its body. The length includes those four bytes.
func readMessage(from *bufio.Reader) (kind byte, body []byte, err error) {
	var header [5]byte
	if _, err := io.ReadFull(from, header[:]); err != nil {
		return 0, nil, err
	}
	body = make([]byte, binary.BigEndian.Uint32(header[1:])-4)
	_, err = io.ReadFull(from, body)
	return header[0], body, err
}

func writeMessage(to io.Writer, kind byte, body []byte) error {
	header := binary.BigEndian.AppendUint32([]byte{kind}, uint32(len(body)+4))
	_, err := to.Write(append(header, body...))
	return err
}
