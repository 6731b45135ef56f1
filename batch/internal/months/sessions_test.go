package months_test

import (
	"bufio"
	"context"
	"fmt"
	"net"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgproto3"
)

// A month starts the program about forty times on a handful of rows. Most of its time therefore goes into starting
// sessions of PostgreSQL, and into parsing and planning the same statements again. A sessionKeeper stands between
// program and server, and hands the session of an ended process on to the next one, with its prepared statements.
type sessionKeeper struct {
	server    *pgconn.Config
	clientURL string

	lock     sync.Mutex
	idle     []*keptSession
	sessions map[uint32]*keptSession // by the process id of their backends
}

// resetSessionSQL is "discard all" without dropping statements and plans.
const resetSessionSQL = `close all; reset all; unlisten *; select pg_advisory_unlock_all(); discard temp`

func newSessionKeeper(t *testing.T, serverURL url.URL) *sessionKeeper {
	folder, err := os.MkdirTemp("", "months-") //nolint:usetesting // t.TempDir is too long for the path of a socket.
	must(t, err)
	listener, err := net.Listen("unix", filepath.Join(folder, ".s.PGSQL.5432"))
	must(t, err)
	parameters := url.Values{"host": {folder}, "plan_cache_mode": {"force_generic_plan"}}
	clientURL := url.URL{Scheme: "postgres", User: serverURL.User, Path: serverURL.Path, RawQuery: parameters.Encode()}
	k := &sessionKeeper{
		server: configOfSocket(t, serverURL), clientURL: clientURL.String(), sessions: map[uint32]*keptSession{},
	}
	go func() {
		for client, err := listener.Accept(); err == nil; client, err = listener.Accept() {
			go k.serve(client)
		}
	}()
	t.Cleanup(func() {
		_ = listener.Close()
		k.closeIdle()
		_ = os.RemoveAll(folder)
	})
	return k
}

// configOfSocket leads to a database through the server's Unix socket, which costs less than TCP.
func configOfSocket(t *testing.T, serverURL url.URL) *pgconn.Config {
	config, err := pgx.ParseConfig(serverURL.String())
	must(t, err)
	database := config.Database
	config.Database = "postgres"
	connection, err := pgx.ConnectConfig(t.Context(), config)
	must(t, err)
	defer connection.Close(context.Background())
	must(t, connection.QueryRow(t.Context(), `show unix_socket_directories`).Scan(&config.Host))
	config.Database = database
	config.TLSConfig = nil
	config.Fallbacks = nil
	return &config.Config
}

func (k *sessionKeeper) closeIdle() {
	k.lock.Lock()
	defer k.lock.Unlock()
	for _, session := range k.idle {
		_ = session.Conn.Close()
	}
	k.idle = nil
}

// serve reports no errors, because the program does so when it loses its connection.
func (k *sessionKeeper) serve(client net.Conn) {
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
func (k *sessionKeeper) cancelStatement(greeting pgproto3.FrontendMessage) {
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

// takeSession prefers the session that was used last, so that few sessions have to prepare each statement.
func (k *sessionKeeper) takeSession(parameters map[string]string) (*keptSession, error) {
	settings := fmt.Sprint(parameters)
	k.lock.Lock()
	for i, session := range slices.Backward(k.idle) {
		if session.settings == settings && k.sessions[session.PID] != nil {
			k.idle = slices.Delete(k.idle, i, i+1)
			k.lock.Unlock()
			return session, nil
		}
	}
	k.lock.Unlock()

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
	k.lock.Lock()
	defer k.lock.Unlock()
	k.sessions[session.PID] = session
	return session, nil
}
