// Package warmsession keeps the database's sessions from one command of a test to the next.
//
// A story starts the program dozens of times on a handful of rows. Most of its time therefore goes into starting
// sessions of PostgreSQL, and into parsing and planning the same statements again. A [Keeper] stands between program
// and server, and hands the session of an ended process on to the next one, with its prepared statements.
//
// Every client gets the role of the server's URL, so a test of rights or of connections must connect directly. The kept
// plans are generic too, and those need rights to tables that the program's own plans leave out.
package warmsession

import (
	"bufio"
	"context"
	"fmt"
	"maps"
	"net"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"unicode"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgproto3"
)

// Keeper is a proxy for one database. It listens on a Unix socket.
type Keeper struct {
	listener  net.Listener
	folder    string
	server    *pgconn.Config
	clientURL string

	lock     sync.Mutex
	idle     []*keptSession
	sessions map[uint32]*keptSession // by the process id of their backends
}

// resetSessionSQL is "discard all" without dropping statements and plans.
const resetSessionSQL = `close all; reset all; unlisten *; select pg_advisory_unlock_all(); discard temp`

// Start starts a keeper for a database on a server of this machine. The database need not exist yet.
func Start(ctx context.Context, serverURL url.URL) (*Keeper, error) {
	server, err := configOfSocket(ctx, serverURL)
	if err != nil {
		return nil, err
	}
	folder, err := os.MkdirTemp("", "reprise-warm-")
	if err != nil {
		return nil, err
	}
	listener, err := net.Listen("unix", filepath.Join(folder, ".s.PGSQL.5432"))
	if err != nil {
		_ = os.RemoveAll(folder)
		return nil, err
	}
	parameters := url.Values{
		"host": {folder},
		// The sessions last long enough to reuse their plans.
		"plan_cache_mode": {"force_generic_plan"},
		// While other tests compile and create databases, a new session can take longer than the program's default.
		"connect_timeout": {"120"},
	}
	clientURL := url.URL{Scheme: "postgres", User: serverURL.User, Path: serverURL.Path, RawQuery: parameters.Encode()}
	k := &Keeper{
		listener: listener, folder: folder, server: server, clientURL: clientURL.String(),
		sessions: map[uint32]*keptSession{},
	}
	go func() {
		for client, err := listener.Accept(); err == nil; client, err = listener.Accept() {
			go k.serve(client)
		}
	}()
	return k, nil
}

// URL returns what the program connects to.
func (k *Keeper) URL() string { return k.clientURL }

// Close ends the keeper and its idle sessions.
func (k *Keeper) Close() {
	_ = k.listener.Close()
	k.CloseIdle()
	_ = os.RemoveAll(k.folder)
}

// configOfSocket leads to a database through the server's Unix socket, which costs less than TCP.
func configOfSocket(ctx context.Context, serverURL url.URL) (*pgconn.Config, error) {
	config, err := pgx.ParseConfig(serverURL.String())
	if err != nil {
		return nil, err
	}
	database := config.Database
	config.Database = "postgres"
	connection, err := pgx.ConnectConfig(ctx, config)
	if err != nil {
		return nil, err
	}
	defer connection.Close(ctx)
	if err := connection.QueryRow(ctx, `show unix_socket_directories`).Scan(&config.Host); err != nil {
		return nil, err
	}
	config.Database = database
	config.TLSConfig = nil
	config.Fallbacks = nil
	return &config.Config, nil
}

// CloseIdle ends the sessions that have no client, for example before their database is dropped.
func (k *Keeper) CloseIdle() {
	k.lock.Lock()
	defer k.lock.Unlock()
	for _, session := range k.idle {
		_ = session.Conn.Close()
	}
	k.idle = nil
}

// IdleSessions returns the process ids of the sessions that have no client, in ascending order.
func (k *Keeper) IdleSessions() []uint32 {
	k.lock.Lock()
	defer k.lock.Unlock()
	var processIDs []uint32
	for _, session := range k.idle {
		processIDs = append(processIDs, session.PID)
	}
	slices.Sort(processIDs)
	return processIDs
}

