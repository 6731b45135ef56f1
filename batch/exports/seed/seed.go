package seed

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"reprise.dev/reprise/batch/base/when"

	"github.com/jackc/pgerrcode"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/events/archive"
	"reprise.dev/reprise/batch/events/mapping"
	"reprise.dev/reprise/batch/exports/exportfile"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/kinds"
	"reprise.dev/reprise/schema/bilingual"
)

// Options select the sources.
type Options struct {
	Files   []string         // "-" is standard input; compressed or not
	Mapping *mapping.Mapping // from [mapping.ReadEffects]; nil: the usual column names
	Kind    string           // kind of effects for which a file has none
	Columns []string         // names for a table without a header
	Zone    *time.Location   // of times without one; nil rejects those
	Stdin   io.Reader

	Meanings exportfile.Meanings // of statuses that are no known success or failure
	// SentFlag is what messages call the option for Meanings.Sent; "" is --sent.
	SentFlag string
	// ZoneFlag is what messages call the option for Zone; "" is --zone.
	ZoneFlag string
	// StopIfUnclear ends the seed with [ErrUnclear], before it writes, if [Report.Unclear] has a column.
	StopIfUnclear bool
	// IsDoubted may be nil. It sees the report before anything is written. If it returns true, the seed only counts.
	IsDoubted func(Report) bool

	Dates    value.Dates // the order of day and month; "": as each file shows it
	Encoding string      // of files without a byte order mark; "" is UTF-8

	// Handlers define the kinds of effect and the event types that lead to them.
	Handlers record.Handlers
	// Rules tell the first names of renamed kinds.
	Rules map[string]record.Rule
	// Logs describe, by kind, the files whose lines have neither event ids nor keys.
	Logs map[string]Log
	// Unknown is a window of events that the files do not cover: their effects become uncertain unless a file or the
	// ledger has them.
	Unknown *Window
	// Scope has the events that are about to be replayed, for which a log must account; nil: those of its own time.
	Scope *record.Scope
	// EachSkipped may be nil. It visits the values of the rows in the scope that need no effect, because a provider has
	// said so. A line of such a row is no stray one.
	EachSkipped func(ctx context.Context, visit func(values []byte)) error
	// RequestToSend may be nil. It returns the request that an effect would have with a content, or nil.
	RequestToSend func(ctx context.Context, key string, content []byte) []byte

	Apply        bool   // write the result; else only count
	Note, Origin string // reason and host, for the record
	SkipRejected bool   // write the rest although lines were rejected
	Unarchived   bool   // events may be missing in the archive, even all
	Unmatched    bool   // write near misses too

	Progress func(Progress)
}

// ErrUnclear says that a column may show unsent effects, and that [Options.Meanings] does not settle it.
var ErrUnclear = bilingual.New("a column may show that some effects were not sent",
	"uma coluna pode mostrar que alguns efeitos não foram enviados")

// Window is a period of events, without its end.
type Window struct {
	From time.Time `json:"from"`
	To   time.Time `json:"to"`
}

// Progress describes a running seed. Bytes are counted in the stored files; a total of 0 is unknown.
type Progress struct {
	BytesRead, BytesTotal int64
	Effects               int64 // read so far, or, after reading, written
	Written               bool
	Doubted               int64
	Compared              int64 // with the keys that handlers make
}

