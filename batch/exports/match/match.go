package match

import (
	"cmp"
	"context"
	"errors"
	"io"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"reprise.dev/reprise/batch/exports/matcher"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/exports/exportfile"
	"reprise.dev/reprise/batch/provider"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/facts"
	"reprise.dev/reprise/batch/store"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/bilingual"
)

// Options name a list, and say how to read it where the list itself does not.
type Options struct {
	// File may be compressed. "-" is Stdin.
	File string
	// MoreFiles have further lines of the same list. The files may overlap.
	MoreFiles []string
	Stdin     io.Reader
	// Kind is the kind of effect that the list is about, as keys have it. If it is empty, the list has to show that.
	Kind string
	// Zone is that of the times without one.
	Zone     *time.Location
	Dates    value.Dates
	Encoding string
	Meanings exportfile.Meanings
	// ReceiptColumn overrules the column that is found.
	ReceiptColumn string
	// CompleteUntil is the time until which a person vouches that the list lacks no line, although it ends earlier.
	CompleteUntil time.Time

	// ContractOf returns the provider of an effect, or the zero value if none is configured.
	ContractOf func(key string) provider.Config
	// NeedsReceipt reports whether a later effect reads the receipt of a kind.
	NeedsReceipt func(kind string) bool
	// GoesBy reports whether a member of an effect's content says whom it is for, so that no sum has it. It may be nil.
	GoesBy func(key, member string) bool
	// RequestSent returns the request that an effect had, or nil if its content stands for that. It may be nil.
	RequestSent func(context.Context, Attempt) ([]byte, error)
	// Progress gets the number of lines that were read. It may be nil.
	Progress func(lines int64)
}

// Attempt is what the ledger has of an effect's request. Execution names the apply that has made it.
type Attempt struct {
	Key, Execution   string
	Content, Context []byte
}

// Link is a column that holds a member of the effects' contents, or their keys.
type Link struct{ Column, Member string }

// Group has some effects, with the sums of their contents.
type Group struct {
	Effects []Effect
	Sums    facts.Sums
}

// Effect is an uncertain effect with what the list shows of it.
type Effect struct {
	Key string
	// Value is what the list was searched for.
	Value string
	// Line is one that is, or may be, the effect's. It is 0 if there is none.
	Line int64 `json:",omitempty"`
	// File is that of Line, if the list has several.
	File    string `json:",omitempty"`
	Receipt string `json:",omitempty"`
	// Verdict is empty for an unclear effect, which has a Cause.
	Verdict ledger.Verdict `json:",omitempty"`
	Cause   matcher.Cause  `json:",omitempty"`
	// QuarantineLeft is how long a call may still act. Until then the effect can only be confirmed.
	QuarantineLeft time.Duration `json:",omitempty"`
	Version        time.Time

	// allFiles names the files of a list that has several.
	allFiles string
}

// Decision returns the ordinary decision that follows from a list. It is refused if the effect has changed since. An
// effect that has arrived need not wait for its quarantine, because no later call could make that untrue.
func (e Effect) Decision(file, note, origin string) ledger.Decision {
	return ledger.Decision{
		Key: e.Key, Verdict: e.Verdict, Note: note + " (" + e.source(file) + ")", Seen: e.Version, Origin: origin,
		Receipt: e.Receipt, Force: e.Verdict == ledger.Confirm && e.QuarantineLeft > 0,
	}
}

// source names the effect's line, or else its list. file is the first one of that list.
func (e Effect) source(file string) string {
	source := cmp.Or(e.File, e.allFiles, filepath.Base(file))
	if e.Line > 0 {
		source += ":" + strconv.FormatInt(e.Line, 10)
	}
	return source
}

// Decidable returns the arrived effects, and the absent ones whose quarantine is over. It counts the others, and says
// how long the last of them waits.
func (p Preview) Decidable() (ready []Effect, waiting int64, wait time.Duration) {
	for _, effect := range slices.Concat(p.Arrived.Effects, p.Absent.Effects) {
		if effect.QuarantineLeft > 0 && effect.Verdict == ledger.Resend {
			waiting++
			wait = max(wait, effect.QuarantineLeft)
		} else {
			ready = append(ready, effect)
		}
	}
	return ready, waiting, wait
}

