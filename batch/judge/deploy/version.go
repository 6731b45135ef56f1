package deploy

import (
	"context"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/judge/past"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record/change"
)

// codeVersion is the current version of a handler's code, with the stored results of its days.
type codeVersion struct {
	change.Change
	*watchedHandler
	versionFacts
	isFold bool
	// columns has the names of the state's columns and of its lists of child rows.
	columns []string
	earlier past.Lineage
	// The days are sorted newest first.
	days []storedDay
	// evidence is that of all compared days together.
	evidence past.Evidence
}

// versionFacts has the times of everything that can make a day's comparison outdated.
type versionFacts struct {
	// Position is the archive's last position when the version was first seen. Later events are judged by the checks.
	Position    int64
	Now         time.Time
	AcceptedAt  *time.Time
	ConcludedAt *time.Time
	// ValuesDecidedAt is when an acceptance or an override last came into force or was lifted.
	ValuesDecidedAt *time.Time
	// MaybeMendedAt is the last time at which something happened that could have removed a difference: an apply of the
	// handler ended, or a person made a decision of any sort.
	MaybeMendedAt *time.Time
	Reverted      *time.Time
	// WasApplied says that the version has had a finding, and that an apply has run with it and was not reverted.
	WasApplied bool
	// LacksValues says that an acceptance has not stored the values of its rows yet.
	LacksValues bool
}

// storedDay is the stored record of one day. Each version of the code has its own record.
type storedDay struct {
	From, To time.Time
	// Read is the number of events that were read for the day's digest. It is negative if the digest is outdated,
	// because events have since been purged or removed from the archive.
	Read              int64
	Result            dayResult
	ReadAt, CountedAt time.Time
	ComparedAt        *time.Time
	// HasMembers is false if the stored digest is in a format that has no separate hash for each member.
	HasMembers bool
	// HasNewFinding says that a check has opened a finding about the day since the day was digested.
	HasNewFinding bool
}

// dayResult is the result of comparing one day with the ledger and the state. It is empty for a day that was digested
// but not compared.
type dayResult struct {
	past.Causes
	Events    int64          `json:",omitempty"`
	Omitted   change.Omitted `json:",omitzero"`
	Unsettled int64          `json:",omitempty"`
	// Differed says that the deploy has caused a difference on this day, even if it has been repaired since.
	Differed bool `json:",omitempty"`
	// Erased counts the deploy's differences that have gone together with the payloads of some of the day's events.
	Erased int64 `json:",omitempty"`
	// Against says whether the day's results match those of each earlier version of the code. The map key is the
	// earlier version's number.
	Against map[int64]past.Likeness `json:",omitempty"`
	// Evidence says which members the deploy has changed on this day. It is nil if the day was not compared, or if its
	// result is stored in an obsolete format.
	Evidence *past.Evidence `json:",omitempty"`

	past.Waiver
	// Referred counts the differences that the deploy did not cause, and that were left for the day's check to report.
	Referred int64 `json:",omitempty"`
}

// LastRevertSQL returns when an apply of a handler was last reverted. Every pass asks that.
const LastRevertSQL = `
	select max(revertido_em) from reprocessamento where manipulador = @handler and revertido_em is not null`

const (
	versionFactsSQL = `
		select version.numero as number, version.posicao as position, clock_timestamp() as now,
			version.aceita_em as accepted_at, version.concluida_em as concluded_at,
			(select max(greatest(vigente_em, suspensa_em)) from excecao where manipulador = @handler)
				as values_decided_at,
			greatest(applies.ended, (select criado_em from efeito_revisao order by id desc limit 1)) as maybe_mended_at,
			(` + LastRevertSQL + `) as reverted,
			version.aberta_em is not null and exists (
				select from reprocessamento
				where manipulador = @handler and modo = 'aplicar' and revertido_em is null
					and planejado_em > version.vista_em) as was_applied,
			exists (select from excecao where manipulador = @handler and guardada_em is null) as lacks_values
		from mudanca version, lateral (
			select max(greatest(terminado_em, atualizado_em)) as ended from reprocessamento
			-- Applies matter only to a change that has had a finding.
			where version.aberta_em is not null and manipulador = @handler and modo = 'aplicar' and terminado_em is not null
		) applies
		where version.manipulador = @handler and version.substituida_em is null and version.codigo = @code
			and version.erro is null`

	storedDaysSQL = `
		select dia as from, fim as to, lidos as read, resultado as result, lido_em as read_at, contado_em as counted_at,
			comparado_em as compared_at, entradas is not null as has_members,
			exists (select from verificacao verdict
				where verdict.agenda = any(@schedules) and verdict.dia = day.dia and verdict.estado = 'aberta'
					and verdict.aberta_em between day.lido_em and clock_timestamp()) as has_new_finding
		from mudanca_dia day where mudanca = @change order by dia desc`
)