// Report is the result of a seed.
type Report struct {
	Files    []File           `json:"files"`
	Lines    int64            `json:"lines"` // lines with an effect, including rejected ones
	Rejected map[string]int64 `json:"rejected"`
	Rejects  []Reject         `json:"rejects,omitempty"` // the first ones
	Ignored  map[string]int64 `json:"ignored,omitempty"` // lines without an effect, by type
	Notes    map[string]int64 `json:"notes,omitempty"`   // what is worth a check
	// Said are the texts of Ignored and Notes in both languages, by the English one.
	Said map[string]error `json:"-"`

	Empty      []string         `json:"empty,omitempty"`      // files without an effect
	Incomplete []string         `json:"incomplete,omitempty"` // files whose next page is missing
	Unmatched  map[string]int64 `json:"unmatched,omitempty"`  // keys that no handler is known to make, by cause
	Mismatches []Mismatch       `json:"mismatches,omitempty"` // the first ones of each cause
	Withheld   int64            `json:"withheld,omitempty"`   // near misses that are left out

	// FailedLater and MayHaveFailed count the effects that were done, and that a failure in the files puts in review.
	FailedLater   int64 `json:"failed_later,omitempty"`
	MayHaveFailed int64 `json:"may_have_failed,omitempty"`
	// FailedReceipts counts the new receipts of failed messages that may be those of open effects.
	FailedReceipts int64 `json:"failed_receipts,omitempty"`
	// Contradicted counts the effects in review whose key has a sent line, and a failed one after it.
	Contradicted int64 `json:"contradicted,omitempty"`

	// Unclear are the columns that may show unsent effects. Their lines count as sent.
	Unclear []exportfile.UnclearColumn `json:"unclear_columns,omitempty"`
	// Splitting are the columns that part the sent lines by a few words, which may or may not be outcomes.
	Splitting []exportfile.UnclearColumn `json:"splitting_columns,omitempty"`
	// Failing are the columns in which some of the sent lines have a word such as "PayoutFailed", or are payments.
	Failing []exportfile.UnclearColumn `json:"failing_columns,omitempty"`

	// Overrecorded are the files whose unsent lines an earlier seed has recorded as sent.
	Overrecorded []Overrecorded `json:"overrecorded,omitempty"`
	// Unconfirmed has what an earlier export of a repair file has recorded, and these files lack.
	Unconfirmed []Unconfirmed `json:"unconfirmed,omitempty"`

	// Uncovered has the kinds for which files with keys end before the scope does, or begin after it.
	Uncovered []Uncovered `json:"uncovered,omitempty"`
	// hasLineInTime says that a line of a log lies in the span of its effect. A receipt would match at any time.
	hasLineInTime bool
	// Kinds are the kinds of effect that the files are about, sorted. A log is about its kind even if no line matches.
	Kinds []string `json:"kinds,omitempty"`
	// Logs has the result of the files without event ids, by kind.
	Logs map[string]*LogReport `json:"logs,omitempty"`

	Counts
	Doubted int64 `json:"doubted"` // effects of the unknown window that were marked as uncertain
	Applied bool  `json:"applied"`
	Record  int64 `json:"record,omitempty"` // number in the chain of decisions
}

// File is one source.
type File struct {
	Name   string `json:"arquivo"`
	SHA256 string `json:"sha256"` // of the stored file
	Lines  int64  `json:"linhas"` // accepted lines
}

// Reject is a line without a valid effect.
type Reject struct {
	File   string `json:"file"`
	Line   int64  `json:"line"`
	Reason string `json:"reason"`
	Why    error  `json:"-"` // the reason, for people
}

// Counts are of effects. An effect counts once, even if several lines have it.
type Counts struct {
	New      int64    `json:"new"`                // unknown to the ledger before
	Settled  int64    `json:"settled"`            // were uncertain, or had been given back
	Known    int64    `json:"known"`              // were done before
	Differ   int64    `json:"differ"`             // the ledger has them as refused, discarded or sent with another content
	Left     int64    `json:"left"`               // another process may be sending them, or a person released them for another send
	Archived int64    `json:"archived"`           // their events are archived
	Receipts int64    `json:"receipts,omitempty"` // the files have their receipts
	Amended  int64    `json:"amended,omitempty"`  // of the known ones, those to which a log now gives another content
	Keys     []string `json:"keys,omitempty"`
}

// Effects returns the total.
func (c Counts) Effects() int64 { return c.New + c.Settled + c.Known + c.Differ + c.Left }

const mostKeys = 20 // in a report

func (c *Counts) add(o Counts) {
	c.New, c.Settled, c.Known = c.New+o.New, c.Settled+o.Settled, c.Known+o.Known
	c.Differ, c.Left, c.Archived = c.Differ+o.Differ, c.Left+o.Left, c.Archived+o.Archived
	c.Receipts, c.Amended = c.Receipts+o.Receipts, c.Amended+o.Amended
	c.Keys = append(c.Keys, o.Keys...)
	c.Keys = c.Keys[:min(len(c.Keys), mostKeys)]
}

// RejectedTotal returns the number of rejects.
func (r Report) RejectedTotal() (n int64) {
	for _, rejected := range r.Rejected {
		n += rejected
	}
	return n
}

// Reviews returns the number of effects that the files leave for a person to decide.
func (r Report) Reviews() (n int64) {
	for _, log := range r.Logs {
		n += log.Review
	}
	return n + r.FailedLater + r.MayHaveFailed + r.Contradicted
}

func (r *Report) note(what error) {
	r.Notes[what.Error()]++
	r.Said[what.Error()] = what
}