// Run reads a list, and compares it with the ledger. It changes nothing. A list that fits no uncertain effect, or fits
// in two ways, is a [record.ErrUsage].
func Run(ctx context.Context, pool *pgxpool.Pool, effects *store.Store, o Options) (Preview, error) {
	files := filesOf(&o)
	for _, one := range files {
		if err := one.holdPipe(o.Stdin); err != nil {
			return Preview{}, err
		}
	}
	r, err := read(ctx, pool, o, files)
	if errors.As(err, new(orderError)) {
		o.Dates = exportfile.FittingOrder(func(order value.Dates) bool {
			trial := o
			trial.Dates = order
			_, err := read(ctx, pool, trial, files)
			return err == nil
		})
		r, err = read(ctx, pool, o, files)
	}
	if err != nil {
		return Preview{}, err
	}
	uncertain := slices.DeleteFunc(slices.Clone(r.verdicts), func(v *verdict) bool {
		return v.of.Standing != matcher.Uncertain
	})
	r.takeReceipts(uncertain)
	if err := doubtResends(ctx, effects, uncertain); err != nil {
		return Preview{}, err
	}
	return r.preview(uncertain), nil
}

func read(ctx context.Context, pool *pgxpool.Pool, o Options, files []*file) (*reading, error) {
	sheet, err := readList(ctx, &o, files)
	if err != nil {
		return nil, err
	}
	var r *reading
	err = db.Snapshot(ctx, pool, func(tx pgx.Tx) (err error) {
		r, err = sheet.compare(ctx, tx)
		return err
	})
	if err != nil {
		return nil, err
	}
	r.Judgment = matcher.Judge(&sheet.List, r.layout, r.effects)
	return r, cmp.Or(r.failure, sheet.checkFiles(r.fit), r.checkKind(), r.checkOutcomes(), sheet.checkCompleteUntil())
}

// compare finds out which effects a list tells of, and by which columns.
func (l *list) compare(ctx context.Context, tx pgx.Tx) (*reading, error) {
	known, err := readEffects(ctx, tx, l)
	if err != nil {
		return nil, err
	}
	ev := gatherEvidence(l, known.effects)
	fits, err := findFits(l, ev, l.options)
	if err != nil {
		return nil, err
	}
	found, err := chooseFit(fits, ev)
	if err != nil {
		return nil, err
	}
	return l.readAs(ctx, found, known, ev)
}

// chooseFit takes the only fit, or the only one whose done effects have their receipts in the list.
func chooseFit(fits []*fit, ev *evidence) (*fit, error) {
	var kinds []string
	var proven []*fit
	for _, found := range fits {
		kinds = append(kinds, found.kind)
		if len(fits) == 1 || len(ev.provenColumns(found.links[0], found.has)) > 0 {
			proven = append(proven, found)
		}
	}
	if len(proven) != 1 {
		return nil, errSeveralKinds(kinds...)
	}
	return proven[0], nil
}

// doubtResends leaves each resend to a person whom "review decide" would have warned of it.
func doubtResends(ctx context.Context, effects *store.Store, verdicts []*verdict) error {
	absent := slices.DeleteFunc(slices.Clone(verdicts), func(v *verdict) bool {
		return v.judged.Verdict != matcher.Absent
	})
	for page := range slices.Chunk(absent, 500) {
		keys := make([]string, len(page))
		for i, v := range page {
			keys[i] = v.of.Key
		}
		about, err := effects.About(ctx, keys)
		if err != nil {
			return err
		}
		for i, v := range page {
			standing, err := effects.Standing(ctx, v.of.Key)
			switch {
			case err != nil:
				return err
			case standing.MayBeUnwanted():
				v.judged.Doubt(Unwanted, nil)
			case about[i].ResendsOutdated():
				v.judged.Doubt(Outdated, nil)
			}
		}
	}
	return nil
}

func refuse(english, portuguese string, args ...any) error {
	return bilingual.Errorf("nothing is decided: "+english, "nada é decidido: "+portuguese, args...).Because(record.ErrUsage)
}