// readCurrentVersion reads the current version of a handler's code. It returns pgx.ErrNoRows if this process runs other
// code, or if the version failed to start.
func (w *Watcher) readCurrentVersion(ctx context.Context, q db.Querier,
	watched *watchedHandler,
) (v codeVersion, err error) {
	current, err := db.One[struct {
		Number int64
		versionFacts
	}](ctx, q, versionFactsSQL, pgx.StrictNamedArgs{"handler": watched.Handler, "code": watched.Code})
	if err != nil {
		return v, err
	}
	v.watchedHandler = watched
	v.versionFacts = current.versionFacts
	if handler, err := w.Reader.Handlers().Get(watched.Handler); err == nil && handler.State() != nil {
		v.isFold = handler.State().Fold
		for _, column := range handler.State().Columns {
			v.columns = append(v.columns, column.Name)
		}
		for _, list := range handler.State().Children {
			v.columns = append(v.columns, list.Name)
		}
	}
	v.Change, err = query.ReadChange(ctx, q, change.Change{Number: current.Number}.Name())
	if err != nil {
		return v, err
	}
	v.earlier, err = past.ReadLineage(ctx, q, watched.Handler, v.Number)
	if err != nil {
		return v, err
	}
	v.days, err = db.Collect(ctx, q, pgx.RowToStructByName[storedDay], storedDaysSQL,
		pgx.StrictNamedArgs{"change": v.Number, "schedules": watched.schedules})
	for _, day := range v.days {
		if day.Result.Evidence != nil {
			v.evidence = v.evidence.With(*day.Result.Evidence)
		}
	}
	return v, err
}

// dayAt returns the stored day that has the given window, or an empty day if none is stored.
func (v codeVersion) dayAt(from, to time.Time) storedDay {
	at := slices.IndexFunc(v.days, func(day storedDay) bool { return day.From.Equal(from) })
	if at < 0 {
		return storedDay{From: from, To: to}
	}
	return v.days[at]
}

// dayNeed is the work that is due for a day. Each value includes those before it.
type dayNeed int

const (
	needsNothing dayNeed = iota
	// The day's events are counted, to see whether it has gained any.
	needsCount
	// needsDigest means that the day's digest is computed. Later versions of the code are compared with that digest. It
	// also shows whether the current code still gives the same results as before.
	needsDigest
	needsComparison
)

// comparesDay reports whether a day's results are compared with the ledger and the state. The day of the deploy and
// earlier days are compared. Later days only get a digest. For a handler's first version, every day only gets a digest.
func (v codeVersion) comparesDay(day storedDay) bool { return v.Since != nil && day.From.Before(v.To) }

// needOfDay returns the work that is due for a day. Some work is repeated periodically: counting the day's events, and
// comparing its results. Such a repeat is skipped if the work was last done after the time in the argument since.
func (v codeVersion) needOfDay(day storedDay, since time.Time) dayNeed {
	isNew := day.ReadAt.IsZero()
	hasEnded := !day.To.After(v.Now)
	switch {
	case isNew && v.comparesDay(day):
		return needsComparison
	case isNew && (hasEnded || day.From.Before(v.To)):
		return needsDigest
	case isNew:
		return needsNothing
	case day.ComparedAt != nil && v.comparisonIsOutdated(day, since):
		return needsComparison
	case day.Read < 0, !day.HasMembers, day.HasNewFinding, v.isFold && v.happenedAfter(v.ValuesDecidedAt, day.ReadAt):
		return needsDigest
	case hasEnded && v.hasRested(day, day.CountedAt, since):
		return needsCount
	}
	return needsNothing
}