// Partial reports whether the result needs a person.
func (r Report) Partial() bool {
	for _, log := range r.Logs {
		if log.Reserved > 0 {
			return true
		}
	}
	return len(r.Rejects)+len(r.Empty)+len(r.Incomplete)+len(r.Unmatched)+len(r.Overrecorded) > 0 ||
		r.Doubted+r.Reviews() > 0
}

// Run reads the files and writes their effects into the ledger, or only counts them. An interrupted run may be
// repeated. The report is valid even with an error.
func Run(ctx context.Context, pool *pgxpool.Pool, o Options) (report Report, err error) {
	if err := o.check(); err != nil {
		return report, err
	}
	// Nothing is written while the dates of a file may be read in two ways.
	report, err = o.run(ctx, pool, o.Dates == "" && size(o.Files) > 0)
	if err != when.ErrOrder { //nolint:errorlint // Another error may only quote it.
		return report, err
	}
	o.Dates = exportfile.FittingOrder(func(order value.Dates) bool {
		trial := o
		trial.Dates = order
		trial.Apply = false
		counted, err := trial.run(ctx, pool, false)
		return err == nil && counted.hasLineInTime
	})
	return o.run(ctx, pool, false)
}

func (o Options) run(ctx context.Context, pool *pgxpool.Pool, stopsForOrder bool) (report Report, err error) {
	report.Rejected, report.Ignored = map[string]int64{}, map[string]int64{}
	report.Notes, report.Unmatched, report.Said = map[string]int64{}, map[string]int64{}, map[string]error{}
	report.Logs = map[string]*LogReport{}
	past, err := archive.PastOf(ctx, pool)
	if err != nil {
		return report, err
	}
	err = staged(ctx, pool, func(s *stage) error {
		r := reader{Options: o, stage: s, report: &report, total: size(o.Files), past: past}
		err := r.files(ctx)
		lacksOrder := func(line Reject) bool { return errors.Is(line.Why, when.ErrOrder) }
		if stopsForOrder && slices.ContainsFunc(report.Rejects, lacksOrder) {
			return when.ErrOrder
		} else if err != nil {
			return err
		}
		if err := o.refuseRejects(&report); err != nil {
			return err
		}
		if o.StopIfUnclear && len(report.Unclear) > 0 {
			return ErrUnclear
		}
		if err := o.compare(ctx, pool, s, &report); err != nil {
			return err
		}
		if err := r.refuseEmpty(); err != nil {
			return err
		}
		if err := o.findOverrecorded(ctx, pool, &report, r.failedLines); err != nil {
			return err
		}
		if err := o.findUnconfirmed(ctx, s, &report); err != nil {
			return err
		}
		o.Apply = o.Apply && (o.IsDoubted == nil || !o.IsDoubted(report))
		return o.write(ctx, pool, s, &report)
	})
	return report, explained(err)
}

func (o *Options) check() error {
	switch {
	case len(o.Files) == 0 && o.Unknown == nil:
		return message.Refuse(message.SeedNothing(), record.ErrUsage)
	case o.Unknown != nil && !o.Unknown.From.Before(o.Unknown.To):
		return message.Refuse(message.SeedEmptyWindow(), record.ErrUsage)
	case o.Kind != "" && !slices.Contains(o.kinds(), o.Kind):
		return message.Refuse(message.SeedUnknownKind(o.Kind, o.kinds()), record.ErrUsage)
	case o.Dates != "" && o.Dates != value.DayFirst && o.Dates != value.MonthFirst:
		return bilingual.Errorf("%w: dates %q: it is day-first or month-first", "%w: datas %q: use day-first ou month-first",
			record.ErrUsage, o.Dates)
	}
	for kind, log := range o.Logs {
		if problems := log.Problems("effects." + kind + ".log"); problems != nil {
			return fmt.Errorf("%w: %w", record.ErrUsage, error(bilingual.List(problems)))
		}
	}
	if o.Progress == nil {
		o.Progress = func(Progress) {}
	}
	if o.Mapping != nil {
		return o.Mapping.Agrees(o.Dates, o.Zone)
	}
	return nil
}

// kinds returns the kinds of effect that handlers want.
func (o *Options) kinds() (list []string) {
	for _, h := range o.Handlers {
		list = append(list, kinds.Of(h, o.Handlers, o.Rules)...)
	}
	slices.Sort(list)
	return slices.Compact(list)
}

