package warmsession

import (
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgproto3"
)

const defaultsSQL = `
	select setconfig from pg_db_role_setting
	where setdatabase = (select oid from pg_database where datname = current_database())`

// readDefaults returns what "alter database" has set. The server applies it only when a session starts, so a session
// that began under other defaults must not serve a new client.
func (s *keptSession) readDefaults() (string, error) {
	frontend := pgproto3.NewFrontend(s.answers, s.Conn)
	frontend.Send(&pgproto3.Query{String: defaultsSQL})
	if err := frontend.Flush(); err != nil {
		return "", err
	}
	var defaults []byte
	for {
		answer, err := frontend.Receive()
		if err != nil {
			return "", err
		}
		switch answer := answer.(type) {
		case *pgproto3.DataRow:
			defaults = append(defaults, answer.Values[0]...)
		case *pgproto3.ErrorResponse:
			return "", pgconn.ErrorResponseToPgError(answer)
		case *pgproto3.ReadyForQuery:
			return string(defaults), nil
		}
	}
}
