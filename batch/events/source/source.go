package source

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/base/process"
	"reprise.dev/reprise/batch/events/importer"
	"reprise.dev/reprise/batch/events/internal/merge"
	"reprise.dev/reprise/batch/message"
)

// ErrStopped means that a source waits for a person. Either messages may have been lost, or the source's settings have
// changed since its events were archived. See [Source.Accept].
var ErrStopped = errors.New("the source waits for a person")

// Source is a table or topic.
type Source struct {
	Name   string
	config Config
	pool   *pgxpool.Pool
	log    *slog.Logger
	host   string
	// merger coordinates sources that are pulled together. It is nil for a source that is pulled alone.
	merger *merge.Member
}

// New returns a source for the archive in pool.
func New(pool *pgxpool.Pool, name string, c Config, log *slog.Logger) *Source {
	return &Source{Name: name, config: c, pool: pool, log: log.With("source", name), host: process.New()}
}

// Try connects to the table or topic, and returns an error if it cannot be read. It pulls no messages.
func (s *Source) Try(ctx context.Context) error { return s.config.messageLog(s.pool).Try(ctx) }

// sourceRow is what the database stores about a source.
type sourceRow struct {
	Origin         string
	PinnedSettings map[string]string
	Cursor         []byte
	Epoch          int64
	LeaseHolder    string
	Backfilled     bool
	// LatestEventTime is in Unix microseconds. It is 0 until the source has had an event.
	LatestEventTime int64
	FirstPulledAt   time.Time
	// Loss says why messages may have been lost, in English and in Portuguese. The source is stopped while Loss is set.
	Loss []string
	// CursorAfterLoss is where the source goes on once a person has accepted the loss.
	CursorAfterLoss []byte
}

const (
	sourceColumnsSQL = `
		lugar as origin, ajustes as pinned_settings, marca || jsonb_build_object('gaps', lacunas) as cursor,
		retomada as cursor_after_loss, epoca as epoch, coalesce(dono, '') as lease_holder,
		carregada as backfilled, mais_recente as latest_event_time, perda as loss, criada_em as first_pulled_at`
	sourceRowSQL = `select ` + sourceColumnsSQL + ` from fonte where nome = $1`

	// setCursorSQL has the assignments that store a cursor. The cursor of a table includes a list of gaps, which can be
	// long. That list is kept in a separate column, so that it is rewritten only when it changes.
	setCursorSQL = `
		marca = ` + newCursorSQL + ` - 'gaps',
		lacunas = case when lacunas = ` + newCursorSQL + ` ->> 'gaps' then lacunas else ` + newCursorSQL + ` ->> 'gaps' end`
	newCursorSQL = `nullif(@cursor::text, '')::jsonb`
)

// readRow returns the zero value for a source that was never pulled.
func (s *Source) readRow(ctx context.Context) (sourceRow, error) {
	row, err := db.One[sourceRow](ctx, s.pool, sourceRowSQL, s.Name)
	if db.IsNoRows(err) {
		err = nil
	}
	return row, err
}

// ImportOptions returns the options for importing a file that was exported from this source. With them, the imported
// events get the same ids and keys as pulled events would.
func (s *Source) ImportOptions(ctx context.Context) (importer.Options, error) {
	session, err := s.newSessionWithoutLease(ctx)
	if err != nil {
		return importer.Options{}, err
	}
	if session.options.Format == "ndjson" {
		// For a source, "ndjson" only means that its rows have the same columns as the archive. A file exported from it
		// may well be CSV, so the import has to detect the file's format.
		session.options.Format = ""
	}
	return session.options, nil
}

// inBothLanguages returns the text of an error in English and in Portuguese, in a form that the database can store.
func inBothLanguages(err error) []string {
	if err == nil {
		return nil
	}
	var texts []string
	for _, language := range []message.Language{message.English, message.Portuguese} {
		text := message.Of(err).In(language, time.UTC)
		texts = append(texts, strings.ToValidUTF8(strings.ReplaceAll(text, "\x00", "\uFFFD"), "\uFFFD"))
	}
	return texts
}