const recordSQL = `select semeadura_registra($1, $2, $3)`

// refuseRejects stops a seed that would leave rejected lines to a replay, unless a person has allowed that.
func (o *Options) refuseRejects(report *Report) error {
	if o.Apply && len(report.Rejects) > 0 && !o.SkipRejected {
		return message.Refuse(message.SeedRejected(report.RejectedTotal()), record.ErrUsage)
	}
	return nil
}

// compare compares the staged keys and lines with the effects that the handlers want.
func (o *Options) compare(ctx context.Context, pool *pgxpool.Pool, s *stage, report *Report) error {
	if err := s.script(ctx, indexSQL); err != nil {
		return err
	}
	seeded, archived, err := s.look(ctx)
	if err != nil {
		return err
	}
	for kind := range report.Logs {
		seeded = append(seeded, record.StoredKind(o.Rules, kind))
	}
	report.Kinds = slices.Compact(slices.Sorted(slices.Values(seeded)))
	if err := s.applyKeyedFailures(ctx, report); err != nil {
		return err
	}
	if err := o.match(ctx, pool, s, report); err != nil {
		return fmt.Errorf("compare the keys with those of the handlers: %w", err)
	}
	if !archived && !o.Unarchived && s.rows > 0 {
		return message.Refuse(message.SeedUnarchived(), record.ErrUsage)
	}
	if err := o.findUncovered(ctx, pool, s, report); err != nil {
		return err
	}
	if err := o.matchLogs(ctx, pool, s, report); err != nil {
		return err
	}
	if err := s.judgeFailures(ctx, report); err != nil {
		return err
	}
	return o.refuseRejects(report)
}

// register puts the seed on record, with its sources and the grounds of its doubts.
func (o *Options) register(ctx context.Context, pool *pgxpool.Pool, s *stage, report *Report) error {
	sources := map[string]any{"arquivos": report.Files, "em_duvida": o.Unknown}
	grounds, err := s.grounds(ctx)
	if err != nil {
		return err
	}
	if len(grounds) > 0 {
		sources["incertos"] = grounds
	}
	encoded, err := json.Marshal(sources)
	if err != nil {
		return err
	}
	return pool.QueryRow(ctx, recordSQL, o.Note, string(encoded), o.Origin).Scan(&report.Record)
}

func (o *Options) write(ctx context.Context, pool *pgxpool.Pool, s *stage, report *Report) error {
	if o.Apply {
		if err := s.noteListedFailures(ctx, pool); err != nil {
			return err
		}
	}
	if s.rows == 0 && report.Reviews() == 0 && o.Unknown == nil {
		return nil
	}
	var record *int64
	if o.Apply {
		if err := o.register(ctx, pool, s, report); err != nil {
			return fmt.Errorf("record the sent effects: %w", err)
		}
		record, report.Applied = &report.Record, true
		// The doubts come first: after an interruption, a ledger with sent effects looks seeded.
		if err := o.reopenFailures(ctx, pool, s, record); err != nil {
			return err
		}
		if err := s.markReviews(ctx, pool, record); err != nil {
			return err
		}
	}
	if err := s.each(ctx, func(p *page) error {
		amended, err := o.amend(ctx, pool, record, p, report)
		if err != nil {
			return err
		}
		counts, err := p.write(ctx, pool, record)
		if counts.Amended = int64(len(amended)); record == nil { // they still differ
			counts.Known, counts.Differ = counts.Known+counts.Amended, counts.Differ-counts.Amended
			counts.Keys = slices.DeleteFunc(counts.Keys, func(key string) bool { return slices.Contains(amended, key) })
		}
		report.add(counts)
		o.Progress(Progress{Effects: report.Effects(), Written: true})
		return err
	}); err != nil {
		return err
	}
	if err := o.coverSpansOfLogs(ctx, pool, report); err != nil || o.Unknown == nil {
		return err
	}
	seeded := report.Kinds
	if o.Kind != "" {
		seeded = []string{o.Kind}
	}
	return o.putInDoubt(ctx, pool, s.tx, seeded, record, func(n int64) {
		report.Doubted = n
		o.Progress(Progress{Written: true, Doubted: n})
	})
}

// explained explains the database's refusal: who may seed.
func explained(err error) error {
	var said *pgconn.PgError
	if errors.As(err, &said) && said.Code == pgerrcode.InsufficientPrivilege {
		return fmt.Errorf("%w: %s", err, message.ReviewerSeeds())
	}
	return err
}
