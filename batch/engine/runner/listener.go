package runner

import (
	"context"
	"encoding/json"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/riverqueue/river/riverdriver"
	"github.com/riverqueue/river/riverdriver/riverpgxv5"
)

// driver is River's own, but receives only notifications of new jobs, and those from the runner's own connection for
// listening. PostgreSQL lets every role that may connect notify any channel, and River's other channels pause queues,
// cancel jobs, and make a process give up its leadership.
type driver struct {
	*riverpgxv5.Driver
	news jobNews
}

// GetListener implements [riverdriver.Driver].
func (d driver) GetListener(params *riverdriver.GetListenenerParams) riverdriver.Listener {
	return jobListener{d.Driver.GetListener(params), d.news}
}

// newJobsTopic is the one on which a notification saves time, and says nothing that the tables do not.
const newJobsTopic = "river_insert"

// jobNews has the payloads of such notifications. River also polls, so those beyond mostUnreadNews are dropped.
type jobNews chan string

const mostUnreadNews = 64

func (n jobNews) add(payload string) {
	select {
	case n <- payload:
	default:
	}
}

// jobListener is a [riverdriver.Listener] without a connection.
type jobListener struct {
	riverdriver.Listener
	news jobNews
}

func (jobListener) Connect(context.Context) error          { return nil }
func (jobListener) Ping(context.Context) error             { return nil }
func (jobListener) Listen(context.Context, string) error   { return nil }
func (jobListener) Unlisten(context.Context, string) error { return nil }
func (jobListener) Close(context.Context) error            { return nil }

func (l jobListener) WaitForNotification(ctx context.Context) (*riverdriver.Notification, error) {
	select {
	case payload := <-l.news:
		return &riverdriver.Notification{Topic: newJobsTopic, Payload: payload}, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// jobChannel passes the notifications of new jobs on to River.
type jobChannel struct {
	news jobNews
	// queues are those with which River has started.
	queues []string
}

// HandleNotification implements [pgxlisten.Handler].
func (c jobChannel) HandleNotification(_ context.Context, said *pgconn.Notification, _ *pgx.Conn) error {
	c.news.add(said.Payload)
	return nil
}

// HandleBacklog implements [pgxlisten.BacklogHandler]. Jobs may have been inserted before the connection was there.
func (c jobChannel) HandleBacklog(context.Context, string, *pgx.Conn) error {
	for _, queue := range c.queues {
		payload, _ := json.Marshal(map[string]string{"queue": queue}) // Strings always have a JSON form.
		c.news.add(string(payload))
	}
	return nil
}
