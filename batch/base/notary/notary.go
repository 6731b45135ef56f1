// Package notary records the head of the chain of decisions outside the database, in the system's log and in a file,
// where the database's owner cannot change it.
package notary

import (
	"errors"
	"fmt"
	"log/syslog"
	"os"
	"time"

	"reprise.dev/reprise/ledger/chain"
)

// Options select the places for heads.
type Options struct {
	Syslog bool   `toml:"syslog"` // syslog or journald
	File   string `toml:"file"`   // append-only
}

// On reports whether a place is configured.
func (o Options) On() bool { return o.Syslog || o.File != "" }

// Note writes records, one a line.
func (o Options) Note(records []chain.Record) error {
	if len(records) == 0 || !o.On() {
		return nil
	}
	lines := make([]string, len(records))
	for i, r := range records {
		lines[i] = fmt.Sprintf("record %d head %s %s %q by %q", r.ID, r.Head(), r.Act, r.Key, r.Reviewer)
	}
	var errs []error
	if o.Syslog {
		errs = append(errs, toSyslog(lines))
	}
	if o.File != "" {
		errs = append(errs, toFile(o.File, lines))
	}
	return errors.Join(errs...)
}

func toSyslog(lines []string) error {
	w, err := syslog.New(syslog.LOG_AUTHPRIV|syslog.LOG_NOTICE, "reprise")
	if err != nil {
		return fmt.Errorf("note the head in the system's log: %w", err)
	}
	for _, line := range lines {
		if err := w.Notice(line); err != nil {
			return errors.Join(fmt.Errorf("note the head in the system's log: %w", err), w.Close())
		}
	}
	return w.Close()
}

func toFile(name string, lines []string) error {
	f, err := os.OpenFile(name, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o600)
	if err != nil {
		return fmt.Errorf("note the head in a file: %w", err)
	}
	now := time.Now().UTC().Format(time.RFC3339)
	for _, line := range lines {
		if _, err := fmt.Fprintf(f, "%s %s\n", now, line); err != nil {
			return errors.Join(fmt.Errorf("note the head in a file: %w", err), f.Close())
		}
	}
	if err := f.Sync(); err != nil {
		return errors.Join(fmt.Errorf("note the head in a file: %w", err), f.Close())
	}
	return f.Close()
}
