package source

import (
	"context"
	"maps"
	"slices"
	"time"

	"reprise.dev/reprise/batch/events/archive"
	"reprise.dev/reprise/batch/events/formats"
	"reprise.dev/reprise/batch/events/importer"
	"reprise.dev/reprise/schema/bilingual"
)

// readMode says where a session takes its messages from.
type readMode int

const (
	modeFollow readMode = iota // The session reads the source from its cursor on.
	modeReread                 // The session reads the source from its start up to its cursor.
	modeRetry                  // The session reads the stored rejects.
)

// readSession decodes and archives a source's messages with this host's settings, for one pull, retry or verification.
type readSession struct {
	*Source
	sourceRow
	mode     readMode
	options  importer.Options
	stream   *importer.Stream
	appender archive.Appender
	settings map[string]string
	// settingsChange says how this host's settings differ from the settings used to archive the source's events. It is
	// nil if the settings are the same, or if the source has no events yet.
	settingsChange error

	// latestTime is the maximum of all event times so far. previousTime is the time of the event that was read last.
	// Both are in Unix microseconds.
	latestTime, previousTime int64

	tiedEvents      int
	cursorWrittenAt time.Time
	report          Report
}

func (s *Source) newSession(row sourceRow) (session *readSession, err error) {
	config := s.config
	hasEvents := row.LatestEventTime != 0
	if config.Format == "" || config.Format == formats.FormatAuto {
		// Once the source has events, the format that was detected for them is reused instead of being detected again.
		config.Format = ""
		if hasEvents && row.Origin == config.origin() {
			config.Format = row.PinnedSettings["format"]
		}
	}
	session = &readSession{Source: s, sourceRow: row, report: Report{Source: s.Name}}
	session.options, err = config.importOptions()
	if err != nil {
		return session, err
	}
	session.appender.Renaming.Base = config.IDPrefix
	if hasEvents {
		session.appender.Renaming, err = row.pinnedRenaming()
		if err != nil {
			return session, err
		}
	}
	session.options.IDPrefix = session.appender.Renaming.Base
	session.stream, err = importer.NewStream(s.pool, config.origin(), session.options)
	if err != nil {
		return session, err
	}
	session.settings = config.settingsToPin(session.stream.Mapping())
	if pinned := row.PinnedSettings[renamingSetting]; hasEvents && pinned != "" {
		session.settings[renamingSetting] = pinned
	}
	changes := session.listChangedSettings()
	if len(changes) > 0 && hasEvents {
		session.settingsChange = bilingual.List(changes)
	} else if len(changes) > 0 {
		// The settings have changed before the source produced any event. The old settings may have ignored every
		// message, so the source is read again from its start.
		session.Cursor = nil
		session.Backfilled = false
	}
	return session, nil
}

// beginReread makes the session one that reads what the cursor has passed.
func (s *readSession) beginReread() {
	s.mode = modeReread
	s.appender.Renaming.Rereads = true
}

func (s *readSession) listChangedSettings() []error {
	var changes []error
	if s.Origin != s.config.origin() {
		changes = append(changes, bilingual.Errorf("it read %s, and is to read %s from its start",
			"lia %s, e passaria a ler %s desde o início", s.Origin, s.config.origin()))
	}
	for _, name := range slices.Sorted(maps.Keys(s.settings)) {
		if pinned := s.PinnedSettings[name]; pinned != s.settings[name] {
			changes = append(changes,
				bilingual.Errorf("%s was %q, and is %q", "%s era %q, e é %q", name, pinned, s.settings[name]))
		}
	}
	return changes
}

func (s *readSession) requirePinnedSettings() error {
	if s.settingsChange == nil {
		return nil
	}
	return bilingual.Errorf(
		"its settings have changed, which can change ids and keys: %w; restore them, or run \"reprise source accept %s --note TEXT\" "+
			"to use them from now on, or \"reprise source reset %[2]s\" to pull all events again",
		"a configuração dela mudou, o que pode mudar ids e chaves: %w; restaure-a, ou execute \"reprise source accept %s --note TEXTO\" "+
			"para usá-la daqui em diante, ou \"reprise source reset %[2]s\" para ler de novo todos os eventos",
		s.settingsChange, s.Name).Because(ErrStopped)
}

// newSessionWithoutLease returns a session for work that does not move the cursor.
func (s *Source) newSessionWithoutLease(ctx context.Context) (*readSession, error) {
	row, err := s.readRow(ctx)
	if err != nil {
		return nil, err
	}
	session, err := s.newSession(row)
	if err != nil {
		return nil, err
	}
	return session, session.requirePinnedSettings()
}