// ForgetStatementsOn has the idle sessions prepare anew each statement that may name one of the objects, whose names
// are words in lower case. The server fixes the types of a statement's parameters and results when it prepares it.
func (k *Keeper) ForgetStatementsOn(objects []string) {
	isOutsideName := func(letter rune) bool {
		return letter != '_' && !unicode.IsLetter(letter) && !unicode.IsDigit(letter)
	}
	k.lock.Lock()
	defer k.lock.Unlock()
	for _, session := range k.idle {
		maps.DeleteFunc(session.prepared, func(statement, _ string) bool {
			for word := range strings.FieldsFuncSeq(strings.ToLower(statement), isOutsideName) {
				if slices.Contains(objects, word) {
					return true
				}
			}
			return false
		})
	}
}

// serve reports no errors, because the program does so when it loses its connection.
func (k *Keeper) serve(client net.Conn) {
	defer client.Close()
	greeter := pgproto3.NewBackend(client, client)
	greeting, err := greeter.ReceiveStartupMessage()
	if err != nil {
		return
	}
	startup, isStartup := greeting.(*pgproto3.StartupMessage)
	if !isStartup {
		k.cancelStatement(greeting)
		return
	}
	session, err := k.takeSession(startup.Parameters)
	if err != nil {
		return
	}
	greeter.Send(&pgproto3.AuthenticationOk{})
	for name, value := range session.ParameterStatuses {
		greeter.Send(&pgproto3.ParameterStatus{Name: name, Value: value})
	}
	greeter.Send(&pgproto3.BackendKeyData{ProcessID: session.PID, SecretKey: session.SecretKey})
	greeter.Send(&pgproto3.ReadyForQuery{TxStatus: 'I'})
	isReusable := greeter.Flush() == nil && session.relay(client)

	k.lock.Lock()
	defer k.lock.Unlock()
	if isReusable && k.sessions[session.PID] != nil {
		k.idle = append(k.idle, session)
		return
	}
	delete(k.sessions, session.PID)
	_ = session.Conn.Close()
}

// cancelStatement passes a request to cancel on. The request may arrive late, so its session is never used again.
func (k *Keeper) cancelStatement(greeting pgproto3.FrontendMessage) {
	request, isCancel := greeting.(*pgproto3.CancelRequest)
	if !isCancel {
		return
	}
	k.lock.Lock()
	delete(k.sessions, request.ProcessID)
	k.lock.Unlock()
	network, address := pgconn.NetworkAddress(k.server.Host, k.server.Port)
	server, err := net.Dial(network, address)
	if err != nil {
		return
	}
	defer server.Close()
	sender := pgproto3.NewFrontend(server, server)
	sender.Send(request)
	_ = sender.Flush()
}

// takeSession returns a session that behaves like a new one.
func (k *Keeper) takeSession(parameters map[string]string) (*keptSession, error) {
	settings := fmt.Sprint(parameters)
	for session := k.takeIdle(settings); session != nil; session = k.takeIdle(settings) {
		defaults, err := session.readDefaults()
		if err == nil && defaults == session.defaults {
			return session, nil
		}
		_ = session.Conn.Close()
	}

	config := k.server.Copy()
	config.RuntimeParams = parameters
	connection, err := pgconn.ConnectConfig(context.Background(), config)
	if err != nil {
		return nil, err
	}
	hijacked, err := connection.Hijack()
	if err != nil {
		return nil, err
	}
	session := &keptSession{
		HijackedConn: hijacked, settings: settings, answers: bufio.NewReaderSize(hijacked.Conn, bufferSize),
		prepared: map[string]string{},
	}
	session.defaults, err = session.readDefaults()
	if err != nil {
		_ = session.Conn.Close()
		return nil, err
	}
	k.lock.Lock()
	defer k.lock.Unlock()
	k.sessions[session.PID] = session
	return session, nil
}

// takeIdle prefers the session that was used last, so that few sessions have to prepare each statement.
func (k *Keeper) takeIdle(settings string) *keptSession {
	k.lock.Lock()
	defer k.lock.Unlock()
	for i, session := range slices.Backward(k.idle) {
		if session.settings == settings && k.sessions[session.PID] != nil {
			k.idle = slices.Delete(k.idle, i, i+1)
			return session
		}
	}
	return nil
}
