// Package source keeps the archive current from tables and topics. One process at a time holds a source's lease, and
// writes events and cursor in one transaction, which names the epoch of that lease. A committed message is so archived
// once, under the id that an import gives it. Where messages may be lost, the source stops until a person accepts that.
package source

import (
	"context"
	"errors"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/importer"
	"reprise.dev/reprise/batch/importer/formats"
	"reprise.dev/reprise/batch/internal/archive"
	"reprise.dev/reprise/batch/internal/merge"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/process"
	"reprise.dev/reprise/schema/bilingual"
)

// ErrStopped means that a source may have lost messages, or has other settings than are pinned: see [Source.Accept].
var ErrStopped = errors.New("the source waits for a person")

// Source is a table or topic.
type Source struct {
	Name   string
	config Config
	pool   *pgxpool.Pool
	log    *slog.Logger
	host   string
	turn   *merge.Member // nil: it is pulled alone
}

// New returns a source for the archive in pool.
func New(pool *pgxpool.Pool, name string, c Config, log *slog.Logger) *Source {
	return &Source{Name: name, config: c, pool: pool, log: log.With("source", name), host: process.New()}
}

// Try connects to the table or topic, and returns why it cannot be read. It pulls nothing.
func (s *Source) Try(ctx context.Context) error { return s.config.log(s.pool).Try(ctx) }

// state is the row of a source.
type state struct {
	Place          string
	Pinned         map[string]string
	Cursor, Resume []byte
	Epoch          int64
	Holder         string
	Backfilled     bool
	Latest         int64 // time among its events; 0 before the first
	Loss           []string
	Since          time.Time // when it was first pulled
}

const (
	stateColumns = `
		lugar as place, ajustes as pinned, marca || jsonb_build_object('gaps', lacunas) as cursor, retomada as resume, epoca as epoch, coalesce(dono, '') as holder,
		carregada as backfilled, mais_recente as latest, perda as loss, criada_em as since`
	stateSQL = `select ` + stateColumns + ` from fonte where nome = $1`
)

// state returns the zero value for a source that was never pulled.
func (s *Source) state(ctx context.Context) (state, error) {
	st, err := db.One[state](ctx, s.pool, stateSQL, s.Name)
	if db.IsNoRows(err) {
		err = nil
	}
	return st, err
}

// reading says how a session comes by its messages.
type reading int

const (
	following reading = iota // from the cursor on
	rereading                // up to the cursor
	retrying                 // from the rejects
)

// session decodes and archives with this host's settings.
type session struct {
	*Source
	state
	options  importer.Options
	stream   *importer.Stream
	pins     map[string]string
	changed  error // how they differ from the stored ones
	appender archive.Appender
	passed   int64 // see [decode.Place.Passed]
	previous int64 // the time of the last event
	ties     int   // events that only their place on disk has sorted
	reading  reading
	written  time.Time // when it last moved the cursor
	report   Report
}

func (s *Source) session(st state) (n *session, err error) {
	c := s.config
	if c.Format == "" || c.Format == formats.FormatAuto {
		if c.Format = ""; st.Latest != 0 && st.Place == c.place() {
			c.Format = st.Pinned["format"]
		}
	}
	n = &session{Source: s, state: st, report: Report{Source: s.Name}}
	if n.options, err = c.options(); err != nil {
		return n, err
	}
	if n.stream, err = importer.NewStream(s.pool, c.place(), n.options); err != nil {
		return n, err
	}
	n.pins = c.pins(n.stream.Mapping())
	var changes []error
	if st.Place != c.place() {
		changes = append(changes, bilingual.Errorf("it read %s, and is to read %s from its start",
			"lia %s, e passaria a ler %s desde o início", st.Place, c.place()))
	}
	for _, key := range slices.Sorted(maps.Keys(n.pins)) {
		if was, is := st.Pinned[key], n.pins[key]; was != is {
			changes = append(changes, bilingual.Errorf("%s was %q, and is %q", "%s era %q, e é %q", key, was, is))
		}
	}
	switch {
	case changes == nil:
	case st.Latest == 0: // the former settings found no event, and may have passed over all of them
		n.Cursor, n.Backfilled = nil, false
	default:
		n.changed = bilingual.List(changes)
	}
	return n, nil
}

// unchanged refuses other settings than are pinned.
func (n *session) unchanged() error {
	if n.changed == nil {
		return nil
	}
	return bilingual.Errorf(
		"its settings have changed, which can change ids and keys: %w; restore them, or run \"reprise source accept %s\" "+
			"to use them from now on, or \"reprise source reset %[2]s\" to pull all events again",
		"a configuração dela mudou, o que pode mudar ids e chaves: %w; restaure-a, ou execute \"reprise source accept %s\" "+
			"para usá-la daqui em diante, ou \"reprise source reset %[2]s\" para ler de novo todos os eventos",
		n.changed, n.Name).Because(ErrStopped)
}

// visit returns a session that does not move the cursor, and so needs no lease.
func (s *Source) visit(ctx context.Context) (*session, error) {
	st, err := s.state(ctx)
	if err != nil {
		return nil, err
	}
	n, err := s.session(st)
	if err != nil {
		return nil, err
	}
	return n, n.unchanged()
}

// ImportOptions returns the options with which an export gets the ids and keys that the source gives.
func (s *Source) ImportOptions(ctx context.Context) (importer.Options, error) {
	n, err := s.visit(ctx)
	if err != nil {
		return importer.Options{}, err
	}
	if n.options.Format == "ndjson" { // the archive's own columns may also come as CSV, or in messages
		n.options.Format = ""
	}
	return n.options, nil
}

// both returns an error as it is stored, in English and in Portuguese.
func both(err error) (texts []string) {
	if err == nil {
		return nil
	}
	for _, l := range []message.Language{message.English, message.Portuguese} {
		text := message.Of(err).In(l, time.UTC)
		texts = append(texts, strings.ToValidUTF8(strings.ReplaceAll(text, "\x00", "\uFFFD"), "\uFFFD"))
	}
	return texts
}