// comparisonIsOutdated reports whether a day must be compared again, because the result may have changed since the last
// comparison.
func (v codeVersion) comparisonIsOutdated(day storedDay, since time.Time) bool {
	isOpen := v.State == change.Open
	compared := *day.ComparedAt
	decided := v.ValuesDecidedAt
	if v.State == change.Acknowledged { // It has differences left, so a later edit by hand would be counted among them.
		decided = v.AcceptedAt
	}
	if day.Result.Differed && (v.happenedAfter(decided, compared) || v.happenedAfter(v.Reverted, compared)) {
		return true
	}
	hasRested := v.hasRested(day, compared, since)
	if hasRested && v.awaitsConsumer(day) {
		return true
	}
	differs := day.Result.Differed || day.Result.Earlier.Count() > 0
	if !isOpen || !differs {
		return false
	}
	// Some differences can go away without an apply or a decision: a pending call may succeed, changed data may be put
	// back, or a person may edit a row. A day with such differences is compared again regularly.
	mayEndUnseen := day.Result.Unsettled+day.Result.Earlier.Count()+day.Result.UndigestedMissing.Absent > 0 ||
		v.DataChanged
	// A finding that consists only of wrong or missing rows can also go away by itself, because the next event of each
	// key rewrites its row.
	hasOnlyRows := v.Differences.Count() == v.Differences.Wrong+v.Differences.Absent
	mayEndUnseen = mayEndUnseen || hasOnlyRows
	return v.happenedAfter(v.MaybeMendedAt, compared) || (hasRested && mayEndUnseen) ||
		v.Now.Sub(compared) > 24*time.Hour || day.Read < 0 || day.Result.Evidence == nil
}

// isCleared reports whether a comparison has found none of the deploy's differences left, and no apply has been
// reverted since. Whatever differs from then on has another cause, such as an edit by hand.
func (v codeVersion) isCleared() bool {
	return (v.State == change.Repaired || v.State == change.Accepted) && !v.followsConclusion(v.AcceptedAt) &&
		!v.wasRevertedSinceConclusion()
}

// happenedAfter reports whether the first time is set and is later than the second. It returns false if the first time
// is in the future, because the clock was wrong when that time was stored.
func (v codeVersion) happenedAfter(at *time.Time, other time.Time) bool {
	return at != nil && at.After(other) && !at.After(v.Now)
}

// hasRested reports whether enough time has passed to count or compare a day again. That work grows with the day's
// events, so the pause is 30 seconds for each 10,000 of them.
func (v codeVersion) hasRested(day storedDay, looked, since time.Time) bool {
	pause := time.Duration(day.Read/10_000) * 30 * time.Second
	return looked.Add(pause).Before(since) || looked.After(v.Now)
}

// awaitsConsumer reports whether a day has to be compared again because, at the last comparison, the live consumer had
// not yet processed some of the day's events. It returns false once the deploy is 24 hours old, because by then a
// scheduled check has judged those events.
func (v codeVersion) awaitsConsumer(day storedDay) bool {
	return v.mayHaveChanged(day) && day.Result.Omitted.Lag > 0 && v.Now.Sub(v.SeenAt) < 24*time.Hour
}

// mayHaveChanged reports whether the deploy may have changed the results of a day. It returns false until the day has
// been compared.
//
// All compared days get the same answer, because their digests are considered together. If any day's digests suggest a
// change, the answer is true. Otherwise, one day that is proven unchanged makes the answer false. With no evidence
// either way, the answer is true.
func (v codeVersion) mayHaveChanged(day storedDay) bool {
	return day.ComparedAt != nil && (v.evidence.Void || v.evidence.ShowsChanges() || !v.evidence.Unchanged)
}
